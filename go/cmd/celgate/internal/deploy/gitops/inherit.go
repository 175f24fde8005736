package gitops

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// inherit puts the applied objects of the base into the cluster. Of those that are gone, only Services count, as others
// may want their ports.
func (r *rollout) inherit(target *deployer.Target) error {
	if !target.Pass.IsUpdate() {
		return nil
	}
	var ids []string
	for _, u := range lists.Filter(r.selected, func(u *unit) bool { return !u.controller.IsLate && r.stays(u) }) {
		ids = append(ids, r.partIDs(u, *target)...)
		gone := lists.Filter(target.Pass.Gone, func(old *deployer.Delivery) bool { return old.Chain[len(old.Chain)-1].String() == u.Key.String() })
		leftovers := lists.Map(gone, leftoverOf)
		for i, old := range gone {
			if old.Kind == "Service" && r.isInTheWay(leftovers[i], leftovers, u) {
				ids = append(ids, old.Part)
			}
		}
	}
	return target.Inherit(ids...)
}

// isInTheWay reports whether a Service that leaves a unit still exists when another wants one of its ports or addresses.
// Other units retry until it is pruned, which does not help those that its unit waits for.
func (r *rollout) isInTheWay(service Leftover, leftovers []Leftover, owner *unit) bool {
	if owner.Remover == nil || !owner.Remover.Prune(service).IsDeleted {
		return true
	}
	text, _ := service.MarshalJSON() // it was decoded from JSON
	addresses := sets.New(deployer.FixedAddresses(string(text))...)
	for o, u := range r.all {
		if u == nil || !o.claimsAny(addresses) {
			continue
		}
		handover := Handover{From: service, To: o.Key, ToExists: r.before != nil && r.before.objectAt(o.Key) != nil, Leftovers: leftovers}
		if u == owner && (u.FreesInTime == nil || !u.FreesInTime(handover)) || r.dependsOn(owner, u.Key) {
			return true
		}
	}
	return false
}

// claimsAny reports whether an object is a Service with one of some ports or addresses.
func (o *Object) claimsAny(addresses sets.Set[string]) bool {
	return o.Key.Kind == "Service" && slices.ContainsFunc(deployer.FixedAddresses(o.JSON), addresses.Has)
}

// holderOf returns the unit with another Service that has a port or address of an object, or nil. The rollout may be nil.
func (r *rollout) holderOf(service *Object) *unit {
	if r == nil || service.Key.Kind != "Service" {
		return nil
	}
	addresses := sets.New(deployer.FixedAddresses(service.JSON)...)
	if len(addresses) == 0 {
		return nil
	}
	for o, u := range r.all {
		if o.Key != service.Key && o.claimsAny(addresses) {
			return u
		}
	}
	return nil
}

// holdersFirst orders units so that one that gives up a port or address precedes the one that takes it, which retries.
func (r *rollout) holdersFirst(units []*unit) []*unit {
	for _, taker := range slices.Clone(units) {
		for i := range taker.Objects {
			old := r.before.holderOf(&taker.Objects[i])
			at := slices.IndexFunc(units, func(u *unit) bool { return old != nil && u.Key == old.Key })
			if own := slices.Index(units, taker); at > own && !r.dependsOn(units[at], taker.Key) {
				holder := units[at]
				units = slices.Insert(slices.Delete(units, at, at+1), own, holder)
			}
		}
	}
	return units
}

// keptDefinitions returns the CRDs that leave the repository, but stay in the cluster.
func (r *rollout) keptDefinitions(pass *deployer.Pass) (texts []deployment.Text) {
	if !pass.IsUpdate() || r.before == nil {
		return nil
	}
	for _, old := range lists.Filter(pass.Gone, func(old *deployer.Delivery) bool { return old.Kind == deployment.DefinitionKind }) {
		if o := r.before.objectAt(sentKey(old)); o != nil && len(o.Defines) > 0 && r.objectAt(o.Key) == nil && r.transition.Keeps(old) {
			texts = append(texts, deployment.Text{Place: o.Origin.Place, Content: o.JSON, Defines: o.Defines})
		}
	}
	return texts
}
