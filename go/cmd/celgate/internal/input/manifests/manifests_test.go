package manifests

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"testing"
)

const configMap = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n"

// describe returns the lines and names of the objects in a text, and its errors.
func describe(r Reader, text string) string {
	var parts []string
	for document, err := range r.Read("f", strings.NewReader(text), nil) {
		switch {
		case isForeign(errors.Unwrap(err)):
			parts = append(parts, "foreign")
		case err != nil:
			parts = append(parts, err.Error())
		default:
			parts = append(parts, fmt.Sprint(document.Line, " ", document.Object.GetName()))
		}
	}
	return strings.Join(parts, "; ")
}

func TestRead(t *testing.T) {
	for name, c := range map[string]struct{ text, want string }{
		"empty documents":  {"---\n# a\n---\n\n" + configMap + "---\n", `^5 a$`},
		"line ends":        {strings.ReplaceAll("\ufeff"+configMap+"---\n"+configMap, "\n", "\r"), `^1 a; 5 a$`},
		"UTF-16":           {strings.Join(strings.Split(configMap, ""), "\x00") + "\x00", `^1 a$`},
		"list":             {"apiVersion: v1\nkind: List\nitems:\n- {apiVersion: v1, kind: Pod, metadata: {name: b}}", `^4 b$`},
		"repeated items":   {"apiVersion: v1\nkind: List\nitems: [a]\nitems:\n- {apiVersion: v1, kind: Pod, metadata: {name: b}}", `^5 b$`},
		"values":           {"replicas: 1", `^foreign$`},
		"typo":             {strings.Replace(configMap, "kind", "knid", 1), `is "knid" a typo`},
		"large list":       {"[" + strings.Repeat(`{"kind": 1, "spec": 2},`, 100_000), `^foreign$`},
		"large object":     {"data: {a: " + strings.Repeat("x", largeDocument) + "}\n" + configMap, `^1 a$`},
		"too many values":  {configMap + "a: [" + strings.Repeat("1,", maxValues) + "]", `which is the limit`},
		"Latin-1":          {configMap + "a: ${V} \xe9", `Save the file as UTF-8$`},
		"variable":         {configMap + "a: {b: ${V}}", `Give a value for V`},
		"not the variable": {configMap + "a: ${V}\n b: c", `not allowed in this context$`},
		"secret":           {"apiVersion: v1\nkind: Secret\nstringData: {a: *hunter2}", `unknown anchor$`},
	} {
		if got := describe(Reader{}, c.text); !regexp.MustCompile(c.want).MatchString(got) {
			t.Errorf("%s: got %q, want %s", name, got, c.want)
		}
	}
}

func TestVariables(t *testing.T) {
	reader := Reader{Variables: Variables{"A": "x"}}
	text := strings.Replace(configMap, "a}", `"${A}-${B:=y}-${C}"}`, 1)
	if got, want := describe(reader, text), "1 x-y-${C}"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestDecodeSettings(t *testing.T) {
	bomb := "a: &a " + strings.Repeat("x", 1<<20) + "\nb: [" + strings.Repeat("*a,", 20) + "]"
	for text, want := range map[string]string{
		"[&a {k: 1, l: yes}, {<<: *a, k: 2}, {k: 3, <<: *a}]": `[{"k":1,"l":true},{"k":2,"l":true},{"k":3,"l":true}]`,
		"a: 1\na: 2": `line 2: key "a" already set`, "a: 1\n---\nb: 2": "second YAML document", "a: 1\n---\n": `{"a":1}`, "": "null",
		"--- !!map\n" + bomb: "aliases", "%YAML 1.1\n---\n" + bomb: "aliases",
	} {
		if value, err := DecodeSettings([]byte(text)); !strings.Contains(fmt.Sprintf("%s %v", value, err), want) {
			t.Errorf("%.60q: got %.100s, %v, want %s", text, value, err, want)
		}
	}
}
