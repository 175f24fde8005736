package gitops

import (
	"github.com/celgate/celgate/go/cmd/celgate/internal/deployment"
)

// Upgraded returns the IDs of the parts for the releases that their controller upgrades. t may be nil.
func (t *Transition) Upgraded() (ids []string) {
	if t == nil {
		return nil
	}
	for _, u := range t.old.selected {
		if next := t.successor(u); next != nil && next.Trigger != u.Trigger {
			ids = append(ids, t.old.partOf(u))
		}
	}
	return ids
}

// relateTo sets hasOldChart and the prefixes for the units of a rollout of the base.
func (r *rollout) relateTo(current *deployment.Deployment) {
	t := &Transition{old: r, current: rolloutOf(current)}
	r.prefixes = map[*unit]string{}
	for _, u := range r.selected {
		next := t.successor(u)
		u.hasOldChart = next != nil && next.ReinstallsOtherChart && u.Chart != "" && u.Chart != next.Chart
		if next != nil {
			r.prefixes[u] = t.current.prefixOf(next)
		} else if own := r.prefixOf(u); own != "" && t.current != nil {
			r.prefixes[u] = "former " + own
		}
	}
}
