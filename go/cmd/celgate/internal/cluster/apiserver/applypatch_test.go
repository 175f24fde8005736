package apiserver

import (
	"reflect"
	"strings"
	"testing"

	cbor "k8s.io/apimachinery/pkg/runtime/serializer/cbor/direct"
	"k8s.io/apimachinery/pkg/util/yaml"
)

func FuzzPatchMeansTheSameInCBOR(f *testing.F) {
	const typical = `{"a":[1,0.5,1e-7,null,true,{},[]],"b":"é \u003c\n\"yes\""}` + "\n"
	if asCBOR([]byte(typical)) == nil {
		f.Fatal("a typical patch stays YAML")
	}
	for _, patch := range []string{
		typical, `null`, `a: 1`, `{"a":1,"a":2}`, `{"a":1.0}`, `{"a":-0}`, `{"a":1e+21}`, `{"a":9223372036854775807}`, `{"a":10000000000000000000}`,
		`{"a":"\/"}`, `{"a":"\ud83d\ude00"}`, `{"a":"😀  \u2028\u0000\b\f"}`, "{\"a\":\"\x7f\"}", "{\"a\":\"x\u0085y\"}", "{\"\uffff\":1}", "{\"a\":\"\xff\"}",
		`{"\u003c\u003c":{"a":1}}`, `{"":"","1":"2001-01-01","null":"null","~":"~"}`, "{\"a\"\n:1}",
		`{"` + strings.Repeat("k", 1100) + `":1}`, `{"` + strings.Repeat(`\u003c`, maxPlainKey) + `":1}`,
	} {
		f.Add([]byte(patch))
	}
	f.Fuzz(func(t *testing.T, patch []byte) {
		encoded := asCBOR(patch)
		if encoded == nil {
			return
		}
		var want, got map[string]any
		if err := yaml.UnmarshalStrict(patch, &want); err != nil {
			t.Fatalf("the server rejects %q: %v", patch, err)
		}
		if err := cbor.Unmarshal(encoded, &got); err != nil || !reflect.DeepEqual(got, want) {
			t.Fatalf("got %#v and %v, want %#v", got, err, want)
		}
	})
}
