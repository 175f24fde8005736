package secrets

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

func TestHide(t *testing.T) {
	var values Values
	values.AddObject(&unstructured.Unstructured{Object: map[string]any{
		"kind": "Secret", "data": map[string]any{"a": "aHVudGVyMg=="},
		"stringdata": map[string]any{"b": "x<\"y\"\nz", "c": int64(4711), "d": "a very long value that is cut"},
	}})
	values.AddObject(&unstructured.Unstructured{Object: map[string]any{"kind": "ConfigMap", "data": map[string]any{"a": "public"}}})
	for text, want := range map[string]string{
		"aHVudGVyMg== is hunter2.": "# is #.", `"x<\"y\"\nz"`: `"#"`, `x\\u003c\\\"y\\\"\\nz`: "#", "4711, 47110": "#, 47110",
		"see a very long value th": "see #", "public Secret": "public Secret",
	} {
		if got := strings.ReplaceAll(values.Hide(text), Hidden, "#"); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}
