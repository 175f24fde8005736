package comparison

import (
	"fmt"
	"regexp"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// findingsOf returns an identity for each finding on an object, without its Pod. These are the same for a creation and an update.
func (c *Comparison) findingsOf(v *cluster.Verdict) (found []string) {
	for violation := range v.Evaluated.Trace.Violations() {
		found = append(found, diagnosis.OfViolation(violation).ID)
	}
	found = append(found, v.ServerWarnings()...)
	switch _, byPolicy := v.Denial(); {
	case v.Decision == cluster.Admitted || byPolicy:
	case v.Decision != cluster.Denied:
		found = append(found, fmt.Sprintln(v.Decision, v.Cause, lineNumber.ReplaceAllString(c.base.Rename(v.Message), "")))
	case len(v.Findings) == 0: // the tool has refused it
		found = append(found, c.base.Rename(v.Message))
	default:
		for _, f := range v.Findings {
			found = append(found, f.ID)
		}
	}
	if v.Remaining != nil {
		found = append(found, c.findingsOf(v.Remaining)...)
	}
	return found
}

var lineNumber = regexp.MustCompile(`line \d+|\.ya?ml(:\d+)+`)

// markExisting sets Existing on a verdict and its Pod. The old verdicts may be nil.
func (c *Comparison) markExisting(v *cluster.Verdict, old ...*cluster.Verdict) {
	old = lists.Filter(old, func(before *cluster.Verdict) bool {
		return before != nil && !(isFailure(before) && len(before.Chain) == 0 && c.isInOtherFile(before, v))
	})
	known := sets.New[string]()
	var pods []*cluster.Verdict
	for _, before := range old {
		pods = append(pods, before.Pod)
		if len(before.Applied) <= len(v.Applied) { // otherwise the change ends an exception
			known.Insert(c.findingsOf(before)...)
		}
	}
	own := c.findingsOf(v)
	v.Existing = len(own) > 0 && known.HasAll(own...) && !c.HasNewServer
	confirmNew(v, known)
	if v.Pod != nil {
		c.markExisting(v.Pod, pods...)
	}
}

// confirmNew shows the doubtful findings that only the change can have caused, as all others are those of the base.
func confirmNew(v *cluster.Verdict, known sets.Set[string]) {
	if slices.ContainsFunc(v.Findings, func(f diagnosis.Finding) bool { return !f.IsDoubtful && !known.Has(f.ID) }) {
		return
	}
	for i, f := range v.Findings {
		v.Findings[i].IsDoubtful = f.IsDoubtful && known.Has(f.ID)
	}
}

// isNewlyRejected reports whether an object is denied or undecided, and was not in the base.
func isNewlyRejected(v *cluster.Verdict) bool {
	return (v.Decision == cluster.Denied || v.Decision == cluster.Undecided) && !v.Existing && !v.Excepted
}
