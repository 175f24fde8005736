package suite

import (
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
)

func mapping(t *testing.T, text string) (value map[string]any) {
	t.Helper()
	if err := utilyaml.Unmarshal([]byte(text), &value); err != nil {
		t.Fatal(err)
	}
	return value
}

func TestRewriteChangesOnlyTheUpdatedFields(t *testing.T) {
	for _, c := range []struct{ name, before, updates, after string }{
		{"same value", "- expect:   'denied'", "expect: denied", "- expect:   'denied'"},
		{"comment", "- expect:  warned  # why", "expect: denied", "- expect:  denied  # why"},
		{"new field", "-   name: b # why", "message: 'no'", "-   name: b # why\n    message: \"no\""},
		{"empty value", "- expect: # why\n  name: b", "expect: denied", "- expect: denied # why\n  name: b"},
		{"block scalar", "- message: |- # why\n    a\n\n    # b", `message: "c\nd"`, `- message: "c\nd" # why`},
		{"wrapped scalar", "- message: a\n    b # why", "message: c", "- message: c # why"},
		{"quotes", `- {expect: 'a''b', message: "\"}"}`, "{expect: c, message: d}", "- {expect: c, message: d}"},
		{"flow", "- {name: é😀, old: {a: [], }}", "message: a, b", "- {name: é😀, old: {a: [], }, message: 'a, b'}"},
		{"flow removal", "- {result: {}, name: b, stored: c}", "{result: null, stored: null}", "- {name: b}"},
		{"block removal", "- result:\n    a: 1\n  name: b\n  # why\n  stored: c", "{result: null, stored: null}", "- name: b\n  # why"},
		{"nested", "- result:\n    b: [1] # why\n    a: yes", "result: {a: true, b: [2]}", "- result:\n    b: [2] # why\n    a: yes"},
		{"shorter list", "- result:\n    a: # why\n    - 1\n    - 2", "result: {a: [1]}", "- result:\n    a: [1] # why"},
		{"alias of a value", "- message: *text", "message: b", "- message: b"},
		{"alias of a test", "- *base", "{expect: denied, message: b}", "- {<<: *base, expect: denied, message: b}"},
		{"merge key", "- <<: *base", "message: null", "- <<: *base\n  message: null"},
		{"overriding key", "- {<<: *base, message: b}", "message: null", "- {<<: *base, message: null}"},
		{"unused anchor", "- &b\n  expect: &c !!str warned", "{expect: denied, message: b}", "- &b\n  expect: &c denied\n  message: b"},
	} {
		t.Run(c.name, func(t *testing.T) {
			const head = "---\n# A suite\n\ntests:\n- &base { object: a, message: &text a }\n\n"
			for _, tail := range []string{"", "\n", "\n\n# Last\n- name:   z\n"} {
				for _, newline := range []string{"\n", "\r\n"} {
					file := strings.ReplaceAll(head+c.before+tail, "\n", newline)
					want := strings.ReplaceAll(head+c.after+tail, "\n", newline)
					got, err := rewriteSuite([]byte(file), map[int]fieldUpdates{1: mapping(t, c.updates)})
					if err != nil || string(got) != want {
						t.Fatalf("got %q, %v, want %q", got, err, want)
					}
				}
			}
		})
	}
}

func TestRewritePreservesEncodingsAndJSON(t *testing.T) {
	for _, codec := range []encoding.Encoding{
		unicode.UTF8, unicode.UTF8BOM,
		unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM),
		unicode.UTF16(unicode.BigEndian, unicode.UseBOM), unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM),
	} {
		file, _ := codec.NewEncoder().String(`{"tests": [{"name": "😀"}]}`)
		want, _ := codec.NewEncoder().String(`{"tests": [{"name": "😀", "message": "é"}]}`)
		got, err := rewriteSuite([]byte(file), map[int]fieldUpdates{0: {"message": "é"}})
		if err != nil || string(got) != want {
			t.Errorf("%v: got %q, %v, want %q", codec, got, err, want)
		}
	}
}

func TestRewriteRefusesToChangeAnotherTest(t *testing.T) {
	for _, file := range []string{
		"tests: [&a {name: a}, *a]",
		"tests: [&a {expect: warned}, {<<: *a}]",
		"tests: [{expect: &a warned}, {expect: *a}]",
	} {
		_, err := rewriteSuite([]byte(file), map[int]fieldUpdates{0: {"expect": "denied"}})
		if err == nil || !strings.Contains(err.Error(), "also change expect of test 2") {
			t.Errorf("%s: got %v", file, err)
		}
	}
}

func TestRewriteStored(t *testing.T) {
	const generated = "---\napiVersion: v1\ndata:\n  a: b\nkind: ConfigMap\n"
	const commented = "# Why\nkind: ConfigMap\n\napiVersion: v1\ndata:\n"
	for _, c := range []struct{ before, after string }{
		{"", generated},
		{"---\r\napiVersion: v1\r\nkind: ConfigMap\r\n", strings.ReplaceAll(generated, "\n", "\r\n")},
		{commented + "  a: c # why\n", commented + "  a: b # why\n"},
		{commented + "  c: d\n  e: f\n", commented + "  a: b\n"},
	} {
		got, err := rewriteStored([]byte(c.before), []byte(generated))
		if err != nil || string(got) != c.after {
			t.Errorf("got %q, %v, want %q", got, err, c.after)
		}
	}
}
