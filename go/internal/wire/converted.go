package wire

import (
	"hash/maphash"
	"math"
	"reflect"
	"unsafe"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// fieldsAreBytes says how FieldsV1 keeps its JSON. By default it has been a string since Kubernetes 1.38.
var fieldsAreBytes = func() bool {
	_, ok := reflect.TypeFor[metav1.FieldsV1]().FieldByName("Raw")
	return ok
}()

// rawFields returns the JSON of f without a copy. It must not be written to.
func rawFields(f *metav1.FieldsV1) []byte {
	if fieldsAreBytes {
		return f.GetRawBytes()
	}
	text := f.GetRawString()
	return unsafe.Slice(unsafe.StringData(text), len(text))
}

// converted is the cell of a type with a conversion of its own whose result may be anything. The result is plain, as
// upstream hands it to the default type adapter.
func (e *Encoder) converted(n *node, p unsafe.Pointer, at int, depth uint16) cell {
	var raw []byte
	switch n.op {
	case opFieldsV1:
		raw = rawFields((*metav1.FieldsV1)(p))
		if len(raw) == 0 {
			return nullCell
		}
	case opRawExtension:
		ext := (*runtime.RawExtension)(p)
		if raw = ext.Raw; raw == nil {
			switch ext.Object.(type) {
			case nil:
				return nullCell
			case *metav1.CreateOptions, *metav1.UpdateOptions, *metav1.PatchOptions, *metav1.DeleteOptions:
				// The options of nearly all requests; their JSON says the same as a plain walk of them.
				return e.dynamic(ext.Object, at, depth, 0)
			}
		}
	}
	c, ok := e.parse(raw, at, depth)
	if !ok {
		c = e.convertedByUpstream(n, p, at, depth)
	}
	if n.op == opConverter && e.typed != 0 {
		raw = identityOf(reflect.NewAt(n.typ, p).Elem())
	}
	return c.withNumber(e.numberOfRaw(raw))
}

func (e *Encoder) convertedByUpstream(n *node, p unsafe.Pointer, at int, depth uint16) cell {
	// Upstream converts a copy too, so a method that writes to its receiver does not write to the object.
	copied := reflect.New(n.typ)
	copied.Elem().Set(reflect.NewAt(n.typ, p).Elem())
	v, err := n.entry.ToUnstructured(copied.Elem())
	if err != nil {
		return e.errorCell("failed to convert to unstructured: " + err.Error())
	}
	return e.plain(v, at, depth)
}

// numberOfRaw tells the record's different texts of raw JSON apart. Equality of whole structs compares their bytes, and not
// their values.
func (e *Encoder) numberOfRaw(raw []byte) uint16 {
	if len(raw) == 0 {
		return 0
	}
	text := unsafe.String(unsafe.SliceData(raw), len(raw))
	if known, ok := e.raws[text]; ok {
		return known
	}
	if e.raws == nil {
		e.raws = map[string]uint16{}
	}
	number := uint16(min(len(e.raws)+1, math.MaxUint16))
	e.raws[text] = number
	return number
}

// rawSeed is the same for all records of the process.
var rawSeed = maphash.MakeSeed()

// appendRawHashes ends the record with a hash of each numbered text of raw JSON. Numbers are valid only within a record, but
// expressions also compare structs of the request with those of a param.
func (e *Encoder) appendRawHashes() {
	if len(e.raws) == 0 {
		return
	}
	for range min(len(e.raws), math.MaxUint16) {
		e.cells = append(e.cells, nullCell)
	}
	for text, number := range e.raws {
		if number < math.MaxUint16 {
			e.cells[len(e.cells)-int(number)] = cell{head(tagUint, flagRawHash, 0), maphash.String(rawSeed, text)}
		}
	}
}
