package comparison

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// This file is for the objects that Flux or Argo CD deploy in both versions, but with another unit or release, or leave behind.

// isPrunedFirst reports whether an applied object is deleted although it has successors, as all are in HelmReleases. Its unit
// prunes at once, while helm-controller has yet to get the chart. Helm would not remove that unit's labels anyway.
func (p *pair) isPrunedFirst(old *verdict, successors []*verdict) bool {
	isApplied := func(v *verdict) bool { return !p.isRelease(v.Part) }
	if isFailure(old) || len(old.Chain) == 0 || len(successors) == 0 || slices.ContainsFunc(successors, isApplied) {
		return false
	}
	return p.transition != nil && p.transition.Deletes(old.Delivery)
}

// matchReleased matches the objects that leave or join a HelmRelease. One that the old unit keeps is updated. One that it
// deletes is gone, and is created again.
func (p *pair) matchReleased() {
	if p.transition == nil {
		return
	}
	unmatched := lists.Index(lists.Filter(p.fresh, func(v *verdict) bool { return p.predecessors[v] == nil }), identityOf)
	kept := sets.New[*verdict]()
	for _, old := range p.gone {
		for _, v := range unmatched[identityOf(old)] {
			isKept := p.transition.Keeps(old.Delivery)
			if isKept {
				p.moved = append(p.moved, old)
				kept.Insert(old)
			}
			if isKept || p.transition.Deletes(old.Delivery) {
				p.predecessors[v] = old
			}
		}
	}
	p.gone = slices.DeleteFunc(p.gone, kept.Has)
}

// abandonedParts returns the value for Pass.Abandoned.
func (p *pair) abandonedParts() sets.Set[string] {
	ids := sets.New[string]()
	current := lists.Index(p.fresh, identityOf)
	for v, old := range p.predecessors {
		isInOldUnit := func(other *verdict) bool { return unitOf(other) == unitOf(old) }
		hasLeft := !isInOldUnit(v) && !slices.ContainsFunc(current[identityOf(old)], isInOldUnit)
		if p.transition != nil && !isFailure(old) && hasLeft && p.transition.Frees(old.Delivery, v.Delivery) {
			ids.Insert(v.Part)
		}
	}
	return ids
}

// keptParts returns the applied objects that leave the repository, but are not pruned. A policy among them stays in force.
func (p *pair) keptParts() (ids []string) {
	for _, old := range p.gone {
		hasOneOwner := len(p.oldByIdentity[identityOf(old)]) == 1
		if p.transition != nil && hasOneOwner && !p.isRelease(old.Part) && p.transition.Keeps(old.Delivery) {
			ids = append(ids, old.Part)
		}
	}
	return ids
}

// settleMoves warns about races between units, and joins the deletion of a recreated object with its creation.
func (p *pair) settleMoves() {
	if p.transition == nil {
		return
	}
	deletions := lists.Index(lists.Filter(p.results, func(v *verdict) bool { return v.Effect.Type == deployment.Deleted }), identityOf)
	joined := sets.New[*verdict]()
	for _, v := range lists.Filter(p.results, func(v *verdict) bool { return !isRemoval(v) }) {
		own := deletions[identityOf(v)]
		p.noteRaces(v, len(own) > 0)
		if len(own) > 0 && v.Effect.Type == deployment.Recreated && own[0].Decision == cluster.Admitted {
			deletion := own[0]
			v.Effect.Reason = deletion.Effect.Reason
			v.AddDeletion(deletion.Response)
			v.Existing = v.Existing && !deletion.IsWarned()
			joined.Insert(deletion)
		}
	}
	p.results = slices.DeleteFunc(p.results, joined.Has)
}

// noteRaces knows no predecessor of an object that several units had, as it is not known which of them is the owner.
func (p *pair) noteRaces(v *verdict, isDeleted bool) {
	if !isManaged(v) {
		return
	}
	var before *deployer.Delivery
	if old := lists.Filter(p.oldByIdentity[identityOf(v)], isManaged); len(old) == 1 {
		before = old[0].Delivery
	}
	if v.Decision == cluster.Admitted && (v.IsDormant || v.HasEffect(deployment.Created, deployment.Updated, deployment.Recreated)) {
		v.Race = cmp.Or(p.transition.RaceOf(before, v.Delivery), v.Race)
	}
	if before == nil || isDeleted {
		return
	}
	if risk := p.transition.RiskOf(before, v.Delivery); risk != "" {
		v.Risks = append(v.Risks, risk)
		v.Existing = false
	}
}

// isManaged is false for the namespace that Helm creates for a release. That does not keep another unit from pruning it.
func isManaged(v *verdict) bool { return v.Role != deployment.Prerequisite }
