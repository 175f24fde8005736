package gitops

import (
	"fmt"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// ownership says that a unit deploys an object. A cluster-scoped object may have a namespace, too.
type ownership struct {
	unit      *unit
	namespace string
}

// indexOwners leaves out what Argo CD does not track, hooks, and units with one name, which are for different clusters.
func (r *rollout) indexOwners() {
	r.owners = map[Key][]ownership{}
	for o, u := range r.all {
		if u == nil || !u.controller.IsExclusive || r.prefixOf(u) != "" {
			continue
		}
		if !o.IsImplied && !o.IsHook && o.Key.Kind != deployment.DefinitionKind && len(manifests.VariablesIn(o.Key.String())) == 0 {
			key := Key{GroupKind: o.Key.GroupKind, Name: o.Key.Name}
			r.owners[key] = append(r.owners[key], ownership{u, o.Key.Namespace})
		}
	}
}

// warnIfShared mirrors the SharedResourceWarning of Argo CD's CompareAppState. The first owner gets no warning.
func (r *rollout) warnIfShared(u *unit, v *deployer.Delivery) {
	if v.Entry.Document == nil || v.Decision != cluster.Admitted {
		return
	}
	key := sentKey(v)
	owners := lists.Filter(r.owners[Key{GroupKind: key.GroupKind, Name: key.Name}], func(o ownership) bool {
		return key.Namespace == "" || o.namespace == key.Namespace
	})
	if slices.IndexFunc(owners, func(o ownership) bool { return o.unit == u }) > 0 {
		v.Warn(fmt.Sprintf("both %s and %s deploy it, and overwrite each other. Remove it from one of them", owners[0].unit.title(), u.title()))
	}
}
