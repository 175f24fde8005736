package differential

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/google/cel-go/cel"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/celgate/celgate/go/internal/cabi/expression"
	"github.com/celgate/celgate/go/internal/celgo"
	"github.com/celgate/celgate/go/internal/wire"
)

// These types keep and write JSON as those of a CRD's schema do, which this module does not import.
type (
	rawValue struct{ Raw []byte }

	schemaOrBool struct {
		Allows bool
		Schema *schemaProps
	}

	schemaProps struct {
		Default    *rawValue              `json:"default,omitempty"`
		Enum       []rawValue             `json:"enum,omitempty"`
		Additional *schemaOrBool          `json:"additional,omitempty"`
		Properties map[string]schemaProps `json:"properties,omitempty"`
		Extension  runtime.RawExtension   `json:"extension"`
	}

	schemaHolder struct {
		Spec schemaProps `json:"spec"`
	}
)

func (v rawValue) MarshalJSON() ([]byte, error) {
	if len(v.Raw) == 0 {
		return []byte("null"), nil
	}
	return v.Raw, nil
}

func (s schemaOrBool) MarshalJSON() ([]byte, error) {
	if s.Schema == nil {
		return json.Marshal(s.Allows)
	}
	return json.Marshal(s.Schema)
}

// schemasWith returns schemas that have a text of JSON in different places.
func schemasWith(text string) []schemaProps {
	value := rawValue{[]byte(text)}
	nested := schemaProps{Properties: map[string]schemaProps{"a": {Default: &value}, "b": {}, "c": {Enum: []rawValue{}}}}
	var decoded any
	_ = json.Unmarshal(value.Raw, &decoded) // the empty text stays null
	return []schemaProps{
		{Default: &value},
		{Enum: []rawValue{value}},
		nested,
		{Additional: &schemaOrBool{Allows: true, Schema: &nested}},
		{Additional: &schemaOrBool{Allows: text == "{}", Schema: &schemaProps{}}},
		{Extension: runtime.RawExtension{Object: &runtime.Unknown{Raw: []byte(textOf(map[string]any{"a": decoded})), ContentType: runtime.ContentTypeJSON}}},
	}
}

// TestStructsWithRawJSONCompareAsUpstream: since Kubernetes 1.37, equality of structs reads Go's fields, and so the bytes of JSON.
func TestStructsWithRawJSONCompareAsUpstream(t *testing.T) {
	engines, err := NewEngines([]Variable{{Name: "a", Type: cel.DynType}, {Name: "b", Type: cel.DynType}})
	if err != nil {
		t.Fatal(err)
	}
	c, err := engines.Compile("[a == b, a.spec == b.spec, a.spec.?default == b.spec.?default, a.spec.?enum == b.spec.?enum]")
	if err != nil {
		t.Fatal(err)
	}
	defer c.Free()
	scratch := expression.NewScratch()
	texts := []string{"", "null", "[]", "{}", `""`, "1", "2", `{"a":null}`, `{"a":[]}`, `{"a":{}}`, `{"a": {}}`, `[null]`, `[[]]`, `[{}]`}
	for _, left := range texts {
		for _, right := range texts {
			for i, spec := range schemasWith(left) {
				a, b := &schemaHolder{spec}, &schemaHolder{schemasWith(right)[i]}
				encoder := wire.Get(2)
				encoder.SetObject(0, a)
				encoder.SetObject(1, b)
				ours := evaluate(c.Ours, scratch, encoder.Bytes())
				encoder.Put()
				if upstream := EvaluateUpstream(c.Program, map[string]any{"a": celgo.Input(a), "b": celgo.Input(b)}); ours != upstream {
					t.Error(Difference{fmt.Sprintf("schema %d with %#q and %#q", i, left, right), upstream, ours})
				}
			}
		}
	}
}
