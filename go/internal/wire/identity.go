package wire

import (
	"bytes"
	"encoding/binary"
	"math"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"
)

// identityOf returns bytes that are the same for two values of a type if equality.Semantic.DeepEqual takes them for equal.
// That function reads the Go fields of a type that converts itself, such as the JSON values and unions of a CRD's schema.
// They can differ although the converted values do not.
//
// It returns nil if a part has another equality than that of its bytes. The converted values are compared then.
func identityOf(v reflect.Value) []byte {
	identity, ok := appendIdentity(nil, v, 0)
	if !ok {
		return nil
	}
	return identity
}

func appendIdentity(out []byte, v reflect.Value, depth int) ([]byte, bool) {
	if _, special := equality.Semantic.Equalities[v.Type()]; special || depth > maxDepth {
		return nil, false
	}
	switch kind := v.Kind(); {
	case kind == reflect.Bool && v.Bool():
		return append(out, 1), true
	case kind == reflect.Bool:
		return append(out, 0), true
	case v.CanInt():
		return binary.AppendVarint(out, v.Int()), true
	case v.CanUint():
		return binary.AppendUvarint(out, v.Uint()), true
	case v.CanFloat():
		// Adding zero turns -0 into 0.
		return binary.AppendUvarint(out, math.Float64bits(v.Float()+0)), !math.IsNaN(v.Float())
	case kind == reflect.String:
		return appendCounted(out, v.String()), true
	case kind == reflect.Pointer, kind == reflect.Interface:
		if v.IsNil() {
			return append(out, 0), true
		}
		if out = append(out, 1); kind == reflect.Interface {
			out = appendCounted(out, v.Elem().Type().String())
		}
		return appendIdentity(out, v.Elem(), depth+1)
	case kind == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8:
		return appendCounted(out, v.Bytes()), true
	case kind == reflect.Slice, kind == reflect.Array:
		return appendParts(out, v.Len(), v.Index, depth)
	case kind == reflect.Struct:
		return appendParts(out, v.NumField(), v.Field, depth)
	case kind == reflect.Map:
		return appendEntries(out, v, depth)
	}
	return nil, false
}

func appendCounted[T string | []byte](out []byte, text T) []byte {
	return append(binary.AppendUvarint(out, uint64(len(text))), text...)
}

// appendParts appends the same for a nil slice and an empty one.
func appendParts(out []byte, n int, part func(int) reflect.Value, depth int) ([]byte, bool) {
	out, ok := binary.AppendUvarint(out, uint64(n)), true
	for i := 0; i < n && ok; i++ {
		out, ok = appendIdentity(out, part(i), depth+1)
	}
	return out, ok
}

// appendEntries appends a map's entries in the order of their keys' identities.
func appendEntries(out []byte, m reflect.Value, depth int) ([]byte, bool) {
	type entry struct {
		key   []byte
		value reflect.Value
	}
	all := make([]entry, 0, m.Len())
	for i := m.MapRange(); i.Next(); {
		key, ok := appendIdentity(nil, i.Key(), depth+1)
		if !ok {
			return nil, false
		}
		all = append(all, entry{key, i.Value()})
	}
	slices.SortFunc(all, func(a, b entry) int { return bytes.Compare(a.key, b.key) })
	out, ok := binary.AppendUvarint(out, uint64(len(all))), true
	for i := 0; i < len(all) && ok; i++ {
		out, ok = appendIdentity(append(out, all[i].key...), all[i].value, depth+1)
	}
	return out, ok
}
