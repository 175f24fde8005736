// Package comparison says what deploying a repository over its base does.
//
// The deployments of both versions are paired (pair.go), and the parts that the change can affect are selected
// (selection.go). These go through up to four passes, each with the deployment's own deployer (passes.go):
//
//	base    the old version, into an empty cluster: the old objects, and the existing findings
//	fresh   the new version, into an empty cluster: what a new policy or CRD would reject
//	update  the new version over the base: what the tool and the server do
//	repeat  the old version over the base: what differs even without a change, such as a chart's random values
//
// The verdicts on each object are then matched (match.go), and become one with an effect (settle.go).
package comparison

import (
	"context"
	"iter"
	"slices"
	"sync"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/parallel"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

type verdict = assessment.Verdict

// Side is one version of a repository.
type Side struct {
	Workspace *deployer.Workspace
	// Target has the cluster with the version's existing objects.
	Target deployer.Target
	// Plain has the plain files. Build returns the other deployments, once the cluster has those.
	Plain *deployment.Deployment
	Build func() []*deployment.Deployment

	pool *cluster.Pool
}

// Comparison compares two sides. Its functions are called one at a time, and in the same order in each run.
type Comparison struct {
	Old, New *Side
	// DeployerOf returns the deployer of a deployment.
	DeployerOf func(*deployment.Deployment) deployer.Deployer
	// IsFull is true if all parts are checked. HasNewContext is true if the settings or the existing objects differ.
	IsFull, HasNewContext bool
	// HasNewServer is true if the base is for another version of Kubernetes, so that its findings are unknown.
	HasNewServer bool
	// IsLoose reports whether nothing is known to apply a plain file.
	IsLoose func(name string) bool
	// WasExcluded reports whether the base excludes its version of a canonical path.
	WasExcluded func(path string) bool
	// Report gets the verdicts, and EndDeployment follows those of each deployment.
	Report        func(*deployment.Deployment, *assessment.Verdict, *apiserver.Server) error
	EndDeployment func(name string, policies *policyset.Set, warnings []string)
	// NeedsServer is true if Report needs the server. It then gets the verdicts of the update as they come, without effects.
	NeedsServer bool

	// Unaffected is set to the number of objects and releases that are not checked.
	Unaffected int

	base  *settings.Base
	pairs []*pair
	// orphans are the objects that kubectl or Helm leave in the cluster. Another deployment may adopt one.
	orphans map[identity][]*verdict
	adopted sync.Map
	// mended and broken are the failures outside clusters that only the base, or only the checked version, has.
	mended, broken []*verdict
	// unpairedFailures are those of mended whose deployment has no successor.
	unpairedFailures []*verdict
	// changedSecrets has the values that a Secret has in only one version.
	changedSecrets secrets.Values
	// allSecrets also has the unchanged values.
	allSecrets secrets.Values
	// located caches locate.
	located sync.Map
}

// Run reports the verdicts on all that is selected.
func (c *Comparison) Run(ctx context.Context) error {
	c.base = c.New.Workspace.Base
	for _, side := range []*Side{c.Old, c.New} {
		side.pool = &cluster.Pool{Original: side.Target.Cluster}
		defer side.pool.Close()
	}
	if err := c.findPairs(ctx); err != nil {
		return err
	}
	if err := c.tryChanged(ctx); err != nil {
		return err
	}
	c.collectOrphans()
	c.collectSecrets()
	for p := range c.each(ctx, c.pairs, c.compare) {
		if err := c.report(p); err != nil {
			return err
		}
	}
	return c.reportOrphans()
}

func (c *Comparison) compare(ctx context.Context, p *pair) error {
	if err := c.try(ctx, p); err != nil || len(p.selected) == 0 {
		return err
	}
	if !p.hasNewContext && (p.dropsPrerequisite() || len(p.mendedStops()) > 0) {
		p.hasNewContext = true
		return c.compare(ctx, p)
	}
	c.match(p)
	if err := c.update(ctx, p); err != nil || c.NeedsServer {
		return err
	}
	if p.absent == nil {
		p.absent = p.deletedPrerequisites()
		if len(p.absent) > 0 {
			p.selected = nil
			return c.compare(ctx, p)
		}
	}
	c.settle(p)
	c.findMistakes(ctx, p)
	return nil
}

func (c *Comparison) report(p *pair) error {
	if p.err != nil {
		return p.err
	}
	d := p.deployment()
	for _, v := range p.results {
		if p.offersOrphans() && v.Effect.Type == deployment.Orphaned {
			p.orphaned = append(p.orphaned, v)
		} else if err := c.Report(d, v, nil); err != nil {
			return err
		}
	}
	c.Unaffected += p.countUnaffected()
	if p.policies == nil {
		p.policies = c.New.Target.Cluster.Server().Policies()
		p.warnings = append(p.warnings, c.New.Target.Cluster.Warnings()...)
	}
	c.EndDeployment(d.Name, p.policies, p.warnings)
	p.verdicts = verdicts{} // those of all clusters may not fit in memory
	return nil
}

// reportOrphans comes last, when it is known which objects have only moved.
func (c *Comparison) reportOrphans() error {
	for _, p := range c.pairs {
		for _, v := range p.orphaned {
			if _, isAdopted := c.adopted.Load(identityOf(v)); isAdopted {
				continue
			}
			if err := c.Report(p.deployment(), v, nil); err != nil {
				return err
			}
		}
	}
	return nil
}

// isSequential is true if clusters cannot be used concurrently. Copies share the connection to a real cluster.
func (c *Comparison) isSequential() bool {
	return c.NeedsServer || c.Old.Target.Cluster.Live() != nil || c.New.Target.Cluster.Live() != nil
}

// each yields the pairs with the errors of a step.
func (c *Comparison) each(ctx context.Context, pairs []*pair, step func(context.Context, *pair) error) iter.Seq[*pair] {
	do := func(ctx context.Context, p *pair) *pair {
		p.err = step(ctx, p)
		return p
	}
	if !c.isSequential() {
		return parallel.Map(ctx, slices.Values(pairs), parallel.Width(), do)
	}
	return func(yield func(*pair) bool) {
		for _, p := range pairs {
			if !yield(do(ctx, p)) {
				return
			}
		}
	}
}

// locate returns the canonical path in the checked version for a file of either.
func (c *Comparison) locate(name string) string {
	path, ok := c.located.Load(name)
	if !ok {
		path = c.base.Current(name)
		c.located.Store(name, path)
	}
	return path.(string)
}
