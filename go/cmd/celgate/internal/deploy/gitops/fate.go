package gitops

import (
	"cmp"
	"fmt"
	"slices"

	"helm.sh/helm/v4/pkg/kube"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Transition finds out which unit's rules decide on an object of the old version.
type Transition struct {
	old *rollout
	// current is nil if the entry point is gone.
	current *rollout
	// byChain has the old units that deploy to the cluster.
	byChain map[string]*unit
	// fates has those of the old units' own objects.
	fates map[*unit]Fate
	// newFields caches newFieldsOf.
	newFields map[*Object]sets.Set[string]
	// outcome, which may be nil, corrects the fate of an object in the cluster by the server's answer.
	outcome func(Key, Fate) Fate
}

// Transition implements deployer.Deployer.
func (d *Deployer) Transition(old, current *deployment.Deployment) deployer.Transition {
	t := d.newTransition(old, current)
	if t == nil {
		return nil
	}
	if t.current != nil {
		t.current.before = t.old
		t.current.transition = t
		t.current.skipped = t.current.skippedDefinitions()
		for _, u := range t.old.units {
			if next := t.successor(u); next != nil && next.Over != nil && u.destination() == t.old.destination {
				next.build = &build{next.Over(u.Result), next.answers}
			}
		}
	}
	return t
}

// Deletes implements deployer.Transition.
func (t *Transition) Deletes(old *deployer.Delivery) bool { return t.FateOf(old).IsDeleted }

// Keeps implements deployer.Transition.
func (t *Transition) Keeps(old *deployer.Delivery) bool { return t.FateOf(old).IsKept() }

// newTransition returns nil unless the old deployment is one of this deployer. Both may be nil.
func (d *Deployer) newTransition(before, after *deployment.Deployment) *Transition {
	old := d.byDeployment.Of(before)
	if old == nil {
		return nil
	}
	t := &Transition{old: old, current: d.byDeployment.Of(after), byChain: map[string]*unit{}, fates: map[*unit]Fate{}}
	t.newFields = map[*Object]sets.Set[string]{}
	for _, u := range old.units {
		if u.destination() == old.destination {
			t.byChain[fmt.Sprint(u.chain())] = u
		}
	}
	return t
}

// unitOf returns the unit of a verdict of the old version, or nil.
func (t *Transition) unitOf(v *deployer.Delivery) *unit { return t.byChain[fmt.Sprint(v.Chain)] }

// successor returns the new version of a unit, or nil. Several units with one name are for different clusters.
func (t *Transition) successor(u *unit) *unit {
	if t.current == nil {
		return nil
	}
	hasSameDestination := func(a, b *unit) bool { return a.destination() == b.destination() }
	return deployer.Match(t.old.byKey[homeKey{u.home, u.Key}], t.current.byKey[homeKey{u.home, u.Key}],
		func(a, b *unit) bool { return a.JSON == b.JSON },
		func(a, b *unit) bool { return hasSameDestination(a, b) && t.old.fileOf(a) == t.current.fileOf(b) },
		hasSameDestination,
		func(_, _ *unit) bool { return true },
	)[u]
}

// FateOf returns what happens to an object of the base if its unit no longer deploys it.
func (t *Transition) FateOf(old *deployer.Delivery) (fate Fate) {
	if u := t.unitOf(old); u != nil {
		fate, _ = t.fateOf(leftoverOf(old), u)
	}
	return fate
}

// fateOf returns what happens to an object that an old unit no longer deploys, and the version of the unit that acts.
func (t *Transition) fateOf(object Leftover, u *unit) (Fate, *unit) {
	switch next := t.successor(u); {
	case u.Remover == nil, t.current != nil && t.current.limit != "":
		return Fate{}, u
	case next == nil:
		return t.cascade(object, u), u
	case next.Remover == nil:
		return Fate{}, u
	case next.destination() != u.destination():
		return Kept("%s now deploys to another cluster", u.Key), u
	case next.Release != u.Release, u.hasOldChart:
		object.IsReinstalled = true
		return u.Remover.Finalize(object), next
	case len(next.Failures) > 0, len(next.Unchecked) > len(u.Unchecked), next.controller.IsLate && !slices.Contains(t.current.selected, next):
		return Fate{}, u // it may still have the object
	default:
		return next.Remover.Prune(object), next
	}
}

// cascade is for an object of a unit that the new version lacks.
func (t *Transition) cascade(object Leftover, u *unit) Fate {
	own := t.fateOfUnit(u)
	fate := u.Remover.Finalize(object)
	switch {
	case own == Fate{}, fate == Fate{}:
		return Fate{}
	case own.IsDeleted && fate.IsDeleted && t.losesCluster(u):
		return Kept("%s is deleted, so %s can no longer reach the cluster", u.Credentials, u.Key)
	case own.IsDeleted:
		return fate
	case fate.IsDeleted:
		return Kept("%s stays in the cluster. Deleting it would delete this object, too", u.Key)
	}
	return Kept("%s stays in the cluster", u.Key)
}

// losesCluster reports whether the change deletes the credentials of a unit, and no other unit still deploys to its cluster.
func (t *Transition) losesCluster(u *unit) bool {
	isStillUsed := func(next *unit) bool { return next.destination() == u.destination() || next.has(u.Credentials) }
	return u.Destination != "" && t.current != nil && t.deletes(u.Credentials, u.home, u) && !slices.ContainsFunc(t.current.units, isStillUsed)
}

// deletes reports whether an old unit deletes an object of a destination, if no new unit has the object.
func (t *Transition) deletes(key Key, destination string, except *unit) bool {
	owner := t.ownerOf(key, destination, except)
	if owner == nil {
		return false
	}
	fate, _ := t.fateOf(Leftover{Unstructured: t.old.states.byDestination[destination].objects[key].Document().Object}, owner)
	return fate.IsDeleted
}

func (t *Transition) fateOfUnit(u *unit) Fate {
	if fate, isKnown := t.fates[u]; isKnown {
		return fate
	}
	fate := Kept("no unit deletes it")
	t.fates[u] = fate // units may deploy each other
	if t.isUnfollowed(u) {
		fate = Fate{}
	} else if owner := cmp.Or(u.parent, t.ownerOf(u.Key, u.home, u)); owner != nil {
		fate, _ = t.fateOf(Leftover{Unstructured: u.Document().Object}, owner)
	} else if t.leavesEntryChart(u) {
		fate = Deleted("the chart no longer has it")
	}
	if t.outcome != nil && u.home == t.old.destination {
		fate = t.outcome(u.Key, fate)
	}
	t.fates[u] = fate
	return fate
}

// leavesEntryChart reports whether Helm deletes a unit when it upgrades the chart that is the entry point.
func (t *Transition) leavesEntryChart(u *unit) bool {
	if t.current == nil || !slices.ContainsFunc(t.current.points, func(p point) bool { return p.release != nil }) {
		return false
	}
	annotations := u.Document().Object.GetAnnotations()
	return u.Origin.Rendered && annotations["meta.helm.sh/release-name"] != "" && annotations[kube.ResourcePolicyAnno] != kube.KeepPolicy
}

// isUnfollowed reports whether the new version has the object of a unit without a successor, as when its file is excluded.
func (t *Transition) isUnfollowed(u *unit) bool {
	if t.current == nil {
		return false
	}
	s := t.current.states.byDestination[u.home]
	return s != nil && s.objects[u.Key] != nil && t.current.byKey[homeKey{u.home, u.Key}] == nil
}

func (u *unit) has(key Key) bool {
	return slices.ContainsFunc(u.Objects, func(o Object) bool { return o.Key == key && !o.IsImplied })
}

// ownerOf returns an old unit that deploys an object to a destination, or nil. The objects of an entry point may have one, too.
func (t *Transition) ownerOf(key Key, destination string, except *unit) *unit {
	return lists.Find(t.old.units, func(u *unit) bool { return u != except && u.destination() == destination && u.has(key) })
}
