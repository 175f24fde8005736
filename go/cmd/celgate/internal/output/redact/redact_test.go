package redact

import (
	"encoding/json"
	"reflect"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

type role string

type inner struct{ Text string }

type sample struct {
	inner
	Text    string `json:"own"`
	Name    string `redact:"public"`
	Role    role
	Pointer *inner
	List    []string
	Map     map[string]string
	Any     any
}

func TestHide(t *testing.T) {
	const hidden = secrets.Hidden
	known := secrets.Of([]string{"hunter22", "1234", "0"})
	known.AddObject(&corev1.Secret{Data: map[string][]byte{"stray line": nil}})
	for name, c := range map[string]struct{ value, want sample }{
		"a field without a tag":     {sample{Text: "it is hunter22"}, sample{Text: "it is " + hidden}},
		"a value in base64":         {sample{Text: "aHVudGVyMjI="}, sample{Text: hidden}},
		"a password in a URL":       {sample{Text: "https://a:b@c.example"}, sample{Text: "https://" + hidden + "@c.example"}},
		"an embedded struct":        {sample{inner: inner{"hunter22"}}, sample{inner: inner{hidden}}},
		"a public field":            {sample{Name: "hunter22"}, sample{Name: "hunter22"}},
		"an enumeration":            {sample{Role: "hunter22"}, sample{Role: "hunter22"}},
		"a pointer":                 {sample{Pointer: &inner{"hunter22"}}, sample{Pointer: &inner{hidden}}},
		"a list":                    {sample{List: []string{"a", "hunter22"}}, sample{List: []string{"a", hidden}}},
		"an empty list stays empty": {sample{List: []string{}}, sample{List: []string{}}},
		"a map":                     {sample{Map: map[string]string{"a": "hunter22"}}, sample{Map: map[string]string{"a": hidden}}},
		"a struct in an interface":  {sample{Any: &inner{"hunter22"}}, sample{Any: &inner{hidden}}},
		"a number":                  {sample{Any: int64(1234)}, sample{Any: hidden}},
		"another number":            {sample{Any: int64(12345)}, sample{Any: int64(12345)}},
		"the index in a path":       {sample{Any: []any{"ports", 0}}, sample{Any: []any{"ports", 0}}},
		"decoded JSON": {
			sample{Any: map[string]any{"a": []any{"hunter22", nil}, "stray line": "b"}},
			sample{Any: map[string]any{"a": []any{hidden, nil}, hidden: hidden}},
		},
	} {
		before, _ := json.Marshal(c.value)
		if got := Hide(c.value, known).Value(); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
		if after, _ := json.Marshal(c.value); string(after) != string(before) {
			t.Errorf("%s: the original has become %s", name, after)
		}
	}
}

func TestURLsAreHiddenWithoutKnownSecrets(t *testing.T) {
	if got := Hide("https://a.example/?token=b", nil).Value(); got != "https://a.example/?token="+secrets.Hidden {
		t.Error(got)
	}
}
