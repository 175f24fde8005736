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

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/output/redact"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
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
func (w *jsonWriter) Add(safe redact.Safe[Result]) error {
	r := safe.Value()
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
func (w *jsonWriter) Close(summary redact.Safe[Summary]) error {
	end := "\n"
	if !w.started {
		end = "{\"results\": ["
	}
	line, err := display.JSON(summary.Value().Details)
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
func (w *junitWriter) Add(safe redact.Safe[Result]) error {
	r := safe.Value()
	r.Details = nil
	w.results = append(w.results, r)
	return nil
}

// Close implements Writer.
func (w *junitWriter) Close(redact.Safe[Summary]) error {
	var suites junit.Testsuites
	names := map[string]bool{}
	for _, results := range lists.GroupBy(w.results, func(r Result) string { return r.File }) {
		suite := junit.Testsuite{Name: display.Printable(results[0].File), File: display.Printable(results[0].File), Time: "0"}
		for _, r := range results {
			testcase := junit.Testcase{Name: uniqueName(&r, names), Classname: suite.Name}
			var output []string
			switch r.Level {
			case Error:
				testcase.Failure = &junit.Result{Message: r.Outcome, Type: display.Printable(r.Rule), Data: display.Lines(r.Text.String())}
			case Warning, Notice:
				output = append(output, display.Lines(r.Text.String()))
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
	run     *sarif.Run
	changes []sarifChange
}

type sarifChange struct {
	Type   deployment.EffectType `json:"type"`
	Object string                `json:"object"`
	Where  string                `json:"where"`
	Note   string                `json:"note,omitempty"`
	Lines  []string              `json:"lines,omitempty"`
}

// Add implements Writer.
func (w *sarifWriter) Add(safe redact.Safe[Result]) error {
	r := safe.Value()
	if c := r.Change; c != nil {
		change := sarifChange{c.Type, display.Printable(c.Object), display.Printable(c.Where), c.Note, printable(c.lines())}
		w.changes = append(w.changes, change)
	}
	if r.Level == OK {
		return nil
	}
	r.Place = cmp.Or(r.Edit, r.Place)
	rule := display.Printable(cmp.Or(r.Rule, r.Outcome))
	w.run.AddRule(rule).WithDescription(display.Printable(cmp.Or(r.RuleDescription, rule)))
	location := sarif.NewPhysicalLocation().WithArtifactLocation(sarif.NewSimpleArtifactLocation(uri(r.File)))
	if r.Line > 0 {
		location.WithRegion(sarif.NewSimpleRegion(r.Line, r.Line))
	}
	message := display.Printable(r.Title) + " " + r.Outcome + ": " + display.Lines(r.Text.String())
	result := w.run.CreateResultForRule(rule).
		WithLevel(sarifLevels[r.Level]).
		WithMessage(sarif.NewTextMessage(withoutLinks(message))).
		AddLocation(sarif.NewLocationWithPhysicalLocation(location))
	if r.Baseline != "" {
		result.WithBaselineState(string(r.Baseline))
	}
	return nil
}

// Close implements Writer.
func (w *sarifWriter) Close(redact.Safe[Summary]) error {
	if len(w.changes) > 0 {
		w.run.WithProperties(sarif.NewPropertyBag().Add("changes", w.changes))
	}
	report := sarif.NewReport()
	report.AddRun(w.run)
	return report.PrettyWrite(w.out)
}

// github writes workflow commands, which GitHub shows beside the lines of a pull request, and then the changes and the summary.
type github struct{ text }

var commands = map[Level]string{Notice: "notice", Warning: "warning", Error: "error"}

// Add implements Writer.
func (g *github) Add(safe redact.Safe[Result]) error {
	r := safe.Value()
	g.plan.add(r.Change)
	if r.Level == OK {
		return nil
	}
	r.Place = cmp.Or(r.Edit, r.Place)
	place := fmt.Sprintf("file=%s,line=%d,", property(r.File), r.Line)
	if r.File == "-" || r.Line == 0 {
		place = ""
	}
	_, err := fmt.Fprintf(g.out, "::%s %stitle=%s::%s\n", commands[r.Level], place, property(r.Title+" "+r.Outcome), data(display.Lines(r.Text.String())))
	return err
}

// Close implements Writer. Nobody reads the log of a job that passes, so warnings about inputs become annotations, too.
func (g *github) Close(summary redact.Safe[Summary]) error {
	for _, warning := range summary.Value().Annotations {
		if _, err := fmt.Fprintf(g.out, "::warning title=celgate::%s\n", data(display.Printable(warning))); err != nil {
			return err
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
