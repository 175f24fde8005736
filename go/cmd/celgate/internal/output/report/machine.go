package report

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"io"
	"net/url"
	"path/filepath"
	"strings"

	"github.com/jstemmer/go-junit-report/v2/junit"
	"github.com/owenrumney/go-sarif/v3/pkg/report/v210/sarif"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
)

// unflushed is a format that is of no use without its end.
type unflushed struct{}

// Flush implements Writer.
func (unflushed) Flush() error { return nil }

// jsonWriter streams results, so that a report need not fit in memory.
type jsonWriter struct {
	unflushed
	out     io.Writer
	started bool
}

// Add implements Writer.
func (w *jsonWriter) Add(r Result) error {
	if r.Details == nil {
		return nil
	}
	before := ",\n"
	if !w.started {
		before = "{\"results\": [\n"
		w.started = true
	}
	line, err := display.JSON(r.Details)
	if err != nil {
		return err
	}
	_, err = io.WriteString(w.out, before+string(line))
	return err
}

// Close implements Writer.
func (w *jsonWriter) Close(summary fmt.Stringer) error {
	end := "\n"
	if !w.started {
		end = "{\"results\": ["
	}
	line, err := display.JSON(summary)
	if err != nil {
		return err
	}
	_, err = io.WriteString(w.out, end+"], \"summary\": "+string(line)+"}\n")
	return err
}

// junitWriter writes a suite for each file.
type junitWriter struct {
	unflushed
	out     io.Writer
	results []Result
}

// Add implements Writer.
func (w *junitWriter) Add(r Result) error {
	r.Details = nil
	w.results = append(w.results, r)
	return nil
}

// Close implements Writer.
func (w *junitWriter) Close(fmt.Stringer) error {
	var suites junit.Testsuites
	names := map[string]bool{}
	for _, results := range byFile(w.results) {
		suite := junit.Testsuite{Name: display.Printable(results[0].File), File: display.Printable(results[0].File), Time: "0"}
		for _, r := range results {
			testcase := junit.Testcase{Name: uniqueName(&r, names), Classname: suite.Name}
			var output []string
			switch r.Level {
			case Error:
				testcase.Failure = &junit.Result{Message: r.Outcome, Type: display.Printable(r.Rule), Data: display.Lines(r.Text)}
			case Warning, Notice:
				output = append(output, display.Lines(r.Text))
			case OK:
			}
			if r.Level != OK && r.Baseline == ExistingFinding {
				output = append(output, r.Outcome)
			}
			if r.Change != nil {
				output = append(output, r.Change.String())
			}
			if len(output) > 0 {
				testcase.SystemOut = &junit.Output{Data: strings.Join(output, "\n")}
			}
			suite.AddTestcase(testcase)
		}
		suites.AddSuite(suite)
	}
	if _, err := io.WriteString(w.out, xml.Header); err != nil {
		return err
	}
	return suites.WriteXML(w.out)
}

// uniqueName returns a test's name, with its place if that name is taken. CI systems merge tests of the same name.
func uniqueName(r *Result, taken map[string]bool) string {
	name := display.Printable(r.Title)
	if taken[name] {
		name = display.Printable(fmt.Sprintf("%s (%s)", r.Title, r.Place))
	}
	placed := name
	for n := 2; taken[name]; n++ {
		name = fmt.Sprintf("%s #%d", placed, n)
	}
	taken[name] = true
	return name
}

// uri returns the URI of a file, which is relative if its name is.
func uri(file string) string {
	location := url.URL{Path: filepath.ToSlash(file)}
	if filepath.IsAbs(file) {
		location.Scheme = "file"
		location.Path = "/" + strings.TrimPrefix(location.Path, "/")
	}
	return location.String()
}

// withoutLinks keeps SARIF's readers from taking [text](address) for a link. Without one, brackets stay as they are.
func withoutLinks(text string) string {
	if !strings.Contains(text, "](") {
		return text
	}
	return strings.NewReplacer(`\`, `\\`, "[", `\[`, "]", `\]`).Replace(text)
}

// sarifLevels maps levels to their SARIF names.
var sarifLevels = map[Level]string{Notice: "note", Warning: "warning", Error: "error"}

// sarifWriter writes the results that are not OK, with a rule for each policy. Changes are a property of the run, as
// each result would become an alert.
type sarifWriter struct {
	unflushed
	out     io.Writer
	results []Result
	changes []Change
}

// Add implements Writer.
func (w *sarifWriter) Add(r Result) error {
	if c := r.Change; c != nil {
		w.changes = append(w.changes, Change{Type: c.Type, Object: display.Printable(c.Object), Where: display.Printable(c.Where), Note: c.Note, Lines: printable(c.Lines)})
	}
	if r.Level != OK {
		r.Details = nil
		w.results = append(w.results, r)
	}
	return nil
}

// Close implements Writer.
func (w *sarifWriter) Close(fmt.Stringer) error {
	run := sarif.NewRunWithInformationURI("celgate", "https://github.com/celgate/celgate")
	for _, r := range w.results {
		r.Place = cmp.Or(r.Edit, r.Place)
		rule := display.Printable(cmp.Or(r.Rule, r.Outcome))
		run.AddRule(rule).WithDescription(display.Printable(cmp.Or(r.RuleDescription, rule)))
		location := sarif.NewPhysicalLocation().WithArtifactLocation(sarif.NewSimpleArtifactLocation(uri(r.File)))
		if r.Line > 0 {
			location.WithRegion(sarif.NewSimpleRegion(r.Line, r.Line))
		}
		result := run.CreateResultForRule(rule).
			WithLevel(sarifLevels[r.Level]).
			WithMessage(sarif.NewTextMessage(withoutLinks(display.Printable(r.Title) + " " + r.Outcome + ": " + display.Lines(r.Text)))).
			AddLocation(sarif.NewLocationWithPhysicalLocation(location))
		if r.Baseline != "" {
			result.WithBaselineState(string(r.Baseline))
		}
	}
	if len(w.changes) > 0 {
		run.WithProperties(sarif.NewPropertyBag().Add("changes", w.changes))
	}
	report := sarif.NewReport()
	report.AddRun(run)
	return report.PrettyWrite(w.out)
}
