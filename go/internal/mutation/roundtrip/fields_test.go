package roundtrip

import (
	"encoding/json"
	"testing"
)

func TestNormalizedFieldsAreWhatJSONWrites(t *testing.T) {
	texts := []string{`{}`, `{"a":{}}`, `{"f:a":{},"f:b":{}}`, `{"f:b":{},"f:a":{}}`, `{"f:a":{},"f:a":{}}`, ``, `{`, `{"`, `{"a`, `{"a"`,
		`{"a":`, `{"a":{`, `{"a":{}`,
		`{"a":{}}}`, `{"a":{}} `, ` {}`, `{"a": {}}`, `null`, `[]`, `{"a":1}`, `{"a":{},}`, `{,"a":{}}`, `{"a":{}"b":{}}`, "{\"a\x01\":{}}",
		`{"k:{\"a\":1}":{},"k:{\"b\":1}":{}}`, `{"k:{\"port\":443}":{},"k:{\"port\":80}":{}}`, `{"k:{\"port\":80}":{},"k:{\"port\":443}":{}}`,
		`{"a\\":{},"a\\b":{}}`, `{"a\"":{},"aa":{}}`, `{"aa":{},"a\"":{}}`, `{"a\"":{},"a!":{}}`, `{"a!":{},"a\"":{}}`,
		`{"a\\":{},"a\"":{}}`, `{"a\"":{},"a\\":{}}`,
		`{"a\\":{},"a]":{}}`, `{"a]":{},"a\\":{}}`, `{"a<b":{}}`, `{"a\u003cb":{}}`, `{"a&":{}}`, `{"é":{}}`, `{"\/":{}}`, `{"a\n":{}}`,
		`{"abcdefgh\"":{},"abcdefgh\\":{}}`,
		`{"a":{"b":{"c":{}},"d":{}},"e":{"a":{}}}`, `{"a":{"b":{}},"a":{"b":{}}}`, `{"a":{"c":{}},"b":{"a":{}}}`, `{"~":{},"\u007f":{}}`,
		"{\"~\":{},\"\x7f\":{}}"}
	accepted := 0
	for _, text := range texts {
		got := isNormalized([]byte(text), true)
		var value map[string]any
		err := json.Unmarshal([]byte(text), &value)
		written, _ := json.Marshal(value)
		if got && (err != nil || string(written) != text) {
			t.Errorf("%s counts as normalized, JSON is %s (%v)", text, written, err)
		}
		if compact, err := json.Marshal(json.RawMessage(text)); isNormalized([]byte(text), false) && (err != nil || string(compact) != text) {
			t.Errorf("%s counts as compact, JSON is %s (%v)", text, compact, err)
		}
		if sorted, ok := sortKeys([]byte(text)); ok && (err != nil || string(written) != string(sorted)) {
			t.Errorf("%s is sorted to %s, JSON is %s (%v)", text, sorted, written, err)
		}
		if got {
			accepted++
		}
	}
	if accepted < 11 {
		t.Errorf("only %d texts count as normalized", accepted)
	}
}

func FuzzNormalizedFieldsAreWhatJSONWrites(f *testing.F) {
	f.Add([]byte(`{"k:{\"port\":443}":{},"k:{\"port\":80}":{}}`))
	f.Add([]byte(`{"c":{"b":{},"a":{"z":{},"y":{}}},"b":{},"a\"":{},"a!":{}}`))
	f.Add([]byte(`{"b":{"a":{}},"a":{},"b":{}}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		sorted, ok := sortKeys(text)
		if isNormalized(text, true) != (ok && string(sorted) == string(text)) {
			t.Errorf("isNormalized is wrong about %s, which is sorted to %s", text, sorted)
		}
		if !ok {
			return
		}
		var value map[string]any
		err := json.Unmarshal(text, &value)
		if written, _ := json.Marshal(value); err != nil || string(written) != string(sorted) {
			t.Errorf("%s is sorted to %s, JSON is %s (%v)", text, sorted, written, err)
		}
	})
}
