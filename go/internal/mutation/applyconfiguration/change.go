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
	// typ is that of the objects, a pointer.
	typ  reflect.Type
	root change
	// configuration is what custom resources get.
	configuration map[string]any
}

// Compile prepares a configuration for objects of one kind. It returns nil if upstream's way has to apply it, be it that
// upstream refuses it.
func Compile(converter managedfields.TypeConverter, object runtime.Object, configuration map[string]any) *Change {
	k := kindOf(converter, object)
	if k == nil {
		return nil
	}
	c := &Change{kind: k, typ: reflect.TypeOf(object)}
	if k.root == nil {
		c.configuration = k.plainConfiguration(configuration)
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

// Apply returns the changed object, or the given object and false if nothing changes. The given object stays as it is,
// and the result shares all memory with it that the changes do not concern. fits is false if upstream's way has to apply
// the configuration to this object. The object must pass Accepts, and be as roundtrip.Structured leaves it.
//
// Defaulting the result may write to shared memory: hostNetwork sets the ports of all containers, for instance.
func (c *Change) Apply(object runtime.Object) (result runtime.Object, changed, fits bool) {
	if !c.isFor(object) {
		return object, false, false
	}
	if custom, ok := object.(*unstructured.Unstructured); ok {
		return c.applyPlain(custom)
	}
	v := reflect.ValueOf(object).Elem()
	switch c.root.effect(v) {
	case unfit:
		return object, false, false
	case none:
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
	if said, ok := object.GetObjectKind().(*metav1.TypeMeta); ok {
		return said.Kind == c.kind.gvk.Kind && said.APIVersion == c.kind.apiVersion // without parsing the version
	}
	return object.GetObjectKind().GroupVersionKind() == c.kind.gvk
}

// change is what a part of a configuration does to the value that it is for.
type change interface {
	// effect looks at a value without changing it.
	effect(v reflect.Value) effect
	// apply changes a value that nobody else sees, while the memory that it refers to may be shared. The value is
	// known to fit.
	apply(v reflect.Value)
}

type effect uint8

const (
	none effect = iota
	some
	// unfit values are left to upstream.
	unfit
)

// structChange changes fields.
type structChange []fieldChange

type fieldChange struct {
	index  []int
	change change
}

func (c structChange) effect(v reflect.Value) effect {
	result := none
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

// pointerChange changes what a pointer refers to, which is new if the pointer is nil.
type pointerChange struct {
	change
	elem reflect.Type
}

func (c pointerChange) effect(v reflect.Value) effect {
	if v.IsNil() {
		return some
	}
	return c.change.effect(v.Elem())
}

func (c pointerChange) apply(v reflect.Value) {
	if !v.IsNil() && c.change.effect(v.Elem()) == none {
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
		return none
	}
	return some
}

// apply copies what a scalar refers to, as others may change the result.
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

// removal is null for a value that is replaced as a whole.
type removal struct{}

func (removal) effect(v reflect.Value) effect {
	if v.IsZero() {
		return none
	}
	return some
}

func (removal) apply(v reflect.Value) { v.SetZero() }
