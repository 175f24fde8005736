package wire

import (
	"reflect"
	"unsafe"
)

// ZeroProbe finds the fields of a struct that are nil or "" by its memory alone. Reflection would also read the name and the type
// of each field, which are seldom in the processor's cache.
type ZeroProbe struct {
	structType reflect.Type
	words      []probedWord
}

// probedWord is a pointer or a length that is zero exactly if its field is.
type probedWord struct{ offset, bit uint32 }

// NewZeroProbe returns a probe without fields for a struct type.
func NewZeroProbe(t reflect.Type) *ZeroProbe { return &ZeroProbe{structType: t} }

// Add makes a bit, from 0 to 63, stand for the field with the given index. The field is a pointer, map, slice or string.
// Other bits and fields are ignored.
func (p *ZeroProbe) Add(bit, index int) {
	f := p.structType.Field(index)
	switch kind := f.Type.Kind(); {
	case bit >= 64:
	case kind == reflect.Pointer, kind == reflect.Map, kind == reflect.Slice:
		p.words = append(p.words, probedWord{uint32(f.Offset), uint32(bit)})
	case kind == reflect.String:
		p.words = append(p.words, probedWord{uint32(f.Offset + unsafe.Sizeof(uintptr(0))), uint32(bit)})
	}
}

// Zeros returns the bits of the fields that are zero. It returns none unless v is an addressable struct of the probe's type.
func (p *ZeroProbe) Zeros(v reflect.Value) (bits uint64) {
	if v.Type() != p.structType || !v.CanAddr() {
		return 0
	}
	base := unsafe.Pointer(v.UnsafeAddr())
	for _, word := range p.words {
		if *(*uintptr)(unsafe.Add(base, word.offset)) == 0 {
			bits |= 1 << word.bit
		}
	}
	return bits
}
