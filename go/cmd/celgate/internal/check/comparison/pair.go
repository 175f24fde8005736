package comparison

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/mistakes"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// version is a deployment of one side. The Deployment is nil if the side lacks it.
type version struct {
	*deployment.Deployment
	deployer.Traits
	parts map[string]*deployment.Part
}

// part returns an empty part if the version lacks it.
func (v version) part(id string) *deployment.Part { return cmp.Or(v.parts[id], &deployment.Part{}) }

// pair has both versions of a deployment.
type pair struct {
	old, current version
	// changed has the IDs of the parts that differ, and selected those that the passes base and fresh have sent.
	changed, selected sets.Set[string]
	// hasNewContext is true if the cluster may treat its unchanged parts differently.
	hasNewContext bool
	// transition is nil unless the old version consists of units.
	transition deployer.Transition
	// absent are the deleted objects that the passes must not assume to exist.
	absent []*verdict
	verdicts

	policies *policyset.Set
	warnings []string
	orphaned []*verdict
	mistakes []mistakes.Mistake
	// readValues are as in mistakes.ValuesResult.
	readValues []string
	err        error
}

func (p *pair) deployment() *deployment.Deployment {
	return cmp.Or(p.current.Deployment, p.old.Deployment)
}

func (p *pair) scope() deployer.Scope {
	if p.current.Deployment == nil {
		return p.old.Scope
	}
	return p.current.Scope
}

func (p *pair) ids() sets.Set[string] {
	return sets.KeySet(p.old.parts).Union(sets.KeySet(p.current.parts))
}

func (p *pair) isRelease(id string) bool {
	part := cmp.Or(p.current.parts[id], p.old.parts[id])
	return part != nil && part.IsRelease
}

// findPairs builds both sides. The plain files are the first pair.
func (c *Comparison) findPairs(ctx context.Context) error {
	var old, current []version
	var oldErr error
	var building sync.WaitGroup
	building.Go(func() { old, oldErr = c.build(ctx, c.Old) })
	current, err := c.build(ctx, c.New)
	building.Wait()
	if err := cmp.Or(err, oldErr); err != nil {
		return err
	}
	c.pairs = lists.Map(current, func(v version) *pair { return &pair{current: v} })
	c.pairs[0].old = old[0]
	old = old[1:]
	for level := 0; slices.ContainsFunc(old, func(v version) bool { return level < len(v.Keys) }); level++ {
		old = c.pairByKey(old, level)
	}
	for _, v := range c.pairByContent(old) {
		c.pairs = append(c.pairs, &pair{old: v, current: c.remainder(ctx, v)})
	}
	for _, p := range c.pairs {
		if p.old.Deployment != nil {
			p.transition = c.DeployerOf(p.old.Deployment).Transition(p.old.Deployment, p.current.Deployment)
		}
		p.changed = sets.New(lists.Filter(sets.List(p.ids()), func(id string) bool { return !c.areEqual(p.old.parts[id], p.current.parts[id]) })...)
	}
	return nil
}

func (c *Comparison) build(ctx context.Context, side *Side) ([]version, error) {
	target := side.Target
	target.Pass = &deployer.Pass{}
	all := []version{c.describe(ctx, side, side.Plain)}
	// Without a selection, this only shows the namespaces, CRDs and policies of the plain files to all deployments.
	if err := c.DeployerOf(side.Plain).Deploy(ctx, side.Plain, &target); err != nil {
		return nil, err
	}
	for _, d := range side.Build() {
		all = append(all, c.describe(ctx, side, d))
	}
	return all, nil
}

// remainder returns what stands for an old deployment that has no pair.
func (c *Comparison) remainder(ctx context.Context, old version) version {
	d := old.Remainder
	if d == nil {
		return version{}
	}
	if len(d.Entries) == 0 {
		return version{Deployment: d, Traits: c.DeployerOf(d).Traits(d)}
	}
	c.New.Workspace.Repository.Warn(d.Name + " becomes the base of another kustomization. After this change, it is checked by itself only if you name it")
	return c.describe(ctx, c.New, d)
}

