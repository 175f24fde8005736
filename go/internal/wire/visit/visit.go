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

// step visits the part of a value at an offset.
type step[S any] struct {
	call   func(state *S, part unsafe.Pointer)
	offset uint32
	// skipsNil skips the call if the part's first word is nil. Most fields of most objects are.
	skipsNil bool
}

// sliceHeader is the start of a slice's representation.
type sliceHeader struct {
	first  unsafe.Pointer
	length uintptr
}

// Visit visits an addressable value.
func (v *Visitor[S]) Visit(state *S, value reflect.Value) {
	run(v.stepsFor(value.Type()), state, unsafe.Pointer(value.UnsafeAddr()))
}

func run[S any](steps []step[S], state *S, value unsafe.Pointer) {
	for _, s := range steps {
		if part := unsafe.Add(value, s.offset); !s.skipsNil || *(*unsafe.Pointer)(part) != nil {
			s.call(state, part)
		}
	}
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

// single returns a visitor with one step, which skips nil. kind is the kind that t must have.
func single[S any](t reflect.Type, kind reflect.Kind, call func(*S, unsafe.Pointer)) *Visitor[S] {
	if t.Kind() != kind {
		panic(fmt.Sprintf("visit: %v is not a %v", t, kind))
	}
	skipsNil := kind == reflect.Pointer || kind == reflect.Slice || kind == reflect.Map || kind == reflect.String
	return &Visitor[S]{t, []step[S]{{call: call, skipsNil: skipsNil}}}
}

// Func calls f for a value, unless that is a nil pointer, slice or map. It may also skip an empty string.
func Func[S, T any](f func(*S, *T)) *Visitor[S] {
	t := reflect.TypeFor[T]()
	return single(t, t.Kind(), func(state *S, value unsafe.Pointer) { f(state, (*T)(value)) })
}

// Value calls f for each value, nil ones included. It is as slow as reflection.
func Value[S any](t reflect.Type, f func(*S, reflect.Value)) *Visitor[S] {
	call := func(state *S, value unsafe.Pointer) { f(state, reflect.NewAt(t, value).Elem()) }
	return &Visitor[S]{t, []step[S]{{call: call}}}
}

// String is Func for any string type.
func String[S any](t reflect.Type, f func(*S, string)) *Visitor[S] {
	return single(t, reflect.String, func(state *S, value unsafe.Pointer) { f(state, *(*string)(value)) })
}

// MapAddress calls f with the address that identifies a map, unless the map is nil.
func MapAddress[S any](t reflect.Type, f func(*S, uintptr)) *Visitor[S] {
	return single(t, reflect.Map, func(state *S, value unsafe.Pointer) { f(state, *(*uintptr)(value)) })
}

// Pointer visits the target of a pointer.
func Pointer[S any](t reflect.Type, target *Visitor[S]) *Visitor[S] {
	if target == nil {
		return nil
	}
	steps := target.stepsFor(t.Elem())
	return single(t, reflect.Pointer, func(state *S, value unsafe.Pointer) { run(steps, state, *(*unsafe.Pointer)(value)) })
}

// Slice visits each element of a slice.
func Slice[S any](t reflect.Type, element *Visitor[S]) *Visitor[S] {
	if element == nil {
		return nil
	}
	steps := element.stepsFor(t.Elem())
	size := t.Elem().Size()
	return single(t, reflect.Slice, func(state *S, value unsafe.Pointer) {
		slice := *(*sliceHeader)(value)
		for i := range slice.length {
			run(steps, state, unsafe.Add(slice.first, i*size))
		}
	})
}

// ByLength selects the visitor for a slice or map by whether it is empty. It skips a nil one.
func ByLength[S any](t reflect.Type, empty, nonEmpty *Visitor[S]) *Visitor[S] {
	emptySteps := empty.stepsFor(t)
	nonEmptySteps := nonEmpty.stepsFor(t)
	kind := reflect.Slice
	if t.Kind() == reflect.Map {
		kind = reflect.Map
	}
	return single(t, kind, func(state *S, value unsafe.Pointer) {
		if isEmpty(kind, value) {
			run(emptySteps, state, value)
		} else {
			run(nonEmptySteps, state, value)
		}
	})
}

func isEmpty(kind reflect.Kind, value unsafe.Pointer) bool {
	if kind == reflect.Map {
		return len(*(*map[string]string)(value)) == 0 // the place of a map's length does not depend on its type
	}
	return (*sliceHeader)(value).length == 0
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
