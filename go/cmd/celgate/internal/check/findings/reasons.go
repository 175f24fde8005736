package findings

import (
	"cmp"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	v1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/output/report"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// This file has the text of a result: the cause, the line to edit, and the route.

// Limits for one object without --verbose. JSON has all.
const (
	maxFindings = 10
	maxInputs   = 5
)

// reasonText returns the reasons of a verdict, without those of its Pod.
func reasonText(v *assessment.Verdict, d *Details, s *settings.Settings) report.Text {
	lines := lists.Map(d.Exceptions, func(reason string) string { return "Exception: " + reason })
	lines = append(lines, d.Hint)
	if s.All && v.Decision != cluster.Undecided {
		lines = append(lines, violationLines(v, d)...)
	} else {
		lines = append(lines, warningLines(v, d)...)
	}
	return append(denialText(v, d, s.Verbose), report.Say(lines...)...)
}

// denialText returns why an object is not admitted, with the lines to edit.
func denialText(v *assessment.Verdict, d *Details, verbose bool) (text report.Text) {
	all := d.Findings
	denial, byPolicy := v.Denial()
	replacesMessage := !byPolicy && findingsAreClearer(v, d)
	if !replacesMessage {
		text = report.Say(d.Message)
	}
	if byPolicy { // the server's message may be about an existing finding
		isOwn := func(f diagnosis.Finding) bool { return f.Failure == denial.Failure && f.Source != nil }
		isNew := func(f diagnosis.Finding) bool { return f.Failure != denial.Failure && slices.Contains(v.Added, f.ID) }
		all = slices.Concat(lists.Filter(all, isOwn), lists.Filter(all, isNew))
	}
	all = slices.CompactFunc(slices.Clone(all), func(a, b diagnosis.Finding) bool {
		return a.Message == b.Message && reflect.DeepEqual(a.Source, b.Source)
	})
	for i, f := range all {
		switch {
		case i == maxFindings && !verbose:
			more := display.Count(len(all)-i, "more finding", "more findings")
			return append(text, report.Cite("and "+more+", which --verbose lists")...)
		case replacesMessage:
			text = append(text, report.Say(validationPattern.ReplaceAllString(f.Message, ")"))...)
		case byPolicy && f.Failure != denial.Failure:
			text = append(text, report.Say("New: "+f.Message)...)
		}
		text = append(text, sourceText(f.Source)...)
	}
	if replacesMessage && verbose {
		text = append(text, report.Say("Server: "+d.Message)...)
	}
	return text
}

// validationPattern matches the regular expression with which the server ends its description of a valid name.
var validationPattern = regexp.MustCompile(`,\s+regex used for validation is '[^']*'\)`)

// findingsAreClearer reports whether the findings say more than the server's message, or are easier to read.
func findingsAreClearer(v *assessment.Verdict, d *Details) bool {
	if len(d.Findings) == 0 {
		return false
	}
	first := d.Findings[0]
	repeatsObject := strings.HasPrefix(d.Message, "server-side apply failed for object ") // as Helm does
	isClearer := repeatsObject || len(v.Causes()) > 1 || !strings.Contains(d.Message, first.Message)
	return first.IsUndecodable() || v.Reason == string(metav1.StatusReasonInvalid) && isClearer
}

// sourceText names a line, and shows it with the mistake marked. The source may be nil.
func sourceText(source *diagnosis.Source) report.Text {
	if source == nil {
		return nil
	}
	text := report.Cite("  --> " + source.Place.String())
	if source.Excerpt == "" {
		return text
	}
	before := source.Excerpt[:strings.LastIndex(source.Excerpt, source.Marked)]
	marker := strings.Repeat(" ", utf8.RuneCountInString(before)) + strings.Repeat("^", utf8.RuneCountInString(source.Marked))
	return append(text, report.Say("   |  "+source.Excerpt, "   |  "+marker)...)
}

func warningLines(v *assessment.Verdict, d *Details) (lines []string) {
	for _, violation := range v.Causing(v1.Audit) {
		if v.Decision != cluster.Undecided && !slices.Contains(v.Warnings, violation.WarningText()) {
			lines = append(lines, fmt.Sprintf("Audit: %s: %s", violation.Policy, v.Stable(violation.Message)))
		}
	}
	for _, warning := range d.Warnings {
		lines = append(lines, "Warning: "+warning)
	}
	if v.TruncatedWarnings > 0 {
		truncated := display.Count(v.TruncatedWarnings, "warning", "warnings")
		lines = append(lines, "The server truncates or drops "+truncated+". --all lists those of policies in full")
	}
	return lines
}

// violationLines returns a line for each violation, and for the warnings that are not those of policies.
func violationLines(v *assessment.Verdict, d *Details) (lines []string) {
	for _, violation := range d.Violations {
		actions := lists.Map(violation.Actions, func(action v1.ValidationAction) string { return string(action) })
		where := violation.Policy
		if violation.Binding != "" && violation.Binding != violation.Policy {
			where += ", binding " + violation.Binding
		}
		if violation.Param != "" {
			where += ", param " + violation.Param
		}
		lines = append(lines, fmt.Sprintf("%s: %s: %s", strings.Join(actions, ", "), where, violation.Message))
	}
	for _, warning := range slices.Concat(v.ServerWarnings(), v.Risks) {
		lines = append(lines, "Warning: "+warning)
	}
	if v.Decision == cluster.Denied && !v.Evaluated.Validated {
		lines = append(lines, "The request is rejected before validating policies are evaluated.")
	}
	return lines
}

// sources returns the known lines of the findings on the object and on its Pod.
func (d *Details) sources() (places []manifests.Place) {
	for ; d != nil; d = d.Pod {
		for _, f := range d.Findings {
			if f.Source != nil {
				places = append(places, f.Source.Place)
			}
		}
	}
	return places
}

// placeToEdit returns the line of the first finding that has one, or the only mention, or else the zero value.
func (d *Details) placeToEdit() manifests.Place {
	places := d.sources()
	if len(d.Mentions) == 1 {
		places = append(places, d.Mentions[0].Place)
	}
	return cmp.Or(places...)
}

// originText says where else the user may have to edit, and how the object gets into the cluster.
func originText(v *assessment.Verdict, d *Details) (text report.Text) {
	cite := func(line string) { text = append(text, report.Cite(line)...) }
	for _, mention := range d.Mentions {
		switch {
		case slices.Contains(d.sources(), mention.Place):
		case mention.IsEdit:
			cite(fmt.Sprintf("  --> %s, which the change edits", mention.Place))
		case mention.Excerpt == "" && mention.Text != "":
			cite(fmt.Sprintf("  --> %s, which has %q", mention.Place, mention.Text))
		default:
			text = append(text, sourceText(&mention.Source)...)
		}
	}
	if v.Release != "" {
		cite(releaseLine(v))
	}
	if len(d.Unset) > 0 {
		cite("Not set, so Flux substitutes an empty text: ${" + strings.Join(d.Unset, "}, ${") + "}")
	}
	if len(d.Inputs) > 0 {
		cite("Values and patches: " + display.FirstNames(d.Inputs, maxInputs))
	}
	if len(v.Chain) > 0 {
		cite(chainLine(v))
	}
	return text
}

// chainLine ends with the file of the last unit, whose values or patches may be the cause.
func chainLine(v *assessment.Verdict) string {
	line := "Via: " + v.Cluster
	for _, unit := range v.Chain {
		line += " > " + unit.String()
	}
	if last := v.Chain[len(v.Chain)-1]; last.Place != v.Place {
		line += " (" + last.Place.String() + ")"
	}
	if v.Destination != "" {
		line += ", to the cluster " + v.Destination
	}
	return line
}

// releaseLine names the template only if the finding's file is another.
func releaseLine(v *assessment.Verdict) string {
	line := fmt.Sprintf("Helm: release %s, phase %s", v.Release, v.Phase)
	if _, inChart, _ := strings.Cut(v.Template, "/"); !strings.HasSuffix(v.File, inChart) {
		line += ", template " + v.Template
	}
	if failsByPod(v) {
		line += ". Helm waits for this Pod, and fails"
	}
	return line
}
