package provenance

import (
	"strings"
	"testing"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

func TestAnExcerptHasOnlyItsWordAndKey(t *testing.T) {
	for _, test := range []struct{ line, word, want string }{
		{`    memory: 1GB # old: 2GB`, "1GB", "memory: 1GB"},
		{`  - port: "80"`, "80", `- port: "80"`},
		{`  pasword: sample`, "pasword", "pasword:"},
		{`{password: sample, size: 2GB, other: 1}`, "2GB", "… size: 2GB"},
		{`size: 12GB`, "2GB", ""},
		{`{a: 1, b: 1}`, "1", ""},
		{`token: hidden-value`, "hidden-value", ""},
		{`url: https://user:sample@a.test`, "https://user:sample@a.test", ""},
		{"name: a\x1b[2J", "a\x1b[2J", ""},
		{"name: " + strings.Repeat("a", 100), strings.Repeat("a", 100), ""},
	} {
		var source diagnosis.Source
		mark(&source, test.line, test.word, secrets.Of([]string{"hidden-value"}))
		if source.Excerpt != test.want {
			t.Errorf("%q: got %q, want %q", test.line, source.Excerpt, test.want)
		}
	}
}
