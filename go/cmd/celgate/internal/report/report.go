// Package report writes results in human-readable and CI formats.
package report

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
)

// Level is the severity of a result.
type Level int

// The levels.
const (
	OK Level = iota
	// Notice is for results that require no action.
	Notice
	Warning
	Error
)

// Result is one line of a report.
type Result struct {
	manifests.Place
	Level Level
	// Title names the object or test, and Outcome is its result.
	Title, Outcome string
	// Rule is the policy or rule behind the outcome, if there is one.
	Rule string
	// RuleDescription says what the rule is about.
	RuleDescription string
	// Text is the explanation. It may have several lines.
	Text string
	// Details is the value that JSON output contains.
	Details any
}

// Writer writes a report. Close ends it with a summary, which text formats print as a string and JSON marshals.
type Writer interface {
	Add(Result) error
	Close(summary fmt.Stringer) error
}

// Formats are the values of --output.
var Formats = []string{"text", "json", "junit", "sarif", "github"}

// New returns the writer for a format.
func New(format string, out io.Writer, colour bool) (Writer, error) {
	switch format {
	case "text":
		return &text{out, colour}, nil
	case "json":
		return &jsonWriter{out: out}, nil
	case "junit":
		return &junitWriter{out: out}, nil
	case "sarif":
		return &sarifWriter{out: out}, nil
	case "github":
		return &github{text{out, false}}, nil
	default:
		return nil, fmt.Errorf("--output=%s must be one of %s", format, strings.Join(Formats, ", "))
	}
}

// text writes the results that are not OK, and the summary.
type text struct {
	out    io.Writer
	colour bool
}

// Add implements Writer.
func (t *text) Add(r Result) error {
	if r.Level == OK {
		return nil
	}
	outcome := r.Outcome
	if t.colour {
		outcome = map[Level]string{Notice: "\x1b[36m", Warning: "\x1b[33m", Error: "\x1b[31m"}[r.Level] + outcome + "\x1b[0m"
	}
	_, err := fmt.Fprintf(t.out, "%s  %s  %s\n%s", display.Printable(r.Place.String()), display.Printable(r.Title), outcome, indented(r.Text))
	return err
}

// Close implements Writer.
func (t *text) Close(summary fmt.Stringer) error {
	_, err := fmt.Fprintln(t.out, display.Lines(summary.String()))
	return err
}

func indented(text string) string {
	if text == "" {
		return ""
	}
	return "  " + strings.ReplaceAll(display.Lines(text), "\n", "\n  ") + "\n"
}

// github writes workflow commands, which GitHub shows beside the lines of a pull request, and then the summary.
type github struct{ text }

var commands = map[Level]string{Notice: "notice", Warning: "warning", Error: "error"}

// Add implements Writer.
func (g *github) Add(r Result) error {
	if r.Level == OK {
		return nil
	}
	place := fmt.Sprintf("file=%s,line=%d,", property(r.File), r.Line)
	if r.File == "-" || r.Line == 0 {
		place = ""
	}
	_, err := fmt.Fprintf(g.out, "::%s %stitle=%s::%s\n", commands[r.Level], place, property(r.Title+" "+r.Outcome), data(display.Lines(r.Text)))
	return err
}

// Close implements Writer. Nobody reads the log of a job that passes, so warnings about inputs become annotations, too.
func (g *github) Close(summary fmt.Stringer) error {
	if warned, ok := summary.(interface{ InputWarnings() []string }); ok {
		for _, warning := range warned.InputWarnings() {
			if _, err := fmt.Fprintf(g.out, "::warning title=celgate::%s\n", data(display.Printable(warning))); err != nil {
				return err
			}
		}
	}
	return g.text.Close(summary)
}

// data and property escape what a workflow command would read as its end or as another property.
func data(text string) string {
	return strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A").Replace(text)
}

func property(text string) string {
	return strings.NewReplacer(":", "%3A", ",", "%2C").Replace(data(display.Printable(text)))
}

// byFile groups results by their file, in the order of the files.
func byFile(results []Result) [][]Result {
	var groups [][]Result
	for _, r := range results {
		at := slices.IndexFunc(groups, func(group []Result) bool { return group[0].File == r.File })
		if at < 0 {
			groups = append(groups, nil)
			at = len(groups) - 1
		}
		groups[at] = append(groups[at], r)
	}
	return groups
}
