package report

import (
	"fmt"
	"io"
	"os"
	"strings"

	"golang.org/x/term"

	"github.com/celgate/celgate/go/cmd/celgate/internal/output/redact"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
)

// text writes the results that are not OK, the changes, and the summary. Results with a Group wait until Flush.
type text struct {
	out         io.Writer
	colour      bool
	waiting     groups
	plan        plan
	hasFindings bool
}

// Add implements Writer.
func (t *text) Add(safe redact.Safe[Result]) error {
	r := safe.Value()
	if r.Change != nil {
		r.Change = new(*r.Change) // write changes it
	}
	t.plan.add(r.Change)
	if r.Level == OK {
		return nil
	}
	t.hasFindings = true
	if r.Group == "" {
		return t.write(&r)
	}
	t.waiting.add(r)
	return nil
}

// Flush implements Writer.
func (t *text) Flush() error {
	for _, f := range t.waiting.take() {
		if err := t.write(&f.Result); err != nil {
			return err
		}
	}
	return nil
}

var colours = map[Level]string{Notice: "\x1b[36m", Warning: "\x1b[33m", Error: "\x1b[31m"}

func (t *text) write(r *Result) error {
	outcome := r.Outcome
	if t.colour {
		outcome = colours[r.Level] + outcome + "\x1b[0m"
	}
	body := r.Text.String()
	if r.Change != nil && strings.HasSuffix(body, "\n"+strings.Join(printable(r.Change.Fields), "\n")) {
		r.Change.Fields = nil // the list of changes would repeat them
	}
	return t.print(fmt.Sprintf("%s  %s  %s\n%s", display.Printable(r.Place.String()), display.Printable(r.Title), outcome, indented(body)))
}

// print wraps lines only for a terminal. In a pipe they stay whole, for programs such as grep.
func (t *text) print(lines string) error {
	terminal, _ := t.out.(*os.File) // nil has an invalid descriptor
	if width, _, err := term.GetSize(int(terminal.Fd())); err == nil && width >= 60 {
		lines = fitted(lines, width)
	}
	_, err := io.WriteString(t.out, lines)
	return err
}

// fitted breaks long lines between words, and indents their rest. It leaves the excerpts of files whole.
func fitted(lines string, width int) string {
	var text strings.Builder
	for line := range strings.Lines(lines) {
		indent := "    " + line[:len(line)-len(strings.TrimLeft(line, " "))]
		column := 0
		for word := range strings.SplitAfterSeq(line, " ") {
			if column+len(word) > width && column > len(indent)+4 && !strings.HasPrefix(line, "     |") {
				text.WriteString("\n" + indent)
				column = len(indent)
			}
			text.WriteString(word)
			column += len(word)
		}
	}
	return text.String()
}

// Close implements Writer.
func (t *text) Close(summary redact.Safe[Summary]) error {
	if err := t.Flush(); err != nil {
		return err
	}
	t.plan.combineUpdates()
	changes := t.plan.text(t.colour)
	if changes != "" && t.hasFindings {
		changes = "\n" + changes
	}
	return t.print(changes + display.Lines(summary.Value().Brief) + "\n")
}

func indented(text string) string {
	if text == "" {
		return ""
	}
	return "  " + strings.ReplaceAll(display.Lines(text), "\n", "\n  ") + "\n"
}
