package manifests

import (
	"errors"
	"strings"
	"testing"
)

func TestRecursionDoesNotHideTheLimit(t *testing.T) {
	const recursive = "self: &self [*self]\n"
	large := "a: &a " + strings.Repeat("x", 1<<20) + "\nb: [" + strings.Repeat("*a, ", 17) + "]\n"
	for name, test := range map[string]struct {
		text string
		want error
	}{
		"alone":             {recursive + "---\na: 1\n", errRecursive},
		"the same document": {recursive + large, errAliases},
		"a later document":  {recursive + "---\n" + large, errAliases},
	} {
		if err := new(AliasLimit).CheckEach([]byte(test.text)); !errors.Is(err, test.want) {
			t.Errorf("%s: got %v, want %v", name, err, test.want)
		}
	}
}
