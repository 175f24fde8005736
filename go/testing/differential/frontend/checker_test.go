package frontend

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/celgate/celgate/go/internal/serverversion"
)

// maxChecked is the maximum length of the parser's expressions that are also checked. cel-go's checker can take
// minutes for longer ones.
const maxChecked = 400

// In the environment of ValidatingAdmissionPolicy, both type checkers return the same types, references and errors.
func TestChecker(t *testing.T) {
	cases := corpusCases(t, os.Getenv("CELGATE_CORPUS"))
	more, err := fileCases("../../../../tests/cases/checker.txt")
	if err != nil {
		t.Fatal(err)
	}
	cases = append(cases, more...)
	for _, text := range expressions(t, 10_000) {
		if len(text) < maxChecked {
			cases = append(cases, testCase{params: true, authorizer: true, expression: text})
		}
	}
	input := make([]string, len(cases))
	for i, c := range cases {
		input[i] = c.String()
	}
	celgate := blocks(core(t, "CELGATE_CHECK_DUMP", input, fmt.Sprint("--minor=", serverversion.Minor)))
	upstream := blocks(check(t, cases))
	if len(upstream) != len(cases) || len(celgate) != len(cases) {
		t.Fatalf("%d cases, %d results of cel-go, %d of the core", len(cases), len(upstream), len(celgate))
	}
	verdicts := map[string]int{}
	differences := 0
	for i, c := range cases {
		want, got := upstream[i], celgate[i]
		verdict := lastVerdict(want)
		verdicts[verdict]++
		if slices.Equal(want, got) || verdict == "panic" {
			continue
		}
		if differences++; differences <= maxShown {
			t.Error(difference(c, want, got))
		}
	}
	t.Logf("%d cases, verdicts %v, %d differences", len(cases), verdicts, differences)
}

// lastVerdict is the verdict on the expression itself, after those on the variables.
func lastVerdict(block []string) string {
	verdict := ""
	for _, line := range block {
		word, _, _ := strings.Cut(line, " ")
		if word == "ok" || word == "error" || word == "syntax" || word == "panic" {
			verdict = word
		}
	}
	return verdict
}

func difference(c testCase, want, got []string) string {
	var out strings.Builder
	fmt.Fprintf(&out, "%q\n", c.expression)
	for _, v := range c.variables {
		fmt.Fprintf(&out, "    %s := %q\n", v.name, v.expression)
	}
	for _, line := range want {
		if !slices.Contains(got, line) {
			fmt.Fprintf(&out, "  cel-go:  %s\n", line)
		}
	}
	for _, line := range got {
		if !slices.Contains(want, line) {
			fmt.Fprintf(&out, "  celgate: %s\n", line)
		}
	}
	return out.String()
}

// blocks returns the lines of each case.
func blocks(lines []string) [][]string {
	var blocks [][]string
	start := 0
	for i, line := range lines {
		if line == end {
			blocks = append(blocks, lines[start:i])
			start = i + 1
		}
	}
	return blocks
}
