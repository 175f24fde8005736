package wire

import (
	"encoding/binary"
	"maps"
	"reflect"
	"slices"
	"strings"
	"unsafe"

	"sigs.k8s.io/structured-merge-diff/v6/value"

	"github.com/celgate/celgate/go/internal/serverversion"
)

// field is one JSON field of a struct, those of inlined structs included. It is kept small: encoding reads all fields
// of a struct's plan, most of which are empty in the object.
type field struct {
	// An optional field is empty if the word at offset word of the struct has no bit of mask set; mask is 0 if there is
	// no such word.
	mask   uint64
	word   uint32
	offset uint32
	node   *node
	// unusual is set for fields that need more than a look at their memory.
	unusual *unusualField
	// short is the name if it has at most 16 bytes.
	short   [16]byte
	name    uint32
	nameLen uint16
	op      op
	// maybeEmpty is set for optional fields that mask does not decide.
	maybeEmpty bool
	// direct is set if the field is at offset unless mask says that it is empty.
	direct bool
}

// unusualField is a field with an omitZero function or without a fixed place in the struct.
type unusualField struct {
	typ      reflect.Type
	omitZero func(reflect.Value) bool
	// slow is set if the field has no fixed place, for instance behind an embedded pointer. It finds the field in a struct, and
	// reports whether it is there.
	slow func(reflect.Value) (reflect.Value, bool)
}

// place is where a JSON field lies in a struct, as far as the struct's own declaration tells.
type place struct {
	offset    uintptr
	typ       reflect.Type
	omitEmpty bool
	omitZero  func(reflect.Value) bool
	// indirect fields lie behind an embedded pointer.
	indirect bool
	// index is the field's path for reflect.
	index []int
}

// find is unusualField.slow for a field at this place.
func (p place) find(in reflect.Value) (reflect.Value, bool) {
	v, err := in.FieldByIndexErr(p.index)
	return v, err == nil && !(p.omitEmpty && isEmpty(v)) && (p.omitZero == nil || !p.omitZero(v))
}

func (b *builder) planStruct(n *node, t reflect.Type) {
	places := map[string]place{}
	findPlaces(t, place{}, places)
	if !serverversion.HasTypedValues() {
		for _, name := range slices.Sorted(maps.Keys(places)) {
			b.planField(n, name, places[name], nil)
		}
		return
	}
	probe := reflect.New(t)
	for _, f := range value.TypeReflectEntryOf(t).OrderedFields() {
		// Upstream's path decides. If it does not lead to the place found here, each encoding follows it.
		p, at := places[f.JsonName], f.GetFrom(probe.Elem())
		if !p.indirect && at.Type() == p.typ && at.CanAddr() && at.UnsafeAddr() == probe.Pointer()+p.offset {
			b.planField(n, f.JsonName, p, nil)
			continue
		}
		b.planField(n, f.JsonName, place{typ: at.Type()}, func(in reflect.Value) (reflect.Value, bool) {
			v := f.GetFrom(in)
			return v, !f.CanOmit(v)
		})
	}
}

// planField adds a field to a struct's plan. slow replaces the field's place, unless it is nil.
func (b *builder) planField(n *node, name string, p place, slow func(reflect.Value) (reflect.Value, bool)) {
	out := field{name: nameID(name), nameLen: uint16(len(name)), offset: uint32(p.offset), node: b.plan(p.typ)}
	copy(out.short[:], name)
	switch {
	case slow != nil:
		out.unusual = &unusualField{typ: p.typ, slow: slow}
	case p.indirect:
		out.offset, out.unusual = 0, &unusualField{typ: p.typ, slow: p.find}
	case p.omitZero != nil:
		out.unusual = &unusualField{typ: p.typ, omitZero: p.omitZero}
	}
	if p.omitEmpty && !p.indirect {
		out.omitIfEmpty(n.typ, p)
	}
	out.direct = out.unusual == nil && !out.maybeEmpty
	if op := out.node.op; op >= opUint8 && op <= opUint64 && !serverversion.HasTypedValues() {
		out.node = &node{op: opUnsigned, typ: p.typ, size: p.typ.Size()}
	}
	n.fields, n.names = append(n.fields, out), append(n.names, name)
}

// omitIfEmpty chooses how to test whether the field is empty.
func (f *field) omitIfEmpty(t reflect.Type, p place) {
	start, size := p.offset, p.typ.Size()
	switch p.typ.Kind() {
	case reflect.String, reflect.Slice:
		// The length is the second word.
		start, size = start+unsafe.Sizeof(uintptr(0)), unsafe.Sizeof(uintptr(0))
	case reflect.Interface:
		size = unsafe.Sizeof(uintptr(0))
	case reflect.Map:
		// Only nil maps have no bit set.
		f.maybeEmpty = true
	case reflect.Bool, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64, reflect.Int, reflect.Pointer,
		reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64, reflect.Uint, reflect.Uintptr:
	case reflect.Float32, reflect.Float64, reflect.Array:
		f.maybeEmpty = true
		return
	default:
		return
	}
	word := start &^ 7
	if word+8 > t.Size() {
		f.maybeEmpty = true
		return
	}
	var bits [8]byte
	for i := range size {
		bits[start-word+i] = 0xFF
	}
	f.mask, f.word = binary.NativeEndian.Uint64(bits[:]), uint32(word)
}

// findPlaces lists a struct's JSON fields by the rules of structured-merge-diff's buildStructCacheEntry: inlined
// structs are flattened, the last field of a name wins.
func findPlaces(t reflect.Type, outer place, places map[string]place) {
	for i := range t.NumField() {
		f := t.Field(i)
		// ToUnstructured also reads unexported fields.
		if !f.IsExported() && !f.Anonymous && (serverversion.HasTypedValues() || outer.indirect) {
			continue
		}
		tag := f.Tag.Get("json")
		name, options, _ := strings.Cut(tag, ",")
		if tag == "-" || name == "-" && !serverversion.HasTypedValues() {
			continue
		}
		p := place{offset: outer.offset + f.Offset, typ: f.Type, indirect: outer.indirect, index: append(slices.Clone(outer.index), i)}
		if f.Anonymous && name == "" {
			if p.typ.Kind() == reflect.Pointer {
				p.typ, p.indirect = p.typ.Elem(), true
			}
			if p.typ.Kind() == reflect.Struct {
				findPlaces(p.typ, p, places)
			}
			continue
		}
		if name == "" {
			name = f.Name
		}
		for option := range strings.SplitSeq(options, ",") {
			switch option {
			case "omitempty":
				p.omitEmpty = true
			case "omitzero":
				p.omitZero = value.OmitZeroFunc(f.Type)
			}
		}
		places[name] = p
	}
}

// isEmpty reports whether upstream leaves out a field with omitempty, by structured-merge-diff's isEmpty.
func isEmpty(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Array, reflect.Map, reflect.Slice, reflect.String:
		return v.Len() == 0
	case reflect.Bool, reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64, reflect.Uint, reflect.Uint8,
		reflect.Uint16, reflect.Uint32, reflect.Uint64, reflect.Uintptr:
		return v.IsZero()
	case reflect.Float32, reflect.Float64:
		return v.Float() == 0
	case reflect.Interface, reflect.Pointer:
		return v.IsNil()
	}
	return false
}
