// Package display prepares text for terminals and CI logs. Text from files and clusters must pass through it, so that
// it can neither control a terminal nor act as a workflow command.
package display

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Lines returns printable text that may have several lines.
func Lines(text string) string {
	lines := strings.Split(strings.TrimRight(text, "\n"), "\n")
	return strings.Join(lists.Map(lines, Printable), "\n")
}

// Printable makes user-supplied text safe for one line of a terminal or CI log. It replaces control and bidirectional
// characters, and escapes what GitHub Actions would run as a workflow command.
func Printable(text string) string {
	text = strings.Map(func(r rune) rune {
		if isUnsafe(r) {
			return unicode.ReplacementChar
		}
		return r
	}, text)
	if strings.HasPrefix(strings.TrimSpace(text), "::") {
		text = strings.Replace(text, "::", `\::`, 1)
	}
	return commandPrefix.ReplaceAllString(text, `##$1\[`)
}

// Shorten truncates a line to limit characters. It elides the middle, because the ends of an expression are the
// most informative.
func Shorten(line string, limit int) string {
	runes := []rune(line)
	if len(runes) <= limit {
		return line
	}
	end := limit / 3
	return string(runes[:limit-end-1]) + "…" + string(runes[len(runes)-end:])
}

// Count returns a number with the singular or plural of a noun.
func Count(n int, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprintf("%d %s", n, many)
}

// maxNames is the maximum number of names in a human-readable list.
const maxNames = 10

// Names joins up to maxNames names, and counts the rest.
func Names(names []string) string { return FirstNames(names, maxNames) }

// FirstNames joins up to limit names, and counts the rest.
func FirstNames(names []string, limit int) string {
	if len(names) <= limit {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:limit], ", "), len(names)-limit)
}

// JSON returns a value as one line of JSON. The characters that Printable replaces are written as escapes, so a parser
// gets the original text.
func JSON(value any) ([]byte, error) {
	data, err := json.Marshal(value)
	if err != nil {
		return nil, fmt.Errorf("encoding JSON: %w", err)
	}
	var escaped []byte
	for _, r := range commandPrefix.ReplaceAllString(string(data), `#\u0023$1[`) {
		if isUnsafe(r) && r <= 0xffff {
			escaped = fmt.Appendf(escaped, `\u%04x`, r)
		} else {
			escaped = utf8.AppendRune(escaped, r)
		}
	}
	return escaped, nil
}

// commandPrefix matches what GitHub Actions and Azure Pipelines run as a command anywhere in a line.
var commandPrefix = regexp.MustCompile(`##(vso)?\[`)

func isUnsafe(r rune) bool {
	return r != '\t' && unicode.In(r, unicode.Cc, unicode.Zl, unicode.Zp, unicode.Bidi_Control, unicode.Noncharacter_Code_Point)
}
