package provenance

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestAnOutlineHasTheLineOfEachPath(t *testing.T) {
	for name, test := range map[string]struct{ text, want string }{
		"a list in the column of its key": {"a:\n- b: 1\n  c: x # why", "3 a.-.c=x"},
		"brackets over lines":             {"{a: [{b: 1},\n {b: \"${V}\"}], c: 2}", "2 a.-.b=${V}"},
		"JSON":                            {`{"a":{"b":1,"c":2}}`, "1 a.c=2"},
		"an inline patch":                 {"patch: |\n  a:\n    b: 1", "3 patch.a.b=1"},
		"a script with an open bracket":   {"a: |\n  [ -f x\nb: 1", "3 b=1"},
		"a JSON patch":                    {"- op: add\n  path: /a/0/b~1c\n  value:\n    d: 1", "4 -.a.-.b/c.d=1"},
		"a Helm parameter":                {"parameters:\n- name: a.b\n  value: x", "3 parameters.-.a.b=x"},
		"a template":                      {"a:\n{{- if .x }}\n  b: {{ f \"c: d\" }}", `3 a.b={{ f "c: d" }}`},
		"a parameter's own field":         {"parameters:\n- name: a.b\n  value: x", "3 parameters.-.value=x"},
		"an escaped dot":                  {"parameters:\n- name: a.b\\.c\n  value: x", `3 parameters.-.a.b\.c=x`},
		"an inserted block":               {"a:\n  b:\n{{ toYaml . | indent 4 }}", "3 a.b.={{ toYaml . | indent 4 }}"},
	} {
		var got []string
		for _, n := range outline("", test.text)[0].all(nil) {
			var keys []string
			for up := n; up.parent != nil; up = up.parent {
				keys = slices.Insert(keys, 0, strings.ReplaceAll(up.key, ".", `\.`))
			}
			got = append(got, fmt.Sprintf("%d %s=%s", n.line, strings.Join(keys, "."), n.value))
		}
		if !slices.Contains(got, test.want) {
			t.Errorf("%s: %q lacks %q", name, got, test.want)
		}
	}
}

func TestAnExcerptHasOnlyItsValueAndKey(t *testing.T) {
	for _, test := range []struct{ line, value, want string }{
		{`memory: 1GB # old: 2GB`, "1GB", "memory: 1GB"},
		{`  - port: "80"`, "80", `- port: "80"`},
		{`  pasword: sample`, "", "pasword:"},
		{`{password: sample, size: 2GB}`, "2GB", "… size: 2GB"},
		{`size: 12GB`, "2GB", "size:"},
	} {
		c := clue{value: test.value}
		c.Value = test.value
		nodes := outline("", test.line)[0].all(nil)
		if _, got, _ := nodes[len(nodes)-1].excerpt(c); got != test.want {
			t.Errorf("%q: got %q, want %q", test.line, got, test.want)
		}
	}
}

func FuzzOutline(f *testing.F) {
	for _, text := range []string{
		"", "]}, - [{", "- - : '\n\t\"\r", `{{ define "a" }}{{`, "op: a\npath: /", "{{ end }}{{ else }}{{ . }}",
		strings.Repeat("[", 10_000),
	} {
		f.Add(text)
	}
	f.Fuzz(func(_ *testing.T, text string) { readAll(text) })
}

func readAll(text string) {
	parseTemplate(text)
	unclosedQuote(text)
	for _, document := range outline("", text) {
		malformed(document)
	}
}

func TestEachObjectOfAJSONStreamIsADocument(t *testing.T) {
	documents := outline("", "{\"a\": 1}\n{\n  \"a\": 2\n}\n{\"a\": 3}")
	if len(documents) != 3 || documents[1].get("a").line != 3 || documents[2].line != 5 {
		t.Errorf("got %d documents, or wrong lines", len(documents))
	}
}

// Quadratic work on one of these texts would take minutes.
func BenchmarkRepetitiveTexts(b *testing.B) {
	for _, part := range []string{"- ", "[", "{{a, ", "${a, ", "&a ", "{{/* {{if}}", "{{range .a}}", "x\n"} {
		b.Run(part, func(b *testing.B) {
			for b.Loop() {
				readAll("a: [" + strings.Repeat(part, 50_000))
			}
		})
	}
}
