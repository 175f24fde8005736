// Package report writes results in human-readable and CI formats.
package report

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/owenrumney/go-sarif/v3/pkg/report/v210/sarif"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/output/redact"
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

// Result is one entry of a report. Its public fields have names, and never a part of an object's content.
type Result struct {
	manifests.Place `redact:"public"`
	// Edit is the line to edit, if that is known more exactly than Place. Annotations point to it.
	Edit  manifests.Place `redact:"public"`
	Level Level
	// Title names the object or test, and Outcome is its result.
	Title, Outcome string `redact:"public"`
	// Rule is the policy or rule behind the outcome, if there is one. RuleDescription says what it is about.
	Rule, RuleDescription string `redact:"public"`
	Text                  Text
	// Group is the same for results with one cause, which text output prints once. It may be empty, and is not printed.
	Group string `redact:"public"`
	// Details is the value that JSON output contains. Without one, it omits the result.
	Details any
	// Baseline is empty, and Change is nil, unless there is a base.
	Baseline Baseline
	Change   *Change
}

// Text is an explanation. Each of its parts begins on a new line.
type Text []struct {
	Said  string
	Cited string `redact:"public"`
}

// Say returns a text that may quote an object.
func Say(parts ...string) (text Text) {
	for _, part := range parts {
		if part != "" {
			text = append(text, Text{{Said: part}}...)
		}
	}
	return text
}

// Cite returns a text with the names of files or units. They stay readable if a Secret has such a name as its value.
func Cite(part string) Text { return Text{{Cited: part}} }

func (t Text) String() string {
	var parts []string
	for _, part := range t {
		parts = append(parts, part.Said+part.Cited)
	}
	return strings.Join(parts, "\n")
}

// Summary ends a report.
type Summary struct {
	// Text output has Brief, and Markdown has Overview and Full. JSON output has Details.
	Brief, Full string
	Overview    Overview
	Details     any
	// Annotations are what a CI system should show even if the job passes.
	Annotations []string
}

// Counts returns the summary of a subcommand that only counts its results.
func Counts(counts fmt.Stringer) redact.Safe[Summary] {
	return redact.Hide(Summary{Brief: counts.String(), Details: counts}, nil)
}

// Baseline says whether the base has a finding, too. The values are SARIF's.
type Baseline string

// The states of a finding.
const (
	NewFinding      Baseline = "new"
	ExistingFinding Baseline = "unchanged"
)

// Writer writes a report. It accepts only what has passed redaction.
type Writer interface {
	Add(redact.Safe[Result]) error
	// Flush writes the results that text output has kept back, for a run that ends without a summary.
	Flush() error
	Close(summary redact.Safe[Summary]) error
}

// Both writes two reports.
type Both struct{ First, Second Writer }

// Add implements Writer.
func (b Both) Add(r redact.Safe[Result]) error { return errors.Join(b.First.Add(r), b.Second.Add(r)) }

// Flush implements Writer.
func (b Both) Flush() error { return errors.Join(b.First.Flush(), b.Second.Flush()) }

// Close implements Writer.
func (b Both) Close(summary redact.Safe[Summary]) error {
	return errors.Join(b.First.Close(summary), b.Second.Close(summary))
}

// Formats are the values of --output.
var Formats = []string{"text", "json", "junit", "sarif", "github"}

// New returns the writer for one of Formats.
func New(format string, out io.Writer, colour bool) Writer {
	switch format {
	case "json":
		return &jsonWriter{out: out}
	case "junit":
		return &junitWriter{out: out}
	case "sarif":
		run := sarif.NewRunWithInformationURI("celgate", "https://github.com/celgate/celgate")
		return &sarifWriter{out: out, run: run}
	case "github":
		return &github{text{out: out}}
	}
	return &text{out: out, colour: colour}
}
