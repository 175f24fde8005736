package findings

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/output/report"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/internal/trace"
)

// Result returns a verdict's entry in a report, without the values of Secrets.
func Result(v *cluster.Verdict, s *settings.Settings) report.Result {
	if s.All {
		v.ListViolations()
	}
	r := ownResult(v, s)
	r.Edit = placeToEdit(v)
	r.Details = v.Redacted()
	if v.BuiltFrom != "" && v.BuiltFrom != filepath.Dir(v.File) {
		r.Title += " in " + v.BuiltFrom
	}
	if showsPod(v) {
		addPod(&r, v, s)
	}
	for _, line := range mentionLines(v) {
		r.Text += "\n" + line
	}
	if r.Level != report.OK && v.Release != "" {
		r.Text += "\n" + releaseLine(v)
	}
	r.Text += inputLines(v)
	if r.Level != report.OK && len(v.Chain) > 0 {
		r.Text += "\n" + chainLine(v)
	}
	if v.Effect != nil {
		addEffect(&r, v, s)
	}
	if r.Level != report.OK && !s.Verbose {
		r.Group = groupOf(v, s.All)
	}
	return r
}

// maxInputs is the number of files that a finding names. JSON has all.
const maxInputs = 5

// inputLines says where else the user may have to edit. Each line begins with a newline.
func inputLines(v *cluster.Verdict) (text string) {
	if len(v.Unset) > 0 {
		text += "\nNot set, so Flux substitutes an empty text: ${" + strings.Join(v.Unset, "}, ${") + "}"
	}
	if len(v.Inputs) > 0 {
		text += "\nValues and patches: " + display.FirstNames(v.Inputs, maxInputs)
	}
	return text
}

