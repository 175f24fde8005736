package suite

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/check/findings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/check/pipeline"
	"github.com/celgate/celgate/go/cmd/celgate/internal/check/provenance"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/output/redact"
	"github.com/celgate/celgate/go/cmd/celgate/internal/output/report"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Outcomes of tests.
const (
	Passed = "passed"
	Failed = "failed"
	// Broken tests have a mistake, or an object that cannot be decided.
	Broken = "cannot run"
)

// Run holds the settings that all suites of a run share.
type Run struct {
	// Pipeline reads the existing objects.
	Pipeline *pipeline.Pipeline
	// Only selects tests by their names.
	Only     *regexp.Regexp
	Coverage Coverage
	// Report gets each test's result.
	Report func(redact.Safe[report.Result]) error
	// Update writes the actual results into the suite files as expectations.
	Update bool
	// Notes gets the warnings and assumptions of each suite.
	Notes io.Writer
}

// Suite runs the tests of a suite's file.
func (r *Run) Suite(ctx context.Context, path string) error {
	broken := func(err error) error {
		place := manifests.Place{File: path, Line: 1}
		return r.Report(redact.Hide(report.Result{
			Place: place, Level: report.Error, Title: "suite", Outcome: Broken, Text: report.Say(err.Error()),
			Details: Details{Place: place, Name: "suite", Outcome: Broken, Text: err.Error()},
		}, nil))
	}
	s, err := Load(r.Pipeline.Settings.Files, path)
	if err != nil {
		return broken(err)
	}
	clusters, err := s.open(ctx, r.Pipeline, r.Coverage)
	if err != nil {
		return broken(err)
	}
	defer clusters.close()
	c := clusters.own
	summary := findings.NewSummary(c.settings)
	for i := range s.Tests {
		test := &s.Tests[i]
		if !r.Only.MatchString(test.Name) {
			continue
		}
		if test.problem == nil {
			test.problem = test.checkPolicyExists(c.Server().Policies().Names())
		}
		if test.problem == nil {
			test.objectResults, test.problem = clusters.run(ctx, s, test)
		}
		for _, o := range test.objectResults {
			// A test without a user means the default one.
			summary.Assume(lists.Filter(o.Assumptions, func(a apiserver.Assumption) bool { return a.Fact != apiserver.DefaultUser }))
		}
		if r.Update && test.problem == nil && test.needsSeveralUpdates() {
			test.problem = errors.New("its objects have different results, so it is not updated. Split it into several tests")
		}
		if r.Update && test.problem == nil && test.Stored != "" {
			test.problem = s.writeStored(test, r.Notes)
		}
		if err := r.Report(s.result(test)); err != nil {
			return err
		}
	}
	summary.EndDeployment("", c.Server().Policies(), c.Warnings())
	summary.Finish(repository.Account{}, c.skipped)
	r.writeNotes(s, summary)
	if r.Update {
		return s.update(r.Notes)
	}
	return nil
}

func (r *Run) writeNotes(s *Suite, summary *findings.Summary) {
	summary.VersionNotes = nil // they are the same for all suites
	if summary.Policies == 0 && len(summary.Warnings) == 0 {
		summary.Warnings = []string{"no policy is in force. List policy files under `policies`"}
	}
	for note := range strings.Lines(summary.Notes()) {
		fmt.Fprintln(r.Notes, display.Printable(s.path+": "+fields.Replace(strings.TrimSuffix(note, "\n"))))
	}
}

// checkPolicyExists fails if the test names a policy that does not exist.
func (t *Test) checkPolicyExists(policies []string) error {
	if t.Policy == "" || slices.Contains(policies, t.Policy) {
		return nil
	}
	return fmt.Errorf("policy %s does not exist. Known policies: %s", t.Policy, cmp.Or(strings.Join(policies, ", "), "none"))
}

// Details is the result of a test in JSON output.
type Details struct {
	manifests.Place `redact:"public"`
	Name            string          `json:"name" redact:"public"`
	Outcome         string          `json:"outcome" redact:"public"`
	Text            string          `json:"text,omitempty"`
	Results         []ObjectDetails `json:"results"`
}

