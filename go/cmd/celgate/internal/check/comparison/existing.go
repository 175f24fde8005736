package comparison

import (
	"fmt"
	"regexp"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// findingsOf returns all findings on an object, without its Pod. Their IDs are the same for a creation and an update.
func (c *Comparison) findingsOf(v *cluster.Response) []diagnosis.Finding {
	ofWarning := func(text string) diagnosis.Finding { return diagnosis.OfWarning(text, v.Entry.Document.Object.Object) }
	found := slices.Concat(v.Violations, lists.Map(v.ServerWarnings(), ofWarning))
	diagnosis.Number(found)
	// A failed build, and a refusal by the tool, have only a text.
	switch _, byPolicy := v.Denial(); {
	case v.Decision == cluster.Admitted || byPolicy:
	case v.Decision != cluster.Denied:
		text := lineNumber.ReplaceAllString(c.base.Rename(v.Message), "")
		found = append(found, diagnosis.Finding{ID: fmt.Sprintln(v.Decision, v.Cause, text)})
	case len(v.Findings) == 0:
		found = append(found, diagnosis.Finding{ID: c.base.Rename(v.Message)})
	default:
		found = append(found, v.Findings...)
	}
	if v.Remaining != nil {
		found = append(found, c.findingsOf(v.Remaining)...)
	}
	return found
}

var lineNumber = regexp.MustCompile(`line \d+|\.ya?ml(:\d+)+`)

// markExisting sets Existing on a verdict and its Pod. The old verdicts may be nil.
func (c *Comparison) markExisting(v *verdict, old ...*verdict) {
	old = lists.Filter(old, func(before *verdict) bool {
		return before != nil && !(isFailure(before) && len(before.Chain) == 0 && c.isInOtherFile(before, v))
	})
	var known []diagnosis.Finding
	var pods []*verdict
	for _, before := range old {
		pods = append(pods, before.Pod)
		if len(before.Applied) <= len(v.Applied) { // otherwise the change ends an exception
			known = append(known, c.findingsOf(before.Response)...)
		}
	}
	own := c.findingsOf(v.Response)
	added := diagnosis.Added(known, own)
	v.Existing = len(own) > 0 && len(added) == 0 && !c.HasNewServer
	if len(added) < len(own) {
		v.Added = confirmed(added)
	}
	if v.Pod != nil {
		c.markExisting(v.Pod, pods...)
	}
}

// confirmed returns the IDs of new findings. Doubtful ones count if only the change can have caused them.
func confirmed(added []diagnosis.Finding) []string {
	isCertain := func(f diagnosis.Finding) bool { return !f.IsDoubtful }
	if slices.ContainsFunc(added, isCertain) {
		added = lists.Filter(added, isCertain)
	}
	return lists.Map(added, func(f diagnosis.Finding) string { return f.ID })
}

// isNewlyRejected reports whether an object is denied or undecided, and was not in the base.
func isNewlyRejected(v *verdict) bool { return v.IsRejected() && !v.IsWaived() }
