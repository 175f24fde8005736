package gitops

import (
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/bundled"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
)

// pendingOf returns the prerequisites that only a unit and the units below it deploy. Its controller knows which of them
// come too late for an object. Helm finds that out by itself.
func (r *rollout) pendingOf(u *unit, c *cluster.Cluster) (pending []cluster.Pending) {
	if u.controller.IsLate {
		return nil
	}
	for o, owner := range r.all {
		if owner == u && c.IsNewPrerequisite(o.Key) {
			pending = append(pending, cluster.Pending{ObjectID: o.Key, Via: o.Key})
		} else if child := u.childAbove(owner); child != nil && len(o.Defines) > 0 && !isOfTool(o) {
			pending = append(pending, cluster.Pending{ObjectID: o.Key, Via: child.Key})
		}
	}
	for o, owner := range r.all {
		isIndependent := u.childAbove(owner) == nil && (owner != u || len(o.Defines) > 0)
		if isIndependent && cluster.Declares(o.Key.Kind) {
			pending = slices.DeleteFunc(pending, func(p cluster.Pending) bool { return p.ObjectID == o.Key })
		}
	}
	return pending
}

// childAbove returns the child of a unit that is or leads to another unit, or nil. The other unit may be nil.
func (u *unit) childAbove(other *unit) *unit {
	for other != nil && other.parent != u {
		other = other.parent
	}
	return other
}

// isOfTool reports whether a CRD belongs to Flux or Argo CD. A tool that deploys itself was first installed in another way.
func isOfTool(crd *Object) bool {
	kind := crd.Defines[0].GroupKind()
	isSame := func(other schema.GroupVersionKind) bool { return other.GroupKind() == kind }
	return slices.ContainsFunc(bundled.InstalledWith(kind), isSame) || deployment.IsUnit(kind)
}
