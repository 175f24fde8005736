package comparison

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// verdicts has the results of the passes over a pair.
type verdicts struct {
	base, fresh, update, repeat []*verdict
	// journals has the state that the pass base leaves, by part.
	journals map[string]*cluster.Journal
	// differing has the parts whose manifests differ between base and fresh. updated has those of the pass update.
	// diagnosed and abandoned are the values of Pass.Changed and Pass.Abandoned.
	differing, updated, diagnosed, abandoned sets.Set[string]
	matches
	// results are to be reported.
	results []*verdict
}

// try runs the passes base and fresh, unless they have sent all that is selected.
func (c *Comparison) try(ctx context.Context, p *pair) error {
	for wanted := c.selection(p); !p.selected.IsSuperset(wanted); {
		p.selected = wanted.Union(p.selected).Insert(deployment.Unsent)
		p.journals = map[string]*cluster.Journal{}
		for id := range p.selected {
			p.journals[id] = &cluster.Journal{}
		}
		base := &deployer.Pass{Selected: p.selected, Changed: p.changed, Records: true, Journals: p.journals}
		fresh := &deployer.Pass{Selected: p.selected}
		if c.affectsAll(p) { // otherwise only the update has new findings on old objects
			base.Changed = p.selected
			fresh.Changed = p.selected
		}
		p.diagnosed = base.Changed

		var old *deployer.Outcome
		var running sync.WaitGroup
		running.Go(func() {
			old = c.run(ctx, c.Old, base, func(t *deployer.Target) error { return c.deploy(ctx, p.old, t) })
		})
		if c.isSequential() {
			running.Wait()
		}
		current := c.run(ctx, c.New, fresh, func(t *deployer.Target) error { return c.deployCurrent(ctx, p, t) })
		running.Wait()
		if old.Err != nil && current.Err == nil {
			return fmt.Errorf("deploying %s: %w", c.base.Name, old.Err)
		}
		if current.Err != nil {
			return current.Err
		}
		p.base = lists.Map(old.Deliveries, c.assess)
		p.fresh = lists.Map(current.Deliveries, c.assess)
		for _, v := range p.mended(func(v *verdict) bool { return v.PreventsInstall }) {
			p.journals[v.Part] = &cluster.Journal{}
		}
		p.policies = current.Policies
		p.warnings = append(p.warnings, current.Warnings...)
		wanted.Insert(slices.Concat(p.requestedBy(base), p.requestedBy(fresh), p.prerequisites(), p.possibleStops(), c.findBrokenReferences(p))...)
	}
	return nil
}

// run calls do with a copy of a side's cluster.
func (c *Comparison) run(ctx context.Context, side *Side, pass *deployer.Pass, do func(*deployer.Target) error) *deployer.Outcome {
	outcome := side.Target.OnCopy(ctx, side.pool, func(target *deployer.Target) error {
		target.Pass = pass
		target.MayCopy = !c.isSequential()
		return do(target)
	})
	if outcome.Err != nil && !c.base.IsDirectory {
		outcome.Err = errors.New(c.base.Rename(outcome.Err.Error()))
	}
	return outcome
}

// assess returns a verdict with the effect that the tool has stated, if any.
func (c *Comparison) assess(d *deployer.Delivery) *verdict {
	v := assessment.Of(d)
	v.Fingerprint = d.Digest
	switch {
	case isFailure(v):
		v.Fingerprint = c.findingsOf(d.Response)[0].ID
	case d.Removal.Effect != "":
		v.Effect = &assessment.Effect{Type: d.Removal.Effect, Reason: d.Removal.Reason}
	case d.Recreation != "":
		v.Effect = &assessment.Effect{Type: deployment.Recreated, Reason: d.Recreation}
	}
	return v
}

func (c *Comparison) deploy(ctx context.Context, v version, target *deployer.Target) error {
	if len(v.parts) == 0 || len(target.Pass.Selected) == 0 {
		return nil
	}
	return c.DeployerOf(v.Deployment).Deploy(ctx, v.Deployment, target)
}

func (c *Comparison) deployCurrent(ctx context.Context, p *pair, target *deployer.Target) error {
	for _, v := range p.absent {
		target.Cluster.MarkAbsent(v.Response)
	}
	return c.deploy(ctx, p.current, target)
}

