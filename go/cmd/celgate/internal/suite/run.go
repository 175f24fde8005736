package suite

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/cmd/celgate/internal/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/live"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/report"
	"github.com/celgate/celgate/go/cmd/celgate/internal/verdict"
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
	// Cluster has objects besides those that suites name.
	Cluster verdict.Cluster
	// Only selects tests by their names. It may be nil, and so may Coverage.
	Only     *regexp.Regexp
	Coverage *Coverage
	// Report gets each test's result.
	Report func(report.Result) error
	// Update writes the actual results into the suite files as expectations.
	Update bool
	// Notes gets the warnings and assumptions of each suite.
	Notes io.Writer
}

// Suite runs the tests of a suite's file.
func (r *Run) Suite(ctx context.Context, path string) error {
	broken := func(err error) error {
		return r.Report(report.Result{Place: manifests.Place{File: path, Line: 1}, Level: report.Error, Title: "suite", Outcome: Broken, Text: err.Error()})
	}
	s, err := Load(path)
	if err != nil {
		return broken(err)
	}
	checker, err := verdict.New(ctx, s.Cluster(r.Cluster), nil)
	if err != nil {
		return broken(err)
	}
	defer checker.Close()
	if r.Coverage != nil {
		r.Coverage.addPolicies(checker.Server().Policies())
	}
	summary := &verdict.Summary{}
	for i := range s.Tests {
		test := &s.Tests[i]
		if r.Only != nil && !r.Only.MatchString(test.Name) {
			continue
		}
		if test.problem == nil {
			test.problem = test.checkPolicyExists(checker.Server().Policies().Names())
		}
		if test.problem == nil {
			test.objectResults, test.problem = s.run(ctx, checker, r.Coverage, test)
		}
		for _, o := range test.objectResults {
			// A test without a user means the default one.
			o.Assumptions = slices.DeleteFunc(o.Assumptions, func(a apiserver.Assumption) bool { return a.Fact == apiserver.DefaultUser })
			summary.Add(o.Verdict)
		}
		if r.Update && test.problem == nil && test.Stored != "" {
			test.problem = s.writeStored(test)
		}
		if err := r.Report(s.result(test)); err != nil {
			return err
		}
	}
	summary.Finish(checker, nil)
	summary.VersionNotes = nil // they are the same for all suites
	if summary.Policies == 0 && len(summary.Warnings) == 0 {
		summary.Warnings = []string{"no policy is in force. List policy files under `policies`"}
	}
	for note := range strings.Lines(summary.Notes()) {
		fmt.Fprintln(r.Notes, display.Printable(s.path+": "+fields.Replace(strings.TrimSuffix(note, "\n"))))
	}
	if r.Update {
		return s.update()
	}
	return nil
}

// Cluster returns a cluster with the suite's objects added.
func (s *Suite) Cluster(cluster verdict.Cluster) *verdict.Cluster {
	cluster.Complete = s.Complete
	cluster.Policies = slices.Clone(cluster.Policies)
	cluster.With = slices.Clone(cluster.With)
	for _, path := range s.Policies {
		cluster.Policies = append(cluster.Policies, s.relative(path))
	}
	for _, path := range s.With {
		cluster.With = append(cluster.With, s.relative(path))
	}
	return &cluster
}

// checkPolicyExists fails if the test names a policy that does not exist.
func (t *Test) checkPolicyExists(policies []string) error {
	if t.Policy == "" || slices.Contains(policies, t.Policy) {
		return nil
	}
	return fmt.Errorf("policy %s does not exist. Known policies: %s", t.Policy, cmp.Or(strings.Join(policies, ", "), "none"))
}

// result compares a test's results with its expectation.
func (s *Suite) result(test *Test) report.Result {
	result := report.Result{
		Place: manifests.Place{File: s.path, Line: test.line}, Title: test.Name, Outcome: Passed, Rule: test.Policy,
		RuleDescription: "A policy test failed",
	}
	failures := test.failures()
	for _, o := range test.objectResults {
		if o.Decision == verdict.Undecided && test.problem == nil {
			test.problem = fmt.Errorf("%s cannot be decided: %s", o.Object(), fields.Replace(o.Message))
		}
	}
	if test.problem == nil && test.Stored != "" && len(failures) == 0 {
		failures, test.problem = s.compareStored(test)
	}
	if test.problem != nil {
		result.Level = report.Error
		result.Outcome = Broken
		result.Text = test.problem.Error()
	} else if len(failures) > 0 {
		result.Level = report.Error
		result.Outcome = Failed
		result.Text = strings.Join(failures, "\n")
	}
	result.Text = test.secrets.Hide(result.Text)
	result.Details = struct {
		manifests.Place
		Name    string          `json:"name"`
		Outcome string          `json:"outcome"`
		Text    string          `json:"text,omitempty"`
		Results []*objectResult `json:"results"`
	}{result.Place, test.Name, result.Outcome, result.Text, test.objectResults}
	return result
}

