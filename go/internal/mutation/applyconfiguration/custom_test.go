package applyconfiguration

import (
	"encoding/json"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/kube-openapi/pkg/validation/spec"
)

// widgetSchema has what schemas of custom resources have and those of built-in kinds lack.
const widgetSchema = `{"com.example.v1.Widget":{"type":"object","x-kubernetes-group-version-kind":[{"group":"example.com","version":"v1","kind":"Widget"}],
	"properties":{"apiVersion":{"type":"string"},"kind":{"type":"string"},"metadata":{"type":"object"},"spec":{"type":"object","properties":{
		"size":{"type":"integer"},"ratio":{"type":"number"},"port":{"x-kubernetes-int-or-string":true},
		"free":{"type":"object","x-kubernetes-preserve-unknown-fields":true},
		"tags":{"type":"array","items":{"type":"string"},"x-kubernetes-list-type":"set"},
		"plain":{"type":"array","items":{"type":"string"}},
		"whole":{"type":"object","x-kubernetes-map-type":"atomic","properties":{"a":{"type":"string"}}},
		"parts":{"type":"array","x-kubernetes-list-type":"map","x-kubernetes-list-map-keys":["name","number"],"items":{"type":"object","properties":{
			"name":{"type":"string"},"number":{"type":"integer","default":1},"value":{"type":"string","nullable":true}}}}}}}}}`

func TestCustomResources(t *testing.T) {
	var schemas map[string]*spec.Schema
	if err := json.Unmarshal([]byte(widgetSchema), &schemas); err != nil {
		t.Fatal(err)
	}
	converter, err := managedfields.NewTypeConverter(schemas, false)
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		spec, configuration string
		supported           bool
	}{
		{`{"size":1}`, `{"size":2,"ratio":0.5,"port":"http"}`, true},
		{`{"port":"http"}`, `{"port":80}`, true},
		{`{"size":1}`, `{"size":"2"}`, false},
		{`{"size":"1"}`, `{"ratio":2}`, false},
		{`{"size":1}`, `{"size":null}`, true},
		{`{"size":1}`, `{"nothing":null}`, false},
		{`{"free":{"a":{"b":1},"c":[1,2]}}`, `{"free":{"a":{"d":2},"c":[3]}}`, true},
		{`{"free":{"a":{"b":1},"c":[1,2]}}`, `{"free":{"a":null,"c":null}}`, true},
		{`{"free":{"a":{"b":1},"c":[1,2]}}`, `{"free":{"a":[],"c":{"d":1}}}`, true},
		{`{"free":{"a":1}}`, `{"free":{"a":{"d":2}}}`, true},
		{`{"free":null}`, `{"free":{"a":{"d":2}}}`, true},
		{`{"tags":["a","b"]}`, `{"tags":["c","b"]}`, true},
		{`{"tags":["a","b"]}`, `{"tags":["b","a"]}`, true},
		{`{"tags":["a","b"]}`, `{"tags":["a"]}`, true},
		{`{"tags":["a","a"]}`, `{"tags":["a"]}`, false},
		{`{"tags":[]}`, `{"tags":null}`, true},
		{`{"tags":["a"]}`, `{"tags":null}`, true},
		{`{"plain":["a"]}`, `{"plain":["b"]}`, false},
		{`{"plain":["a"]}`, `{"plain":null}`, true},
		{`{"whole":{"a":"b"}}`, `{"whole":{"a":"c"}}`, false},
		{`{"whole":{"a":"b"}}`, `{"whole":null}`, true},
		{`{"parts":[{"name":"a"},{"name":"a","number":2}]}`, `{"parts":[{"name":"a","number":1,"value":"b"},{"name":"c"}]}`, true},
		{`{"parts":[{"name":"a"},{"name":"b","value":null}]}`, `{"parts":[{"name":"b","value":"c"},{"name":"a","value":null}]}`, true},
		{`{"parts":[{"name":"a"}]}`, `{"parts":[{"value":"b"}]}`, true},
		{`{"parts":[{"name":null}]}`, `{"parts":[{"name":"a"}]}`, false},
	} {
		object := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "example.com/v1", "kind": "Widget", "spec": parse(t, test.spec)}}
		got := compareWith(t, converter, object, map[string]any{"spec": parse(t, test.configuration)})
		if got.supported != test.supported {
			t.Errorf("%s and %s fit: %t (upstream refuses: %t)", test.spec, test.configuration, got.supported, got.refused)
		}
	}
}
