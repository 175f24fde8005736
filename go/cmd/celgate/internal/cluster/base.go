package cluster

import (
	"context"
	"maps"
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/tools/cache"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
)

// This file carries the objects of a base from the cluster that has the base's settings to the one that is checked.

// RecordBase adds all admitted requests to a journal until end is called, except in nested checkpoints.
func (c *Cluster) RecordBase(j *Journal) (end func()) {
	j.unmutated = c.unmutated
	c.base = j
	return func() { c.base = nil }
}

// keepForBase returns the response that takes effect. An object of a base may predate the policies that deny it, so it
// is sent again without them.
func (c *Cluster) keepForBase(ctx context.Context, v, effective *Response, r Request, send func(*attempt) error) (_ *Response, err error) {
	if c.base == nil || r.IsTransient {
		return effective, nil
	}
	document := v.Entry.Document
	object, unknown := r.copyOf(document)
	if effective.Decision != Admitted {
		r.IsAdministrator = true
		effective, err = c.attempt(ctx, document, object, &r, func(a *attempt) error {
			defer a.session.WithoutPolicies()()
			return send(a)
		})
	}
	if key, ok := c.keyOfResponse(v); ok && err == nil && effective.Decision == Admitted {
		encrypted := slices.DeleteFunc(unknown, func(u unknownValue) bool { return len(u.variables) > 0 })
		v.written = &write{key, effective.Operation, effective.session, effective.Stored, encrypted}
		c.base.writes = append(c.base.writes, v.written)
	}
	return effective, err
}

// StandFor gives a response what another request for its object has left of a base.
func (v *Response) StandFor(other *Response) { v.written = other.written }

func (c *Cluster) keyOfResponse(v *Response) (key objectKey, ok bool) {
	mapping, err := c.server.Find(v.GroupVersionKind())
	if err != nil {
		return key, false
	}
	return objectKey{mapping.Resource.GroupResource().String(), cache.NewObjectName(v.Namespace, v.Name).String()}, true
}

// Has reports whether the object of a response exists at the end of the journal, which may be nil.
func (j *Journal) Has(v *Response) (exists bool) {
	if j == nil || v.written == nil {
		return false
	}
	for _, w := range j.writes {
		if w.key == v.written.key {
			exists = w.operation != settings.Delete
		}
	}
	return exists
}

// Inherit makes the objects of a base the old versions. Declared objects and existing policies stay in force.
func (c *Cluster) Inherit(journals ...*Journal) error {
	defer c.server.Refresh()
	for _, j := range journals {
		maps.Copy(c.unmutated, j.unmutated)
		for _, w := range j.writes {
			if c.isDeclared(w.key) || c.isProtected(w.key) {
				c.setOldVersion(w)
				continue
			}
			if err := c.replay(w); err != nil {
				return err
			}
			c.oldVersions[w.key] = &oldVersion{deployed: true, isOld: true, inherited: w}
			c.noteEncrypted(w)
		}
	}
	return nil
}

// isProtected reports whether a policy or binding is in force regardless of the base, so that no deployment may loosen it.
func (c *Cluster) isProtected(key objectKey) bool {
	resource := schema.ParseGroupResource(key.resource)
	old := c.oldVersions[key]
	return resource.Group == admissionregistrationv1.GroupName && c.server.Has(resource, key.name) && (old == nil || !old.isOld)
}

// IsInherited reports whether the version of an object that is in force comes from Inherit.
func (c *Cluster) IsInherited(object *unstructured.Unstructured) bool {
	mapping, err := c.server.Find(object.GroupVersionKind())
	if err != nil {
		return false
	}
	old := c.oldVersions[keyOf(mapping, object)]
	return old != nil && old.inherited != nil
}

// InheritObject is like Inherit for one response, which may be nil. Only requests for the object itself see it.
func (c *Cluster) InheritObject(old *Response) (restore func()) {
	if old == nil || old.written == nil {
		return func() {}
	}
	before := c.oldVersions[old.written.key]
	c.setOldVersion(old.written)
	return func() { c.oldVersions[old.written.key] = before }
}

func (c *Cluster) setOldVersion(w *write) {
	c.oldVersions[w.key] = &oldVersion{object: w.object(), isOld: !c.isProtected(w.key)}
	c.noteEncrypted(w)
}

func (c *Cluster) noteEncrypted(w *write) {
	if len(w.encrypted) == 0 {
		return
	}
	if object := w.object(); object != nil {
		c.encrypted[encryptedKey{object.GetKind(), object.GetNamespace(), object.GetName()}] = w.encrypted
	}
}

// object returns nil for a deletion.
func (w *write) object() *unstructured.Unstructured {
	object := &unstructured.Unstructured{}
	if w.operation == settings.Delete || object.UnmarshalJSON(w.stored) != nil {
		return nil
	}
	return object
}

// unvalidated returns the old version for an object that exists, although its unknown values make the manifest invalid.
func (a *attempt) unvalidated(mapping *meta.RESTMapping) *oldVersion {
	object := a.object.DeepCopy()
	object.SetUID("unknown")
	if a.session.Put(mapping, object) != nil { // a variable stands for a number or a quantity
		_, unknown := withPlaceholders(a.response.Entry.Document)
		object = without(object, slices.DeleteFunc(unknown, func(u unknownValue) bool { return strings.HasPrefix(u.field(), "metadata.") }))
	}
	return &oldVersion{object: object}
}

// MarkAbsent keeps the cluster from assuming that the object of a response exists.
func (c *Cluster) MarkAbsent(v *Response) {
	if key, ok := c.keyOfResponse(v); ok {
		c.expected[key.String()] = true
	}
}
