package applyconfiguration

import (
	"encoding/json"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestNormalizedFieldsAreWhatJSONWrites(t *testing.T) {
	texts := []string{podFields, `{}`, `{"a":{}}`, `{"f:a":{},"f:b":{}}`, `{"f:b":{},"f:a":{}}`, `{"f:a":{},"f:a":{}}`, ``, `{`, `{"`, `{"a`, `{"a"`, `{"a":`, `{"a":{`, `{"a":{}`,
		`{"a":{}}}`, `{"a":{}} `, ` {}`, `{"a": {}}`, `null`, `[]`, `{"a":1}`, `{"a":{},}`, `{,"a":{}}`, `{"a":{}"b":{}}`, "{\"a\x01\":{}}",
		`{"k:{\"a\":1}":{},"k:{\"b\":1}":{}}`, `{"k:{\"port\":443}":{},"k:{\"port\":80}":{}}`, `{"k:{\"port\":80}":{},"k:{\"port\":443}":{}}`,
		`{"a\\":{},"a\\b":{}}`, `{"a\"":{},"aa":{}}`, `{"aa":{},"a\"":{}}`, `{"a\"":{},"a!":{}}`, `{"a!":{},"a\"":{}}`, `{"a\\":{},"a\"":{}}`, `{"a\"":{},"a\\":{}}`,
		`{"a\\":{},"a]":{}}`, `{"a]":{},"a\\":{}}`, `{"a<b":{}}`, `{"a\u003cb":{}}`, `{"a&":{}}`, `{"é":{}}`, `{"\/":{}}`, `{"a\n":{}}`, `{"abcdefgh\"":{},"abcdefgh\\":{}}`,
		`{"a":{"b":{"c":{}},"d":{}},"e":{"a":{}}}`, `{"a":{"b":{}},"a":{"b":{}}}`, `{"a":{"c":{}},"b":{"a":{}}}`, `{"~":{},"\u007f":{}}`, "{\"~\":{},\"\x7f\":{}}"}
	accepted := 0
	for _, text := range texts {
		got := isNormalized([]byte(text))
		var value map[string]any
		err := json.Unmarshal([]byte(text), &value)
		written, _ := json.Marshal(value)
		if got && (err != nil || string(written) != text) {
			t.Errorf("%s counts as normalized, JSON is %s (%v)", text, written, err)
		}
		if got {
			accepted++
		}
	}
	if accepted < 12 {
		t.Errorf("only %d texts count as normalized", accepted)
	}
}

func FuzzNormalizedFieldsAreWhatJSONWrites(f *testing.F) {
	f.Add([]byte(podFields))
	f.Add([]byte(`{"k:{\"port\":443}":{},"k:{\"port\":80}":{}}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		if !isNormalized(text) {
			return
		}
		var value map[string]any
		err := json.Unmarshal(text, &value)
		if written, _ := json.Marshal(value); err != nil || string(written) != string(text) {
			t.Errorf("%s counts as normalized, JSON is %s (%v)", text, written, err)
		}
	})
}

// What a kind remembers must not change with the object that it came from.
func TestOnlySortedFieldsAreRemembered(t *testing.T) {
	const sorted, unsorted = `{"f:a":{},"f:b":{}}`, `{"f:b":{},"f:a":{}}`
	k, entries := &kind{}, []metav1.ManagedFieldsEntry{{FieldsV1: metav1.NewFieldsV1(sorted)}}
	for i, text := range []string{sorted, sorted, unsorted, unsorted, sorted} {
		raw := entries[0].FieldsV1.GetRawBytes() // a copy from Kubernetes 1.38 on
		copy(raw, text)
		entries[0].FieldsV1.SetRawBytes(raw)
		if got := k.needsSorting(entries, 0); got != (text == unsorted) {
			t.Errorf("%d: %s needs sorting: %t", i, text, got)
		}
	}
}
