package mutating

import (
	"fmt"
	"math"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/apiserver/pkg/admission"

	"github.com/celgate/celgate/go/internal/applyconfiguration"
)

// objects are the request's object in the versions in which policies change it. As upstream, each version starts from the
// object of the request, and the last one that is changed becomes the result.
type objects struct {
	attributes admission.Attributes
	interfaces admission.ObjectInterfaces
	versions   []*object
	last       *object
}

// object is the request's object in one version.
type object struct {
	*admission.VersionedAttributes
	interfaces admission.ObjectInterfaces
	// converter knows the object's schema. It is nil before the first mutation.
	converter managedfields.TypeConverter
	// normal says that the object is as a round trip through structured values leaves it, and asJSON that it is as one
	// through JSON does, but for the times of managedFields.
	normal, asJSON bool
	views          plainViews
}

// isOwn reports whether the object is a copy, and has defaults. The first change makes it one.
func (o *object) isOwn() bool { return o.normal || o.asJSON }

// in returns the object in a version.
func (o *objects) in(kind schema.GroupVersionKind) (*object, error) {
	if known := o.find(kind); known != nil {
		return known, nil
	}
	attributes, err := admission.NewVersionedAttributes(o.attributes, kind, o.interfaces)
	if err != nil {
		return nil, err
	}
	made := &object{VersionedAttributes: attributes, interfaces: o.interfaces}
	o.versions = append(o.versions, made)
	return made, nil
}

func (o *objects) find(kind schema.GroupVersionKind) *object {
	for _, known := range o.versions {
		if known.VersionedKind == kind {
			return known
		}
	}
	return nil
}

// current returns object and oldObject as expressions read them in a version, nil for those that are the request's.
func (o *objects) current(kind schema.GroupVersionKind) (object, oldObject runtime.Object) {
	known := o.find(kind)
	if known == nil {
		return nil, nil
	}
	if known.Dirty && known.views.object == nil {
		return known.VersionedObject.Object(), known.views.oldObject
	}
	return known.views.object, known.views.oldObject
}

// finish makes the last changed version the object of the request. It reports whether there is one.
func (o *objects) finish() (bool, error) {
	if o.last == nil || o.last.VersionedObject.Object() == nil || !o.last.Dirty {
		return false, nil
	}
	if err := o.interfaces.GetObjectConvertor().Convert(o.last.VersionedObject.Object(), o.attributes.GetObject(), nil); err != nil {
		return true, apierrors.NewInternalError(fmt.Errorf("failed to convert object: %w", err))
	}
	return true, nil
}

// apply makes a change. It reports whether the object is another one than before. fits is false if upstream's evaluator
// must make the change.
func (o *object) apply(c change) (changed, fits bool) {
	before, fits := o.prepare(c)
	if !fits {
		return false, false
	}
	result, changed, fits := c.apply(before)
	if !fits {
		return false, false
	}
	wasOwn, isCopy := o.isOwn(), before != o.VersionedObject.Object()
	if _, viaJSON := c.(jsonChange); viaJSON {
		o.normal, o.asJSON = o.normal && !changed, true
	} else {
		o.normal = true
	}
	// Upstream gives the object defaults even if nothing changes.
	if !wasOwn || changed && !c.keepsDefaults() {
		o.interfaces.GetObjectDefaulter().Default(result)
	}
	o.UpdateObject(result)
	return changed || isCopy, true
}

// prepare returns the object as upstream's change leaves it, except for the change itself and defaults. Upstream copies the
// whole object by a round trip through structured values or JSON. That can fail, and it can change what the patch does not
// name. It matters once for each kind of patch, and again after JSON patches, which can add what a schema refuses.
func (o *object) prepare(c change) (prepared runtime.Object, fits bool) {
	prepared = o.VersionedObject.Object()
	_, viaJSON := c.(jsonChange)
	if viaJSON && o.asJSON || !viaJSON && o.normal {
		return prepared, true
	}
	prepared = o.copy()
	if viaJSON {
		return prepared, applyconfiguration.IsNormalButForTimes(o.converter, prepared) && !changesAsJSON(prepared)
	}
	return prepared, applyconfiguration.Normalize(o.converter, prepared)
}

// copy returns a copy of the object that changes and defaults may write to. It shares the fields of managedFields, often the
// largest part, as these are only ever replaced.
func (o *object) copy() runtime.Object {
	source := o.VersionedObject.Object()
	typed, ok := source.(metav1.ObjectMetaAccessor)
	// The entries are taken out for a moment, which must not happen to the request's own object.
	if !ok || source == o.Attributes.GetObject() {
		return source.DeepCopyObject()
	}
	metadata := typed.GetObjectMeta()
	entries := metadata.GetManagedFields()
	metadata.SetManagedFields(nil)
	made := source.DeepCopyObject()
	metadata.SetManagedFields(entries)

	entries = slices.Clone(entries)
	for i := range entries {
		entries[i].Time = entries[i].Time.DeepCopy()
	}
	made.(metav1.ObjectMetaAccessor).GetObjectMeta().SetManagedFields(entries)
	return made
}

// changesAsJSON reports whether a custom resource has a value that becomes another one if it is written as JSON and read
// again: a whole float64 becomes an int64, and a nil list or map becomes null.
func changesAsJSON(object runtime.Object) bool {
	custom, ok := object.(*unstructured.Unstructured)
	if !ok {
		return false
	}
	var inside func(value any) bool
	inside = func(value any) bool {
		switch value := value.(type) {
		case float64:
			return value == math.Trunc(value)
		case []any:
			return value == nil || slices.ContainsFunc(value, inside)
		case map[string]any:
			if value == nil {
				return true
			}
			for _, value := range value {
				if inside(value) {
					return true
				}
			}
		}
		return false
	}
	return inside(custom.Object)
}

// replace takes over what upstream's evaluator returned.
func (o *object) replace(result runtime.Object) error {
	if _, custom := o.VersionedObject.Object().(*unstructured.Unstructured); !custom {
		var err error
		if result, err = o.interfaces.GetObjectConvertor().ConvertToVersion(result, o.GetKind().GroupVersion()); err != nil {
			return err
		}
	}
	o.interfaces.GetObjectDefaulter().Default(result)
	o.normal, o.asJSON = false, false
	o.UpdateObject(result)
	return nil
}
