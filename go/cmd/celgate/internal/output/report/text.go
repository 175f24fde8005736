package report

import (
	"fmt"
	"io"
	"strings"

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
	_, err := fmt.Fprintf(t.out, "%s  %s  %s\n%s", display.Printable(r.Place.String()), display.Printable(r.Title), outcome, indented(r.Text.String()))
	return err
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
	_, err := fmt.Fprintln(t.out, changes+display.Lines(summary.Value().Brief))
	return err
}

func indented(text string) string {
	if text == "" {
		return ""
	}
	return "  " + strings.ReplaceAll(display.Lines(text), "\n", "\n  ") + "\n"
}
