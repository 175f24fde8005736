package answer

import (
	"math/rand"
	"reflect"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/randfill"
	"sigs.k8s.io/yaml"
)

func decode(t *testing.T, text string) (value any) {
	t.Helper()
	if err := yaml.Unmarshal([]byte(text), &value); err != nil {
		t.Fatal(err)
	}
	return value
}

// base and replay are two answers of upstream. right differs from base only where replay does, and wrong also elsewhere.
func TestOnlyVaryingFieldsAreRemoved(t *testing.T) {
	for name, test := range map[string]struct{ base, replay, right, wrong string }{
		"another field":             {"{a: x, b: 1}", "{a: w, b: 1}", "{a: z, b: 1}", "{a: z, b: 2}"},
		"a nested field":            {"{a: {b: x, c: 1}}", "{a: {b: w, c: 1}}", "{a: {b: z, c: 1}}", "{a: {b: z, c: 2}}"},
		"a missing field":           {"{a: x, b: 1}", "{a: w, b: 1}", "{a: z, b: 1}", "{a: z}"},
		"an additional field":       {"{a: x}", "{a: w}", "{a: z}", "{a: z, b: 1}"},
		"beside an optional field":  {"{a: x, o: 1}", "{a: w}", "{a: z}", "{a: z, b: 1}"},
		"beside a varying key":      {"{bca: 1}", "{cab: 1}", "{abc: 1}", "{abc: 1, other: 1}"},
		"a key that looks a path":   {`{a: {b: 1}, 'a"]["b': 1}`, `{a: {b: 1}, 'a"]["b': 2}`, `{a: {b: 1}, 'a"]["b': 3}`, `{a: {b: 2}, 'a"]["b': 1}`},
		"another element":           {"[x, 1]", "[w, 1]", "[z, 1]", "[z, 2]"},
		"a missing element":         {"[x, 1]", "[w, 1]", "[z, 1]", "[z]"},
		"an additional element":     {"[x]", "[w]", "[z]", "[z, 1]"},
		"a second new element":      {"[1]", "[1, x]", "[1, z]", "[1, z, 2]"},
		"one of shuffled elements":  {"[b, c, a]", "[c, a, b]", "[a, b, c]", "[a, b, d]"},
		"equal shuffled elements":   {"[1, 0, 0]", "[0, 1, 0]", "[0, 0, 1]", "[0, 1, 1]"},
		"a field of an element":     {"[{k: b, v: 1}, {k: a, v: 1}]", "[{k: a, v: 1}, {k: b, v: 1}]", "[{k: a, v: 1}, {k: b, v: 1}]", "[{k: a, v: 2}, {k: b, v: 1}]"},
		"the order of others":       {"[x, 1, 2]", "[w, 1, 2]", "[z, 1, 2]", "[z, 2, 1]"},
		"a word in a shuffled text": {"b,c,a false", "c,a,b false", "a,b,c false", "a,b,c true"},
	} {
		base := decode(t, test.base)
		varying := Diff("object", base, decode(t, test.replay))
		if left := Without(Diff("object", base, decode(t, test.right)), varying); len(left) > 0 {
			t.Errorf("%s: %s still differs: %v", name, test.right, left)
		}
		if left := Without(Diff("object", base, decode(t, test.wrong)), varying); len(left) == 0 {
			t.Errorf("%s: %s does not differ", name, test.wrong)
		}
	}
}

func TestUnorderedListsHaveNoPositions(t *testing.T) {
	if found := Diff("warnings", Unordered{"a", "b"}, Unordered{"b", "a"}); len(found) > 0 {
		t.Error(found)
	}
	if found := Diff("warnings", Unordered{"a", "b"}, Unordered{"b", "a", "a"}); len(found) != 1 {
		t.Error(found)
	}
}

// Values that are equal as JSON can be told apart by validation and by later plugins.
func TestDifferencesThatJSONHides(t *testing.T) {
	cached := resource.MustParse("1000m")
	_ = cached.String()
	for name, containers := range map[string][2]corev1.Container{
		"list":     {{}, {Args: []string{}}},
		"map":      {{}, {Resources: corev1.ResourceRequirements{Limits: corev1.ResourceList{}}}},
		"quantity": {{Resources: limits(cached)}, {Resources: limits(resource.MustParse("1"))}},
	} {
		if found := Diff("object", containers[:1], containers[1:]); len(found) != 1 {
			t.Errorf("%s: %v", name, found)
		}
	}
}

func limits(cpu resource.Quantity) corev1.ResourceRequirements {
	return corev1.ResourceRequirements{Limits: corev1.ResourceList{corev1.ResourceCPU: cpu}}
}

// A Pod differs from its copy exactly if DeepEqual says so, whichever field has been filled anew.
func TestDiffAgreesWithDeepEqual(t *testing.T) {
	random := rand.New(rand.NewSource(1))
	filler := randfill.NewWithSeed(1).NumElements(0, 2).MaxDepth(9)
	for range 500 {
		base := &corev1.Pod{}
		filler.Fill(&base.Spec)
		other := base.DeepCopy()
		field := reflect.ValueOf(&other.Spec).Elem()
		for field.Kind() == reflect.Struct && field.NumField() > 0 && isExported(field.Type()) {
			field = field.Field(random.Intn(field.NumField()))
			if field.Kind() == reflect.Slice && field.Len() > 0 {
				field = field.Index(0)
			} else if field.Kind() == reflect.Pointer && !field.IsNil() {
				field = field.Elem()
			}
		}
		filler.Fill(field.Addr().Interface())
		if found := Diff("object", base, other); (len(found) == 0) != reflect.DeepEqual(base, other) {
			t.Fatalf("differences %v between\n%v\n%v", found, base, other)
		}
	}
}
