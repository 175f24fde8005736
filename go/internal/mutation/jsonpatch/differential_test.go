package jsonpatch

import (
	"flag"
	"math/rand"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"
)

var (
	rounds = flag.Int("rounds", 2, "generated objects of each kind")
	seed   = flag.Int64("seed", 1, "seed of the generated objects and patches")
)

// TestGeneratedPatches compares the outcomes of generated patches for objects of all built-in kinds with upstream's.
func TestGeneratedPatches(t *testing.T) {
	g := newGenerator(*seed)
	var outcomes [4]int
	missed := 0
	for _, kind := range g.kinds {
		for range *rounds {
			object, err := g.object(kind)
			if err != nil {
				t.Fatal(kind, err)
			}
			other, err := g.object(kind)
			if err != nil {
				t.Fatal(kind, err)
			}
			doc, source := content(object), content(other)
			for _, object := range []runtime.Object{object, custom(object)} {
				for range 4 {
					operations := g.patch(doc, source)
					outcome := compare(t, object, operations)
					outcomes[outcome]++
					if outcome == Fallback {
						if _, err := upstream(object, operations); err == nil {
							missed++
						}
					}
					if t.Failed() {
						t.FailNow()
					}
				}
			}
		}
	}
	t.Logf("%d kinds: %d patches change the object, %d do not, %d fail their test, %d do not fit, %d of them without an error upstream",
		len(g.kinds), outcomes[Changed], outcomes[Unchanged], outcomes[TestFailed], outcomes[Fallback], missed)
}

// places are close to each other, with values that fit some of them.
var places = []struct {
	path   string
	values []any
}{
	{"/metadata/labels", []any{object{}, object{"a": "1"}, nil}},
	{"/metadata/labels/a", []any{"1", "", nil}},
	{"/metadata/labels/app", []any{"web", "2"}},
	{"/metadata", []any{object{"name": "x"}, object{"name": "x", "labels": object{}}}},
	{"/spec/containers", []any{list{}, list{sidecar}, list{object{"name": "x", "env": nil}}}},
	{"/spec/containers/#", []any{sidecar, object{"name": "x"}, object{"name": "x", "resources": object{}, "env": list{}}, nil}},
	{"/spec/containers/#/image", []any{"web:1", ""}},
	{"/spec/containers/#/resources", []any{object{}, object{"limits": object{"cpu": "1"}}, nil}},
	{"/spec/containers/#/resources/limits", []any{object{}, object{"cpu": "1"}, nil}},
	{"/spec/containers/#/resources/limits/cpu", []any{"1", "500m", int64(2)}},
	{"/spec/containers/#/env", []any{list{}, list{object{"name": "A"}}, nil}},
	{"/spec/containers/#/env/#", []any{object{"name": "A", "value": ""}, object{"name": "B", "value": "b"}}},
	{"/spec/containers/#/env/#/value", []any{"b", ""}},
	{"/spec/containers/#/securityContext", []any{object{}, object{"runAsNonRoot": nil}, nil}},
	{"/spec/containers/#/securityContext/runAsNonRoot", []any{true, false, nil}},
	{"/spec/securityContext", []any{object{}, object{"sysctls": list{}}}},
	{"/spec/securityContext/sysctls", []any{list{}, nil}},
	{"/spec/securityContext/sysctls/#", []any{object{"name": "a", "value": "b"}}},
	{"/spec/hostNetwork", []any{true, false, nil}},
}

// TestRelatedOperations generates patches whose operations work on what earlier ones wrote.
func TestRelatedOperations(t *testing.T) {
	random := rand.New(rand.NewSource(*seed))
	var outcomes [4]int
	for range 2500 * *rounds {
		pod := decodeObject(t, []string{"pod", "bare pod"}[random.Intn(2)])
		if random.Intn(4) == 0 {
			pod = custom(pod)
		}
		operations := make([]Operation, 2+random.Intn(4))
		from := random.Intn(len(places))
		for i := range operations {
			place := places[min(from+random.Intn(7), len(places)-1)]
			o := op([]string{"add", "add", "replace", "remove", "test"}[random.Intn(5)], place.path)
			for strings.Contains(o.Path, "#") {
				o.Path = strings.Replace(o.Path, "#", []string{"0", "0", "1", "2", "-"}[random.Intn(5)], 1)
			}
			if o.Op != "remove" && random.Intn(30) > 0 {
				o.Value, o.HasValue = place.values[random.Intn(len(place.values))], true
			}
			operations[i] = o
		}
		outcomes[compare(t, pod, operations)]++
		if t.Failed() {
			t.FailNow()
		}
	}
	t.Logf("%d patches change the object, %d do not, %d fail their test, %d do not fit",
		outcomes[Changed], outcomes[Unchanged], outcomes[TestFailed], outcomes[Fallback])
}