// deletedPrerequisites returns the objects that the pass update deletes, although a pass has assumed that they exist, or
// has found no verdict without them.
func (p *pair) deletedPrerequisites() []*verdict {
	assumed := sets.New[string]()
	lacksObject := false
	for _, v := range slices.Concat(p.fresh, lists.Filter(p.update, func(v *verdict) bool { return !isRemoval(v) })) {
		for ; v != nil; v = v.Pod {
			lacksObject = lacksObject || v.Cause == cause.UnknownObject && !isFailure(v)
			assumed.Insert("Namespace " + v.Namespace)
			for _, a := range v.Assumptions {
				assumed.Insert(a.Subject)
			}
		}
	}
	present := lists.Index(p.fresh, identityOf)
	return lists.Filter(p.update, func(v *verdict) bool {
		isDeleted := isRemoval(v) && v.Operation == settings.Delete && v.Decision == cluster.Admitted && present[identityOf(v)] == nil
		return isDeleted && (lacksObject || assumed.Has(v.Object()))
	})
}

// update runs the passes update and repeat.
func (c *Comparison) update(ctx context.Context, p *pair) error {
	p.differing = differingParts(p.base, p.fresh)
	p.updated = sets.New(lists.Filter(sets.List(p.selected), func(id string) bool { return c.needsUpdate(p, id) })...)
	if len(p.updated) == 0 {
		return nil
	}
	p.abandoned = p.abandonedParts()
	recreated := sets.New(slices.Collect(maps.Values(p.predecessors))...)
	pass := &deployer.Pass{Selected: p.updated, Changed: p.diagnosed, Journals: p.journals, Old: p.oldPlainObjects(p.predecessors), Abandoned: p.abandoned}
	pass.Gone = lists.Map(slices.DeleteFunc(slices.Clone(p.gone), recreated.Has), func(old *verdict) *deployer.Delivery { return old.Delivery })
	outcome := c.run(ctx, c.New, pass, func(target *deployer.Target) error { return c.deployAndRemove(ctx, p, target) })
	p.update = lists.Map(outcome.Deliveries, c.assess)
	p.warnings = append(p.warnings, outcome.Warnings...)
	repeated := lists.Filter(sets.List(p.updated), func(id string) bool {
		old := p.old.parts[id]
		return old != nil && p.current.parts[id] != nil && (old.IsRelease || len(old.Objects) > 0 && id != deployment.Unsent && !p.differing.Has(id))
	})
	if outcome.Err != nil || c.NeedsServer || len(repeated) == 0 {
		return outcome.Err
	}

	themselves := map[*verdict]*verdict{}
	for _, v := range p.base {
		themselves[v] = v
	}
	pass = &deployer.Pass{Selected: sets.New(repeated...), Journals: p.journals, Old: p.oldPlainObjects(themselves)}
	outcome = c.run(ctx, c.Old, pass, func(target *deployer.Target) error { return c.deploy(ctx, p.old, target) })
	p.repeat = lists.Map(outcome.Deliveries, c.assess)
	return outcome.Err
}

// needsUpdate reports whether the pass update can tell more about a selected part than the pass fresh.
func (c *Comparison) needsUpdate(p *pair, id string) bool {
	switch part := p.current.parts[id]; {
	case c.NeedsServer:
		return true
	case p.old.Deployment == nil && len(p.moved) == 0, p.unknownParts[id] != "":
		return false
	case part != nil && part.RunsWith != "":
		return p.changed.Has(part.RunsWith)
	case part != nil && part.IsSparedIfEqual:
		return p.differing.Has(id)
	case p.changed.Has(id) || c.changesMethod(p):
		return true
	case p.differing.Has(id): // helm-controller does not upgrade for what a chart looks up
		return !p.isRelease(id) || p.scope() == deployer.Release || c.HasNewContext
	case part == nil:
		return false
	case part.IsRelease:
		return c.upgradesAlways(p)
	}
	// Server-side apply sends unchanged objects, too, and a policy may then mutate or deny them.
	return c.affectsAll(p) && len(p.policies.Policies) > 0
}

