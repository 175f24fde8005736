package gitops

import (
	"fmt"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
)

// RiskOf returns a warning if an object moves to another unit, but the old unit deletes it first, or loses data if it does. Otherwise it returns "".
func (t *Transition) RiskOf(before, after *cluster.Verdict) string {
	u := t.unitOf(before)
	if u == nil || before.Entry.Document == nil || len(after.Chain) == 0 {
		return ""
	}
	from := before.Chain[len(before.Chain)-1].String()
	to := after.Chain[len(after.Chain)-1].String()
	key := KeyOf(before.Entry.Document.Object)
	if next := t.successor(u); from == to || next != nil && next.has(key) || !t.FateOf(before).IsDeleted {
		return ""
	}
	if u.controller.IsOwner {
		return fmt.Sprintf("%s cannot take it over from %s. So it is deleted first, and its finalizer may delete its objects", to, from)
	}
	if !t.holdsData(key, u) {
		return ""
	}
	return fmt.Sprintf("it moves from %s, which may delete it and its data before %s takes it over. Turn that deletion off in an earlier change", from, to)
}

// holdsData reports whether deleting an object of a unit can lose data. The objects of a release are not all known here.
func (t *Transition) holdsData(key Key, owner *unit) bool {
	if slices.Contains([]string{"PersistentVolumeClaim", "Namespace", deployment.DefinitionKind}, key.Kind) {
		return true
	}
	return slices.ContainsFunc(t.old.children[owner], func(child *unit) bool {
		isLost := func(o Object) bool {
			return t.holdsData(o.Key, child) && child.Remover.Finalize(Leftover{Unstructured: o.Document().Object}).IsDeleted
		}
		return child.Key == key && (child.controller.IsLate || child.Remover != nil && slices.ContainsFunc(child.Objects, isLost))
	})
}
