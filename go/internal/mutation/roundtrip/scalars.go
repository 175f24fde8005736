package roundtrip

import (
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"time"
	"unicode/utf8"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/celgate/celgate/go/internal/wire/visit"
)

// scalarSteps handle the types with a custom JSON encoding. Both round trips convert these through JSON.
var scalarSteps = map[reflect.Type]step{
	reflect.TypeFor[metav1.Time]():          visit.Func(func(w *walk, t *metav1.Time) { w.truncate(&t.Time, time.Second) }),
	reflect.TypeFor[metav1.MicroTime]():     visit.Func(func(w *walk, t *metav1.MicroTime) { w.truncate(&t.Time, time.Microsecond) }),
	reflect.TypeFor[resource.Quantity]():    visit.Func(quantityStep),
	reflect.TypeFor[intstr.IntOrString]():   visit.Func(intOrStringStep),
	reflect.TypeFor[metav1.Duration]():      nil,
	reflect.TypeFor[runtime.RawExtension](): visit.Value(reflect.TypeFor[runtime.RawExtension](), supportedIfZero),
}

// supportedUnlessNull rejects the values of a type that are null in JSON.
func supportedUnlessNull(t reflect.Type) step {
	switch t {
	case reflect.TypeFor[metav1.Time]():
		return visit.Func(func(w *walk, t *metav1.Time) { w.require(!t.IsZero()) })
	case reflect.TypeFor[metav1.MicroTime]():
		return visit.Func(func(w *walk, t *metav1.MicroTime) { w.require(!t.IsZero()) })
	case reflect.TypeFor[runtime.RawExtension]():
		return visit.Value(t, func(w *walk, v reflect.Value) { w.require(!v.IsZero()) })
	}
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map, reflect.Interface:
		return visit.Value(t, func(w *walk, v reflect.Value) { w.require(!v.IsNil()) })
	}
	return nil
}

// RFC 3339 covers the years 1 to 9999. The first second is the zero time, which is written as null.
const firstSecond, lastSecond = -62135596800, 253402300799

func (w *walk) truncate(t *time.Time, precision time.Duration) {
	var parsed time.Time
	if !t.IsZero() {
		w.require(firstSecond < t.Unix() && t.Unix() <= lastSecond)
		parsed = time.Unix(t.Unix(), int64(time.Duration(t.Nanosecond()).Truncate(precision)))
	}
	// Unlike Equal, this also compares the location and the monotonic reading.
	if parsed != *t && w.change() {
		*t = parsed
	}
}

// reparse formats and parses a quantity, and reports whether to write the result back.
func (w *walk) reparse(q resource.Quantity) (parsed resource.Quantity, write bool) {
	if slices.Contains(w.stableQuantities, q) {
		return q, false
	}
	text := textOf(q)
	parsed, err := resource.ParseQuantity(text)
	if !w.require(err == nil) {
		return q, false
	}
	if parsed == q && len(text) <= maxStableText {
		w.noteStable(q)
		return q, false
	}
	// Large and precise values are behind a pointer, so == is not enough.
	if reflect.DeepEqual(parsed, q) {
		return q, false
	}
	return parsed, w.require(textOf(parsed) == text) && w.change()
}

// maxStableQuantities keeps the search for a quantity faster than formatting and parsing it.
const maxStableQuantities = 16

// maxStableText bounds the bytes of a cached quantity, whose text can have any number of leading zeros.
const maxStableText = 32

// noteStable replaces a random quantity if there is no room, so that a walk over more quantities still finds some.
func (w *walk) noteStable(q resource.Quantity) {
	if len(w.stableQuantities) == maxStableQuantities {
		w.stableQuantities[rand.N(maxStableQuantities)] = q
		return
	}
	w.stableQuantities = append(w.stableQuantities, q)
}

func quantityStep(w *walk, q *resource.Quantity) {
	if parsed, write := w.reparse(*q); write {
		*q = parsed
	}
}

// textOf takes its argument by value, because String caches its result in the receiver.
func textOf(q resource.Quantity) string { return q.String() }

func resourceListStep(w *walk, list *corev1.ResourceList) {
	for name, q := range *list {
		w.require(utf8.ValidString(string(name)))
		if parsed, write := w.reparse(q); write {
			(*list)[name] = parsed
		}
	}
}

func intOrStringStep(w *walk, i *intstr.IntOrString) {
	w.require(i.Type == intstr.Int && i.StrVal == "" || i.Type == intstr.String && i.IntVal == 0 && utf8.ValidString(i.StrVal))
}

// floatStep also rejects -0, which omitempty turns into 0.
func floatStep(w *walk, v reflect.Value) {
	f := v.Float()
	w.require(!math.IsNaN(f) && !math.IsInf(f, 0) && (f != 0 || !math.Signbit(f)))
}

func stringMapStep(w *walk, entries *map[string]string) {
	for key, value := range *entries {
		w.require(utf8.ValidString(key) && utf8.ValidString(value))
	}
}

// survivesJSON reports whether the content of a custom resource is the same after it has been written as JSON and read again.
// A whole float64 becomes an int64, and a nil list or map becomes null.
func survivesJSON(content any) bool {
	switch content := content.(type) {
	case nil, bool, int64:
		return true
	case string:
		return utf8.ValidString(content)
	case float64:
		return content != math.Trunc(content) && !math.IsNaN(content)
	case []any:
		for _, element := range content {
			if !survivesJSON(element) {
				return false
			}
		}
		return content != nil
	case map[string]any:
		for key, value := range content {
			if !utf8.ValidString(key) || !survivesJSON(value) {
				return false
			}
		}
		return content != nil
	}
	return false
}
