package gitops

import (
	"fmt"
	"maps"
	"regexp"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// This file is for changes that involve two units, which their controllers deploy at the same time.

// currentUnitOf returns the unit of a verdict of the new version, or nil.
func (t *Transition) currentUnitOf(v *deployer.Delivery) *unit {
	if t.current == nil || len(v.Chain) == 0 {
		return nil
	}
	return lists.Find(t.current.selected, func(u *unit) bool {
		return u.Origin.Place == v.Chain[len(v.Chain)-1].Place && slices.Equal(u.chain(), v.Chain)
	})
}

// Frees implements deployer.Transition. A unit that fails neither prunes its children, nor lets those run that depend on it.
func (t *Transition) Frees(before, after *deployer.Delivery) bool {
	if !t.Deletes(before) {
		return false
	}
	taker := t.currentUnitOf(after)
	if taker == nil || !taker.controller.TriesFirst {
		return true
	}
	for u := t.unitOf(before); u != nil; u = u.parent {
		if actor := t.successor(u); actor != nil {
			return actor != taker && !t.current.dependsOn(actor, taker.Key)
		}
	}
	return true
}

// RaceOf implements deployer.Transition.
func (t *Transition) RaceOf(before, after *deployer.Delivery) string {
	u := t.currentUnitOf(after)
	if u == nil || after.Entry.Document == nil {
		return ""
	}
	isRival := func(other *unit) bool {
		return other != nil && other.Key != u.Key && !t.current.comesAfter(u, other.Key)
	}
	switch isDeleted := before != nil && isRival(t.unitOf(before)) && t.Deletes(before); {
	case after.IsDormant && before != nil && !before.IsDormant && !u.controller.IsLate && (isDeleted || before.Role != deployment.Hook && t.Deletes(before)):
		return fmt.Sprintf("%s deletes it, and %s does not send it now", t.unitOf(before).title(), u.title())
	case after.IsDormant:
		return ""
	case isDeleted && u.controller.IsLate && after.Role != deployment.Hook:
		return fmt.Sprintf("%s may delete it after %s has taken it over, and then it stays missing", t.unitOf(before).title(), u.title())
	}
	object := NewObject(after.Entry.Document)
	object.Key = sentKey(after)
	if after.RepeatsOthers {
		return "it needs a retry of " + u.title() + ", which runs its hooks and replaces its objects a second time"
	}
	switch holder := t.old.holderOf(&object); {
	case holder == nil:
	case isRival(holder) && (u.controller.IsLate || holder.controller.IsLate):
		return holder.title() + " may still have its port or address, and a release then fails"
	case u.MayRecreate && (isRival(holder) || holder.Key == u.Key && !u.controller.TriesFirst):
		return holder.title() + " may still have its port or address at the first attempt, and objects are then recreated"
	}
	if !u.controller.IsLate {
		return ""
	}
	for crd, owner := range t.current.all {
		if len(crd.Defines) == 0 || !object.uses(crd) || !isRival(owner) {
			continue
		}
		if old := t.old.byKey[homeKey{u.home, u.Key}]; owner.childAbove(u) != nil && (old == nil || old[0].ChartContent == u.ChartContent) {
			continue // the release changes only once the unit above it has applied its CRDs
		}
		if t.newFieldsOf(crd).HasAny(sets.List(fieldsOf(after).Difference(fieldsOf(before)))...) {
			return owner.title() + " may not have added a field to the CRD yet. The release then fails, or drops the field"
		}
	}
	return ""
}

// comesAfter reports whether a unit waits for another, by its own dependsOn or that of a unit above it.
func (r *rollout) comesAfter(u *unit, other Key) bool {
	return slices.ContainsFunc(r.earlierUnits(u).UnsortedList(), func(earlier *unit) bool {
		return earlier.Key == other && earlier.childAbove(u) == nil
	})
}

var fieldName = regexp.MustCompile(`"[^"]+":`)

func keysIn(text string) sets.Set[string] { return sets.New(fieldName.FindAllString(text, -1)...) }

// fieldsOf returns the keys outside the metadata of a verdict's object. The verdict may be nil.
func fieldsOf(v *deployer.Delivery) sets.Set[string] {
	if v == nil || v.Entry.Document == nil {
		return nil
	}
	content := maps.Clone(v.Entry.Document.Object.Object)
	delete(content, "metadata")
	return keysIn(string(manifests.Encode(content)))
}

// newFieldsOf returns the keys that only the new version of a CRD has.
func (t *Transition) newFieldsOf(crd *Object) sets.Set[string] {
	if old := t.old.objectAt(crd.Key); t.newFields[crd] == nil && old != nil && old.JSON != crd.JSON {
		t.newFields[crd] = keysIn(crd.JSON).Difference(keysIn(old.JSON))
	}
	return t.newFields[crd]
}

// RiskOf returns a warning if an object moves to another unit, but the old unit deletes it first, or loses data if it does. Otherwise it returns "".
func (t *Transition) RiskOf(before, after *deployer.Delivery) string {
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