// fields replaces the flags in messages with the corresponding suite fields.
var fields = strings.NewReplacer("--with FILE", "`with`", "--complete", "`complete: true`", "--old", "`old`", "--with", "`with`",
	"--subresource", "`subresource`",
	"--as", "`user`", "--server-side", "`serverSide`", "--force-conflicts", "`forceConflicts`", "--operation=", "operation ")

func (s *Suite) relative(path string) string {
	if filepath.IsAbs(path) || path == live.Path {
		return path
	}
	path = filepath.Join(filepath.Dir(s.path), path)
	if path == live.Path {
		return "./" + path // a directory of that name
	}
	return path
}

// Requests are what a test sends.
type Requests struct {
	manifests.Place
	// Old are the old versions of the objects.
	Objects, Old []*manifests.Document
	Request      *verdict.Request
}

// Requests reads the objects of a test.
func (s *Suite) Requests(test *Test) (r Requests, err error) {
	r.Place = manifests.Place{File: s.path, Line: test.line}
	if test.problem != nil {
		return r, test.problem
	}
	if r.Objects, err = s.objects(test, test.Object); err != nil {
		return r, fmt.Errorf("object: %w", err)
	}
	if r.Old, err = s.objects(test, test.Old); err != nil {
		return r, fmt.Errorf("old: %w", err)
	}
	if len(test.Patch) > 0 {
		if len(r.Old) == 0 && test.Operation == verdict.Update {
			r.Old = r.Objects
		}
		if r.Objects, err = patched(r.Objects, test.Patch); err != nil {
			return r, fmt.Errorf("patch: %w", err)
		}
	}
	r.Request = &verdict.Request{Operation: test.Operation, Subresource: test.Subresource, User: test.User.Name, Groups: test.User.Groups}
	r.Request.ServerSide = test.ServerSide
	r.Request.ForceConflicts = test.ForceConflicts
	r.Request.Pods = test.Pods
	return r, nil
}

// run sends the requests of a test, one for each object.
func (s *Suite) run(ctx context.Context, checker *verdict.Checker, coverage *Coverage, test *Test) ([]*objectResult, error) {
	r, err := s.Requests(test)
	if err != nil {
		return nil, err
	}
	var verdicts []*verdict.Verdict
	defer func() { test.secrets = *test.secretsOf(r, verdicts) }() // errors may quote values, too
	for _, document := range r.Old {
		restore, err := checker.Replace(document.Object)
		if err != nil {
			return nil, fmt.Errorf("old: %w", err)
		}
		defer restore()
	}
	policies := checker.Server().Policies()
	// A test of a mutating policy needs only the first phase of admission.
	mutatingOnly := test.Policy != "" && !slices.ContainsFunc(policies.Policies, func(p *policyset.Policy) bool { return p.Name == test.Policy && !p.Mutating })
	var results []*objectResult
	for _, document := range r.Objects {
		v, err := checker.Check(ctx, document, r.Request)
		if err != nil {
			return nil, errors.New(fields.Replace(err.Error()))
		}
		for part := v; part != nil; part = part.Pod {
			verdicts = append(verdicts, part)
			if coverage != nil {
				coverage.add(policies, &part.Evaluated.Trace)
			}
		}
		if v.Pod != nil && !test.isAboutWorkload(v) {
			v = v.Pod
		}
		results = append(results, &objectResult{v, v.Evaluated.Trace.Matched(), v.Evaluated.Validated || mutatingOnly && v.Evaluated.Mutated})
	}
	return results, nil
}

// isAboutWorkload reports whether the test's policy matches a workload, but not its Pod.
func (t *Test) isAboutWorkload(v *verdict.Verdict) bool {
	return slices.Contains(v.Evaluated.Trace.Matched(), t.Policy) && !slices.Contains(v.Pod.Evaluated.Trace.Matched(), t.Policy)
}

// objects returns the objects of a field that holds a file name or an inline object.
func (s *Suite) objects(test *Test, field json.RawMessage) ([]*manifests.Document, error) {
	if len(field) == 0 {
		return nil, nil
	}
	var path string
	var found []*manifests.Document
	if json.Unmarshal(field, &path) != nil {
		for document, err := range manifests.Read(s.path, bytes.NewReader(field), nil) {
			if err != nil {
				return nil, err
			}
			document.Line = test.line
			found = append(found, document)
		}
		return found, nil
	}
	sources, err := manifests.Find([]string{s.relative(path)}, nil)
	if err != nil {
		return nil, err
	}
	if found, err = manifests.Collect(sources); err != nil {
		return nil, err
	}
	if len(found) == 0 {
		return nil, fmt.Errorf("%s has no objects", path)
	}
	return found, nil
}

func patched(objects []*manifests.Document, patch json.RawMessage) ([]*manifests.Document, error) {
	changed := make([]*manifests.Document, len(objects))
	for i, document := range objects {
		original, err := document.Object.MarshalJSON()
		if err != nil {
			return nil, err
		}
		merged, err := jsonpatch.MergePatch(original, patch)
		if err != nil {
			return nil, err
		}
		object := &unstructured.Unstructured{}
		if err := object.UnmarshalJSON(merged); err != nil {
			return nil, err
		}
		changed[i] = &manifests.Document{Place: document.Place, Object: object}
	}
	return changed, nil
}
