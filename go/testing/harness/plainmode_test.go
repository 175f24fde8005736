package harness

import (
	"testing"

	"github.com/celgate/celgate/go/internal/plainmode"
)

// The cases have upstream's answers without shortcuts, too.
func TestCasesInPlainMode(t *testing.T) {
	t.Setenv(plainmode.Variable, plainmode.Plain)
	t.Run("mutating", TestMutatingCases)
	for path, c := range cases(t) {
		// The recorded answers are upstream's, as TestCases and TestScripts check. Most of their time is upstream's.
		t.Run(name(path), func(t *testing.T) {
			script, err := c.Script()
			if err != nil {
				t.Fatal(err)
			}
			got, err := PlayCelgate(t.Context(), script, "")
			if err != nil {
				t.Fatal(err)
			}
			for i, r := range c.Requests {
				if r.Expect == nil {
					continue
				}
				if wrong := r.Expect.Compare(got.Outcomes[i]); wrong != "" {
					t.Errorf("request %d: %s", i, wrong)
				}
			}
		})
	}
}
