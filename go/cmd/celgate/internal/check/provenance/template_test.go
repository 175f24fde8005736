package provenance

import (
	"fmt"
	"testing"
)

func TestALineReadsValuesThroughDotsAndVariables(t *testing.T) {
	for text, want := range map[string]string{
		`{{ $.Values.a.b | default ".c" }}`:                              "[a.b]",
		`{{ with .Values.a }}{{ .b }}{{ else }}{{ .c }}{{ end }}`:        "[a.b]",
		`{{ with .Values.a }}{{ if .b }}{{ end }}{{ . }}{{ end }}`:       "[a]",
		`{{ range $i, $x := .Values.a }}{{ $x.b }}{{ end }}{{ .c }}`:     "[a[{}].b]",
		`{{ range .Values.a }}{{ range .b }}{{ . }}{{ end }}{{ end }}`:   "[a[{}].b[{}]]",
		`{{ $x := .Values.a }}{{ $x = .Values.b }}{{/* . */}}{{ $x.c }}`: "[b.c a.c]",
	} {
		if got := fmt.Sprint(parseTemplate(text).reads[1]); got != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}
