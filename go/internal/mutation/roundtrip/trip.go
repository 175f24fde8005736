package roundtrip

import (
	"reflect"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
)

// Trip is a kind of round trip: the representation that upstream converts an object to in order to patch it.
type Trip uint8

const (
	// Structured is the round trip of an apply configuration, through the values of structured-merge-diff.
	Structured Trip = iota
	// JSON is the round trip of a JSON patch.
	JSON
	// Count is the number of kinds of round trip.
	Count
)

// Apply normalizes an object in place, as the round trip would. The object must be a deep copy, except that it may share the
// FieldsV1 of its managedFields. Apply reports false if the object is unsupported; it may then be partially modified.
func (t Trip) Apply(object runtime.Object) bool {
	w := newWalk()
	defer walks.Put(w)
	w.write = true
	t.run(w, object)
	return !w.unsupported
}

// IsNoOp reports whether the round trip would leave an object unchanged.
func (t Trip) IsNoOp(object runtime.Object) bool { return t.isNoOp(object, false) }

// IsStillNoOp is IsNoOp for an object whose managedFields are known to be normalized. Their FieldsV1, often the largest part of
// an object, are not read again.
func (t Trip) IsStillNoOp(object runtime.Object) bool { return t.isNoOp(object, true) }

func (t Trip) isNoOp(object runtime.Object, skipsFields bool) bool {
	w := newWalk()
	defer walks.Put(w)
	w.skipsFields = skipsFields
	t.run(w, object)
	slices.Sort(w.maps)
	return !w.unsupported && w.changes == 0 && len(slices.Compact(w.maps)) == len(w.maps)
}

func (t Trip) run(w *walk, object runtime.Object) {
	if custom, ok := object.(*unstructured.Unstructured); ok {
		w.require(t == Structured || survivesJSON(custom.Object) && !hasMisspelledTypeField(custom.Object))
		return
	}
	v := reflect.ValueOf(object)
	if w.require(v.Kind() == reflect.Pointer && !v.IsNil()) {
		t.planOf(v.Type().Elem()).Visit(w, v.Elem())
	}
}

// IsTypeField reports whether upstream reads a top-level field of patched JSON as the object's kind or apiVersion. Its
// SimpleMetaFactory uses encoding/json, which ignores case, although the rest of the object is decoded case-sensitively.
func IsTypeField(name string) bool {
	return strings.EqualFold(name, "kind") || strings.EqualFold(name, "apiVersion")
}

func hasMisspelledTypeField(content map[string]any) bool {
	for name := range content {
		if name != "kind" && name != "apiVersion" && IsTypeField(name) {
			return true
		}
	}
	return false
}

// walk is the state of one traversal of an object.
type walk struct {
	// write is false if the object is only read.
	write       bool
	skipsFields bool
	unsupported bool
	changes     int
	// maps are the addresses of the object's maps. Only a read-only walk collects them.
	maps []uintptr
	// stableQuantities are known to survive a round trip. They outlast the walk, as the next one mostly has the same object.
	stableQuantities []resource.Quantity
}

var walks = sync.Pool{New: func() any { return new(walk) }}

func newWalk() *walk {
	w := walks.Get().(*walk)
	*w = walk{maps: w.maps[:0], stableQuantities: w.stableQuantities}
	return w
}

func (w *walk) noteMap(address uintptr) {
	if !w.write {
		w.maps = append(w.maps, address)
	}
}

// change counts a value that the round trip changes, and reports whether to write it.
func (w *walk) change() bool {
	w.changes++
	return w.write
}

// require marks the object as unsupported unless the condition holds, and returns the condition.
func (w *walk) require(condition bool) bool {
	w.unsupported = w.unsupported || !condition
	return condition
}
