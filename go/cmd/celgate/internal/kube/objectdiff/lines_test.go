package objectdiff

import (
	"strings"
	"testing"
)

func TestLineDiffHasOneLineOfContext(t *testing.T) {
	for _, test := range []struct{ before, after, want string }{
		{"", "a b ", "+a +b"},
		{"a b c d e ", "a b C d e ", "b -c +C d"},
		{"a b c d ", "A b c D ", "-a +A b c -d +D"},
		{"a b c d e ", "A b c d E ", "-a +A b … d -e +E"},
		{"a b c d e f g h i j ", "A b c d e f g h i J ", "-a +A b … i -j +J"},
		{"a b ", "a b", "a -b +b(nonewlineattheend)"},
		{"a b ", "a\r b ", "-a +a(endswithCRLF) b"},
		{"@@ -- ", "@@ ++ ", "@@ --- +++"},
	} {
		lines := lineDiff(strings.ReplaceAll(test.before, " ", "\n"), strings.ReplaceAll(test.after, " ", "\n"), 80)
		got := strings.ReplaceAll(strings.ReplaceAll(strings.Join(lines, "\n"), " ", ""), "\n", " ")
		if got != test.want {
			t.Errorf("%q to %q: got %q, want %q", test.before, test.after, got, test.want)
		}
	}
}
