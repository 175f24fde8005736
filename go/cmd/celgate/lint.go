package main

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/kubectl/pkg/util/term"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/command/lint"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/helm"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/live"
	"github.com/celgate/celgate/go/cmd/celgate/internal/output/redact"
	"github.com/celgate/celgate/go/cmd/celgate/internal/output/report"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

func newLintCommand(s *settings.Settings) *cobra.Command {
	options := &lint.Options{}
	command := &cobra.Command{
		Use:   "lint [POLICIES...]",
		Short: "Find policy mistakes that the API server accepts",
		Long: `Find mistakes that the API server accepts in ValidatingAdmissionPolicies, MutatingAdmissionPolicies
and their bindings. Input is read from files, directories or standard input ("-"), and defaults to
the current directory. Charts are rendered, and the exclusions of celgate.yaml apply.

` + rules() + `
Referenced policies and params are looked up in all files. If you supply any object of a kind,
supply all of them.

The exit status is 0 without findings, 1 with findings, and 2 if something cannot be read or a
policy is invalid.`,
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
			if err := resolveForPolicies(command, s, args); err != nil {
				return err
			}
			if err := findLintSources(command, s, options); err != nil {
				return err
			}
			return writeFindings(command, s, options)
		},
	}
	flags := command.Flags()
	flags.StringArrayVarP(&s.With, "with", "w", nil,
		"File or directory with other existing objects, such as params, CRDs and policies that are not linted")
	flags.StringArrayVar(&options.Ignore, "ignore", nil, "Rule to skip. Can be repeated")
	s.AddConfigFlags(flags)
	s.AddOutputFlag(flags, report.Formats...)
	return command
}

// findLintSources sets the files of options. Charts are rendered, and other files are taken as they are.
func findLintSources(command *cobra.Command, s *settings.Settings, options *lint.Options) error {
	linted, err := repository.Scan(s.Files, s.Paths, repository.Options{NoIgnore: true, Markers: []string{helm.ChartFile}})
	if err != nil {
		return err
	}
	skipped := linted.Account().Skipped
	for _, file := range linted.Unclaimed() {
		if isExcludedFromLint(s, file.Name) {
			linted.Claim(file, repository.Excluded)
		}
	}
	all := linted.Sources(s.Variables)
	options.Rendered = slices.DeleteFunc(renderCharts(command, s, linted), func(d *manifests.Document) bool { return isExcludedFromLint(s, d.File) })
	outsideCharts := lists.Index(linted.Sources(nil), func(source manifests.Source) string { return source.Name })
	options.Policies = lists.Filter(all, func(source manifests.Source) bool { // a chart may keep its policies in files/
		path := "/" + filepath.ToSlash(source.Name)
		return outsideCharts[source.Name] != nil || strings.Contains(path, "/files/") && !strings.Contains(path, "/templates/")
	})
	skipped = slices.DeleteFunc(skipped, func(f repository.SkippedFile) bool { return isExcludedFromLint(s, f.File) })
	warn(command, repository.Account{Skipped: skipped}.Unread()...)
	if s.IsFromFile("with") {
		options.CRDs = configuredCRDs(command, s)
		return nil
	}
	others, err := repository.Scan(s.Files, s.With, repository.Options{NoIgnore: true})
	if err != nil {
		return err
	}
	options.With = others.Sources(s.Variables)
	warn(command, others.Account().Unread()...)
	return nil
}

// isExcludedFromLint ignores the exclusion of a path that the user has named, or has listed under the key `policies`.
func isExcludedFromLint(s *settings.Settings, name string) bool {
	return s.Exclude.Match(name) && !slices.ContainsFunc(slices.Concat(s.Paths, s.Policies), func(path string) bool {
		return s.Exclude.Match(path) && files.Within(files.Canonical(path), files.Canonical(name))
	})
}

