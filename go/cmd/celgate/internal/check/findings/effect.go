package findings

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/objectdiff"
	"github.com/celgate/celgate/go/cmd/celgate/internal/output/report"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
)

// Limits without --verbose.
const (
	maxChangeLines  = 20
	maxRefusedLines = 6
	maxValueWidth   = 160
)

// IsReported reports whether a verdict has an entry in a report. An object that is not sent has one only if it changes.
func IsReported(v *cluster.Verdict) bool { return v.Decision != cluster.Skipped || isChanged(v) }

func hasEffect(v *cluster.Verdict, types ...cluster.EffectType) bool {
	return v.Effect != nil && slices.Contains(types, v.Effect.Type)
}

func isChanged(v *cluster.Verdict) bool {
	return hasEffect(v, report.Effects...) && v.Entry.Failure == nil && !v.Entry.Excluded
}

// isWaived reports whether the findings on an object or a Pod leave the exit status as it is.
func isWaived(v *cluster.Verdict) bool { return v.Excepted || v.Existing }

// hasFinding does not look at the Pod.
func hasFinding(v *cluster.Verdict) bool {
	return v.Decision == cluster.Denied || v.Decision == cluster.Undecided || v.IsWarned() || v.IsAudited()
}

// addEffect adds what the comparison with a base says about the verdict.
func addEffect(r *report.Result, v *cluster.Verdict, s *settings.Settings) {
	if isChanged(v) {
		r.Change = changeOf(v, s.Verbose)
	}
	isNew := hasFinding(v) && !v.Existing || showsPod(v) && !v.Pod.Existing
	switch {
	case !isNew && hasEffect(v, cluster.NoEffect) && v.Effect.Reason != "": // the tool ignores a change
		r.Level = report.Notice
		r.Outcome = "unchanged"
	case r.Level == report.OK:
		return
	case !isNew:
		r.Baseline = report.ExistingFinding
		if hasEffect(v, cluster.NoEffect) && !s.Verbose {
			r.Level = report.OK
		}
		return
	case !hasEffect(v, cluster.UnknownEffect):
		r.Baseline = report.NewFinding
	}
	if v.Effect.Reason != "" && !hasEffect(v, cluster.Updated) {
		effect := string(v.Effect.Type)
		line := strings.ToUpper(effect[:1]) + effect[1:] + ": " + v.Secrets.Hide(v.Effect.Reason)
		r.Text = strings.TrimPrefix(r.Text+"\n"+line, "\n")
	}
	refused := slices.DeleteFunc(slices.Clone(v.Effect.Fields), func(f cluster.FieldChange) bool { return !f.Refused })
	for _, line := range fieldLines(refused, maxRefusedLines, s.Verbose) {
		r.Text += "\n" + display.Printable(line)
	}
}

func changeOf(v *cluster.Verdict, verbose bool) *report.Change {
	c := &report.Change{Type: v.Effect.Type, Object: v.Object(), Where: cmp.Or(v.Destination, v.Cluster, v.BuiltFrom, v.File), Note: noteOn(v)}
	for line := range strings.Lines(v.Secrets.Hide(v.Effect.Reason)) {
		c.Lines = append(c.Lines, "  "+strings.TrimSuffix(line, "\n"))
	}
	c.Lines = append(c.Lines, fieldLines(v.Effect.Fields, maxChangeLines, verbose)...)
	if !verbose {
		c.Group = fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q %#v", c.Note, *v.Effect)))
	}
	return c
}

func noteOn(v *cluster.Verdict) string {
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
func fieldLines(fields []cluster.FieldChange, limit int, verbose bool) (lines []string) {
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
