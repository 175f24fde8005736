package kubectl

import (
	"cmp"
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
)

// failures is the ID of the part that has all failures of a deployment.
const failures = "failures"

func partOf(entry deployment.Entry, target *deployer.Target) string {
	if entry.Document == nil {
		return failures
	}
	object := entry.Document.Object
	return target.PartOf(object.GroupVersionKind(), object.GetNamespace(), object.GetName())
}

// Parts implements deployer.Deployer.
func (k *Deployer) Parts(_ context.Context, w *deployer.Workspace, d *deployment.Deployment, target *deployer.Target) (parts []deployment.Part) {
	d.Entries = slices.Collect(d.All) // each pass would parse the files again
	d.Files = nil
	for _, entry := range d.Entries {
		part := deployment.Part{ID: partOf(entry, target)}
		if entry.Document == nil {
			part.Inputs = w.Neutral(entry.Failure.Error()) + w.VersionOf(cmp.Or(d.Name, entry.Failure.File))
		} else {
			part.Objects = []deployment.Manifest{deployment.ManifestOf(entry.Document)}
		}
		parts = append(parts, part)
	}
	if output := k.withCharts.Of(d); output != nil {
		user := &deployment.ChartUser{Title: d.Name, Builds: d.Builds, Capture: output.Capture}
		parts = append(parts, deployment.Part{ID: "charts", Inputs: w.VersionOf(output.Read...), Charts: user})
	}
	return parts
}

// inherit puts the base into the cluster. Plain files do not see each other, but only what stays of those that are gone.
func inherit(d *deployment.Deployment, target *deployer.Target) error {
	if !target.Pass.IsUpdate() {
		return nil
	}
	ids := sets.KeySet(target.Pass.Journals)
	for i := 0; d.IsShared() && i < len(d.Entries); i++ {
		ids.Delete(partOf(d.Entries[i], target))
	}
	return target.Inherit(sets.List(ids)...)
}

// Remove implements deployer.Deployer.
func (*Deployer) Remove(_ context.Context, _, _ *deployment.Deployment, gone []*deployer.Delivery, target *deployer.Target) error {
	return target.Orphan(gone, func(*deployer.Delivery) string {
		return "if it was applied, it stays, as kubectl apply deletes nothing"
	})
}

// Traits implements deployer.Deployer.
func (*Deployer) Traits(*deployment.Deployment) deployer.Traits {
	return deployer.Traits{Scope: deployer.Objects}
}

// Transition implements deployer.Deployer.
func (*Deployer) Transition(_, _ *deployment.Deployment) deployer.Transition { return nil }
