package objectdiff

import (
	"fmt"
	"strings"

	"github.com/rogpeppe/go-internal/diff"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
)

// block is a run of changed lines, after the unchanged lines that precede it in its hunk.
type block struct {
	// beginsHunk is true if lines are left out before it.
	beginsHunk bool
	// start is the number that its first line has in the new text.
	start                   int
	context, removed, added []string
}

// blocksOf uses the diff of Go's tools, whose time is not quadratic in the number of changes. Its only result is a text.
func blocksOf(before, after string) (blocks []*block) {
	var last *[]string
	number := 0
	for line := range strings.Lines(string(diff.Diff("old", []byte(before), "new", []byte(after)))) {
		if line[0] == '@' {
			_, _ = fmt.Sscanf(line[strings.Index(line, "+"):], "+%d", &number) // as in @@ -1,3 +1,4 @@
			blocks = append(blocks, &block{beginsHunk: true, start: number})
		}
		if len(blocks) == 0 {
			continue
		}
		current := blocks[len(blocks)-1]
		if line[0] == ' ' && len(current.removed)+len(current.added) > 0 {
			current = &block{start: number}
			blocks = append(blocks, current)
		}
		switch line[0] {
		case '@':
			continue
		case '\\': // the last line has no newline
			(*last)[len(*last)-1] = strings.TrimSuffix((*last)[len(*last)-1], "\n")
			continue
		case ' ':
			last = &current.context
		case '-':
			last = &current.removed
		case '+':
			last = &current.added
		}
		*last = append(*last, line[1:])
		if line[0] != '-' {
			number++
		}
	}
	return blocks
}

// EditedLines returns the numbers of the lines that are new in a text. For removed lines, it has the line above them.
func EditedLines(before, after string) (numbers []int) {
	for _, b := range blocksOf(before, after) {
		first := b.start + len(b.context)
		if len(b.added) == 0 && len(b.removed) > 0 {
			numbers = append(numbers, max(first-1, 1))
		}
		for i := range b.added {
			numbers = append(numbers, first+i)
		}
	}
	return numbers
}

// lineDiff returns the lines that differ, with one line of context.
func lineDiff(before, after string, width int) (shown []string) {
	add := func(sign string, lines, others []string) {
		for i, line := range lines {
			other := ""
			if i < len(others) {
				other = others[i]
			}
			switch {
			case other == line+"\n":
				line += " (no newline at the end)"
			case line == strings.TrimSuffix(other, "\n")+"\r\n":
				line = strings.TrimSuffix(other, "\n") + " (ends with CR LF)"
			}
			shown = append(shown, sign+"   "+excerpt(strings.TrimRight(line, "\r\n"), other, width))
		}
	}
	for i, b := range blocksOf(before, after) {
		context := b.context
		if !b.beginsHunk { // it follows a change, so it has context
			add(" ", context[:1], nil)
			context = context[1:]
		}
		if len(b.removed)+len(b.added) == 0 {
			continue
		}
		if i > 0 && (b.beginsHunk || len(context) > 1) {
			shown = append(shown, "    …")
		}
		add(" ", context[max(len(context)-1, 0):], nil)
		add("-", b.removed, b.added)
		add("+", b.added, b.removed)
	}
	return shown
}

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
