package objectdiff

import (
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
)

func TestChangesAreLinesForPeople(t *testing.T) {
	tests := []struct{ name, before, after, want string }{
		{"nothing", `{"a": 1}`, `{"a": 1}`, ``},
		{"a scalar", `{"spec": {"replicas": 1}}`, `{"spec": {"replicas": 3}}`, `~ spec.replicas: 1 -> 3`},
		{
			"a first label", `{"metadata": {}}`, `{"metadata": {"labels": {"team": "shop", "example.com/a": "1"}}}`,
			"+ metadata.labels[example.com/a]: \"1\"\n+ metadata.labels.team: shop",
		},
		{"a removed field", `{"spec": {"hostNetwork": true}}`, `{"spec": {}}`, `- spec.hostNetwork: true`},
		{
			"an element in front", `{"c": [{"name": "a", "image": "x"}]}`,
			`{"c": [{"name": "b", "image": "x:1"}, {"name": "a", "image": "z"}]}`, "+ c[0]: {name: b, image: x:1}\n~ c[1].image: x -> z",
		},
		{"a removed element", `{"c": ["a", "b", "c"]}`, `{"c": ["a", "c"]}`, `- c[1]: b`},
		{"texts stay in their line", `{"a": "x"}`, `{"a": "1\n+ b: \u001b[31m"}`, `~ a: x -> "1\n+ b: \u001b[31m"`},
		{
			"texts that look like others", `{}`,
			`{"a": ["true", "1", "", "a, b", "a -> b", "x: y"], "b": ["a b", " a", "null", "-", "<b>", "a:", "x:1"]}`,
			"+ a: [\"true\", \"1\", \"\", \"a, b\", \"a -> b\", \"x: y\"]\n+ b: [a b, \" a\", \"null\", \"-\", <b>, \"a:\", x:1]",
		},
		{
			"a list that is long", `{}`, `{"c": [{"name": "a", "args": ["` + strings.Repeat("x", 70) + `"]}]}`,
			"+ c[0].name: a\n+ c[0].args: [" + strings.Repeat("x", 70) + "]",
		},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			var lines []string
			for _, change := range Compare(decode(t, test.before), decode(t, test.after)) {
				lines = append(lines, change.Lines()...)
			}
			if got := strings.Join(lines, "\n"); got != test.want {
				t.Errorf("got\n%s\nwant\n%s", got, test.want)
			}
		})
	}
}

// TestPatchLeadsToTheNewValue has the library that applies JSON patches apply ours.
func TestPatchLeadsToTheNewValue(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	var value func(depth int) any
	value = func(depth int) any {
		switch n := random.IntN(7); {
		case n < 2 && depth > 0:
			list := []any{}
			for range random.IntN(5) {
				list = append(list, value(depth-1))
			}
			return list
		case n < 5 && depth > 0:
			object := map[string]any{}
			for range random.IntN(4) {
				object[[]string{"name", "a/b", "c~1", "d"}[random.IntN(4)]] = value(depth - 1)
			}
			return object
		default:
			return []any{"x", "y", "z", true, 1.5}[random.IntN(5)]
		}
	}
	for range 3000 {
		before, after := map[string]any{"a": value(3), "b": value(3)}, map[string]any{"a": value(3), "b": value(3)}
		patch, err := json.Marshal(append([]Change{}, Compare(before, after)...))
		if err != nil {
			t.Fatal(err)
		}
		decoded, err := jsonpatch.DecodePatch(patch)
		if err != nil {
			t.Fatal(err)
		}
		text, err := json.Marshal(before)
		if err != nil {
			t.Fatal(err)
		}
		if text, err = decoded.Apply(text); err != nil {
			t.Fatalf("%s: %s", patch, err)
		}
		if got := decode(t, string(text)); !reflect.DeepEqual(got, any(after)) {
			t.Fatalf("%s leads from %v to %v, and not %v", patch, before, got, after)
		}
	}
}

func decode(t *testing.T, text string) (value any) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), &value); err != nil {
		t.Fatal(err)
	}
	return value
}

func TestEditedLines(t *testing.T) {
	const before = "a b c d e f g h i j k l"
	for after, want := range map[string][]int{
		before:                      nil,
		"a b X d e f g h i j k l":   {3},
		"X a b c d e f g h i j k Y": {1, 13},
		"a b c e f X Y h i j k l":   {3, 6, 7},
		"b c d e f g h i j k l":     {1},
	} {
		lines := strings.NewReplacer(" ", "\n").Replace
		if got := EditedLines(lines(before), lines(after)); !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", after, got, want)
		}
	}
}
