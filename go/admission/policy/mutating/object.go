package mutating

import (
	"fmt"
	"maps"
	"reflect"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/apiserver/pkg/admission"

	"github.com/celgate/celgate/go/internal/dispatch"
	"github.com/celgate/celgate/go/internal/mutation/applyconfiguration"
	"github.com/celgate/celgate/go/internal/mutation/jsonpatch"
	"github.com/celgate/celgate/go/internal/mutation/roundtrip"
)

// objects holds the request's object in each version that policies mutate. As in upstream, each version starts from the
// request's object, and the last one mutated becomes the result.
type objects struct {
	dispatch.Request
	versions []*object
	last     *object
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
	// emptyPatch is the JSON patch without operations, once a mutation has had it.
	emptyPatch *preparedPatch
	// snapshot is a copy of the object for a trace.
	snapshot runtime.Object
}

type tripState uint8

const (
	untried tripState = iota
	// applied means that the object is a defaulted copy that has been through the round trip. Patches and defaulting may since
	// have added values that another round trip would change.
	applied
	// normalized means that another round trip would change nothing.
	normalized
	// stable is normalized. For the structured round trip, the object also matches its schema.
	stable
)

// inVersion returns the object in the given version.
func (o *objects) inVersion(kind schema.GroupVersionKind) (*object, error) {
	if known := o.find(kind); known != nil {
		return known, nil
	}
	attributes, err := o.VersionedAttribute(kind)
	if err != nil {
		return nil, err
	}
	version := &object{VersionedAttributes: attributes, interfaces: o.Interfaces}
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

// views implements dispatch.Views.
func (o *objects) views(kind schema.GroupVersionKind) (object, oldObject runtime.Object) {
	known := o.find(kind)
	if known == nil {
		return nil, nil
	}
	return known.views.object, known.views.oldObject
}

// finish writes the last mutated version back to the request's object. It reports whether there was one.
func (o *objects) finish(plainMode bool) (bool, error) {
	if o.last == nil || o.last.VersionedObject.Object() == nil || !o.last.Dirty {
		return false, nil
	}
	result, target := o.last.VersionedObject.Object(), o.Attributes.GetObject()
	// Converting a custom resource to its own version only copies it.
	if from, ok := result.(*unstructured.Unstructured); ok && !plainMode {
		if to, ok := target.(*unstructured.Unstructured); ok && from.GroupVersionKind() == to.GroupVersionKind() {
			to.Object = from.Object
			return true, nil
		}
	}
	if err := o.Interfaces.GetObjectConvertor().Convert(result, target, nil); err != nil {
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

// apply applies a patch and reports whether the object may have changed. supported is false if the patch must be applied to the
// whole object.
//
// For each mutation, upstream round-trips the whole object, patches it and applies defaults. apply skips the steps that are
// known to have no effect.
func (o *object) apply(p *preparedPatch) (changed, supported bool, err error) {
	if !o.convertible {
		return false, false, nil
	}
	trip := p.general.trip()
	prepared, supported := o.normalize(trip)
	if !supported {
		return false, false, nil
	}
	isCopy := prepared != o.VersionedObject.Object()
	result, outcome := prepared, jsonpatch.Fallback
	if p.change != nil {
		result, outcome = p.change.apply(prepared)
	}
	switch {
	case outcome == jsonpatch.Fallback:
		supported, err = o.applyToPart(p.general, prepared)
		return true, supported, err
	case outcome == jsonpatch.TestFailed && isCopy:
		result = o.copy() // upstream skips the round trip but still applies defaults
	default:
		o.trips[trip] = stable
	}
	state := stable
	if isCopy {
		state = applied
	} else if outcome == jsonpatch.Changed {
		state = p.change.stateAfter(result)
	}
	if state == applied {
		o.interfaces.GetObjectDefaulter().Default(result)
	}
	for i := range o.trips {
		o.trips[i] = min(o.trips[i], state)
	}
	o.UpdateObject(result)
	return isCopy || outcome == jsonpatch.Changed, true, nil
}

// applyToPart applies a patch to the fields of the normalized object that it names.
func (o *object) applyToPart(p generalPatch, whole runtime.Object) (supported bool, err error) {
	selection := p.selection()
	if selection == nil {
		return false, nil
	}
	part := selection.Extract(whole)
	patched, err := p.patch(o, part)
	if err != nil {
		return true, err
	}
	if patched == part {
		o.set(o.copy()) // a test failed
		return true, nil
	}
	if patched, err = o.toGoType(patched); err != nil {
		return true, err
	}
	selection.Copy(whole, patched)
	o.set(whole)
	return true, nil
}

// normalize returns the object as it would be after a round trip. The result is a copy unless the round trip is known to have
// no effect.
func (o *object) normalize(trip roundtrip.Trip) (result runtime.Object, supported bool) {
	result = o.VersionedObject.Object()
	if o.trips[trip] == stable {
		return result, true
	}
	if !o.isNormalized(trip) {
		if result = o.copy(); !trip.Apply(result) {
			return nil, false
		}
	}
	return result, trip == roundtrip.JSON || applyconfiguration.Accepts(o.converter, result)
}

// isNormalized reports whether the object is a defaulted copy that a round trip would not change.
func (o *object) isNormalized(trip roundtrip.Trip) bool {
	switch o.trips[trip] {
	case untried:
		return slices.Max(o.trips[:]) != untried && trip.IsNoOp(o.VersionedObject.Object())
	case applied:
		return trip.IsStillNoOp(o.VersionedObject.Object())
	}
	return true
}

// copy returns a copy of the object that patches and defaulting may modify. It shares the FieldsV1 of managedFields, often the
// largest part, because those are only ever replaced.
func (o *object) copy() runtime.Object {
	source := o.VersionedObject.Object()
	if custom, ok := source.(*unstructured.Unstructured); ok {
		return copyCustom(custom)
	}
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

// copyCustom shares all of managedFields. Patches of custom resources copy what they change, and a CRD cannot have defaults for
// metadata.
func copyCustom(source *unstructured.Unstructured) *unstructured.Unstructured {
	metadata, _ := source.Object["metadata"].(map[string]any)
	entries, ok := metadata["managedFields"]
	if !ok {
		return source.DeepCopy()
	}
	rest := maps.Clone(source.Object)
	rest["metadata"] = maps.Clone(metadata)
	delete(rest["metadata"].(map[string]any), "managedFields")
	copied := runtime.DeepCopyJSON(rest)
	copied["metadata"].(map[string]any)["managedFields"] = entries
	return &unstructured.Unstructured{Object: copied}
}

// replace sets the object to the result of patching all of it.
func (o *object) replace(patched runtime.Object) error {
	patched, err := o.toGoType(patched)
	if err == nil {
		o.set(patched)
	}
	return err
}

// toGoType converts the result of a patch as upstream's dispatchOne does.
func (o *object) toGoType(patched runtime.Object) (runtime.Object, error) {
	if _, custom := o.VersionedObject.Object().(*unstructured.Unstructured); custom {
		return patched, nil
	}
	return o.interfaces.GetObjectConvertor().ConvertToVersion(patched, o.GetKind().GroupVersion())
}

// set applies defaults to content that may need another round trip, and makes it the object's.
func (o *object) set(content runtime.Object) {
	o.interfaces.GetObjectDefaulter().Default(content)
	clear(o.trips[:])
	o.UpdateObject(content)
}
