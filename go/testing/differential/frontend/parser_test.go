package frontend

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/celgate/celgate/go/internal/serverversion"
)

// parseErrors has the errors of an expression that does not parse, as both dumps print them.
type parseErrors struct {
	Errors [][3]any `json:"errors"`
	Text   string   `json:"text"`
}

// maxErrors is how many errors cel-go keeps. Which ones depends on how far its parser has read ahead.
const maxErrors = 100

// maxShown is how many differences are printed.
const maxShown = 20

// Both parsers return the same trees with offsets, macro calls and errors.
func TestParser(t *testing.T) {
	texts := expressions(t, 20_000)
	input := make([]string, len(texts))
	for i, text := range texts {
		input[i] = hex.EncodeToString([]byte(text))
	}
	var flags []string
	if serverversion.Minor < 37 {
		flags = []string{"--no-escaped-identifiers"}
	}
	compareTrees(t, texts, parse(t, texts, false), core(t, "CELGATE_DUMP_AST", input, flags...))
	compareTrees(t, texts, parse(t, texts, true), core(t, "CELGATE_DUMP_AST", input, append(flags, "--macro-calls")...))
}

func compareTrees(t *testing.T, texts, want, got []string) {
	t.Helper()
	if len(texts) == 0 || len(texts) != len(got) {
		t.Fatalf("%d expressions, %d results of the core", len(texts), len(got))
	}
	var parsed, sameErrors, samePlace, differences int
	for i, text := range texts {
		switch difference := differ(want[i], got[i]); {
		case difference != "":
			if differences++; differences <= maxShown {
				t.Errorf("%q: %s\n  cel-go:  %s\n  celgate: %s", cut(text), difference, cut(want[i]), cut(got[i]))
			}
		case !strings.HasPrefix(want[i], `{"errors"`):
			parsed++
		case want[i] == got[i]:
			sameErrors++
		default:
			samePlace++
		}
	}
	t.Logf("%d expressions: %d with equal trees, %d with equal errors, %d with syntax errors at the same place, %d differences",
		len(texts), parsed, sameErrors, samePlace, differences)
}

// differ returns how two results differ, if they do. Of syntax errors, only the position of the first must be equal,
// and celgate's other errors must be among cel-go's.
func differ(want, got string) string {
	if want == got {
		return ""
	}
	failed := strings.HasPrefix(want, `{"errors"`)
	if failed != strings.HasPrefix(got, `{"errors"`) {
		return "only one parses"
	}
	if !failed {
		return "trees differ"
	}
	var wanted, gotten parseErrors
	if json.Unmarshal([]byte(want), &wanted) != nil || json.Unmarshal([]byte(got), &gotten) != nil {
		return "not JSON"
	}
	first := firstSyntaxError(wanted)
	if len(wanted.Errors) >= maxErrors {
		return ""
	}
	if first < 0 {
		return "errors differ"
	}
	if second := firstSyntaxError(gotten); second < 0 || wanted.Errors[first][0] != gotten.Errors[second][0] ||
		wanted.Errors[first][1] != gotten.Errors[second][1] {
		return "places differ"
	}
	if gaveUp(wanted) {
		return ""
	}
	for i, err := range gotten.Errors {
		if !isSyntaxError(err) && !slices.Contains(wanted.Errors, err) {
			return fmt.Sprintf("error %d is not one of cel-go's", i)
		}
	}
	return ""
}

// firstSyntaxError returns the index of the first error that a parser (not its lexer) found, or -1.
func firstSyntaxError(e parseErrors) int {
	return slices.IndexFunc(e.Errors, isSyntaxError)
}

// gaveUp reports whether cel-go stopped while recovering from syntax errors.
func gaveUp(e parseErrors) bool {
	return slices.ContainsFunc(e.Errors, func(err [3]any) bool {
		message, _ := err[2].(string)
		return strings.Contains(message, "limit exceeded")
	})
}

func isSyntaxError(err [3]any) bool {
	message, _ := err[2].(string)
	return strings.HasPrefix(message, "Syntax error: ") && !strings.HasPrefix(message, "Syntax error: token recognition") &&
		!strings.HasPrefix(message, "Syntax error: More than")
}

func cut(text string) string {
	if len(text) > 400 {
		return text[:400] + "..."
	}
	return text
}
