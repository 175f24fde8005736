package main

import (
	"fmt"
	"path/filepath"
	"regexp"
	"runtime"

	"github.com/spf13/cobra"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/command/suite"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/output/redact"
	"github.com/celgate/celgate/go/cmd/celgate/internal/output/report"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
)

func newTestCommand(s *settings.Settings) *cobra.Command {
	run := &suite.Run{}
	var only string
	var showCoverage bool
	command := &cobra.Command{
		Use:   "test [DIR...]",
		Short: "Test policies against expectations in " + suite.FileName,
		Long: `Run the tests in the ` + suite.FileName + ` files of the given directories, recursively. Defaults to the
current directory.

  policies: [policies/]
  with: [cluster.yaml]                 # namespaces, params, roles
  tests:
  - name: too many replicas
    object: web.yaml                   # a file name or an inline object
    patch: {spec: {replicas: 10}}
    user: {name: alice, groups: [developers]}
    expect: denied                     # or allowed, warned, audited, unmatched
    message: too many replicas
  - name: a default team
    object: web.yaml
    result: {metadata: {labels: {team: shop}}}   # expected fields after mutation
  - name: the Pod of a Deployment
    object: web.yaml
    pods: true                         # the expectation is about the Pod
    stored: expected/pod.yaml          # the whole object, exactly; --update writes it

The version of Kubernetes comes from celgate.yaml. So do the policies and the other objects, for a
suite that names none.

The exit status is 0 if all tests pass, 1 if any fails, and 2 if they cannot run.`,
		Example: `  celgate test
  celgate test -p policies/ tests/
  celgate test -o junit >report.xml`,
		RunE: func(command *cobra.Command, args []string) (err error) {
			if run.Only, err = regexp.Compile(only); err != nil {
				return fmt.Errorf("--run: %w", err)
			}
			if showCoverage {
				run.Coverage = suite.Coverage{}
			}
			if err := resolveForPolicies(command, s, args); err != nil {
				return err
			}
			return runTests(command, s, run)
		},
	}
	flags := command.Flags()
	s.Connection.AddFlags(flags)
	s.AddConfigFlags(flags)
	s.AddBuildFlags(flags)
	s.AddOutputFlag(flags, report.Formats...)
	flags.StringArrayVarP(&s.Policies, "policies", "p", nil,
		"File or directory with policies to add to those that the tests name, or \"cluster\" to read them from the cluster")
	flags.StringArrayVarP(&s.With, "with", "w", nil, "File or directory with other existing objects, or \"cluster\" to read them from the cluster")
	flags.StringVar(&only, "run", "", "Run only the tests whose names match this regular expression")
	flags.BoolVar(&run.Update, "update", false, "Rewrite the expectations of the tests that fail, so that they pass")
	flags.BoolVar(&showCoverage, "coverage", false, "Print the policies and expression results that no test covers to stderr")
	return command
}

func runTests(command *cobra.Command, s *settings.Settings, run *suite.Run) error {
	out := newReport(command, s)
	results := &testResults{}
	run.Notes = command.ErrOrStderr()
	run.Report = func(r redact.Safe[report.Result]) error {
		if run.Update && r.Value().Outcome == suite.Failed {
			return nil
		}
		results.add(r.Value().Outcome)
		return out.Add(r)
	}
	if err := runSuites(command, s, run); err != nil {
		return err
	}
	if results.total() == 0 && !run.Update {
		return fmt.Errorf("--run=%s matches no test", run.Only)
	}
	if run.Coverage != nil {
		if err := run.Coverage.Write(command.ErrOrStderr()); err != nil {
			return fmt.Errorf("writing the coverage: %w", err)
		}
	}
	results.VersionInfo = apiserver.DescribeVersion()
	if run.Update || lacksSummary(s.Output) {
		fmt.Fprint(command.ErrOrStderr(), results.VersionText())
	}
	if !run.Update {
		if err := out.Close(report.Counts(results)); err != nil {
			return fmt.Errorf("writing the summary: %w", err)
		}
	}
	return exitIf(results.Broken > 0, results.Failed > 0)
}

func runSuites(command *cobra.Command, s *settings.Settings, run *suite.Run) error {
	suites, warnings, err := suite.Find(s.Files, s.Paths)
	if err != nil {
		return err
	}
	warn(command, warnings...)
	run.Pipeline = newPipeline(command, s)
	defer run.Pipeline.Close()
	for _, path := range suites {
		if closest := settings.Find(filepath.Dir(path)); closest != "" && s.UsesConfig() && !s.HasNamedConfig() && !files.Same(closest, s.File) {
			warn(command, fmt.Sprintf("%s does not use %s, as only the settings at or above the first path apply", path, closest))
		}
		if err := run.Suite(command.Context(), path); err != nil {
			return err
		}
		runtime.GC() // frees the suite's policies in the core, whose memory the collector does not count
	}
	return nil
}

// testResults counts tests.
type testResults struct {
	Passed int `json:"passed"`
	Failed int `json:"failed"`
	// Broken counts the tests and suites that cannot run.
	Broken int `json:"broken"`
	apiserver.VersionInfo
}

func (r *testResults) add(outcome string) {
	switch outcome {
	case suite.Passed:
		r.Passed++
	case suite.Failed:
		r.Failed++
	default:
		r.Broken++
	}
}

func (r *testResults) total() int { return r.Passed + r.Failed + r.Broken }

func (r *testResults) String() string {
	text := fmt.Sprintf("%s: %d passed, %d failed", display.Count(r.total(), "test", "tests"), r.Passed, r.Failed)
	if r.Broken > 0 {
		text += fmt.Sprintf(", %d cannot run", r.Broken)
	}
	return r.VersionText() + text
}