// changesMethod reports whether only one version uses server-side apply. Even unchanged objects can then have conflicts.
func (c *Comparison) changesMethod(p *pair) bool {
	switch {
	case p.old.Deployment == nil || p.current.Deployment == nil:
		return false
	case p.scope() == deployer.Objects:
		return c.Old.Target.Request.ServerSide != c.New.Target.Request.ServerSide
	}
	return p.old.IsClientSide != p.current.IsClientSide
}

// upgradesAlways is true for the charts of --old, with which users also try an upgrade to the same version.
func (c *Comparison) upgradesAlways(p *pair) bool {
	return c.base.IsDirectory && p.scope() == deployer.Release
}

func (c *Comparison) deployAndRemove(ctx context.Context, p *pair, target *deployer.Target) error {
	sent := sets.New[partIdentity]()
	failed := map[string]bool{}
	installed := map[string]bool{}
	keep := target.Report
	target.Report = func(d *deployer.Delivery) error {
		v := c.assess(d)
		sent.Insert(partIdentityOf(v))
		failed[v.Part] = failed[v.Part] || isFailure(v) && !v.Entry.Failure.IsUnchecked
		installed[v.Part] = installed[v.Part] || v.IsFirstInstall
		if !c.NeedsServer {
			return keep(d)
		}
		c.addOldSecrets(p, v)
		if v.HasEffect(deployment.Orphaned) {
			return nil // there is no request to explain
		}
		if v.HasEffect(deployment.Deleted) {
			c.rename(v)
		}
		return c.Report(p.deployment(), v, target.Cluster.Server())
	}
	if err := target.Inherit(p.keptParts()...); err != nil {
		return err
	}
	for _, old := range p.moved {
		target.Cluster.InheritObject(old.Response)
	}
	if err := c.deployCurrent(ctx, p, target); err != nil {
		return err
	}
	var gone []*deployer.Delivery
	for _, old := range p.gone {
		switch {
		case p.isRelease(old.Part) && (sent.Has(partIdentityOf(old)) || failed[old.Part]):
		case p.isMissedByUpgrade(old) && !installed[old.Part]:
			if err := target.Delete(ctx, old.Delivery, target.Request, deployer.Removal{Effect: deployment.Deleted, Reason: leftRelease}); err != nil {
				return err
			}
		default:
			gone = append(gone, old.Delivery)
		}
	}
	if len(gone) == 0 {
		return nil
	}
	return c.DeployerOf(p.old.Deployment).Remove(ctx, p.old.Deployment, p.current.Deployment, gone, target)
}

const leftRelease = "the release no longer has it"

// isMissedByUpgrade reports whether Helm would delete an object of the base that is not stored here, as its CRD or a value is unknown.
func (p *pair) isMissedByUpgrade(old *verdict) bool {
	return old.IsFirstInstall && p.current.parts[old.Part] != nil && !p.journals[old.Part].Has(old.Response) && !old.Stays
}

// oldPlainObjects returns the value for Pass.Old.
func (p *pair) oldPlainObjects(predecessors map[*verdict]*verdict) map[deployer.Position]*cluster.Response {
	if !p.deployment().IsShared() {
		return nil
	}
	byPosition := map[deployer.Position]*cluster.Response{}
	for v, old := range predecessors {
		if !isFailure(v) {
			byPosition[deployer.PositionOf(v.Part, v.Entry.Document)] = old.Response
		}
	}
	return byPosition
}

// differingParts returns the parts for which two passes have sent different manifests.
func differingParts(a, b []*verdict) sets.Set[string] {
	first := lists.Index(a, partOf)
	second := lists.Index(b, partOf)
	ids := sets.KeySet(first).Union(sets.KeySet(second))
	maps.DeleteFunc(ids, func(id string, _ sets.Empty) bool { return haveSameManifests(first[id], second[id]) })
	return ids
}

// haveSameManifests ignores Helm's record, which has the time.
func haveSameManifests(a, b []*verdict) bool {
	digests := func(all []*verdict) sets.Set[string] {
		all = lists.Filter(all, func(v *verdict) bool { return v.Role != deployment.Record })
		return sets.KeySet(lists.Index(all, func(v *verdict) string { return fmt.Sprint(v.Fingerprint, v.Phase, isRemoval(v)) }))
	}
	return digests(a).Equal(digests(b))
}

func partOf(v *verdict) string { return v.Part }