// renderCharts claims the files of the local charts, and returns the objects of all their releases. Many charts need a
// download or values, and few have policies, so a failure is only a warning.
func renderCharts(command *cobra.Command, s *settings.Settings, linted *repository.Repository) (objects []*manifests.Document) {
	p := newPipeline(command, s)
	defer p.Close()
	one := *s
	one.Snapshot = ""
	one.With = nil
	releases := helm.Releases(&deployer.Workspace{Settings: s, Repository: linted, Existing: true})
	for _, path := range slices.Compact(lists.Map(releases, func(release settings.Chart) string { return release.Path })) {
		one.Policies = []string{path}
		if rendered, err := p.ReadExisting(command.Context(), &one); err != nil {
			warn(command, "the templates of "+path+" are not linted: "+err.Error())
		} else {
			objects = append(objects, rendered.Policies...)
		}
	}
	return objects
}

// configuredCRDs takes only the CRDs from the key `with`. Lint would take its other objects for all of their kinds.
func configuredCRDs(command *cobra.Command, s *settings.Settings) []*manifests.Document {
	p := newPipeline(command, s)
	defer p.Close()
	offline := *s
	offline.Snapshot = ""
	offline.Policies = nil
	offline.With = slices.DeleteFunc(slices.Clone(s.With), func(path string) bool { return path == live.Path })
	existing, err := p.ReadExisting(command.Context(), &offline)
	if err != nil {
		warn(command, "the CRDs of "+s.File+" are not used: "+err.Error())
		return nil
	}
	return slices.DeleteFunc(existing.With, func(d *manifests.Document) bool { return d.Object.GetKind() != "CustomResourceDefinition" })
}

// writeFindings writes the report. Human-readable output combines identical findings.
func writeFindings(command *cobra.Command, s *settings.Settings, options *lint.Options) error {
	out := newReport(command, s)
	found, checked, err := lint.Run(command.Context(), options)
	if err != nil {
		return err
	}
	copied := secrets.Of(slices.Concat(lists.Map(options.Rendered, func(d *manifests.Document) []string { return d.Secrets })...))
	written := found
	invalid := 0
	if s.Output == "text" {
		written = lint.Combine(found)
	}
	for _, finding := range written {
		if finding.Rule == lint.Invalid {
			invalid++
		}
		if err := out.Add(redact.Hide(result(&finding), copied)); err != nil {
			return err
		}
	}
	if checked == 0 && invalid == 0 {
		return fmt.Errorf("no policies or bindings in %s", strings.Join(s.Paths, ", "))
	}
	results := &lintResults{checked, len(found), apiserver.DescribeVersion()}
	if results.Kubernetes != kubeversion.Built {
		results.VersionNotes = append(results.VersionNotes, "the failing part of an expression is located by the engine of "+kubeversion.Built.String())
	}
	if lacksSummary(s.Output) {
		fmt.Fprint(command.ErrOrStderr(), results.VersionText())
	}
	if err := out.Close(report.Counts(results)); err != nil {
		return err
	}
	return exitIf(invalid > 0, len(found) > 0)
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
	title := cmp.Or(strings.TrimSpace(finding.Kind+" "+finding.Name), "document")
	return report.Result{
		Place: finding.Place, Level: report.Error, Title: title, Outcome: finding.Rule, Rule: finding.Rule,
		RuleDescription: lint.Describe(finding.Rule), Text: report.Say(finding.Effect, finding.Advice), Details: finding,
	}
}

// rules lists the rules for --help.
func rules() string {
	const indent = 30
	var list strings.Builder
	for _, rule := range lint.Rules {
		var summary strings.Builder
		fmt.Fprint(term.NewWordWrapWriter(&summary, helpWidth-indent), rule.Summary)
		fmt.Fprintf(&list, "%-*s%s\n", indent, "  "+rule.Name, strings.ReplaceAll(summary.String(), "\n", "\n"+strings.Repeat(" ", indent)))
	}
	return list.String()
}
