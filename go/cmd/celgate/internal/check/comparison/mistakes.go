package comparison

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/mistakes"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/charts"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// This file gives package mistakes the two versions.

// findMistakes follows the passes, which have found the broken references.
func (c *Comparison) findMistakes(ctx context.Context, p *pair) {
	isUpgraded := len(p.updated) > 0 || p.old.Deployment == nil
	if p.scope() == deployer.Release && isUpgraded && !p.current.IsClientSide && !c.New.Target.Request.ForceConflicts {
		p.mistakes = append(p.mistakes, mistakes.FieldConflicts(lists.Filter(p.fresh, func(v *verdict) bool { return isSent(v) && !isHook(v) }))...)
	}
	for _, id := range sets.List(p.changed) {
		if user := p.current.part(id).Charts; user != nil {
			if err := c.compareValues(ctx, p, p.old.part(id).Charts, user); err != nil {
				p.warnings = append(p.warnings, fmt.Sprintf("it is not known whether the values of %s have an effect: %s", user.Title, err))
			}
		}
	}
}

func (c *Comparison) compareValues(ctx context.Context, p *pair, old, user *deployment.ChartUser) error {
	current, err := user.Capture(ctx)
	var before []charts.Captured
	if err == nil && old != nil {
		before, err = old.Capture(ctx)
	}
	if err != nil {
		return err
	}
	for _, release := range current {
		change := &mistakes.ValuesChange{New: &release, KubeVersion: kubeversion.Info().GitVersion}
		if at := slices.IndexFunc(before, func(other charts.Captured) bool { return other.Name == release.Name }); at >= 0 {
			change.Old = new(before[at])
			before = slices.Delete(before, at, at+1)
		}
		result, err := mistakes.ValuesTask.Run(ctx, c.New.Workspace.Workers, change)
		if err != nil {
			return err
		}
		if result.Untried > 0 {
			p.warnings = append(p.warnings, fmt.Sprintf("%s has too many changed values to try whether each has an effect: %d not tried", user.Title, result.Untried))
		}
		p.readValues = append(p.readValues, result.Read...)
		for _, value := range result.Ignored {
			p.mistakes = append(p.mistakes, mistakes.Mistake{Cause: cause.IgnoredValue, Message: value.Message, Value: value, User: user})
		}
	}
	return nil
}

// Mistakes returns those of all deployments, after Run.
func (c *Comparison) Mistakes() (all []mistakes.Mistake) {
	read := sets.New[string]()
	for _, p := range c.pairs {
		read.Insert(p.readValues...)
	}
	for _, p := range c.pairs {
		for _, m := range p.mistakes {
			m.Deployment = p.deployment()
			if m.Value == nil && !m.Object.Entry.Excluded || m.Value != nil && !read.Has(m.Value.ID) {
				all = append(all, m)
			}
		}
	}
	return all
}

// findBrokenReferences follows the passes base and fresh. It returns the parts that must be sent to know them all.
func (c *Comparison) findBrokenReferences(p *pair) (wanted []string) {
	changed := differingParts(p.base, p.fresh).Union(p.changed)
	failures := c.ownFailures(p.fresh, p.base)
	known := lists.Filter(p.base, func(old *verdict) bool { return c.hiddenBy(p, old, failures) == nil && !c.isExcluded(old.File) })
	byDir := map[string][]*mistakes.Object{}
	change := &mistakes.ObjectsChange{
		Old: c.sentObjects(known, changed), New: c.sentObjects(p.fresh, changed),
		All: func() []*mistakes.Object {
			return append(c.sentObjects(p.fresh, p.selected), c.listedObjects(p.current, p.selected.Clone().Delete(deployment.Unsent))...)
		},
		ExistsElsewhere: func(target mistakes.Target, isLost bool) bool { return c.existsElsewhere(p, target, isLost) },
		Beside: func(dir string) []*mistakes.Object {
			if _, isRead := byDir[dir]; !isRead {
				byDir[dir] = c.objectsIn(dir)
			}
			return byDir[dir]
		},
		IsComplete: c.New.Workspace.Settings.Complete && !slices.ContainsFunc(p.fresh, isFailure),
	}
	broken := change.BrokenReferences()
	p.mistakes = broken.Mistakes
	for id, part := range p.current.parts {
		mayMatter := func(t mistakes.Target) bool {
			return part.MayReach(t.Namespace) && (change.IsComplete || part.MayName(t.Name))
		}
		if part.MayReach != nil && slices.ContainsFunc(broken.Missing, mayMatter) {
			wanted = append(wanted, id)
		}
	}
	return append(wanted, lists.Filter(broken.Unselected, func(id string) bool { return id != deployment.Unsent })...)
}

