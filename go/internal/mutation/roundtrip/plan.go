package roundtrip

import (
	"encoding"
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/structured-merge-diff/v6/value"

	"github.com/celgate/celgate/go/internal/wire"
)

// step applies the effect of the round trip to an addressable value. It is nil for types that are never affected.
type step func(w *walk, v reflect.Value)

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
	p := planner{trip: t, structs: map[reflect.Type]step{}}
	plan := p.of(typ)
	if plan == nil {
		plan = func(*walk, reflect.Value) {}
	}
	plans[t].Store(typ, plan)
	return plan
}

// planner builds the steps for a type and all types in it.
type planner struct {
	trip    Trip
	structs map[reflect.Type]step
}

func (p *planner) of(t reflect.Type) step {
	if known, ok := scalarSteps[t]; ok {
		return known
	}
	if t.Kind() == reflect.Pointer {
		return p.ofPointer(t)
	}
	if HasOwnJSON(t) {
		return unsupported
	}
	switch t.Kind() {
	case reflect.Bool, reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64,
		reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		return nil
	case reflect.Float32, reflect.Float64:
		return floatStep
	case reflect.String:
		if p.trip == JSON {
			return stringStep
		}
		return nil
	case reflect.Slice:
		return p.ofSlice(t)
	case reflect.Map:
		return p.ofMap(t)
	case reflect.Struct:
		return p.ofStruct(t)
	case reflect.Interface:
		return supportedIfZero
	}
	return unsupported
}

func (p *planner) ofPointer(t reflect.Type) step {
	if t == reflect.TypeFor[*metav1.FieldsV1]() {
		return p.trip.fieldsStep
	}
	elem, isNull := p.of(t.Elem()), nullTest(t.Elem())
	if elem == nil && isNull == nil {
		return nil
	}
	return func(w *walk, v reflect.Value) {
		if !v.IsNil() && w.require(isNull == nil || !isNull(v.Elem())) && elem != nil {
			elem(w, v.Elem())
		}
	}
}

func (p *planner) ofSlice(t reflect.Type) step {
	elem := p.of(t.Elem())
	if elem == nil {
		return nil
	}
	return func(w *walk, v reflect.Value) {
		for i := range v.Len() {
			elem(w, v.Index(i))
		}
	}
}

func (p *planner) ofMap(t reflect.Type) step {
	if t.Key().Kind() != reflect.String || HasOwnJSON(t.Key()) {
		return supportedIfZero
	}
	entries := p.ofEntries(t)
	return func(w *walk, v reflect.Value) {
		if v.IsNil() {
			return
		}
		if !w.write {
			w.maps = append(w.maps, v.Pointer())
		}
		if entries != nil {
			entries(w, v)
		}
	}
}

// ofEntries specializes the most common map types, because reflection allocates for each entry.
func (p *planner) ofEntries(t reflect.Type) step {
	key, elem := p.of(t.Key()), p.of(t.Elem())
	switch {
	case key == nil && elem == nil:
		return nil
	case t == reflect.TypeFor[map[string]string]():
		return stringMapStep
	case t == reflect.TypeFor[corev1.ResourceList]():
		return resourceListStep
	}
	return func(w *walk, v reflect.Value) {
		entry := reflect.New(t.Elem()).Elem()
		for i := v.MapRange(); i.Next(); {
			if key != nil {
				key(w, i.Key())
			}
			if before := w.changes; elem != nil {
				entry.SetIterValue(i)
				if elem(w, entry); w.write && w.changes > before {
					v.SetMapIndex(i.Key(), entry)
				}
			}
		}
	}
}

func (p *planner) ofStruct(t reflect.Type) step {
	if known, ok := p.structs[t]; ok {
		return known
	}
	var plan step
	// Recursive references get this step. plan ends up non-nil in that case, because it contains this step.
	p.structs[t] = func(w *walk, v reflect.Value) { plan(w, v) }
	plan = p.ofFields(t, map[string]bool{})
	p.structs[t] = plan
	return plan
}

// ofFields returns the step for a struct. names holds the field names of the struct that embeds it.
func (p *planner) ofFields(t reflect.Type, names map[string]bool) step {
	type fieldStep struct {
		index int
		step  step
	}
	var fields []fieldStep
	// Most fields of most objects are nil or "".
	skippable := wire.NewZeroProbe(t)
	for i := range t.NumField() {
		s := p.ofField(t.Field(i), names)
		if s == nil {
			continue
		}
		if keepsZero(s, t.Field(i).Type) {
			skippable.Add(len(fields), i)
		}
		fields = append(fields, fieldStep{i, s})
	}
	if len(fields) == 0 {
		return nil
	}
	return func(w *walk, v reflect.Value) {
		skipped := skippable.Zeros(v)
		for i, f := range fields {
			if skipped>>i&1 == 0 {
				f.step(w, v.Field(f.index))
			}
		}
	}
}

// keepsZero reports whether a step does nothing to the zero value. It does not try structs, whose steps may be unfinished.
func keepsZero(s step, t reflect.Type) bool {
	if t.Kind() == reflect.Struct {
		return false
	}
	w := walk{write: true}
	s(&w, reflect.New(t).Elem())
	return !w.unsupported && w.changes == 0
}

func (p *planner) ofField(f reflect.StructField, names map[string]bool) step {
	tag := f.Tag.Get("json")
	options := strings.Split(tag, ",")
	name, options := options[0], options[1:]
	switch {
	case !f.IsExported():
		return supportedIfZero
	case tag == "-":
		return clearValue
	case f.Anonymous && name == "" && f.Type.Kind() == reflect.Struct && !HasOwnJSON(f.Type):
		return p.ofFields(f.Type, names)
	case name == "" && f.Anonymous, slices.Contains(options, "string"):
		return unsupported
	case name == "":
		name = f.Name
	}
	if names[name] {
		return unsupported
	}
	names[name] = true
	s := p.of(f.Type)
	if kind := f.Type.Kind(); slices.Contains(options, "omitempty") && (kind == reflect.Slice || kind == reflect.Map) {
		s = omittingEmpty(s)
	}
	if slices.Contains(options, "omitzero") {
		s = omittingZero(value.OmitZeroFunc(f.Type), s)
	}
	return s
}

func omittingEmpty(inner step) step {
	return func(w *walk, v reflect.Value) {
		switch {
		case v.IsNil():
		case v.Len() == 0:
			clearValue(w, v)
		case inner != nil:
			inner(w, v)
		}
	}
}

func omittingZero(isOmitted func(reflect.Value) bool, inner step) step {
	return func(w *walk, v reflect.Value) {
		switch {
		case isOmitted(v):
			clearValue(w, v)
		case inner != nil:
			inner(w, v)
			w.require(!isOmitted(v))
		}
	}
}

var customJSONInterfaces = []reflect.Type{
	reflect.TypeFor[json.Marshaler](), reflect.TypeFor[json.Unmarshaler](),
	reflect.TypeFor[encoding.TextMarshaler](), reflect.TypeFor[encoding.TextUnmarshaler](),
}

// HasOwnJSON reports whether a type has a custom JSON encoding, which cannot be derived from its fields.
func HasOwnJSON(t reflect.Type) bool {
	return slices.ContainsFunc(customJSONInterfaces, reflect.PointerTo(t).Implements)
}
