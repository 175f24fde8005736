package applyconfiguration

import (
	"math/rand"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/randfill"
	"sigs.k8s.io/structured-merge-diff/v6/schema"
)

// generator makes objects and configurations for them. It takes texts from a small pool, so that keys meet.
type generator struct {
	*rand.Rand
	schema *schema.Schema
	// wild objects have what no client can send.
	wild bool
}

var (
	texts      = []string{"a", "b", "c", "web", "proxy", "http", "TCP", "", "x<y", "é"}
	quantities = []string{"0", "1", "100m", "1.5", "64Mi", "1Ki", "1e3", "12E6", "0.5Ki", "1000Ki", "123456789012345678901234567890", "-3Ti", "1n"}
	fieldTexts = []string{`{}`, `{"f:a":{},"f:b":{}}`, `{"f:b":{},"f:a":{"f:c":{}}}`, `{ "f:a":{}}`, `{"k:{\"port\":80}":{},"k:{\"port\":443}":{}}`, podFields,
		`{"f:a<b":{}}`, `{"f:a\u003cb":{}}`, `{"f:é":{}}`, `{"f:a":null}`, `{"f:a":[1,2.0,"x"]}`}
	wildFieldTexts = []string{``, `null`, `[]`, `{`, `1`}
)

func pick[T any](g *generator, from []T) T { return from[g.Intn(len(from))] }

func (g *generator) time(precision time.Duration) time.Time {
	if g.Intn(4) == 0 && (!g.wild || g.Intn(10) == 0) {
		return time.Time{}
	}
	t := time.Unix(g.Int63n(4e9), g.Int63n(1e9)/int64(precision)*int64(precision))
	if g.wild && g.Intn(4) == 0 {
		return time.Unix(g.Int63n(4e9), g.Int63n(1e9)).UTC()
	}
	return t
}

// fill gives an object random content.
func (g *generator) fill(object runtime.Object) {
	randfill.NewWithSeed(g.Int63()).NilChance(.4).NumElements(0, 3).MaxDepth(14).Funcs(
		func(s *string, _ randfill.Continue) { *s = pick(g, texts) },
		func(i *int32, _ randfill.Continue) { *i = int32(g.Intn(4)) },
		func(i *int64, _ randfill.Continue) { *i = int64(g.Intn(4)) },
		func(q *resource.Quantity, _ randfill.Continue) { *q = resource.MustParse(pick(g, quantities)) },
		func(t *metav1.Time, _ randfill.Continue) { t.Time = g.time(time.Second) },
		func(t *metav1.MicroTime, _ randfill.Continue) { t.Time = g.time(time.Microsecond) },
		func(v *intstr.IntOrString, _ randfill.Continue) {
			*v = intstr.FromInt32(int32(g.Intn(100)))
			if g.Intn(2) == 0 {
				*v = intstr.FromString(pick(g, texts))
			}
			if g.wild && g.Intn(8) == 0 {
				v.StrVal = "x"
			}
		},
		func(f *metav1.FieldsV1, _ randfill.Continue) {
			f.SetRawString(pick(g, fieldTexts))
			if g.wild && g.Intn(4) == 0 {
				f.SetRawString(pick(g, wildFieldTexts))
			}
		},
		func(r *runtime.RawExtension, _ randfill.Continue) {
			if g.Intn(4) == 0 {
				r.Raw = []byte(`{"b":1,"a":{}}`)
			}
		},
		func(m *metav1.ObjectMeta, c randfill.Continue) {
			c.FillNoCustom(m)
			for i := range m.ManagedFields {
				if t := m.ManagedFields[i].Time; t != nil && g.Intn(2) == 0 {
					t.Time = time.Now().UTC()
				}
			}
		},
	).Fill(object)
}

// configuration takes parts of an object and of another one of the same kind.
func (g *generator) configuration(ref schema.TypeRef, object, other any) any {
	if g.Intn(2) == 0 {
		object, other = other, object
	}
	if object == nil || g.Intn(40) == 0 {
		object = other
	}
	if g.Intn(60) == 0 {
		return nil
	}
	atom, _ := g.schema.Resolve(ref)
	switch object := object.(type) {
	case map[string]any:
		others, _ := other.(map[string]any)
		return g.part(atom.Map, object, others)
	case []any:
		others, _ := other.([]any)
		return g.elements(atom.List, object, others)
	}
	if g.Intn(100) == 0 {
		return pick(g, []any{int64(1 << 40), 1.5, 2.0, true, "x", "5", map[string]any{}, []any{}})
	}
	return object
}

func (g *generator) part(m *schema.Map, object, other map[string]any) map[string]any {
	result := map[string]any{}
	if m == nil {
		return result
	}
	names := map[string]bool{}
	for name := range object {
		names[name] = true
	}
	for name := range other {
		names[name] = true
	}
	sorted := make([]string, 0, len(names))
	for name := range names {
		sorted = append(sorted, name)
	}
	slices.Sort(sorted)
	for _, name := range sorted {
		ref := m.ElementType
		if f, ok := m.FindField(name); ok {
			ref = f.Type
		}
		if g.Intn(3) > 0 || g.isAtomic(ref) && g.Intn(100) > 0 {
			continue
		}
		result[name] = g.configuration(ref, object[name], other[name])
	}
	return result
}

func (g *generator) isAtomic(ref schema.TypeRef) bool {
	atom, _ := g.schema.Resolve(ref)
	return atom.Map != nil && atom.Map.ElementRelationship == schema.Atomic || atom.List != nil && atom.List.ElementRelationship == schema.Atomic
}

// elements gives most elements their keys.
func (g *generator) elements(l *schema.List, object, other []any) []any {
	result := pick(g, [][]any{nil, {}}) // an expression's empty list is nil
	if l == nil {
		return result
	}
	for _, element := range append(slices.Clone(object), other...) {
		if g.Intn(3) == 0 {
			continue
		}
		generated := g.configuration(l.ElementType, element, element)
		if values, ok := generated.(map[string]any); ok && g.Intn(20) > 0 {
			for _, key := range l.Keys {
				if value, ok := element.(map[string]any)[key]; ok {
					values[key] = value
				}
			}
		}
		if !g.repeats(l, result, generated) || g.Intn(20) == 0 {
			result = append(result, generated)
		}
	}
	g.Shuffle(len(result), func(i, k int) { result[i], result[k] = result[k], result[i] })
	return result
}

func (g *generator) repeats(l *schema.List, elements []any, element any) bool {
	return slices.ContainsFunc(elements, func(other any) bool {
		a, okA := element.(map[string]any)
		b, okB := other.(map[string]any)
		if !okA || !okB {
			return sameJSON(element, other)
		}
		return !slices.ContainsFunc(l.Keys, func(key string) bool { return !sameJSON(a[key], b[key]) })
	})
}