// chainLine ends with the file of the last unit, whose values or patches may be the cause.
func chainLine(v *cluster.Verdict) string {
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
func releaseLine(v *cluster.Verdict) string {
	line := fmt.Sprintf("Helm: release %s, phase %s", v.Release, v.Phase)
	if _, inChart, _ := strings.Cut(v.Template, "/"); !strings.HasSuffix(v.File, inChart) {
		line += ", template " + v.Template
	}
	if failsByPod(v) {
		line += ". Helm waits for this Pod, and fails"
	}
	return line
}

// failsByPod reports whether a tool waits for a Pod that is denied.
func failsByPod(v *cluster.Verdict) bool {
	return v.AwaitsPod && v.Pod != nil && v.Pod.Decision == cluster.Denied && !v.Pod.Excepted
}

// showsPod reports whether there is anything to say about a workload's Pod.
func showsPod(v *cluster.Verdict) bool {
	if v.Pod == nil || v.Decision != cluster.Admitted && v.Pod.Excepted {
		return false
	}
	return v.Pod.Decision != cluster.Admitted || len(v.Pod.Causing(v1.Warn)) > 0 || v.Pod.IsAudited()
}

func addPod(r *report.Result, v *cluster.Verdict, s *settings.Settings) {
	pod := ownResult(v.Pod, s)
	r.Text = strings.TrimPrefix(r.Text+"\n"+v.Pod.Kind+": "+pod.Text, "\n")
	if !s.Pods && !failsByPod(v) {
		pod.Level = min(pod.Level, report.Warning)
	}
	if pod.Level >= r.Level {
		verb := " is "
		if v.Pod.Decision == cluster.Undecided {
			verb = " "
		}
		r.Level = pod.Level
		r.Rule = pod.Rule
		r.RuleDescription = pod.RuleDescription
		if v.Decision == cluster.Admitted {
			r.Outcome = string(cluster.Admitted)
		}
		r.Outcome += ", but its " + v.Pod.Kind + verb + pod.Outcome
	}
}

func ownResult(v *cluster.Verdict, s *settings.Settings) report.Result {
	r := report.Result{Place: v.Place, Title: v.Object(), Outcome: string(v.Decision), Text: v.Hide(strings.Join(reasonLines(v, s), "\n"))}
	var reasons []trace.Violation
	switch {
	case v.Entry.Failure != nil && v.Cause != cause.Unreadable:
		r.Level = report.Error
		r.Outcome = "cannot be built"
		r.RuleDescription = "The kustomization or chart gives no objects"
	case v.Entry.Failure != nil:
		r.Level = report.Error
		r.Outcome = "cannot be read"
		r.RuleDescription = "The document is not a valid Kubernetes manifest"
	case v.Decision == cluster.Undecided:
		r.Level = report.Error
		r.Outcome = "cannot be decided"
		r.RuleDescription = "The verdict depends on something that is not known"
	case v.Decision == cluster.Denied:
		r.Level = report.Error
		r.RuleDescription = "The API server or kubectl rejects the object"
		if denial, ok := v.Denial(); ok {
			reasons = append(reasons, denial)
		}
	case v.IsWarned():
		r.Level = report.Warning
		r.Outcome = "admitted with warnings"
		if hasEffect(v, cluster.Deleted, cluster.Recreated, cluster.Orphaned) {
			r.Outcome = string(v.Effect.Type) + " with warnings"
		}
		r.RuleDescription = "The API server warns about the object"
		reasons = v.Causing(v1.Warn)
	case v.IsAudited():
		r.Level = report.Notice
		r.Outcome = "admitted and audited"
		reasons = v.Causing(v1.Audit)
	case v.Unchanged:
		r.Outcome = "unchanged"
	}
	if v.Excepted && v.Decision != cluster.Skipped {
		r.Level = report.Notice
		r.Outcome = r.Outcome + " (excepted)"
	}
	if v.StillWarned {
		r.Level = report.Warning
	}
	if v.Existing && r.Level != report.OK {
		r.Level = report.Notice
		r.Rule = r.Outcome // as for a new finding, so that SARIF's readers can match the two
		r.Outcome += " (existing)"
	}
	if len(reasons) > 0 {
		r.Rule = reasons[0].Policy
		r.RuleDescription = "The object violates the admission policy " + reasons[0].Policy
	}
	return r
}

// reasonLines returns the reasons of the verdict.
func reasonLines(v *cluster.Verdict, s *settings.Settings) (lines []string) {
	lines = denialLines(v, s.Verbose)
	for _, reason := range v.Exceptions {
		lines = append(lines, "Exception: "+reason)
	}
	lines = slices.DeleteFunc(append(lines, v.Hint), func(line string) bool { return line == "" })
	if s.All && v.Decision != cluster.Undecided {
		return append(lines, violationLines(v)...)
	}
	if v.Decision != cluster.Undecided {
		for _, violation := range v.Causing(v1.Audit) {
			if !slices.Contains(v.Warnings, violation.WarningText()) {
				lines = append(lines, fmt.Sprintf("Audit: %s: %s", violation.Policy, violation.Message))
			}
		}
	}
	for _, warning := range v.Warnings {
		lines = append(lines, "Warning: "+warning)
	}
	if v.TruncatedWarnings > 0 {
		lines = append(lines,
			fmt.Sprintf("The server truncates or drops %s. --all lists those of policies in full", display.Count(v.TruncatedWarnings, "warning", "warnings")))
	}
	return lines
}

// violationLines returns a line for each violation, and for the warnings that are not those of policies.
func violationLines(v *cluster.Verdict) (lines []string) {
	for _, violation := range v.Violations {
		var actions []string
		for _, action := range violation.Actions {
			actions = append(actions, string(action))
		}
		where := violation.Policy
		if violation.Binding != "" && violation.Binding != violation.Policy {
			where += ", binding " + violation.Binding
		}
		if violation.Param != "" {
			where += ", param " + violation.Param
		}
		lines = append(lines, fmt.Sprintf("%s: %s: %s", strings.Join(actions, ", "), where, violation.Message))
	}
	for _, warning := range v.ServerWarnings() {
		lines = append(lines, "Warning: "+warning)
	}
	if v.Decision == cluster.Denied && !v.Evaluated.Validated {
		lines = append(lines, "The request is rejected before validating policies are evaluated.")
	}
	return lines
}
