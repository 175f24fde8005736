package visit

import (
	"unicode/utf8"
	"unsafe"
)

// step visits the part of a value at an offset. Steps are data instead of closures, because indirect calls would take most of
// a visit's time.
type step[S any] struct {
	op     op
	offset uint32
	*operands[S]
}

// op is what a step does. All but opAlways skip a part whose first word is nil, as it is in most fields of most objects.
type op uint8

const (
	// opAlways and opUnlessNil call the function.
	opAlways op = iota
	opUnlessNil
	// opInvalidString calls the function for a string that is not UTF-8.
	opInvalidString
	// opPointer and opSlice run the inner steps on the target and on each element.
	opPointer
	opSlice
	// opEmptySlice and opEmptyMap call the function if the length is zero, and otherwise run the inner steps on the part itself.
	opEmptySlice
	opEmptyMap
)

type operands[S any] struct {
	call        func(state *S, part unsafe.Pointer)
	inner       []step[S]
	elementSize uintptr
}

// sliceHeader is the start of a slice's representation.
type sliceHeader struct {
	first  unsafe.Pointer
	length uintptr
}

func run[S any](steps []step[S], state *S, value unsafe.Pointer) {
	for _, s := range steps {
		part := unsafe.Add(value, s.offset)
		if s.op != opAlways && *(*unsafe.Pointer)(part) == nil {
			continue
		}
		switch s.op {
		case opInvalidString:
			if !utf8.ValidString(*(*string)(part)) {
				s.call(state, part)
			}
		case opPointer:
			run(s.inner, state, *(*unsafe.Pointer)(part))
		case opSlice:
			slice := *(*sliceHeader)(part)
			for i := range slice.length {
				run(s.inner, state, unsafe.Add(slice.first, i*s.elementSize))
			}
		case opEmptySlice, opEmptyMap:
			if isEmpty(s.op, part) {
				s.call(state, part)
			} else {
				run(s.inner, state, part)
			}
		default:
			s.call(state, part)
		}
	}
}

func isEmpty(o op, part unsafe.Pointer) bool {
	if o == opEmptyMap {
		return len(*(*map[string]string)(part)) == 0 // the place of a map's length does not depend on its type
	}
	return (*sliceHeader)(part).length == 0
}
