package growth

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func newEngines(t *testing.T) *Engines {
	t.Helper()
	engines, err := NewEngines()
	if err != nil {
		t.Fatal(err)
	}
	return engines
}

func TestEveryOverloadAndMacroHasAValidCall(t *testing.T) {
	engines := newEngines(t)
	calls, err := engines.Calls("../../../../tests/cases/growth")
	if err != nil {
		t.Fatal(err)
	}
	for _, call := range calls {
		if err := engines.Validate(call); err != nil {
			t.Errorf("%s: %v", call, err)
		}
	}
}

func TestOverloadWithoutAnInputIsReported(t *testing.T) {
	dir := t.TempDir()
	lines := "a.trim() ; input.text\na.lowerAscii() ; 'constant'\nsize(a) ; input.text.upperAscii()\n"
	if err := os.WriteFile(filepath.Join(dir, "calls.txt"), []byte(lines), 0o600); err != nil {
		t.Fatal(err)
	}
	_, err := newEngines(t).Calls(dir)
	if err == nil {
		t.Fatal("three calls are enough")
	}
	for id, want := range map[string]bool{"string_trim": false, "add_int64": false, "string_lower_ascii": true, "string_upper_ascii": true, "exists:2": true} {
		if strings.Contains(err.Error(), id) != want {
			t.Errorf("%s is reported: %t, want %t", id, !want, want)
		}
	}
}
