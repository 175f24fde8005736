package report

import (
	"html"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
)

// Text from files reaches Markdown only through code and fenced. In code, GitHub makes no links, mentions or emoji.

// maxName is the number of characters of inline code.
const maxName = 160

// code returns inline code for a line of an HTML block, in which Markdown's own syntax has no meaning.
func code(text string) string {
	return "<code>" + html.EscapeString(display.Printable(display.Shorten(text, maxName))) + "</code>"
}

// fenced returns a code block that no line can end.
func fenced(language string, lines []string) string {
	safe := printable(lines)
	for i, line := range safe {
		if strings.HasPrefix(strings.TrimSpace(line), "```") && !strings.HasPrefix(line, "    ") { // a fence is indented by at most three spaces
			safe[i] = "    " + line
		}
	}
	return "```" + language + "\n" + strings.Join(safe, "\n") + "\n```\n"
}

// folded hides Markdown below a line of HTML.
func folded(summary, body string, isOpen bool) string {
	tag := "<details>"
	if isOpen {
		tag = "<details open>"
	}
	return tag + "<summary>" + summary + "</summary>\n\n" + body + "\n</details>\n"
}

// columns is about the width of a code block in a comment. GitHub does not wrap longer lines.
const columns = 104

// wrapped breaks lines between words. It stops after limit bytes, and says so.
func wrapped(text string, limit int) (lines []string) {
	text = display.Lines(text)
	if len(text) > limit {
		text = strings.ToValidUTF8(text[:limit], "") + "…\n(cut for size: text output has the rest)"
	}
	for line := range strings.SplitSeq(text, "\n") {
		current := ""
		for word := range strings.SplitAfterSeq(line, " ") {
			if strings.HasPrefix(strings.TrimPrefix(word, "["), `{"`) { // the server quotes whole structs, and gives its reason after them
				word = display.Shorten(word, columns/2)
			}
			if len(current)+len(word) > columns && strings.TrimSpace(current) != "" {
				lines = append(lines, strings.TrimRight(current, " "))
				current = "  "
			}
			current += word
		}
		lines = append(lines, current)
	}
	return lines
}
