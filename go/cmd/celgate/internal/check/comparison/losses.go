package comparison

import (
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
)

// losses says what goes with the objects of some kinds.
var losses = map[string]string{
	"PersistentVolumeClaim": "the data of its volume is lost, unless the reclaim policy is Retain",
	"Namespace":             "all objects in it are lost",
	"CustomResourceDefinition.apiextensions.k8s.io": "all objects of its kind are lost",
}

func warnAboutLoss(v *verdict) {
	loss := losses[v.GroupVersionKind().GroupKind().String()]
	mayBeDeleted := v.HasEffect(deployment.Deleted) || v.HasEffect(deployment.UnknownEffect) && v.Operation == settings.Delete
	isDeleted := mayBeDeleted && v.Decision != cluster.Denied || v.Effect.Type == deployment.Recreated && v.Operation != settings.Delete
	if loss != "" && isDeleted {
		v.Risks = append(v.Risks, fmt.Sprintf("the %s is deleted, so %s", v.Kind, loss))
		v.Existing = false
	}
}

// settleContents is for the objects that no tool deletes, while their Namespace or CRD is deleted. If they stay in the
// repository, a unit may send them before or after that.
func (p *pair) settleContents() {
	namespaces := sets.New[string]()
	kinds := sets.New[schema.GroupKind]()
	for _, v := range p.results {
		switch {
		case !v.HasEffect(deployment.Deleted) || v.Decision != cluster.Admitted || isFailure(v):
		case identityOf(v).GroupKind == schema.GroupKind{Kind: "Namespace"}:
			namespaces.Insert(v.Name)
		case v.Kind == deployment.DefinitionKind:
			for _, old := range p.oldByIdentity[identityOf(v)] { // a deletion keeps no spec
				crd := manifestContent(old)
				group, _, _ := unstructured.NestedString(crd, "spec", "group")
				kind, _, _ := unstructured.NestedString(crd, "spec", "names", "kind")
				kinds.Insert(schema.GroupKind{Group: group, Kind: kind})
			}
		}
	}
	for _, v := range p.results {
		container := ""
		switch {
		case isFailure(v) || v.IsDormant || v.Entry.Excluded || v.Role == deployment.Record || v.Decision == cluster.Denied:
		case namespaces.Has(v.Namespace):
			container = "Namespace"
		case kinds.Has(identityOf(v).GroupKind):
			container = deployment.DefinitionKind
		}
		switch {
		case container == "" || v.HasEffect(deployment.Deleted):
		case v.HasEffect(deployment.Orphaned):
			v.Effect.Type = deployment.Deleted
			v.Effect.Reason = "its " + container + " is deleted"
		case len(v.Chain) == 0: // no controller creates it again
			v.Risks = append(v.Risks, "it is deleted with its "+container)
			v.Existing = false
		case v.Decision == cluster.Skipped && v.Cause == cause.NoCRD && container == deployment.DefinitionKind:
			v.Restate("the change deletes its CustomResourceDefinition, and nothing is known to create that again")
			v.Doubt(cause.NoCRD)
		default:
			v.Race = "it is deleted with its " + container + ", unless something creates both again"
		}
	}
}
