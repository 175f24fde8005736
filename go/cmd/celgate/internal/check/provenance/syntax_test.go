package provenance

import "testing"

func TestAnUnclosedQuoteIsFoundWhereItOpens(t *testing.T) {
	for text, want := range map[string]int{
		"a: 1\nb: \"x\nc: \"y\"":         2,
		"- 'x\n- y":                      1,
		"a: \"{{ f \"x\" }}\nb: \"y\"":   1,
		"patch: |\n  a: \"x\n":           2,
		"a: \"x\n  'y\" # z\nb: 'it''s'": 0,
		"a: |\n  \"x\nb: it's":           0,
	} {
		if got := unclosedQuote(text); got != want {
			t.Errorf("%q: got %d, want %d", text, got, want)
		}
	}
}