// ObjectDetails has the verdict on one object of a test, and the policies that match its request.
type ObjectDetails struct {
	*findings.Details
	Matched []string `json:"matched,omitempty" redact:"public"`
}

// result compares a test's results with its expectation.
func (s *Suite) result(test *Test) redact.Safe[report.Result] {
	result := report.Result{
		Place: manifests.Place{File: s.path, Line: test.line}, Title: test.Name, Outcome: Passed, Rule: test.Policy,
		RuleDescription: "A policy test failed",
	}
	failures := test.failures()
	for _, o := range test.objectResults {
		if o.Decision == cluster.Undecided && test.problem == nil {
			test.problem = fmt.Errorf("%s cannot be decided: %s", o.Object(), fields.Replace(o.Message))
		}
	}
	if test.problem == nil && test.Stored != "" && len(failures) == 0 {
		failures, test.problem = s.compareStored(test)
	}
	if test.problem != nil {
		result.Level = report.Error
		result.Outcome = Broken
		result.Text = report.Say(test.problem.Error())
	} else if len(failures) > 0 {
		result.Level = report.Error
		result.Outcome = Failed
		result.Text = report.Say(failures...)
	}
	var shown []ObjectDetails
	for _, o := range test.objectResults {
		details := findings.DetailsOf(assessment.OfResponse(o.Response), provenance.Leads{}, false)
		shown = append(shown, ObjectDetails{details, o.Matched})
	}
	result.Details = Details{result.Place, test.Name, result.Outcome, result.Text.String(), shown}
	return redact.Hide(result, &test.secrets)
}

// fields replaces the flags in messages with the corresponding suite fields.
var fields = strings.NewReplacer("--with FILE", "`with`", "--complete", "`complete: true`", "--old", "`old`", "--with", "`with`",
	"--subresource", "`subresource`",
	"--as", "`user`", "--server-side", "`serverSide`", "--force-conflicts", "`forceConflicts`", "--operation=", "operation ")

// run sends the requests of a test, one for each object.
func (s *Suite) run(ctx context.Context, c *environment, coverage Coverage, test *Test) ([]*objectResult, error) {
	r, err := s.Requests(test, c.settings.Variables)
	if err != nil {
		return nil, err
	}
	var verdicts []*cluster.Response
	defer func() { test.secrets = *test.secretsOf(r, verdicts) }() // errors may quote values, too
	for _, document := range r.Old {
		restore, err := c.Replace(document.Object)
		if err != nil {
			return nil, fmt.Errorf("old: %w", err)
		}
		defer restore()
	}
	policies := c.Server().Policies()
	// A test of a mutating policy needs only the first phase of admission.
	mutatingOnly := test.Policy != "" && !slices.ContainsFunc(policies.Policies, func(p *policyset.Policy) bool { return p.Name == test.Policy && !p.Mutating })
	var results []*objectResult
	for _, document := range r.Objects {
		v, err := c.Send(ctx, document, r.Request)
		if err != nil {
			return nil, errors.New(fields.Replace(err.Error()))
		}
		for part := v; part != nil; part = part.Pod {
			verdicts = append(verdicts, part)
			coverage.add(policies, &part.Evaluated.Trace)
		}
		if v.Pod != nil && !test.isAboutWorkload(v) {
			v = v.Pod
		}
		results = append(results, &objectResult{v, v.Evaluated.Trace.Matched(), v.Evaluated.Validated || mutatingOnly && v.Evaluated.Mutated})
	}
	return results, nil
}

// isAboutWorkload reports whether the test's policy matches a workload, but not its Pod.
func (t *Test) isAboutWorkload(v *cluster.Response) bool {
	return slices.Contains(v.Evaluated.Trace.Matched(), t.Policy) && !slices.Contains(v.Pod.Evaluated.Trace.Matched(), t.Policy)
}
