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
	// convertible is the result of isConvertible, from the first mutation on.
	convertible bool
	// trips is what is known about the effect of each round trip on the object.
	trips [roundtrip.Count]tripState
	views plainViews
	// snapshot is a copy of the object for a trace.
	snapshot runtime.Object
}

type tripState uint8

const (
	untried tripState = iota
	// applied says that the object is a copy with defaults, and that the trip has been applied to it. Patches and defaults
	// may have added something since that the trip would change.
	applied
	// stable says that they have not. For the structured trip, the object also fits its schema.
	stable
)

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

// apply makes a change. It reports whether the object may have changed. fits is false if upstream's evaluator must make the
// change.
//
// For each mutation, upstream takes the whole object on a round trip, patches it and sets its defaults. This leaves out the
// steps that are known to have no effect.
func (o *object) apply(c change) (changed, fits bool) {
	trip := c.trip()
	prepared, fits := o.afterTrip(trip)
	if !fits {
		return false, false
	}
	isCopy := prepared != o.VersionedObject.Object()
	result, outcome := c.apply(prepared)
	switch {
	case outcome == jsonpatch.Unfit:
		return false, false
	case outcome == jsonpatch.TestFailed && isCopy:
		result = o.copy() // there is no trip, but there are defaults
	default:
		o.trips[trip] = stable
	}
	if isCopy || outcome == jsonpatch.Changed && !c.isInert() {
		o.interfaces.GetObjectDefaulter().Default(result)
		for i := range o.trips {
			o.trips[i] = min(o.trips[i], applied)
		}
	}
	o.UpdateObject(result)
	return isCopy || outcome == jsonpatch.Changed, true
}

// afterTrip returns the object as a round trip leaves it. That is a copy unless the trip is known to have no effect.
func (o *object) afterTrip(trip roundtrip.Trip) (result runtime.Object, fits bool) {
	result = o.VersionedObject.Object()
	if o.trips[trip] == stable {
		return result, true
	}
	if o.trips[trip] == untried || !trip.Keeps(result) {
		if result = o.copy(); !trip.Apply(result) {
			return nil, false
		}
	}
	return result, trip == roundtrip.JSON || applyconfiguration.Accepts(o.converter, result)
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

// replace takes over what upstream's evaluator returned.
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