func (c *Comparison) describe(ctx context.Context, side *Side, d *deployment.Deployment) version {
	target := side.Target
	target.Pass = &deployer.Pass{}
	tool := c.DeployerOf(d)
	return version{d, tool.Traits(d), merge(tool.Parts(ctx, side.Workspace, d, &target))}
}

func merge(parts []deployment.Part) map[string]*deployment.Part {
	byID := map[string]*deployment.Part{}
	for i, part := range parts {
		if first := byID[part.ID]; first != nil {
			first.Inputs = deployment.Digest(first.Inputs, part.Inputs)
			first.Objects = append(first.Objects, part.Objects...)
		} else {
			byID[part.ID] = &parts[i]
		}
	}
	return byID
}

// areEqual also compares the names of files, as exceptions depend on them.
func (c *Comparison) areEqual(old, current *deployment.Part) bool {
	return old != nil && current != nil && old.Inputs == current.Inputs && slices.EqualFunc(old.Objects, current.Objects, func(a, b deployment.Manifest) bool {
		return a.JSON == b.JSON && c.locate(a.File) == c.locate(b.File)
	})
}

func (c *Comparison) unpaired() []*pair {
	return lists.Filter(c.pairs, func(p *pair) bool { return p.old.Deployment == nil })
}

// pairByKey pairs the deployments with an equal key in their order, and returns the other old ones.
func (c *Comparison) pairByKey(old []version, level int) (rest []version) {
	keyOf := func(v version) string {
		if level >= len(v.Keys) {
			return ""
		}
		return v.Deployer + " " + v.Keys[level]
	}
	waiting := lists.Index(c.unpaired(), func(p *pair) string { return keyOf(p.current) })
	for _, v := range old {
		if key := keyOf(v); key != "" && len(waiting[key]) > 0 {
			waiting[key][0].old = v
			waiting[key] = waiting[key][1:]
		} else {
			rest = append(rest, v)
		}
	}
	return rest
}

// pairByContent finds renamed directories, as git does, and returns the other old deployments.
func (c *Comparison) pairByContent(old []version) []version {
	type candidate struct {
		old   version
		pair  *pair
		score int
	}
	var candidates []candidate
	for _, p := range c.unpaired() {
		for _, v := range old {
			if score := similarity(v, p.current); score > 0 {
				candidates = append(candidates, candidate{v, p, score})
			}
		}
	}
	slices.SortStableFunc(candidates, func(a, b candidate) int { return b.score - a.score })
	taken := map[*deployment.Deployment]bool{}
	for _, best := range candidates {
		if p := best.pair; p.old.Deployment == nil && !taken[best.old.Deployment] {
			taken[best.old.Deployment] = true
			p.old = best.old
			if name := c.base.Rename(p.old.Name); name != p.current.Name {
				p.warnings = append(p.warnings, fmt.Sprintf("%s is taken for the new name of %s, as it has the same objects", p.current.Name, name))
			}
		}
	}
	return lists.Filter(old, func(v version) bool { return !taken[v.Deployment] })
}

// similarity is 0 unless two deployments of one tool share at least half of the old one's objects.
func similarity(old, current version) (score int) {
	total := 0
	shared := 0
	for id, part := range old.parts {
		if len(part.Objects) == 0 || id == deployment.Unsent {
			continue
		}
		total++
		if other := current.parts[id]; other != nil {
			shared++
			if slices.EqualFunc(part.Objects, other.Objects, func(a, b deployment.Manifest) bool { return a.JSON == b.JSON }) {
				score++
			}
		}
	}
	if old.Deployer != current.Deployer || 2*shared < total {
		return 0
	}
	if filepath.Base(old.Name) == filepath.Base(current.Name) {
		shared *= 2
	}
	return score + shared
}
