package roundtrip

import (
	"encoding"
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/structured-merge-diff/v6/value"

	"github.com/celgate/celgate/go/internal/wire/visit"
)

// step applies the effect of the round trip to a value. It is nil for types that are never affected.
type step = *visit.Visitor[walk]

func unsupported(w *walk, _ reflect.Value) { w.require(false) }

func supportedIfZero(w *walk, v reflect.Value) { w.require(v.IsZero()) }

func clearValue(w *walk, v reflect.Value) {
	if !v.IsZero() && w.change() {
		v.SetZero()
	}
}

// plans caches a step per reflect.Type. It is bounded by the number of types in the program.
var plans [Count]sync.Map

func (t Trip) planOf(typ reflect.Type) step {
	if known, ok := plans[t].Load(typ); ok {
		return known.(step)
	}
	p := planner{trip: t, known: map[reflect.Type]step{}}
	plan := p.of(typ)
	plans[t].Store(typ, plan)
	return plan
}

// planner builds the steps for a type and all types in it.
type planner struct {
	trip  Trip
	known map[reflect.Type]step
}

func (p *planner) of(t reflect.Type) step {
	if known, ok := p.known[t]; ok {
		return known
	}
	var plan step
	// Recursive references get this step.
	p.known[t] = visit.Value(t, func(w *walk, v reflect.Value) { plan.Visit(w, v) })
	plan = p.build(t)
	p.known[t] = plan
	return plan
}

func (p *planner) build(t reflect.Type) step {
	if known, ok := scalarSteps[t]; ok {
		return known
	}
	if !p.supports(t) {
		return visit.Value(t, unsupported)
	}
	switch t.Kind() {
	case reflect.Float32, reflect.Float64:
		return visit.Value(t, floatStep)
	case reflect.String:
		if p.trip == JSON {
			return visit.InvalidString(t, unsupported) // which a client can send in protobuf
		}
	case reflect.Pointer:
		return p.ofPointer(t)
	case reflect.Slice:
		return visit.Slice(t, p.of(t.Elem()))
	case reflect.Map:
		return p.ofMap(t)
	case reflect.Struct:
		return p.ofStruct(t)
	case reflect.Interface:
		return visit.Value(t, supportedIfZero)
	}
	return nil
}

func (p *planner) supports(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Array, reflect.Chan, reflect.Func, reflect.Complex64, reflect.Complex128, reflect.Uintptr, reflect.UnsafePointer:
		return false
	case reflect.Uint64:
		return p.trip == JSON && !HasOwnJSON(t) // structured-merge-diff panics
	case reflect.Pointer:
		return t.Elem().Kind() != reflect.Pointer
	case reflect.Map:
		return t.Key().Kind() == reflect.String && !HasOwnJSON(t.Key()) && !HasOwnJSON(t)
	}
	return !HasOwnJSON(t)
}

func (p *planner) ofPointer(t reflect.Type) step {
	if t == reflect.TypeFor[*metav1.FieldsV1]() {
		return visit.Func(p.trip.fieldsStep)
	}
	return visit.Pointer(t, visit.Sequence(supportedUnlessNull(t.Elem()), p.of(t.Elem())))
}

func (p *planner) ofMap(t reflect.Type) step {
	return visit.Sequence(visit.MapAddress(t, (*walk).noteMap), p.ofEntries(t))
}

// ofEntries specializes the most common map types, because reflection allocates for each entry.
func (p *planner) ofEntries(t reflect.Type) step {
	checksKeys := p.trip == JSON
	elem := p.of(t.Elem())
	switch {
	case !checksKeys && elem == nil:
		return nil
	case t == reflect.TypeFor[map[string]string]():
		return visit.Func(stringMapStep)
	case t == reflect.TypeFor[corev1.ResourceList]():
		return visit.Func(resourceListStep)
	}
	return visit.Value(t, func(w *walk, v reflect.Value) {
		entry := reflect.New(t.Elem()).Elem()
		for i := v.MapRange(); i.Next(); {
			w.require(!checksKeys || utf8.ValidString(i.Key().String()))
			before := w.changes
			entry.SetIterValue(i)
			elem.Visit(w, entry)
			if w.write && w.changes > before {
				v.SetMapIndex(i.Key(), entry)
			}
		}
	})
}

func (p *planner) ofStruct(t reflect.Type) step {
	names := map[string]bool{}
	plan := p.ofFields(t, names)
	if p.trip == Structured && !hasStructuredFields(t, names) {
		return visit.Value(t, unsupported)
	}
	return plan
}

// hasStructuredFields reports whether structured-merge-diff finds exactly these fields in a struct. Its rules for embedded
// fields depend on its version.
func hasStructuredFields(t reflect.Type, names map[string]bool) bool {
	return maps.EqualFunc(names, value.TypeReflectEntryOf(t).Fields(), func(bool, *value.FieldCacheEntry) bool { return true })
}

// ofFields returns the step for a struct. names holds the field names of the struct that embeds it.
func (p *planner) ofFields(t reflect.Type, names map[string]bool) step {
	fields := make([]step, t.NumField())
	for i := range fields {
		fields[i] = visit.Field(t, i, p.ofField(t.Field(i), names))
	}
	return visit.Sequence(fields...)
}

func (p *planner) ofField(f reflect.StructField, names map[string]bool) step {
	tag := f.Tag.Get("json")
	options := strings.Split(tag, ",")
	name, options := options[0], options[1:]
	switch {
	case !f.IsExported() && p.trip == Structured:
		return visit.Value(f.Type, unsupported) // FromUnstructured panics
	case !f.IsExported():
		return visit.Value(f.Type, supportedIfZero)
	case tag == "-":
		return visit.Value(f.Type, clearValue)
	case f.Anonymous && name == "" && f.Type.Kind() == reflect.Struct && !HasOwnJSON(f.Type):
		return p.ofFields(f.Type, names)
	case name == "" && f.Anonymous, slices.Contains(options, "string"):
		return visit.Value(f.Type, unsupported)
	case name == "":
		name = f.Name
	}
	if names[name] {
		return visit.Value(f.Type, unsupported)
	}
	names[name] = true
	s := p.of(f.Type)
	if kind := f.Type.Kind(); slices.Contains(options, "omitempty") && (kind == reflect.Slice || kind == reflect.Map) {
		s = visit.IfEmpty(f.Type, clearValue, s)
	}
	if slices.Contains(options, "omitzero") {
		s = omittingZero(f.Type, s)
	}
	return s
}

func omittingZero(t reflect.Type, inner step) step {
	isOmitted := value.OmitZeroFunc(t)
	return visit.Value(t, func(w *walk, v reflect.Value) {
		switch {
		case isOmitted(v):
			clearValue(w, v)
		case inner != nil:
			inner.Visit(w, v)
			w.require(!isOmitted(v))
		}
	})
}

var customJSONInterfaces = []reflect.Type{
	reflect.TypeFor[json.Marshaler](), reflect.TypeFor[json.Unmarshaler](),
	reflect.TypeFor[encoding.TextMarshaler](), reflect.TypeFor[encoding.TextUnmarshaler](),
}

// HasOwnJSON reports whether a type has a custom JSON encoding, which cannot be derived from its fields.
func HasOwnJSON(t reflect.Type) bool {
	return t == reflect.TypeFor[json.Number]() || slices.ContainsFunc(customJSONInterfaces, reflect.PointerTo(t).Implements)
}
