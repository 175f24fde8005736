package gitops

import (
	"cmp"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/bundled"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kustomize"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
)

// pendingOf returns the prerequisites that only a unit and the units below it deploy. Its controller knows which of them
// come too late for an object. Helm finds that out by itself.
func (r *rollout) pendingOf(u *unit, c *cluster.Cluster) (pending []cluster.Pending) {
	if u.controller.IsLate {
		return nil
	}
	for o, owner := range r.all {
		isNamespace := o.Key.Kind == "Namespace"
		switch child := u.childAbove(owner); {
		case owner == u && !isNamespace && c.IsNewPrerequisite(o.Key):
			pending = append(pending, cluster.Pending{ObjectID: o.Key, Via: o.Key, IsNew: r.before.lacks(o)})
		case child != nil && (len(o.Defines) > 0 && !isOfTool(o) || isNamespace && c.IsNewPrerequisite(o.Key)):
			isLate := r.awaitsParent(u, o, owner)
			if !isLate && r.before.hasUnchanged(child) && r.before.objectAt(o.Key) == nil { // the child adds it by itself
				continue
			}
			isNew := isLate && r.before.lacks(o)
			pending = append(pending, cluster.Pending{ObjectID: o.Key, Via: child.Key, IsNew: isNew})
		}
	}
	for o, owner := range r.all {
		isIndependent := u.childAbove(owner) == nil && (owner != u || len(o.Defines) > 0 || o.Key.Kind == "Namespace")
		if isIndependent && cluster.Declares(o.Key.Kind) {
			pending = slices.DeleteFunc(pending, func(p cluster.Pending) bool { return p.ObjectID == o.Key })
		}
	}
	return pending
}

// awaitsParent reports whether an object below a unit is known to be deployed only once that unit has applied the change.
// That is so if the child that leads to its owner is new or gets another chart or path, or if a unit on the way is
// suspended or depends on the unit. Any other child may follow its source by itself, with the spec of the base.
func (r *rollout) awaitsParent(parent *unit, object *Object, owner *unit) bool {
	child := parent.childAbove(owner)
	if child == nil || r.before == nil {
		return false
	}
	isNewSource := func(o Object) bool {
		old := r.before.objectAt(o.Key)
		return child.controller.IsLate && slices.Contains(child.Needs, o.Key) && (old == nil || old.JSON != o.JSON)
	}
	for below := owner; below != child; below = below.parent {
		if below.IsSuspended || r.dependsOn(below, parent.Key) {
			return true
		}
	}
	mayFindIt := func(old *unit) bool {
		return old.ChartChoice == child.ChartChoice && (old.Path == child.Path || r.sharesBase(child, old, object)) &&
			!old.IsSuspended && !r.before.dependsOn(old, parent.Key)
	}
	return !slices.ContainsFunc(r.before.byKey[homeKey{child.home, child.Key}], mayFindIt) || slices.ContainsFunc(parent.Objects, isNewSource)
}

// sharesBase reports whether both versions of a unit read the file of an object, or a kustomization above it.
func (r *rollout) sharesBase(u, old *unit, object *Object) bool {
	return slices.ContainsFunc(old.Used, func(oldPath string) bool {
		path := filepath.Join(r.root, files.Relative(r.before.root, oldPath))
		isAbove := slices.Contains(kustomize.FileNames, filepath.Base(path)) && files.Within(filepath.Dir(path), object.path())
		return (isAbove || path == object.path()) && slices.Contains(u.Used, path)
	})
}

// hasUnchanged reports whether a base, which may be nil, has the same object for a unit.
func (r *rollout) hasUnchanged(u *unit) bool {
	return r != nil && slices.ContainsFunc(r.byKey[homeKey{u.home, u.Key}], func(old *unit) bool { return old.JSON == u.JSON })
}

// skippedDefinitions returns the CRDs that the base lacks, and that only upgrades have which skip them.
func (r *rollout) skippedDefinitions() (skipped []cluster.Pending) {
	created := sets.New[Key]()
	for o, u := range r.all {
		if len(o.Defines) == 0 || r.before.objectAt(o.Key) != nil {
			continue
		}
		isSameRelease := func(old *unit) bool { return old.Release == u.Release && !old.hasOldChart }
		if u == nil || !u.SkipsNewDefinitions || !o.IsInstalledOnce || !slices.ContainsFunc(r.before.byKey[homeKey{u.home, u.Key}], isSameRelease) {
			created.Insert(o.Key)
			continue
		}
		advice := "With `upgrade: {crds: Skip}`, only an install creates it"
		skipped = append(skipped, cluster.Pending{ObjectID: o.Key, Via: u.Key, IsNew: r.before.lacks(o), Advice: advice})
	}
	return slices.DeleteFunc(skipped, func(p cluster.Pending) bool { return created.Has(p.ObjectID) })
}

// isNeverUpdated reports whether all units that have a CRD only install it.
func (r *rollout) isNeverUpdated(crd *Object, _ *unit) bool {
	for o, u := range r.all {
		if !crd.IsInstalledOnce || o.Key == crd.Key && !o.IsInstalledOnce && u != nil {
			return false
		}
	}
	return true
}

