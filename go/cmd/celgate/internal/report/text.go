package report

import (
	"fmt"
	"io"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/display"
)

// examples is the number of results of one group that are named.
const examples = 3

// text writes the results that are not OK, and the summary. Results with a Group wait until Flush.
type text struct {
	out    io.Writer
	colour bool
	// waiting has the first results of each group in order, and groups has them by their keys.
	waiting []*Result
	groups  map[string]*group
}

type group struct {
	first []*Result
	size  int
}

// Add implements Writer.
func (t *text) Add(r Result) error {
	if r.Level == OK {
		return nil
	}
	if r.Group == "" {
		return t.write(&r)
	}
	if t.groups[r.Group] == nil {
		t.groups[r.Group] = &group{}
	}
	g := t.groups[r.Group]
	g.size++
	if g.size <= examples {
		r.Details = nil
		g.first = append(g.first, &r)
		t.waiting = append(t.waiting, &r)
	}
	return nil
}

// Flush implements Writer. A large group is written once, in the place of its first result.
func (t *text) Flush() error {
	for _, r := range t.waiting {
		g := t.groups[r.Group]
		if g.size > examples && r != g.first[0] {
			continue
		}
		if g.size > examples {
			r.Text += fmt.Sprintf("\n%d findings have this cause. --verbose lists all. Among them:", g.size)
			for _, other := range g.first[1:] {
				r.Text += "\n  " + display.Printable(other.Place.String()+"  "+other.Title)
			}
		}
		if err := t.write(r); err != nil {
			return err
		}
	}
	t.waiting = nil
	clear(t.groups)
	return nil
}

var colours = map[Level]string{Notice: "\x1b[36m", Warning: "\x1b[33m", Error: "\x1b[31m"}

func (t *text) write(r *Result) error {
	outcome := r.Outcome
	if t.colour {
		outcome = colours[r.Level] + outcome + "\x1b[0m"
	}
	_, err := fmt.Fprintf(t.out, "%s  %s  %s\n%s", display.Printable(r.Place.String()), display.Printable(r.Title), outcome, indented(r.Text))
	return err
}

// Close implements Writer.
func (t *text) Close(summary fmt.Stringer) error {
	if err := t.Flush(); err != nil {
		return err
	}
	_, err := fmt.Fprintln(t.out, display.Lines(summary.String()))
	return err
}

func indented(text string) string {
	if text == "" {
		return ""
	}
	return "  " + strings.ReplaceAll(display.Lines(text), "\n", "\n  ") + "\n"
}
