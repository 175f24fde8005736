package jsonpatch

import (
	"reflect"
	"strings"
	"sync"

	"sigs.k8s.io/structured-merge-diff/v6/value"

	"github.com/celgate/celgate/go/internal/mutation/roundtrip"
)

// field is a JSON field of a struct, including fields of embedded structs.
type field struct {
	index     []int
	typ       reflect.Type
	omitEmpty bool
	omitZero  func(reflect.Value) bool
}

// fieldsByType caches the fields of every struct that a path has traversed, as a map[string]*field per reflect.Type. It is
// bounded by the number of types in the program.
var fieldsByType sync.Map

// fieldsOf returns a struct's fields by JSON name. Unsupported fields are nil.
func fieldsOf(t reflect.Type) map[string]*field {
	if known, ok := fieldsByType.Load(t); ok {
		return known.(map[string]*field)
	}
	fields := map[string]*field{}
	collectFields(t, nil, true, fields)
	// All callers must get the same pointers, because steps are compared by them.
	known, _ := fieldsByType.LoadOrStore(t, fields)
	return known.(map[string]*field)
}

func collectFields(t reflect.Type, outer []int, known bool, fields map[string]*field) {
	for i := range t.NumField() {
		f := t.Field(i)
		tag := f.Tag.Get("json")
		if tag == "-" || !f.IsExported() && !f.Anonymous {
			continue
		}
		index := append(outer[:len(outer):len(outer)], i)
		name, options, _ := strings.Cut(tag, ",")
		if f.Anonymous && name == "" {
			inner := f.Type
			if inner.Kind() == reflect.Pointer {
				inner = inner.Elem()
			}
			if inner.Kind() == reflect.Struct {
				collectFields(inner, index, known && f.IsExported() && inner == f.Type, fields)
				continue
			}
		}
		if name == "" {
			name = f.Name
		}
		_, ambiguous := fields[name]
		out := &field{index: index, typ: f.Type}
		for option := range strings.SplitSeq(options, ",") {
			switch option {
			case "omitempty":
				out.omitEmpty = true
			case "omitzero":
				out.omitZero = value.OmitZeroFunc(f.Type)
			case "string":
				out = nil
			}
			if out == nil {
				break
			}
		}
		if ambiguous || !known || !f.IsExported() {
			out = nil
		}
		fields[name] = out
	}
}

// of returns the field's value in a struct, and whether the struct's JSON has the field.
func (f *field) of(v reflect.Value) (reflect.Value, bool) {
	for _, i := range f.index {
		v = v.Field(i)
	}
	return v, !(f.omitEmpty && isEmpty(v)) && !(f.omitZero != nil && f.omitZero(v))
}

// isEmpty is encoding/json's isEmptyValue.
func isEmpty(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Array, reflect.Map, reflect.Slice, reflect.String:
		return v.Len() == 0
	case reflect.Bool, reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64, reflect.Uint, reflect.Uint8,
		reflect.Uint16, reflect.Uint32, reflect.Uint64, reflect.Uintptr, reflect.Float32, reflect.Float64, reflect.Interface,
		reflect.Pointer:
		return v.IsZero()
	}
	return false
}

// customJSONTypes caches hasCustomJSON, as a bool per reflect.Type.
var customJSONTypes sync.Map

// hasCustomJSON reports whether a type has a custom JSON encoding, which cannot be derived from its fields.
func hasCustomJSON(t reflect.Type) bool {
	if known, ok := customJSONTypes.Load(t); ok {
		return known.(bool)
	}
	result := roundtrip.HasOwnJSON(t)
	customJSONTypes.Store(t, result)
	return result
}
