// Package visit calls functions for selected parts of Go values. It finds the parts by their offsets, which takes a fraction of
// the time of reflection, because it reads no type information during a visit.
//
// The package is type-safe: a constructor panics if a visitor is used for another type than its own.
package visit

import (
	"fmt"
	"reflect"
	"unsafe"
)

// Visitor visits values of one type, and passes a state of type S to its functions. A nil Visitor does nothing, for any type.
type Visitor[S any] struct {
	typ   reflect.Type
	steps []step[S]
}

// Visit visits an addressable value.
func (v *Visitor[S]) Visit(state *S, value reflect.Value) {
	run(v.stepsFor(value.Type()), state, unsafe.Pointer(value.UnsafeAddr()))
}

func (v *Visitor[S]) stepsFor(t reflect.Type) []step[S] {
	if v == nil {
		return nil
	}
	if v.typ != t {
		panic(fmt.Sprintf("visit: a visitor of %v is used for %v", v.typ, t))
	}
	return v.steps
}

// single returns a visitor with one step. kind is the kind that t must have.
func single[S any](t reflect.Type, kind reflect.Kind, o op, with operands[S]) *Visitor[S] {
	if t.Kind() != kind {
		panic(fmt.Sprintf("visit: %v is not a %v", t, kind))
	}
	return &Visitor[S]{t, []step[S]{{op: o, operands: &with}}}
}

func withReflection[S any](t reflect.Type, f func(*S, reflect.Value)) func(*S, unsafe.Pointer) {
	return func(state *S, value unsafe.Pointer) { f(state, reflect.NewAt(t, value).Elem()) }
}

// Func calls f for a value.
func Func[S, T any](f func(*S, *T)) *Visitor[S] {
	t := reflect.TypeFor[T]()
	return single(t, t.Kind(), opAlways, operands[S]{call: func(state *S, value unsafe.Pointer) { f(state, (*T)(value)) }})
}

// Value is Func for a type that is only known at run time. It is as slow as reflection.
func Value[S any](t reflect.Type, f func(*S, reflect.Value)) *Visitor[S] {
	return single(t, t.Kind(), opAlways, operands[S]{call: withReflection(t, f)})
}

// InvalidString calls f for a string that is not UTF-8.
func InvalidString[S any](t reflect.Type, f func(*S, reflect.Value)) *Visitor[S] {
	return single(t, reflect.String, opInvalidString, operands[S]{call: withReflection(t, f)})
}

// MapAddress calls f with the address that identifies a map, unless the map is nil.
func MapAddress[S any](t reflect.Type, f func(*S, uintptr)) *Visitor[S] {
	return single(t, reflect.Map, opUnlessNil, operands[S]{call: func(state *S, value unsafe.Pointer) { f(state, *(*uintptr)(value)) }})
}

// Pointer visits the target of a pointer, unless the pointer is nil.
func Pointer[S any](t reflect.Type, target *Visitor[S]) *Visitor[S] {
	if target == nil {
		return nil
	}
	return single(t, reflect.Pointer, opPointer, operands[S]{inner: target.stepsFor(t.Elem())})
}

// Slice visits each element of a slice.
func Slice[S any](t reflect.Type, element *Visitor[S]) *Visitor[S] {
	if element == nil {
		return nil
	}
	return single(t, reflect.Slice, opSlice, operands[S]{inner: element.stepsFor(t.Elem()), elementSize: t.Elem().Size()})
}

// IfEmpty calls f for an empty slice or map, and visits any other with otherwise. It skips a nil one.
func IfEmpty[S any](t reflect.Type, f func(*S, reflect.Value), otherwise *Visitor[S]) *Visitor[S] {
	with := operands[S]{call: withReflection(t, f), inner: otherwise.stepsFor(t)}
	if t.Kind() == reflect.Map {
		return single(t, reflect.Map, opEmptyMap, with)
	}
	return single(t, reflect.Slice, opEmptySlice, with)
}

// Field visits the field of a struct that has the given index.
func Field[S any](t reflect.Type, index int, field *Visitor[S]) *Visitor[S] {
	if field == nil {
		return nil
	}
	declared := t.Field(index)
	result := &Visitor[S]{typ: t}
	for _, s := range field.stepsFor(declared.Type) {
		s.offset += uint32(declared.Offset)
		result.steps = append(result.steps, s)
	}
	return result
}

// Sequence runs visitors of one type in order.
func Sequence[S any](visitors ...*Visitor[S]) (result *Visitor[S]) {
	for _, v := range visitors {
		if v == nil {
			continue
		}
		if result == nil {
			result = &Visitor[S]{typ: v.typ}
		}
		result.steps = append(result.steps, v.stepsFor(result.typ)...)
	}
	return result
}
