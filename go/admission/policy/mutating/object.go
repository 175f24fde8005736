package mutating

import (
	"fmt"
	"reflect"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/apiserver/pkg/admission"

	"github.com/celgate/celgate/go/internal/mutation/applyconfiguration"
	"github.com/celgate/celgate/go/internal/mutation/jsonpatch"
	"github.com/celgate/celgate/go/internal/mutation/roundtrip"
)

// objects holds the request's object in each version that policies mutate. As in upstream, each version starts from the
// request's object, and the last one mutated becomes the result.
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
	// convertible caches the result of isConvertible. It is set by the first mutation.
	convertible bool
	// trips records, for each kind of round trip, whether the object is already normalized.
	trips [roundtrip.Count]tripState
	views unstructuredViews
	// snapshot is a copy of the object for a trace.
	snapshot runtime.Object
}

type tripState uint8

const (
	untried tripState = iota
	// applied means that the object is a defaulted copy that has been through the round trip. Patches and defaulting may since
	// have added values that another round trip would change.
	applied
	// stable means that another round trip would change nothing. For the structured one, the object also matches its schema.
	stable
)

// inVersion returns the object in the given version.
func (o *objects) inVersion(kind schema.GroupVersionKind) (*object, error) {
	if known := o.find(kind); known != nil {
		return known, nil
	}
	attributes, err := admission.NewVersionedAttributes(o.attributes, kind, o.interfaces)
	if err != nil {
		return nil, err
	}
	version := &object{VersionedAttributes: attributes, interfaces: o.interfaces}
	o.versions = append(o.versions, version)
	return version, nil
}

func (o *objects) find(kind schema.GroupVersionKind) *object {
	for _, known := range o.versions {
		if known.VersionedKind == kind {
			return known
		}
	}
	return nil
}

// current returns object and oldObject as expressions see them in a version. nil stands for the request's own object.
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

// finish writes the last mutated version back to the request's object. It reports whether there was one.
func (o *objects) finish() (bool, error) {
	if o.last == nil || o.last.VersionedObject.Object() == nil || !o.last.Dirty {
		return false, nil
	}
	if err := o.interfaces.GetObjectConvertor().Convert(o.last.VersionedObject.Object(), o.attributes.GetObject(), nil); err != nil {
		return true, apierrors.NewInternalError(fmt.Errorf("failed to convert object: %w", err))
	}
	return true, nil
}

// isConvertible reports whether upstream can convert a patched object back to its Go type, which it tries for all but custom
// resources. It fails if the policy matches in another version, and if the request's scheme does not have the type, as for the
// Scale of a custom resource.
func (o *object) isConvertible() bool {
	current := o.VersionedObject.Object()
	if _, custom := current.(*unstructured.Unstructured); custom {
		return true
	}
	empty, err := o.interfaces.GetObjectCreater().New(o.VersionedKind)
	return err == nil && reflect.TypeOf(empty) == reflect.TypeOf(current) && o.VersionedKind.GroupVersion() == o.GetKind().GroupVersion()
}

// apply applies a change and reports whether the object may have changed. supported is false if the fallback is needed.
//
// For each mutation, upstream round-trips the whole object, patches it and applies defaults. apply skips the steps that are
// known to have no effect.
func (o *object) apply(c change) (changed, supported bool) {
	trip := c.trip()
	prepared, supported := o.normalize(trip)
	if !supported {
		return false, false
	}
	isCopy := prepared != o.VersionedObject.Object()
	result, outcome := c.apply(prepared)
	switch {
	case outcome == jsonpatch.Fallback:
		return false, false
	case outcome == jsonpatch.TestFailed && isCopy:
		result = o.copy() // upstream skips the round trip but still applies defaults
	default:
		o.trips[trip] = stable
	}
	if isCopy || outcome == jsonpatch.Changed && !c.keepsNormalized() {
		o.interfaces.GetObjectDefaulter().Default(result)
		for i := range o.trips {
			o.trips[i] = min(o.trips[i], applied)
		}
	}
	o.UpdateObject(result)
	return isCopy || outcome == jsonpatch.Changed, true
}

// normalize returns the object as it would be after a round trip. The result is a copy unless the round trip is known to have
// no effect.
func (o *object) normalize(trip roundtrip.Trip) (result runtime.Object, supported bool) {
	result = o.VersionedObject.Object()
	if o.trips[trip] == stable {
		return result, true
	}
	if o.trips[trip] == untried || !trip.IsNoOp(result) {
		if result = o.copy(); !trip.Apply(result) {
			return nil, false
		}
	}
	return result, trip == roundtrip.JSON || applyconfiguration.Accepts(o.converter, result)
}

// copy returns a copy of the object that patches and defaulting may modify. It shares the FieldsV1 of managedFields, often the
// largest part, because those are only ever replaced.
func (o *object) copy() runtime.Object {
	source := o.VersionedObject.Object()
	typed, ok := source.(metav1.ObjectMetaAccessor)
	// The entries are removed temporarily, which must not happen to the request's own object.
	if !ok || source == o.Attributes.GetObject() {
		return source.DeepCopyObject()
	}
	metadata := typed.GetObjectMeta()
	entries := metadata.GetManagedFields()
	metadata.SetManagedFields(nil)
	copied := source.DeepCopyObject()
	metadata.SetManagedFields(entries)

	entries = slices.Clone(entries)
	for i := range entries {
		entries[i].Time = entries[i].Time.DeepCopy()
	}
	copied.(metav1.ObjectMetaAccessor).GetObjectMeta().SetManagedFields(entries)
	return copied
}

// replace sets the object to the result of the fallback.
func (o *object) replace(result runtime.Object) error {
	if _, custom := o.VersionedObject.Object().(*unstructured.Unstructured); !custom {
		var err error
		if result, err = o.interfaces.GetObjectConvertor().ConvertToVersion(result, o.GetKind().GroupVersion()); err != nil {
			return err
		}
	}
	o.interfaces.GetObjectDefaulter().Default(result)
	clear(o.trips[:])
	o.UpdateObject(result)
	return nil
}
