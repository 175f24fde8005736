package wire

import (
	"fmt"
	"math"
	"reflect"
	"strconv"
	"time"
	"unsafe"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// number is the cell of the less common number types.
func (e *Encoder) number(o op, p unsafe.Pointer) cell {
	switch o {
	case opInt8:
		return intCell(int64(*(*int8)(p)))
	case opInt16:
		return intCell(int64(*(*int16)(p)))
	case opUint8:
		return intCell(int64(*(*uint8)(p)))
	case opUint16:
		return intCell(int64(*(*uint16)(p)))
	case opUint32:
		return intCell(int64(*(*uint32)(p)))
	case opUint64:
		v := *(*uint64)(p)
		if v > math.MaxInt64 {
			return e.errorCell(fmt.Sprintf("unsigned value %d does not fit into int64 (overflow)", v))
		}
		return intCell(int64(v))
	case opFloat32:
		return doubleCell(float64(*(*float32)(p)))
	case opFloat64:
		return doubleCell(*(*float64)(p))
	}
	return e.errorCell("unsupported Go type for CEL")
}

// scalar is the cell of a type that converts itself to a string or number.
func (e *Encoder) scalar(o op, p unsafe.Pointer) cell {
	switch o {
	case opQuantity:
		return e.quantity((*resource.Quantity)(p))
	case opTime:
		return e.time(*timeAt(p), time.RFC3339)
	case opMicroTime:
		return e.time((*metav1.MicroTime)(p).Time, metav1.RFC3339Micro)
	case opDuration:
		start := len(e.heap)
		e.heap = append(e.heap, (*metav1.Duration)(p).Duration.String()...)
		return e.textCell(start, 0)
	}
	v := (*intstr.IntOrString)(p)
	switch v.Type {
	case intstr.Int:
		return intCell(int64(v.IntVal))
	case intstr.String:
		return e.stringCell(v.StrVal)
	}
	return e.errorCell("failed to convert to unstructured: impossible IntOrString.Type")
}

func timeAt(p unsafe.Pointer) *time.Time { return &(*metav1.Time)(p).Time }

// time is the cell of a point in time; a zero one is null. Its nanoseconds, which the text does not have, follow the
// text in the heap.
func (e *Encoder) time(t time.Time, layout string) cell {
	if t.IsZero() {
		return nullCell
	}
	start := len(e.heap)
	e.heap = t.UTC().AppendFormat(e.heap, layout)
	c := e.textCell(start, flagTime)
	e.heap = append(e.heap, "000000000"...)
	for i, n := len(e.heap)-1, t.Nanosecond(); n != 0; i-- {
		e.heap[i] += byte(n % 10)
		n /= 10
	}
	return c
}

// quantityText is where a Quantity keeps the text that it was parsed from or last formatted as. Since Kubernetes 1.38 the
// text is in a struct, beside the format that it has. Without such a field, each quantity is formatted again.
var quantityText, quantityHasText = func() (uintptr, bool) {
	kept, ok := reflect.TypeFor[resource.Quantity]().FieldByName("s")
	offset := kept.Offset
	if ok && kept.Type.Kind() == reflect.Struct {
		kept, ok = kept.Type.FieldByName("str")
		offset += kept.Offset
	}
	return offset, ok && kept.Type.Kind() == reflect.String
}()

var binarySuffixes = [...]string{"", "Ki", "Mi", "Gi", "Ti", "Pi", "Ei"}

// quantity is the cell of what q.String() returns. String writes to a quantity of Kubernetes 1.37 that has no text, and
// allocates for such a quantity of any version, so it is only called if there is a text.
func (e *Encoder) quantity(q *resource.Quantity) cell {
	if quantityHasText && *(*string)(unsafe.Add(unsafe.Pointer(q), quantityText)) != "" {
		return e.flaggedString(q.String(), flagQuantity)
	}
	start := len(e.heap)
	// CanonicalizeBytes allocates for binary suffixes, so the usual memory sizes are formatted here.
	if v, ok := q.AsInt64(); ok && q.Format == resource.BinarySI && (v >= 1024 || v <= -1024) && v != math.MinInt64 {
		times := 0
		for v%1024 == 0 {
			v /= 1024
			times++
		}
		e.heap = strconv.AppendInt(e.heap, v, 10)
		e.heap = append(e.heap, binarySuffixes[times]...)
		return e.textCell(start, flagQuantity)
	}
	number, suffix := q.CanonicalizeBytes(e.digits[:0])
	e.heap = append(append(e.heap, number...), suffix...)
	return e.textCell(start, flagQuantity)
}
