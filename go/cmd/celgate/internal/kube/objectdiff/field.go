package objectdiff

import (
	"fmt"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
)

// FieldLines describes a field whose value was before and is after. Either is nil if the field is absent. Each line begins
// with "+", "-", "~" or a space. Values are shortened to about width characters.
func FieldLines(path string, before, after any, width int) []string {
	oldText, wasText := before.(string)
	newText, isText := after.(string)
	hasLines := strings.Contains(strings.TrimSuffix(oldText, "\n")+strings.TrimSuffix(newText, "\n"), "\n")
	switch {
	case hasLines && before == nil:
		return append([]string{"+ " + path + ":"}, lineDiff("", newText, width)...)
	case hasLines && after == nil:
		return append([]string{"- " + path + ":"}, lineDiff(oldText, "", width)...)
	case before == nil:
		return []string{"+ " + path + ": " + display.Shorten(Text(after), width)}
	case after == nil:
		return []string{"- " + path + ": " + display.Shorten(Text(before), width)}
	case Text(before) == Text(after):
		return []string{"~ " + path + ": (a secret value changes)"}
	case hasLines && wasText && isText:
		return append([]string{"~ " + path + ":"}, lineDiff(oldText, newText, width)...)
	}
	return []string{fmt.Sprintf("~ %s: %s -> %s", path, excerpt(Text(before), Text(after), width), excerpt(Text(after), Text(before), width))}
}

// excerpt shortens a text, and keeps the first place at which it differs from another.
func excerpt(text, other string, width int) string {
	runes := []rune(text)
	others := []rune(other)
	same := 0
	for same < min(len(runes), len(others)) && runes[same] == others[same] {
		same++
	}
	if len(runes) > width && same > width/2 {
		text = "…" + string(runes[same-width/4:])
	}
	return display.Shorten(text, width)
}
