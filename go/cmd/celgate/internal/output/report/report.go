// Package report writes results in human-readable and CI formats.
package report

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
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
	// Edit is the line to edit, if that is known more exactly than Place. Annotations point to it.
	Edit  manifests.Place
	Level Level
	// Title names the object or test, and Outcome is its result.
	Title, Outcome string
	// Rule is the policy or rule behind the outcome, if there is one.
	Rule string
	// RuleDescription says what the rule is about.
	RuleDescription string
	// Text is the explanation. It may have several lines.
	Text string
	// Group is the same for results with one cause, which text output prints once. It may be empty.
	Group string
	// Details is the value that JSON output contains. Without one, it omits the result.
	Details any
	// Baseline is empty, and Change is nil, unless there is a base.
	Baseline Baseline
	Change   *Change
}

// Baseline says whether the base has a finding, too. The values are SARIF's.
type Baseline string

// The states of a finding.
const (
	NewFinding      Baseline = "new"
	ExistingFinding Baseline = "unchanged"
)

// Writer writes a report. Close ends it with a summary, which text formats print as a string and JSON marshals.
type Writer interface {
	Add(Result) error
	// Flush writes the results that text output has kept back, for a run that ends without a summary.
	Flush() error
	Close(summary fmt.Stringer) error
}

// Both writes two reports.
type Both struct{ First, Second Writer }

// Add implements Writer.
func (b Both) Add(r Result) error { return errors.Join(b.First.Add(r), b.Second.Add(r)) }

// Flush implements Writer.
func (b Both) Flush() error { return errors.Join(b.First.Flush(), b.Second.Flush()) }

// Close implements Writer.
func (b Both) Close(summary fmt.Stringer) error {
	return errors.Join(b.First.Close(summary), b.Second.Close(summary))
}

// Formats are the values of --output.
var Formats = []string{"text", "json", "junit", "sarif", "github"}

// New returns the writer for a format.
func New(format string, out io.Writer, colour bool) (Writer, error) {
	switch format {
	case "text":
		return &text{out: out, colour: colour}, nil
	case "json":
		return &jsonWriter{out: out}, nil
	case "junit":
		return &junitWriter{out: out}, nil
	case "sarif":
		return &sarifWriter{out: out}, nil
	case "github":
		return &github{text{out: out}}, nil
	default:
		return nil, fmt.Errorf("--output=%s must be one of %s", format, strings.Join(Formats, ", "))
	}
}

// github writes workflow commands, which GitHub shows beside the lines of a pull request, and then the changes and the summary.
type github struct{ text }

var commands = map[Level]string{Notice: "notice", Warning: "warning", Error: "error"}

// Add implements Writer.
func (g *github) Add(r Result) error {
	g.plan.add(r.Change)
	if r.Level == OK {
		return nil
	}
	r.Place = cmp.Or(r.Edit, r.Place)
	place := fmt.Sprintf("file=%s,line=%d,", property(r.File), r.Line)
	if r.File == "-" || r.Line == 0 {
		place = ""
	}
	_, err := fmt.Fprintf(g.out, "::%s %stitle=%s::%s\n", commands[r.Level], place, property(r.Title+" "+r.Outcome), data(display.Lines(r.Text)))
	return err
}

// Close implements Writer. Nobody reads the log of a job that passes, so warnings about inputs become annotations, too.
func (g *github) Close(summary fmt.Stringer) error {
	if warned, ok := summary.(interface{ Annotations() []string }); ok {
		for _, warning := range warned.Annotations() {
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