func isSent(v *verdict) bool {
	return !isFailure(v) && v.Role != deployment.Record && v.Kind != deployment.DefinitionKind
}

// sentObjects returns the objects that a pass has sent for some parts.
func (c *Comparison) sentObjects(pass []*verdict, parts sets.Set[string]) []*mistakes.Object {
	return lists.Map(lists.Filter(pass, func(v *verdict) bool { return parts.Has(v.Part) && isSent(v) }), func(v *verdict) *mistakes.Object {
		m := deployment.ManifestOf(v.Entry.Document)
		m.Namespace = cmp.Or(identityOf(v).Namespace, c.New.Target.Cluster.Namespace())
		m.File = c.locate(m.File)
		return &mistakes.Object{Manifest: m, Part: v.Part, Verdict: v}
	})
}

// listedObjects returns the objects of a version that are known without a pass.
func (c *Comparison) listedObjects(v version, skipped sets.Set[string]) (objects []*mistakes.Object) {
	for _, id := range sets.List(sets.KeySet(v.parts).Difference(skipped)) {
		for _, m := range lists.Filter(v.parts[id].Objects, func(m deployment.Manifest) bool { return m.Kind.Kind != deployment.DefinitionKind }) {
			m.Namespace = cmp.Or(m.Namespace, c.New.Target.Cluster.Namespace())
			objects = append(objects, &mistakes.Object{Manifest: m, Part: id})
		}
	}
	return objects
}

func (c *Comparison) objectsIn(dir string) (objects []*mistakes.Object) {
	fsys := c.New.Workspace.Settings.Files
	entries, _ := fsys.ReadDir(dir) // the result is only a hint
	for _, entry := range entries {
		path := filepath.Join(dir, entry.Name())
		if !manifests.HasExtension(path) || c.New.Workspace.Settings.Exclude.Match(path) {
			continue
		}
		text, _ := manifests.ReadText(fsys, path)
		for document, err := range manifests.Read(path, bytes.NewReader(text), nil) {
			if err == nil {
				objects = append(objects, &mistakes.Object{Manifest: deployment.ManifestOf(document)})
			}
		}
	}
	return objects
}

// existsElsewhere looks at the existing objects and at the other deployments. Those may be for other clusters, so a removed
// target must be new there. An existing object may be a copy of what the base has.
func (c *Comparison) existsElsewhere(p *pair, target mistakes.Target, isLost bool) bool {
	return !isLost && c.isExisting(target) || slices.ContainsFunc(c.pairs, func(other *pair) bool {
		has := func(v version) bool { return mistakes.Provides(c.listedObjects(v, nil), target) }
		mayShareCluster := other != p && (other.scope() != deployer.Cluster || p.scope() != deployer.Cluster)
		return mayShareCluster && has(other.current) && (!isLost || !has(other.old))
	})
}

func (c *Comparison) isExisting(target mistakes.Target) (exists bool) {
	object := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1", "kind": target.Kind, "metadata": map[string]any{"namespace": target.Namespace, "name": target.Name},
	}}
	_ = c.New.pool.Use(func(own *cluster.Cluster) error { // the passes report a copy that cannot be made
		exists = own.Has(object)
		return nil
	})
	return exists
}
