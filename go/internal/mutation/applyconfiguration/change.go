package applyconfiguration

import (
	"reflect"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/managedfields"
)

// Change is a configuration that is ready to be applied to objects of one kind. It may be used concurrently.
type Change struct {
	kind *kind
	// typ is the objects' pointer type.
	typ  reflect.Type
	root change
	// configuration is merged into custom resources.
	configuration map[string]any
}

// Compile prepares a configuration for objects of one kind. It returns nil if the caller must use upstream's merge, which
// includes configurations that it rejects.
func Compile(converter managedfields.TypeConverter, object runtime.Object, configuration map[string]any) *Change {
	k := kindOf(converter, object)
	if k == nil {
		return nil
	}
	c := &Change{kind: k, typ: reflect.TypeOf(object)}
	if k.root == nil {
		c.configuration = k.unstructuredConfiguration(configuration)
		if c.configuration == nil {
			return nil
		}
		return c
	}
	root, ok := k.root.compileStruct(configuration, true)
	if !ok {
		return nil
	}
	c.root = root
	return c
}

// Apply returns the changed object, or the given object and false if nothing changes. The given object is not modified, and the
// result shares all unchanged memory with it. supported is false if the caller must use upstream's merge for this object. The
// object must pass Accepts and be normalized by roundtrip.Structured.
//
// Defaulting the result may write to shared memory: hostNetwork sets the ports of all containers, for example.
func (c *Change) Apply(object runtime.Object) (result runtime.Object, changed, supported bool) {
	if !c.isFor(object) {
		return object, false, false
	}
	if custom, ok := object.(*unstructured.Unstructured); ok {
		return c.applyUnstructured(custom)
	}
	v := reflect.ValueOf(object).Elem()
	switch c.root.effect(v) {
	case needsFallback:
		return object, false, false
	case noChange:
		return object, false, true
	}
	changedObject := reflect.New(v.Type())
	changedObject.Elem().Set(v)
	c.root.apply(changedObject.Elem())
	return changedObject.Interface().(runtime.Object), true, true
}

// isFor reports whether an object is of the kind for which the configuration was compiled.
func (c *Change) isFor(object runtime.Object) bool {
	if reflect.TypeOf(object) != c.typ {
		return false
	}
	if typeMeta, ok := object.GetObjectKind().(*metav1.TypeMeta); ok {
		return typeMeta.Kind == c.kind.gvk.Kind && typeMeta.APIVersion == c.kind.apiVersion // without parsing the version
	}
	return object.GetObjectKind().GroupVersionKind() == c.kind.gvk
}

// change is a compiled part of a configuration. It applies to the corresponding value in an object.
type change interface {
	// effect reports what apply would do, without modifying the value.
	effect(v reflect.Value) effect
	// apply modifies a value that the caller owns, although the memory it refers to may be shared. The value's effect must not
	// be needsFallback.
	apply(v reflect.Value)
}

type effect uint8

const (
	noChange effect = iota
	hasChange
	// needsFallback means that upstream must merge the value.
	needsFallback
)

// structChange changes fields.
type structChange []fieldChange

type fieldChange struct {
	index  []int
	change change
}

func (c structChange) effect(v reflect.Value) effect {
	result := noChange
	for i := range c {
		result = max(result, c[i].change.effect(v.FieldByIndex(c[i].index)))
	}
	return result
}

func (c structChange) apply(v reflect.Value) {
	for i := range c {
		c[i].change.apply(v.FieldByIndex(c[i].index))
	}
}

// pointerChange changes the target of a pointer, allocating it if the pointer is nil.
type pointerChange struct {
	change
	elem reflect.Type
}

func (c pointerChange) effect(v reflect.Value) effect {
	if v.IsNil() {
		return hasChange
	}
	return c.change.effect(v.Elem())
}

func (c pointerChange) apply(v reflect.Value) {
	if !v.IsNil() && c.change.effect(v.Elem()) == noChange {
		return
	}
	target := reflect.New(c.elem)
	if !v.IsNil() {
		target.Elem().Set(v.Elem())
	}
	c.change.apply(target.Elem())
	v.Set(target)
}

// scalarChange sets a value.
type scalarChange struct{ to reflect.Value }

func (c scalarChange) effect(v reflect.Value) effect {
	if equal(v, c.to) {
		return noChange
	}
	return hasChange
}

// apply deep-copies the scalar, because callers may modify the result.
func (c scalarChange) apply(v reflect.Value) {
	switch {
	case v.Type() == quantityType:
		v.Set(reflect.ValueOf(as[resource.Quantity](c.to).DeepCopy()))
	case v.Kind() == reflect.Slice && !c.to.IsNil():
		v.SetBytes(append([]byte{}, c.to.Bytes()...))
	default:
		v.Set(c.to)
	}
}

// removal applies null to an atomic value.
type removal struct{}

func (removal) effect(v reflect.Value) effect {
	if v.IsZero() {
		return noChange
	}
	return hasChange
}

func (removal) apply(v reflect.Value) { v.SetZero() }
