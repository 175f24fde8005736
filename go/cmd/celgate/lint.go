package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/celgate/celgate/go/cmd/celgate/internal/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/lint"
	"github.com/celgate/celgate/go/cmd/celgate/internal/report"
)

func newLintCommand() *cobra.Command {
	options := &lint.Options{}
	var output string
	command := &cobra.Command{
		Use:   "lint [POLICIES...]",
		Short: "Find policy mistakes that the API server accepts",
		Long: `Find mistakes that the API server accepts in ValidatingAdmissionPolicies, MutatingAdmissionPolicies and their bindings.
Input is read from files, directories or standard input ("-"), and defaults to the current directory.

` + rules() + `
Referenced policies and params are looked up in all files. If you supply any object of a kind, supply all of them.

The exit status is 0 without findings, 1 with findings, and 2 if something cannot be read or a policy is invalid.`,
		Example: `  celgate lint policies/
  helm template chart | celgate lint -
  celgate lint policies/ -w definitions/ --ignore ` + lint.Finalizer + `
  celgate lint policies/ -o sarif >celgate.sarif`,
		RunE: func(command *cobra.Command, args []string) error {
			for _, name := range options.Ignore {
				if !lint.IsRule(name) {
					return fmt.Errorf("--ignore=%s is not a known rule", name)
				}
			}
			if options.Policies = args; len(args) == 0 {
				options.Policies = []string{"."}
			}
			options.Stdin = command.InOrStdin()
			out, err := report.New(output, command.OutOrStdout(), colour())
			if err != nil {
				return err
			}
			return writeFindings(command, options, out, output)
		},
	}
	flags := command.Flags()
	flags.StringArrayVarP(&options.With, "with", "w", nil,
		"File or directory with other existing objects, such as params, CRDs and policies that are not linted")
	flags.StringArrayVar(&options.Ignore, "ignore", nil, "Rule to skip. Can be repeated")
	flags.StringVarP(&output, "output", "o", "text", "Output format. One of: text, json, junit, sarif, github")
	return command
}

// writeFindings writes the report. Human-readable output combines identical findings.
func writeFindings(command *cobra.Command, options *lint.Options, out report.Writer, output string) error {
	findings, checked, err := lint.Run(command.Context(), options)
	if err != nil {
		return err
	}
	written, invalid := findings, 0
	if output == "text" {
		written = lint.Combine(findings)
	}
	for _, finding := range written {
		if finding.Rule == lint.Invalid {
			invalid++
		}
		if err := out.Add(result(&finding)); err != nil {
			return err
		}
	}
	if checked == 0 && invalid == 0 {
		return fmt.Errorf("no policies or bindings in %s", strings.Join(options.Policies, ", "))
	}
	results := &lintResults{checked, len(findings), apiserver.DescribeVersion()}
	if results.Kubernetes != kubeversion.Built {
		results.VersionNotes = append(results.VersionNotes, "the failing part of an expression is located by the engine of "+kubeversion.Built.String())
	}
	if lacksSummary(output) {
		fmt.Fprint(command.ErrOrStderr(), results.VersionText())
	}
	if err := out.Close(results); err != nil {
		return err
	}
	switch {
	case invalid > 0:
		return exitStatus(exitUndecided)
	case len(findings) > 0:
		return exitStatus(exitDenied)
	}
	return nil
}

// lintResults counts findings.
type lintResults struct {
	Checked  int `json:"checked"`
	Findings int `json:"findings"`
	apiserver.VersionInfo
}

func (r *lintResults) String() string {
	return r.VersionText() + display.Count(r.Checked, "policy or binding", "policies and bindings") + ": " + display.Count(r.Findings, "finding", "findings")
}

func result(finding *lint.Finding) report.Result {
	title := strings.TrimSpace(finding.Kind + " " + finding.Name)
	if title == "" {
		title = "document"
	}
	text := finding.Effect
	if finding.Advice != "" {
		text += "\n" + finding.Advice
	}
	return report.Result{
		Place: finding.Place, Level: report.Error, Title: title, Outcome: finding.Rule, Rule: finding.Rule,
		RuleDescription: lint.Describe(finding.Rule), Text: text, Details: finding,
	}
}

// rules lists the rules for --help.
func rules() string {
	var list strings.Builder
	for _, rule := range lint.Rules {
		fmt.Fprintf(&list, "  %-27s %s\n", rule.Name, rule.Summary)
	}
	return list.String()
}
