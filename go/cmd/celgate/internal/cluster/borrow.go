package cluster

import (
	"fmt"
	"maps"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/bundled"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

var definitions = schema.GroupResource{Group: "apiextensions.k8s.io", Resource: "customresourcedefinitions"}

// NeedsDefinition reports whether a kind may be that of a CRD, and the cluster has at most a borrowed one.
func (c *Cluster) NeedsDefinition(kind schema.GroupVersionKind) bool {
	return c.borrowed[kind.GroupKind()] != nil || mayBeCustom(kind) && !c.server.Defines(kind.GroupKind()) && !misspellsBuiltIn(kind)
}

// Borrow adds the CRD of a kind that another deployment installs. If it has BuiltFrom, responses state that as an
// assumption.
func (c *Cluster) Borrow(kind schema.GroupKind, definition *manifests.Document) {
	key := objectKey{definitions.String(), definition.Object.GetName()}
	if c.borrowed[kind] == definition || c.borrowed[kind] == nil && c.server.Has(definitions, key.name) {
		return
	}
	if c.server.AddDefinition(definition.Object) == nil { // its own response reports the error
		c.oldVersions[key] = &oldVersion{ofPolicies: true}
		c.borrowed[kind] = definition
		c.server.Refresh()
	}
}

// BorrowBundled adds celgate's own CRD for a kind of Flux or Argo CD, unless the cluster has one.
func (c *Cluster) BorrowBundled(kind schema.GroupVersionKind) {
	if defined, definition := bundled.Find(kind.GroupKind()); definition != nil && !c.server.Defines(defined) {
		c.Borrow(defined, definition)
	}
}

// shareBundled is like BorrowBundled for an existing object, whose CRD must stay.
func (c *Cluster) shareBundled(kind schema.GroupVersionKind) error {
	if defined, definition := bundled.Find(kind.GroupKind()); definition != nil && !c.server.Defines(defined) {
		return c.share(definition)
	}
	return nil
}

// share adds a CRD or a Namespace for the objects that need it. A deployment that has the same one creates it.
func (c *Cluster) share(document *manifests.Document) error {
	object := document.Object.DeepCopy()
	mapping, err := c.locate(object)
	if err != nil {
		return err
	}
	if err := c.add(object); err != nil {
		return err
	}
	c.oldVersions[keyOf(mapping, object)] = &oldVersion{ofPolicies: true}
	return nil
}

// addShared adds Description.Shared, except for what a snapshot or a real cluster has.
func (c *Cluster) addShared() error {
	for _, document := range slices.Backward(c.description.Shared) {
		document.Object.SetNamespace("")
		if c.Has(document.Object) || document.Object.GetKind() == "Namespace" && document.Object.GetName() == metav1.NamespaceDefault {
			continue
		}
		c.loaded(document)
		if err := c.share(document); err != nil {
			return &manifests.Error{Place: document.Place, Err: err}
		}
	}
	return nil
}

// Return removes the CRD of a kind if it is borrowed.
func (c *Cluster) Return(kind schema.GroupKind) {
	if definition := c.borrowed[kind]; definition != nil {
		c.server.Remove(definitions, definition.Object.GetName())
		delete(c.oldVersions, objectKey{definitions.String(), definition.Object.GetName()})
		delete(c.borrowed, kind)
		c.server.Refresh()
	}
}

// ReturnAll removes all borrowed CRDs.
func (c *Cluster) ReturnAll() {
	for kind := range c.borrowed {
		c.Return(kind)
	}
}

// Shrink frees what can be borrowed or compiled again. Schemas are most of the memory, and slow down each garbage collection.
func (c *Cluster) Shrink() {
	for kind := range c.borrowed {
		if !slices.Contains(c.ParamKinds(), kind.Kind) {
			c.Return(kind)
		}
	}
	c.server.ForgetSchemas()
}

// takeOver records that a deployment has stored an object, in place of one that was declared or borrowed.
func (c *Cluster) takeOver(key objectKey) {
	delete(c.declared, key)
	maps.DeleteFunc(c.borrowed, func(_ schema.GroupKind, d *manifests.Document) bool {
		return key == objectKey{definitions.String(), d.Object.GetName()}
	})
}

// noteBorrowed tells which foreign CRD a response rests on. Whether the cluster's own is borrowed depends on what is selected.
func (c *Cluster) noteBorrowed(v *Response) {
	definition := c.borrowed[v.GroupVersionKind().GroupKind()]
	if definition == nil {
		return
	}
	if definition.BuiltFrom != "" {
		v.Assumptions = append(v.Assumptions, apiserver.Assumption{
			Fact: "the cluster has the CRDs that the repository deploys elsewhere", Subject: fmt.Sprintf("%s (%s)", v.Kind, definition.BuiltFrom),
			Advice: "To use others, list them under `crds` in celgate.yaml",
		})
	} else if _, crd := bundled.Find(v.GroupVersionKind().GroupKind()); definition != crd {
		return
	}
	if isRejected := v.Decision == Denied && !v.Evaluated.DeniedByPolicy || v.Cause == cause.UnknownKind; !isRejected || v.Hint != "" {
		return
	}
	v.Hint = "The CRD is that of " + definition.Place.String()
	if definition.Line == 0 {
		v.Hint += ". For another version, list it under `crds` in celgate.yaml"
	}
}

// HasOnlySchema reports whether the CRD of a kind is known, although it does not exist for a deployment that has it, too.
func (c *Cluster) HasOnlySchema(kind schema.GroupVersionKind) bool {
	mapping, err := c.server.Find(kind)
	if err != nil {
		return false
	}
	old := c.oldVersions[objectKey{definitions.String(), mapping.Resource.GroupResource().String()}]
	return old != nil && !old.deployed && old.object == nil
}
