package applyconfiguration

import (
	"reflect"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/managedfields"
)

// Accepts reports whether an object is certain to pass upstream's schema validation. Applying a configuration can invalidate an
// object, by setting the only key of a list element to a value that JSON omits.
func Accepts(converter managedfields.TypeConverter, object runtime.Object) bool {
	k := kindOf(converter, object)
	if k == nil {
		return false
	}
	if custom, ok := object.(*unstructured.Unstructured); ok {
		return k.isValid(k.typeRef, custom.Object) || validate(converter.ObjectToTyped, object) == nil
	}
	return k.check == nil || k.check.passes(reflect.ValueOf(object).Elem())
}

// check detects values that upstream may reject: list elements without keys, and fields that do not match the schema. Most
// types cannot have such values and have a nil check, which always passes.
type check struct {
	shape shape
	// value checks the value itself.
	value  func(reflect.Value) bool
	fields []fieldCheck
	elem   *check
}

type fieldCheck struct {
	index []int
	check *check
}

func (c *check) passes(v reflect.Value) bool {
	if c.value != nil && !c.value(v) {
		return false
	}
	switch c.shape {
	case shapePointer:
		return v.IsNil() || c.elem.passes(v.Elem())
	case shapeStruct:
		for i := range c.fields {
			if !c.fields[i].check.passes(v.FieldByIndex(c.fields[i].index)) {
				return false
			}
		}
	case shapeList:
		for i := range v.Len() {
			if c.elem != nil && !c.elem.passes(v.Index(i)) {
				return false
			}
		}
	case shapeMap:
		for entries := v.MapRange(); entries.Next(); {
			if !c.elem.passes(entries.Value()) {
				return false
			}
		}
	}
	return true
}

func never(reflect.Value) bool { return false }

func isZero(v reflect.Value) bool { return v.IsZero() }

// checkBuilder caches the checks of the structs visited so far.
type checkBuilder map[*node]*check

func (b checkBuilder) of(n *node) *check {
	switch n.shape {
	case shapeScalar:
		return nil
	case shapeStruct:
		return b.ofStruct(n)
	case shapePointer, shapeMap:
		if elem := b.of(n.elem); elem != nil {
			return &check{shape: n.shape, elem: elem}
		}
		return nil
	case shapeList:
		c := &check{shape: shapeList, elem: b.of(n.elem)}
		if mayOmitKeys(n.keys) {
			c.value = func(v reflect.Value) bool { return haveKeys(n.keys, v) }
		}
		if c.elem == nil && c.value == nil {
			return nil
		}
		return c
	}
	if isRawJSON(n.typ) {
		return nil
	}
	return &check{value: never}
}

func (b checkBuilder) ofStruct(n *node) *check {
	if known, ok := b[n]; ok {
		return known
	}
	// A recursive reference to the type gets this placeholder.
	b[n] = &check{value: isZero}
	b[n] = b.ofFields(n)
	return b[n]
}

func (b checkBuilder) ofFields(n *node) *check {
	c := &check{shape: shapeStruct}
	for _, f := range n.fields {
		if part := b.ofField(f); part != nil {
			c.fields = append(c.fields, fieldCheck{f.index, part})
		}
	}
	if len(c.fields) == 0 {
		return nil
	}
	return c
}

func (b checkBuilder) ofField(f *field) *check {
	if f.node.shape != shapeOpaque || isRawJSON(f.node.typ) && !f.undeclared {
		return b.of(f.node)
	}
	if f.omits() {
		return &check{value: isZero}
	}
	return &check{value: never}
}

// mayOmitKeys reports whether an element of the list can lack all keys, which is an error upstream.
func mayOmitKeys(keys []*field) bool {
	for _, key := range keys {
		if !key.omitEmpty || key.def != nil {
			return false
		}
	}
	return len(keys) > 0
}

func haveKeys(keys []*field, v reflect.Value) bool {
	for i := range v.Len() {
		if !hasKey(keys, v.Index(i)) {
			return false
		}
	}
	return true
}

func hasKey(keys []*field, element reflect.Value) bool {
	for _, key := range keys {
		if !element.FieldByIndex(key.index).IsZero() {
			return true
		}
	}
	return false
}

// isRawJSON reports whether the schema allows any JSON object for a type. Package roundtrip rejects other content.
func isRawJSON(t reflect.Type) bool {
	return t == fieldsType || t == reflect.TypeFor[runtime.RawExtension]()
}
