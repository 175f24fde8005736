package harness

import (
	"path/filepath"
	"testing"
)

// Both engines change requests alike in each case of testdata/mutating.
func TestMutatingCases(t *testing.T) {
	files, err := filepath.Glob(filepath.Join("testdata", "mutating", "*"))
	if err != nil {
		t.Fatal(err)
	}
	pair, err := NewMutatingPair(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range files {
		t.Run(name(path), func(t *testing.T) {
			c, err := Load(path)
			if err != nil {
				t.Fatal(err)
			}
			script, err := c.Script()
			if err != nil {
				t.Fatal(err)
			}
			difference, err := pair.Compare(t.Context(), script, "", nil)
			if err != nil {
				t.Fatal(err)
			}
			if difference != nil {
				t.Errorf("request %d: %s: %s", difference.Step, difference.What, difference.Text)
			}
		})
	}
}
