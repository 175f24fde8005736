package gitops

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

// Key identifies an object in a cluster.
type Key = cluster.ObjectID

// KeyOf returns the key of an object.
func KeyOf(object *unstructured.Unstructured) Key {
	return Key{GroupKind: object.GroupVersionKind().GroupKind(), Namespace: object.GetNamespace(), Name: object.GetName()}
}

// Object is a document in a compact form, as those of all clusters are kept. A worker can make it.
type Object struct {
	Key          Key
	APIVersion   string
	GenerateName string
	Labels       labels.Set
	// Origin has no Object.
	Origin manifests.Document
	JSON   string
	// IsImplied is true for a namespace that a tool creates only if nothing else does.
	IsImplied bool
	// IsHook is true if its unit creates it anew whenever any of its objects changes.
	IsHook bool
	// IsReplaced is true if its unit sends it whole, or deletes and creates it, even if it has not changed.
	IsReplaced bool
	// IsInstalledOnce is true for a CRD that its unit does not update.
	IsInstalledOnce bool
	// Defines has the kinds that a CRD serves.
	Defines []schema.GroupVersionKind
}

// NewObject encodes a document.
func NewObject(document *manifests.Document) Object {
	o := Object{Key: KeyOf(document.Object), Origin: *document, JSON: string(manifests.Encode(document.Object.Object))}
	o.Origin.Object = nil
	o.APIVersion = document.Object.GetAPIVersion()
	o.GenerateName = document.Object.GetGenerateName()
	o.Labels = document.Object.GetLabels()
	if o.Key.Kind == deployment.DefinitionKind && o.APIVersion == "apiextensions.k8s.io/v1" {
		o.Defines = servedKinds(document.Object.Object)
	}
	return o
}

func servedKinds(definition map[string]any) (kinds []schema.GroupVersionKind) {
	group, _, _ := unstructured.NestedString(definition, "spec", "group")
	kind, _, _ := unstructured.NestedString(definition, "spec", "names", "kind")
	found, _, _ := unstructured.NestedFieldNoCopy(definition, "spec", "versions")
	versions, _ := found.([]any)
	for _, entry := range versions {
		if fields, _ := entry.(map[string]any); fields["served"] == true {
			kinds = append(kinds, schema.GroupVersionKind{Group: group, Version: fmt.Sprint(fields["name"]), Kind: kind})
		}
	}
	return kinds
}

// Document returns a new copy.
func (o *Object) Document() *manifests.Document {
	document := o.Origin
	document.Object = &unstructured.Unstructured{}
	_ = utiljson.Unmarshal([]byte(o.JSON), &document.Object.Object) // NewObject has encoded it
	return &document
}

// AffectsOthers reports whether other units may depend on the objects of a kind.
func AffectsOthers(kind schema.GroupKind) bool {
	return !apiserver.IsBuiltIn(kind.Group) || slices.Contains([]string{"ConfigMap", "Secret", "Service"}, kind.Kind) || cluster.Declares(kind.Kind)
}
