package wire

import (
	"encoding/binary"
	"fmt"
	"math"
	"reflect"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/celgate/celgate/go/internal/celgo"
)

// Decoded records and CEL values have the same form: nil, bool, int64, uint64, float64, string, failure, list or mapping.
type (
	failure string
	list    struct {
		Typed bool
		Items []any
	}
	mapping struct {
		Typed, Struct bool
		Entries       map[string]any
	}
	absent struct{}
)

// decodeRecord reads a record and checks each rule of the format. shapes has the field names of each shape.
func decodeRecord(t testing.TB, record []byte, shapes ...[]string) []any {
	t.Helper()
	word := binary.LittleEndian.Uint32
	if len(record) < 16 || string(record[:4]) != "CGR1" {
		t.Fatalf("not a record: %q", record[:min(16, len(record))])
	}
	d := decoder{t: t, shapes: shapes, count: int(word(record[4:]))}
	roots := int(word(record[12:]))
	heap := record[16+16*d.count:]
	if len(heap) != int(word(record[8:])) || !utf8.Valid(heap) {
		t.Fatalf("heap has %d bytes, header says %d, UTF-8 %v", len(heap), word(record[8:]), utf8.Valid(heap))
	}
	d.cells, d.heap = record[16:16+16*d.count], string(heap)
	out := make([]any, roots)
	for i := range out {
		out[i] = d.value(i)
	}
	return out
}

type decoder struct {
	t      testing.TB
	shapes [][]string
	cells  []byte
	heap   string
	count  int
}

func (d *decoder) value(index int) any {
	d.t.Helper()
	c := d.cells[16*index : 16*index+16]
	flags, n, payload := c[1], int(binary.LittleEndian.Uint32(c[4:])), binary.LittleEndian.Uint64(c[8:])
	number := int(binary.LittleEndian.Uint16(c[2:]))
	shaped := flags&flagShaped != 0
	if isStruct := c[0] == tagStruct; !shaped && (!isStruct && flags&flagTyped != 0 && number != 0 || isStruct && n > 0 && number == 0) ||
		shaped && !isStruct && c[0] != tagMap {
		d.t.Fatalf("cell %d: tag %d with number %d, flags %d", index, c[0], number, flags)
	}
	if c[0] < tagString && (flags != 0 && (c[0] != tagNull || flags != flagBytes) || n != 0) {
		d.t.Fatalf("cell %d: tag %d with flags %d, length %d", index, c[0], flags, n)
	}
	switch c[0] {
	case tagAbsent:
		return absent{}
	case tagNull:
		return nil
	case tagBool:
		if payload > 1 {
			d.t.Fatalf("cell %d: bool %d", index, payload)
		}
		return payload == 1
	case tagInt:
		return int64(payload)
	case tagUint:
		return payload
	case tagDouble:
		return math.Float64frombits(payload)
	case tagString:
		return d.heap[payload:][:n]
	case tagError:
		return failure(d.heap[payload:][:n])
	}
	children := n
	if c[0] != tagList && !shaped {
		children *= 2
	}
	first := int(payload)
	if first <= index || first+children > d.count {
		d.t.Fatalf("cell %d of %d: children %d..%d", index, d.count, first, first+children)
	}
	if c[0] == tagList {
		out := list{Typed: flags&flagTyped != 0, Items: []any{}}
		for i := range n {
			out.Items = append(out.Items, d.value(first+i))
		}
		return out
	}
	if c[0] != tagMap && c[0] != tagStruct {
		d.t.Fatalf("cell %d: tag %d", index, c[0])
	}
	out := mapping{Typed: flags&flagTyped != 0, Struct: c[0] == tagStruct, Entries: map[string]any{}}
	if shaped {
		d.fields(out, d.shapes[number], first, n)
		return out
	}
	last := ""
	for i := range n {
		key, ok := d.value(first + 2*i).(string)
		if _, twice := out.Entries[key]; !ok || twice {
			d.t.Fatalf("cell %d: key %q, string %v, twice %v", index, key, ok, twice)
		}
		if flags&flagSorted != 0 && i > 0 && key <= last {
			d.t.Fatalf("cell %d: keys %q, %q are not sorted", index, last, key)
		}
		last = key
		out.Entries[key] = d.value(first + 2*i + 1)
	}
	return out
}

// fields reads the n cells of a shape.
func (d *decoder) fields(out mapping, names []string, first, n int) {
	d.t.Helper()
	if n != len(names) && n != len(names)+1 {
		d.t.Fatalf("%d cells for %q", n, names)
	}
	for i := range n {
		v := d.value(first + i)
		if v == (absent{}) {
			continue
		}
		if i < len(names) {
			out.Entries[names[i]] = v
		} else if v != nil {
			d.t.Fatalf("%v beside %q", v, names)
		} else if len(out.Entries) == 0 {
			out.Entries[""] = v
		}
	}
}

// fromCEL reads a CEL value completely.
func fromCEL(v celgo.Val) any {
	typed := strings.Contains(reflect.TypeOf(v).String(), "reflectSchemalessTyped")
	switch v := v.(type) {
	case celgo.Null:
		return nil
	case celgo.Bool:
		return bool(v)
	case celgo.Int:
		return int64(v)
	case celgo.Uint:
		return uint64(v)
	case celgo.Double:
		return float64(v)
	case celgo.String:
		return validUTF8(string(v))
	case *celgo.Err:
		return failure(validUTF8(v.String()))
	case celgo.Mapper:
		out := mapping{Typed: typed, Entries: map[string]any{}}
		out.Struct = strings.HasSuffix(reflect.TypeOf(v).String(), "reflectSchemalessTypedStruct")
		for it := v.Iterator(); it.HasNext() == celgo.Bool(true); {
			key := it.Next()
			out.Entries[validUTF8(string(key.(celgo.String)))] = fromCEL(v.Get(key))
		}
		return out
	case celgo.Lister:
		out := list{Typed: typed, Items: []any{}}
		for i := range int64(v.Size().(celgo.Int)) {
			out.Items = append(out.Items, fromCEL(v.Get(celgo.Int(i))))
		}
		return out
	}
	return fmt.Sprintf("unexpected %T", v)
}

// validUTF8 replaces each byte that is not UTF-8.
func validUTF8(s string) string { return string([]rune(s)) }

// difference describes the first difference between two decoded values, or is empty.
func difference(path string, got, want any) string {
	switch w := want.(type) {
	case list:
		g, ok := got.(list)
		if !ok || g.Typed != w.Typed || len(g.Items) != len(w.Items) {
			break
		}
		for i := range w.Items {
			if d := difference(fmt.Sprintf("%s[%d]", path, i), g.Items[i], w.Items[i]); d != "" {
				return d
			}
		}
		return ""
	case mapping:
		g, ok := got.(mapping)
		if !ok || g.Typed != w.Typed || g.Struct != w.Struct || len(g.Entries) != len(w.Entries) {
			break
		}
		for k := range w.Entries {
			gv, ok := g.Entries[k]
			if !ok {
				return fmt.Sprintf("%s.%s is missing", path, k)
			}
			if d := difference(path+"."+k, gv, w.Entries[k]); d != "" {
				return d
			}
		}
		return ""
	case float64:
		if g, ok := got.(float64); ok && math.Float64bits(g) == math.Float64bits(w) || ok && g != g && w != w {
			return ""
		}
	default:
		if reflect.DeepEqual(got, want) {
			return ""
		}
	}
	return fmt.Sprintf("%s: got %#v, want %#v", path, got, want)
}
