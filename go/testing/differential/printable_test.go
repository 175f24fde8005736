package differential

import (
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"github.com/celgate/celgate/go/internal/cabi/expression"
)

// For every code point of Unicode, both engines agree whether quoted texts escape it. The core has a copy of Go's
// table.
func TestPrintableCodePoints(t *testing.T) {
	needUnicode15(t)
	engines, err := NewPolicyEngines()
	if err != nil {
		t.Fatal(err)
	}
	c, err := engines.Compile("url(aString)")
	if err != nil {
		t.Fatal(err)
	}
	defer c.Free()
	inputs, err := newInputs(0, 1)
	if err != nil {
		t.Fatal(err)
	}
	scratch, compared := expression.NewScratch(), 0
	const many = 1024
	for first := rune(0x80); first <= utf8.MaxRune; first += many {
		var text strings.Builder
		for r := first; r < first+many && r <= utf8.MaxRune; r++ {
			if utf8.ValidRune(r) {
				text.WriteRune(r)
				compared++
			}
		}
		changed := inputs[0].content.clone()
		// This is no valid URL, so the error quotes it.
		changed.plain[rootString], changed.plain[rootTexts] = ":"+text.String(), map[string]any{}
		in, err := changed.encode()
		if err != nil {
			t.Fatal(err)
		}
		upstream, ours := EvaluateUpstream(c.Program, in.activation), c.evaluateOurs(scratch, in)
		if !strings.Contains(upstream, `parse ":`) {
			t.Fatalf("upstream's error does not quote the text: %s", upstream)
		}
		if upstream != ours {
			t.Errorf("from %x\n  upstream %q\n  ours     %q", first, upstream, ours)
		}
	}
	if compared != utf8.MaxRune+1-0x80-0x800 {
		t.Errorf("%d code points compared", compared)
	}
}

// needUnicode15 skips a test if Go's tables are not of the version that the core has (docs/reference/differences.md).
func needUnicode15(t *testing.T) {
	t.Helper()
	if unicode.Version != "15.0.0" {
		t.Skipf("this Go version has the characters of Unicode %s, and the core those of 15.0", unicode.Version)
	}
}