// lacks reports whether a base, which may be nil, neither has a prerequisite nor uses it, so that a cluster lacks it, too.
func (r *rollout) lacks(prerequisite *Object) bool {
	isUnknown := func(u *unit) bool { return len(u.Failures)+len(u.Unchecked) > 0 }
	key := prerequisite.Key
	if r == nil || r.objectAt(key) != nil || slices.ContainsFunc(r.units, isUnknown) || r.unknownDeployer() != "" {
		return false
	}
	for o := range r.all {
		if o.uses(prerequisite) {
			return false
		}
	}
	mayUse := func(u *unit) bool { return u.controller.IsLate && u.mayReach(cmp.Or(key.Namespace, key.Name)) }
	return len(prerequisite.Defines) > 0 || !slices.ContainsFunc(r.units, mayUse)
}

// timeoutsOf returns a failure for each object that a unit awaits, and that the cluster is known to lack.
func (r *rollout) timeoutsOf(u *unit, c *cluster.Cluster) (entries []deployment.Entry) {
	for _, o := range u.Awaits {
		isMissing := c.Server().Complete && !c.Has(o.Document().Object)
		if r.before != nil && r.before.objectAt(o.Key) != nil {
			isMissing = r.transition.deletes(o.Key, r.destination, nil)
		}
		if isMissing && r.objectAt(o.Key) == nil {
			entries = append(entries, deployment.Entry{Route: r.routeOf(u), Failure: &deployment.Failure{
				Place: o.Origin.Place, What: deployment.Contents, Cause: cause.BuildFailed,
				Text: u.secrets().Hide(o.Key.String()) + " is missing. Flux skips it, but still waits for it. Let Flux apply it, or remove it",
			}})
		}
	}
	return entries
}

// uses reports whether an object may need a prerequisite.
func (o *Object) uses(prerequisite *Object) bool {
	has := func(field string) bool { return strings.Contains(o.JSON, field+strconv.Quote(prerequisite.Key.Name)) }
	switch prerequisite.Key.Kind {
	case "Namespace":
		return o.Key.Namespace == prerequisite.Key.Name
	case "ServiceAccount":
		return has(`"serviceAccountName":`) || has(`"serviceAccount":`)
	case "Role":
		return has(`"kind":"Role","name":`)
	}
	return len(prerequisite.Defines) > 0 && o.Key.GroupKind == prerequisite.Defines[0].GroupKind()
}

// useOldDefinitions makes a target check objects against the base's versions of some CRDs. reason explains a denial.
func (r *rollout) useOldDefinitions(target *deployer.Target, reason string, isOld func(crd *Object, owner *unit) bool) {
	if r.before == nil {
		return
	}
	var texts []deployment.Text
	kinds := sets.New[schema.GroupKind]()
	for o, owner := range r.all {
		if len(o.Defines) == 0 || r.objectAt(o.Key) != o || !isOld(o, owner) {
			continue
		}
		if old := r.before.objectAt(o.Key); old != nil && len(old.Defines) > 0 && old.JSON != o.JSON {
			texts = append(texts, deployment.Text{Place: o.Origin.Place, Content: old.JSON, Defines: old.Defines})
			kinds.Insert(old.Defines[0].GroupKind())
		}
	}
	if len(texts) == 0 {
		return
	}
	target.Definitions = target.Definitions.WithOwn(texts, slices.Clone(target.Definitions.Kinds()))
	report := target.Report
	target.Report = func(d *deployer.Delivery) error {
		isRejected := d.Decision == cluster.Denied && !d.Evaluated.DeniedByPolicy || d.Cause == cause.UnknownKind
		if isRejected && kinds.Has(d.GroupVersionKind().GroupKind()) {
			d.Advise("The CRD is still that of the base. " + reason)
		}
		return report(d)
	}
}

// childAbove returns the child of a unit that is or leads to another unit, or nil. The other unit may be nil.
func (u *unit) childAbove(other *unit) *unit {
	for other != nil && other.parent != u && !u.bootstraps(other) {
		other = other.parent
	}
	return other
}

// bootstraps reports whether a Kustomization of the entry point deploys both itself and another unit of the entry point.
func (u *unit) bootstraps(other *unit) bool {
	return u.parent == nil && other.parent == nil && other != u && u.controller.TriesFirst && u.has(u.Key) && u.has(other.Key)
}

// bootstrapsPrerequisite reports whether a unit must come before the other units of the entry point, so that it misses a
// namespace or CRD that one of these brings.
func (r *rollout) bootstrapsPrerequisite(u *unit, c *cluster.Cluster) bool {
	isFromChild := func(p cluster.Pending) bool { return p.IsNew && p.Via != p.ObjectID }
	return u.parent == nil && u.has(u.Key) && slices.ContainsFunc(r.pendingOf(u, c), isFromChild)
}

// isOfTool reports whether a CRD belongs to Flux or Argo CD. A tool that deploys itself was first installed in another way.
func isOfTool(crd *Object) bool {
	kind := crd.Defines[0].GroupKind()
	isSame := func(other schema.GroupVersionKind) bool { return other.GroupKind() == kind }
	return slices.ContainsFunc(bundled.InstalledWith(kind), isSame) || deployment.IsUnit(kind)
}
