package findings

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
)

// maxFindings is the number of findings on one object that text has without --verbose.
const maxFindings = 10

// denialLines returns why an object is not admitted, with the lines to edit.
func denialLines(v *cluster.Verdict, verbose bool) (lines []string) {
	if len(v.Findings) == 0 {
		return []string{v.Message}
	}
	shown := v.Redacted()
	all := shown.Findings
	if !replacesMessage(v) {
		lines = []string{v.Message}
		if len(all) == 1 {
			lines = append(lines, sourceLines(all[0].Source)...)
		}
		return lines
	}
	for i, f := range all {
		if i == maxFindings && !verbose {
			return append(lines, "and "+display.Count(len(all)-i, "more finding", "more findings")+", which --verbose lists")
		}
		lines = append(append(lines, f.Message), sourceLines(f.Source)...)
	}
	if verbose {
		lines = append(lines, "Server: "+shown.Message)
	}
	return lines
}

// replacesMessage reports whether the findings say more than the server's message, or are easier to read.
func replacesMessage(v *cluster.Verdict) bool {
	return v.Findings[0].IsUndecodable() || len(v.Findings) > 1 && v.Reason == string(metav1.StatusReasonInvalid)
}

// sourceLines names a line, and shows it with the mistake marked. The source may be nil.
func sourceLines(source *diagnosis.Source) []string {
	if source == nil {
		return nil
	}
	lines := []string{"  --> " + source.Place.String()}
	if source.Excerpt == "" {
		return lines
	}
	before := source.Excerpt[:strings.LastIndex(source.Excerpt, source.Marked)]
	marker := strings.Repeat(" ", utf8.RuneCountInString(before)) + strings.Repeat("^", utf8.RuneCountInString(source.Marked))
	return append(lines, "   |  "+source.Excerpt, "   |  "+marker)
}

// mentionLines returns the lines of patches and values that no finding has shown.
func mentionLines(v *cluster.Verdict) (lines []string) {
	for _, mention := range v.Mentions {
		isShown := func(f diagnosis.Finding) bool { return f.Source != nil && f.Source.Place == mention.Place }
		switch {
		case slices.ContainsFunc(v.Findings, isShown):
		case mention.Excerpt == "":
			lines = append(lines, fmt.Sprintf("  --> %s, which has %q", mention.Place, mention.Text))
		default:
			lines = append(lines, sourceLines(&mention.Source)...)
		}
	}
	return lines
}

// placeToEdit returns the line of the first finding that has one, or the only mention, or else the zero value.
func placeToEdit(v *cluster.Verdict) manifests.Place {
	for _, f := range v.Findings {
		if f.Source != nil && !f.IsDoubtful {
			return f.Source.Place
		}
	}
	if len(v.Mentions) == 1 {
		return v.Mentions[0].Place
	}
	return manifests.Place{}
}
