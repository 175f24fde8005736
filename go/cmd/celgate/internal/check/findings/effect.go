package findings

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"math"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/objectdiff"
	"github.com/celgate/celgate/go/cmd/celgate/internal/output/report"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Limits without --verbose.
const (
	maxChangeLines  = 20
	maxRefusedLines = 6
	maxValueWidth   = 160
)

// IsReported reports whether a verdict has an entry in a report. An object that is not sent has one only if it changes.
func IsReported(v *assessment.Verdict) bool { return v.Decision != cluster.Skipped || isChanged(v) }

func isChanged(v *assessment.Verdict) bool {
	return v.HasEffect(report.Effects...) && v.Entry.Failure == nil && !v.Entry.Excluded
}

// addEffect adds what the comparison with a base says about the verdict.
func addEffect(r *report.Result, v *assessment.Verdict, s *settings.Settings) {
	if isChanged(v) {
		r.Change = changeOf(v, s.Verbose)
	}
	isNew := v.HasFinding() && !v.Existing || showsPod(v) && !v.Pod.Existing
	switch {
	case !isNew && v.HasEffect(deployment.NoEffect) && v.Effect.Reason != "": // the tool ignores a change
		r.Level = report.Notice
		r.Outcome = "unchanged"
	case r.Level == report.OK:
		return
	case !isNew:
		r.Baseline = report.ExistingFinding
		if v.HasEffect(deployment.NoEffect) && !s.Verbose {
			r.Level = report.OK
		}
		return
	case !v.HasEffect(deployment.UnknownEffect):
		r.Baseline = report.NewFinding
	}
	if v.Effect.Reason != "" && !v.HasEffect(deployment.Updated) {
		effect := string(v.Effect.Type)
		r.Text = append(r.Text, report.Say(strings.ToUpper(effect[:1])+effect[1:]+": "+v.Effect.Reason)...)
	}
	refused := lists.Filter(v.Effect.Fields, func(f assessment.FieldChange) bool { return f.Refused })
	for _, line := range fieldLines(refused, maxRefusedLines, s.Verbose) {
		r.Text = append(r.Text, report.Cite(display.Printable(line))...)
	}
}

func changeOf(v *assessment.Verdict, verbose bool) *report.Change {
	c := &report.Change{
		Type: v.Effect.Type, Object: v.Object(), Where: cmp.Or(v.Destination, v.Cluster, v.BuiltFrom, v.File),
		Note: noteOn(v), Reason: v.Effect.Reason, Fields: fieldLines(v.Effect.Fields, maxChangeLines, verbose),
	}
	if !verbose {
		c.Group = fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q %#v", c.Note, *v.Effect)))
	}
	return c
}

func noteOn(v *assessment.Verdict) string {
	var notes []string
	if v.Effect.Restarts {
		notes = append(notes, "restarts")
	}
	if v.Decision == cluster.Denied && !v.Excepted {
		notes = append(notes, "refused")
	}
	if v.Decision == cluster.Undecided || v.Decision == cluster.Skipped {
		notes = append(notes, "not checked")
	}
	return strings.Join(notes, ", ")
}

// fieldLines keeps a long text from taking all lines if other fields follow.
func fieldLines(fields []assessment.FieldChange, limit int, verbose bool) (lines []string) {
	width := maxValueWidth
	if verbose {
		width = math.MaxInt
		limit = math.MaxInt
	}
	for i, f := range fields {
		if len(lines) >= limit {
			return append(lines, "  and "+display.Count(len(fields)-i, "more field", "more fields")+", which --verbose lists")
		}
		own := objectdiff.FieldLines(f.Path, f.Old, f.New, width)
		if share := limit / min(len(fields), 2); len(own)-1 > share {
			own = append(own[:share], fmt.Sprintf("    and %d more lines, which --verbose lists", len(own)-share))
		}
		lines = append(lines, own...)
	}
	return lines
}
