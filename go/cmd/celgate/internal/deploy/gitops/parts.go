package gitops

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/charts"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Parts implements deployer.Deployer. Each unit is a part, which has its failures. So is each object that a unit applies.
func (g *Deployer) Parts(_ context.Context, w *deployer.Workspace, d *deployment.Deployment, target *deployer.Target) (parts []deployment.Part) {
	r := g.byDeployment.Of(d)
	selected := sets.New(r.selected...)
	for _, u := range r.selected {
		isRelease := func(earlier *unit) bool { return earlier != u && earlier.controller.IsLate }
		after := lists.Map(lists.Filter(r.earlierUnits(u).Intersection(selected).UnsortedList(), isRelease), r.partOf)
		for _, part := range r.partsOf(w, u, *target) {
			part.After = after
			parts = append(parts, part)
		}
	}
	rest := deployment.Part{ID: deployment.Unsent}
	for o, u := range r.all {
		if !selected.Has(u) && AffectsOthers(o.Key.GroupKind) {
			rest.Objects = append(rest.Objects, o.manifest())
		}
	}
	return append(parts, rest)
}

func (r *rollout) partsOf(w *deployer.Workspace, u *unit, target deployer.Target) (parts []deployment.Part) {
	inputs := deployment.Digest(u.JSON, u.contents, u.Trigger)
	own := deployment.Part{ID: r.partOf(u), IsRelease: u.controller.IsLate, Inputs: inputs + w.VersionOf(u.Used...)}
	for _, entry := range r.failuresOf(u) {
		own.Inputs += w.Neutral(entry.Failure.Text) + w.VersionOf(u.Claimed...)
	}
	for _, o := range u.Awaits {
		own.Inputs += fmt.Sprint(o.Key, r.objectAt(o.Key) != nil)
	}
	if len(u.Captures) > 0 {
		own.Charts = &deployment.ChartUser{Title: u.title(), Builds: r.buildsOf(u), Capture: u.capture}
	}
	if own.IsRelease {
		own.Trigger = u.Trigger
		own.LooksUp = u.LooksUp
		own.Namespace = u.Result.Namespace
		own.MayReach = u.mayReach
		own.MayName = u.mayName
		own.Inputs += w.VersionOf(u.Claimed...)
		own.Objects = lists.Map(u.Objects, Object.manifest)
		return []deployment.Part{own}
	}
	target.PartPrefix = r.prefixOf(u)
	all := deployment.Part{ID: "objects in the " + own.ID}
	for _, o := range u.Objects {
		part := deployment.Part{ID: o.Part(&target), Inputs: inputs, Objects: []deployment.Manifest{o.manifest()}, Unit: own.ID}
		if o.IsHook || o.IsReplaced && !u.SendsOnlyChanges {
			part.RunsWith = all.ID
		}
		part.IsSparedIfEqual = o.IsReplaced && u.SendsOnlyChanges
		all.Inputs += deployment.Digest(o.JSON, o.IsReplaced, o.IsReplaced && u.SendsOnlyChanges)
		parts = append(parts, part)
	}
	return append(parts, own, all)
}

// mayReach reports whether a release may have objects in a namespace. A chart that is not rendered yet has them in its own
// namespace, unless its values name another.
func (u *unit) mayReach(namespace string) bool {
	return u.Namespace == namespace || slices.Contains(u.OtherNamespaces, namespace) || strings.Contains(u.JSON, strconv.Quote(namespace))
}

// mayName relies on the habit of charts to name their objects after the release.
func (u *unit) mayName(name string) bool {
	return strings.Contains(u.JSON, name) || strings.Contains(u.JSON, `"valuesFrom"`) ||
		strings.Contains(name, u.Key.Name) || manifests.IsMisspelling(name, u.Key.Name)
}

func (u *unit) capture(ctx context.Context) (all []charts.Captured, err error) {
	for _, capture := range u.Captures {
		found, err := capture(ctx)
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	return all, nil
}

func (o Object) manifest() deployment.Manifest {
	return deployment.Manifest{Kind: o.Key.GroupKind, Namespace: o.Key.Namespace, Name: o.Key.Name, File: o.Origin.File, JSON: o.JSON}
}

// Part returns the ID of the part for an applied object. It does not depend on the unit, as objects move between units.
func (o *Object) Part(target *deployer.Target) string {
	return target.PartOf(schema.FromAPIVersionAndKind(o.APIVersion, o.Key.Kind), o.Key.Namespace, cmp.Or(o.Key.Name, o.GenerateName))
}

// partOf returns the ID of a unit's own part.
func (r *rollout) partOf(u *unit) string {
	return fmt.Sprintf("%scontents of %s in %q as %q, replaced: %t", r.prefixOf(u), u.Key, u.home, u.Release, u.hasOldChart)
}

// prefixOf tells apart units with one name, which are for different clusters.
func (r *rollout) prefixOf(u *unit) string {
	if prefix, ok := r.prefixes[u]; ok {
		return prefix
	}
	namesakes := r.byKey[homeKey{u.home, u.Key}]
	if len(namesakes) == 1 {
		return ""
	}
	inFile := lists.Filter(namesakes, func(other *unit) bool { return other.Origin.File == u.Origin.File })
	return fmt.Sprintf("%s#%d: ", r.fileOf(u), slices.Index(inFile, u))
}

func (r *rollout) fileOf(u *unit) string { return files.Relative(r.root, u.path()) }

// partIDs returns the IDs of the parts that a unit's Deploy sends.
func (r *rollout) partIDs(u *unit, target deployer.Target) []string {
	if u.controller.IsLate || target.Pass == nil {
		return []string{r.partOf(u)}
	}
	target.PartPrefix = r.prefixOf(u)
	return lists.Map(u.Objects, func(o Object) string { return o.Part(&target) })
}

// Traits implements deployer.Deployer.
func (*Deployer) Traits(*deployment.Deployment) deployer.Traits {
	return deployer.Traits{Scope: deployer.Cluster}
}
