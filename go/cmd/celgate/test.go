package main

import (
	"context"
	"fmt"
	"regexp"
	"runtime"

	"github.com/spf13/cobra"

	"github.com/celgate/celgate/go/cmd/celgate/internal/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/report"
	"github.com/celgate/celgate/go/cmd/celgate/internal/suite"
	"github.com/celgate/celgate/go/cmd/celgate/internal/verdict"
)

func newTestCommand() *cobra.Command {
	var cluster verdict.Cluster
	var output, only string
	var update, showCoverage bool
	command := &cobra.Command{
		Use:   "test [DIR...]",
		Short: "Test policies against expectations in " + suite.FileName,
		Long: `Run the tests in the ` + suite.FileName + ` files of the given directories, recursively. Defaults to the current directory.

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

The exit status is 0 if all tests pass, 1 if any fails, and 2 if they cannot run.`,
		Example: `  celgate test
  celgate test -p policies/ tests/
  celgate test -o junit >report.xml`,
		RunE: func(command *cobra.Command, args []string) error {
			if len(args) == 0 {
				args = []string{"."}
			}
			out, err := report.New(output, command.OutOrStdout(), colour())
			if err != nil {
				return err
			}
			results := &testResults{}
			run := &suite.Run{Cluster: cluster, Update: update, Notes: command.ErrOrStderr(), Report: func(r report.Result) error {
				if update && r.Outcome == suite.Failed {
					return nil
				}
				results.add(r.Outcome)
				return out.Add(r)
			}}
			if only != "" {
				if run.Only, err = regexp.Compile(only); err != nil {
					return fmt.Errorf("--run: %w", err)
				}
			}
			if showCoverage {
				run.Coverage = &suite.Coverage{}
			}
			if err := runSuites(command.Context(), run, args); err != nil {
				return err
			}
			if results.total() == 0 && !update {
				return fmt.Errorf("--run=%s matches no test", only)
			}
			if run.Coverage != nil {
				if err := run.Coverage.Write(command.ErrOrStderr()); err != nil {
					return err
				}
			}
			if results.VersionInfo = apiserver.DescribeVersion(); update || lacksSummary(output) {
				fmt.Fprint(command.ErrOrStderr(), results.VersionText())
			}
			if !update {
				if err := out.Close(results); err != nil {
					return err
				}
			}
			return results.status()
		},
	}
	flags := command.Flags()
	flags.StringArrayVarP(&cluster.Policies, "policies", "p", nil,
		"File or directory with policies to add to those that the tests name, or \"cluster\" to read them from the cluster")
	flags.StringArrayVarP(&cluster.With, "with", "w", nil, "File or directory with other existing objects, or \"cluster\" to read them from the cluster")
	cluster.Connection.AddFlags(flags)
	flags.StringVar(&only, "run", "", "Run only the tests whose names match this regular expression")
	flags.BoolVar(&update, "update", false, "Write the actual results into the test files as expectations, instead of comparing them")
	flags.BoolVar(&showCoverage, "coverage", false, "Print the policies and expression results that no test covers to stderr")
	flags.StringVarP(&output, "output", "o", "text", "Output format. One of: text, json, junit, sarif, github")
	return command
}

// runSuites runs the tests of directories.
func runSuites(ctx context.Context, run *suite.Run, paths []string) error {
	suites, err := suite.Find(paths)
	if err != nil {
		return err
	}
	for _, s := range suites {
		if err := run.Suite(ctx, s); err != nil {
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

func (r *testResults) status() error {
	switch {
	case r.Broken > 0:
		return exitStatus(exitUndecided)
	case r.Failed > 0:
		return exitStatus(exitDenied)
	}
	return nil
}

func (r *testResults) String() string {
	text := fmt.Sprintf("%s: %d passed, %d failed", display.Count(r.total(), "test", "tests"), r.Passed, r.Failed)
	if r.Broken > 0 {
		text += fmt.Sprintf(", %d cannot run", r.Broken)
	}
	return r.VersionText() + text
}
