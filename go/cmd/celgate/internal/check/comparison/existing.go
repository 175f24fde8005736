package comparison

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// findingsOf returns all findings on an object, without its Pod. Their IDs are the same for a creation and an update.
func (c *Comparison) findingsOf(v *cluster.Response) []diagnosis.Finding {
	found := slices.Clone(v.Violations)
	for _, warning := range v.ServerWarnings() {
		found = append(found, diagnosis.OfWarning(warning, v.Entry.Document.Object.Object))
	}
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
	known := sets.New[string]()
	var pods []*verdict
	for _, before := range old {
		pods = append(pods, before.Pod)
		if len(before.Applied) > len(v.Applied) { // the change ends an exception
			continue
		}
		for _, f := range c.findingsOf(before.Response) {
			known.Insert(f.ID, cmp.Or(f.Alias, f.ID))
		}
	}
	isNew := func(f diagnosis.Finding) bool { return !known.HasAny(f.ID, cmp.Or(f.Alias, f.ID)) }
	own := c.findingsOf(v.Response)
	v.Existing = len(own) > 0 && !slices.ContainsFunc(own, isNew) && !c.HasNewServer
	confirmNew(v, lists.Filter(v.Findings, isNew))
	if v.Pod != nil {
		c.markExisting(v.Pod, pods...)
	}
}

// confirmNew shows the doubtful findings that only the change can have caused, as all others are those of the base.
func confirmNew(v *verdict, added []diagnosis.Finding) {
	if slices.ContainsFunc(added, func(f diagnosis.Finding) bool { return !f.IsDoubtful }) {
		return
	}
	for _, f := range added {
		v.Confirmed = append(v.Confirmed, f.ID)
	}
}

// isNewlyRejected reports whether an object is denied or undecided, and was not in the base.
func isNewlyRejected(v *verdict) bool { return v.IsRejected() && !v.IsWaived() }
