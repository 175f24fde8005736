package cluster

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
)

var definitions = schema.GroupResource{Group: "apiextensions.k8s.io", Resource: "customresourcedefinitions"}

// NeedsDefinition reports whether a kind is not served, and the cluster has no CRD of its own for it.
func (c *Cluster) NeedsDefinition(kind schema.GroupVersionKind) bool {
	if !mayBeCustom(kind) || misspellsBuiltIn(kind) {
		return false
	}
	if _, err := c.server.Find(kind); err == nil {
		return false
	}
	return c.borrowed[kind.GroupKind()] != nil || !slices.Contains(c.server.CustomKinds(kind.Group), kind.Kind)
}

// Borrow adds the CRD of a kind that another deployment installs. The verdicts on its objects say so.
func (c *Cluster) Borrow(kind schema.GroupKind, definition *manifests.Document) {
	key := objectKey{definitions.String(), definition.Object.GetName()}
	if c.borrowed[kind] == nil && c.server.Has(definitions, key.name) {
		return
	}
	if c.addDefinition(definition) == nil { // its own verdict reports the error
		c.borrowed[kind] = definition
		c.server.Refresh()
	}
}

// addDefinition adds a CRD only for its schema. A deployment that has the same CRD creates it.
func (c *Cluster) addDefinition(definition *manifests.Document) error {
	object := definition.Object.DeepCopy()
	object.SetNamespace("")
	if err := c.server.Add(object); err != nil {
		return err
	}
	c.oldVersions[objectKey{definitions.String(), object.GetName()}] = &oldVersion{ofPolicies: true}
	return nil
}

// addListedDefinitions adds the CRDs of the setting, unless a snapshot or a real cluster has them.
func (c *Cluster) addListedDefinitions() error {
	for _, definition := range slices.Backward(c.description.CRDs) {
		if c.server.Has(definitions, definition.Object.GetName()) {
			continue
		}
		c.loaded(definition)
		if err := c.addDefinition(definition); err != nil {
			return &manifests.Error{Place: definition.Place, Err: err}
		}
	}
	return nil
}

// ReturnBorrowed removes the CRDs that Borrow has added.
func (c *Cluster) ReturnBorrowed() {
	for kind, definition := range c.borrowed {
		c.server.Remove(definitions, definition.Object.GetName())
		delete(c.oldVersions, objectKey{definitions.String(), definition.Object.GetName()})
		delete(c.borrowed, kind)
		c.server.Refresh()
	}
}

// noteBorrowed tells which CRD a verdict rests on.
func (c *Cluster) noteBorrowed(v *Verdict) {
	definition := c.borrowed[v.GroupVersionKind().GroupKind()]
	if definition == nil {
		return
	}
	v.Assumptions = append(v.Assumptions, apiserver.Assumption{
		Fact: "the cluster has the CRDs that the repository deploys elsewhere", Subject: fmt.Sprintf("%s (%s)", v.Kind, definition.BuiltFrom),
		Advice: "To use others, list them under `crds` in celgate.yaml",
	})
	if v.Decision == Denied && !v.Evaluated.DeniedByPolicy && v.Hint == "" {
		v.Hint = "The CRD is that of " + definition.Place.String()
	}
}
