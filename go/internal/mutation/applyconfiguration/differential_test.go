package applyconfiguration

import (
	"encoding/json"
	"maps"
	"math/rand"
	"reflect"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	runtimeschema "k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/celgate/celgate/go/internal/objecttest"
)

// builtinKinds are all kinds that have metadata and a schema, in a fixed order.
func builtinKinds(t testing.TB) []runtimeschema.GroupVersionKind {
	t.Helper()
	var result []runtimeschema.GroupVersionKind
	for gvk, typ := range scheme.Scheme.AllKnownTypes() {
		if _, ok := typ.FieldByName("ObjectMeta"); !ok || gvk.Version == runtime.APIVersionInternal {
			continue
		}
		object := reflect.New(typ).Interface().(runtime.Object)
		object.GetObjectKind().SetGroupVersionKind(gvk)
		if kindOf(converterFor(object), object) != nil {
			result = append(result, gvk)
		}
	}
	slices.SortFunc(result, func(a, b runtimeschema.GroupVersionKind) int { return strings.Compare(a.String(), b.String()) })
	return result
}

// received returns the object as a server decodes it.
func received(t testing.TB, object runtime.Object) runtime.Object {
	t.Helper()
	text, err := json.Marshal(object)
	if err != nil {
		t.Fatal(err)
	}
	result := reflect.New(reflect.TypeOf(object).Elem()).Interface().(runtime.Object)
	if err := json.Unmarshal(text, result); err != nil {
		t.Fatal(err)
	}
	return result
}

// tally counts outcomes.
type tally struct{ total, refused, fit int }

func (c *tally) add(got comparison) {
	c.total++
	if got.refused {
		c.refused++
	} else if got.supported {
		c.fit++
	}
}

func (c *tally) report(t testing.TB) {
	t.Helper()
	t.Logf("%d configurations: upstream refuses %d, %d fit, %d are left to upstream", c.total, c.refused, c.fit, c.total-c.refused-c.fit)
	if c.fit < c.total/2 {
		t.Error("too few fit")
	}
}

// compareInARow applies several configurations to an object, each to the outcome of the one before.
func (g *generator) compareInARow(t testing.TB, object, other runtime.Object, count *tally) {
	t.Helper()
	k := kindOf(converterFor(object), object)
	g.schema = k.nodes.schema
	atom, _ := k.nodes.schema.Resolve(k.typeRef)
	for range 3 {
		from, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object)
		if err != nil {
			return
		}
		to, err := runtime.DefaultUnstructuredConverter.ToUnstructured(other)
		if err != nil {
			return
		}
		got := compare(t, object, g.part(atom.Map, from, to))
		count.add(got)
		if got.next == nil {
			return
		}
		object = got.next
	}
}

func rounds(full int) int {
	if testing.Short() {
		return 2
	}
	return full
}

func TestGeneratedConfigurationsGiveUpstreamsResult(t *testing.T) {
	var count tally
	for i, gvk := range builtinKinds(t) {
		for round := range rounds(10) {
			g := &generator{Rand: rand.New(rand.NewSource(int64(i*1000 + round))), wild: round%5 == 4}
			g.compareInARow(t, g.object(t, gvk), g.object(t, gvk), &count)
		}
	}
	count.report(t)
}

// TestGeneratedCustomResourcesGiveUpstreamsResult takes objects of built-in kinds without their Go types.
func TestGeneratedCustomResourcesGiveUpstreamsResult(t *testing.T) {
	var count tally
	for i, gvk := range builtinKinds(t) {
		for round := range rounds(10) {
			g := &generator{Rand: rand.New(rand.NewSource(int64(i*1000 + round)))}
			g.compareInARow(t, g.custom(t, gvk), g.custom(t, gvk), &count)
		}
	}
	count.report(t)
}

func (g *generator) custom(t testing.TB, gvk runtimeschema.GroupVersionKind) runtime.Object {
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(g.object(t, gvk))
	if err != nil {
		t.Fatal(err)
	}
	g.damage(content)
	object := &unstructured.Unstructured{Object: content}
	object.SetGroupVersionKind(gvk)
	return object
}

// damage puts null and empty values in a few places.
func (g *generator) damage(values map[string]any) {
	names := slices.Sorted(maps.Keys(values))
	for _, name := range names {
		if g.Intn(100) == 0 {
			values[name] = pick(g, []any{nil, map[string]any{}, []any{}})
		}
		switch value := values[name].(type) {
		case map[string]any:
			g.damage(value)
		case []any:
			for _, element := range value {
				if element, ok := element.(map[string]any); ok {
					g.damage(element)
				}
			}
		}
	}
}

func (g *generator) object(t testing.TB, gvk runtimeschema.GroupVersionKind) runtime.Object {
	object, err := scheme.Scheme.New(gvk)
	if err != nil {
		t.Fatal(err)
	}
	g.fill(object)
	object.GetObjectKind().SetGroupVersionKind(gvk)
	if g.wild {
		return object
	}
	object = received(t, object)
	objecttest.Roughen(g.Intn, object)
	return object
}
