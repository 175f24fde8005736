package main

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/check/findings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/check/pipeline"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/output/report"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

func newCheckCommand(s *settings.Settings) *cobra.Command {
	command := &cobra.Command{
		Use:   "check [-p POLICIES] [FILE...]",
		Short: "Check manifests as the API server would",
		Long: `Check the objects in files, directories or standard input ("-") as kubectl apply and the API server
would. Defaults to the current directory.

Each object is sent by kubectl's own code, and decoded, defaulted, validated and admitted by the API
server's own code. Policies, namespaces and CRDs may be in the same files. In directories,
kustomizations are built, Helm installs charts, the objects of Flux and Argo CD are followed, and
other files are skipped. For each workload, the Pod that its controller would create is checked,
too.

With --base, the files are deployed over those of a git revision. The report then lists what
changes, and the findings that the base has, too, do not count.

Settings come from the closest celgate.yaml, which celgate init writes. Flags override them.

The summary begins with what was not checked. The exit status is 2 if any object cannot be decided,
otherwise 1 if any is denied, and otherwise 0.`,
		Example: `  celgate check
  celgate check --base main
  celgate check --skip-unknown apps/
  celgate check -p policies/ --pods overlays/production
  helm template chart | celgate check -p policies/ -
  celgate check -p policies/ --as alice --as-group developers web.yaml
  celgate check -p policies/ --old before.yaml after.yaml
  celgate check -p cluster --server-side --force-conflicts --all manifests/
  celgate check -p policies/ -o sarif manifests/ >celgate.sarif`,
		RunE: func(command *cobra.Command, args []string) error {
			var markdown bytes.Buffer
			status, err := check(command, s, args, &markdown)
			if err != nil {
				markdown.Reset()
				markdown.WriteString(report.MarkdownError(err))
			}
			if err := errors.Join(err, writeMarkdown(command, s, markdown.Bytes())); err != nil {
				return err
			}
			return exit(status)
		},
	}
	flags := command.Flags()
	s.AddPipelineFlags(flags)
	s.AddBaseFlag(flags)
	flags.BoolVar(&s.Full, "full", false, "With --base, also check what the change cannot affect")
	s.AddOutputFlag(flags, append(slices.Clip(report.Formats), "markdown", "yaml")...)
	flags.Lookup("output").Usage += " (the objects as they would be stored)"
	flags.StringVar(&s.Report, "report", "", "File to which the report is also appended as Markdown, such as $GITHUB_STEP_SUMMARY")
	flags.BoolVar(&s.All, "all", false, "List every violation of an object. The API server reports only the first denial")
	flags.BoolVar(&s.Pods, "pods", false, "Let the Pods of workloads change the exit status. Otherwise they are only reported")
	flags.BoolVar(&s.Strict, "strict", false, "Exit with status 2 if anything is not checked, unless it is excluded or has an exception")
	flags.BoolVarP(&s.Verbose, "verbose", "v", false, "List every finding and change, and everything that is skipped")
	flags.StringVar(&s.FailOn, "fail-on", s.FailOn, "When to exit with status 1: \"deny\" if an object is denied, \"warn\" also if the server or celgate warns about one")
	return command
}

func check(command *cobra.Command, s *settings.Settings, paths []string, markdown io.Writer) (findings.Status, error) {
	if err := resolve(command, s, pathsToCheck(command, paths)); err != nil {
		return findings.Incomplete, err
	}
	closeBase, err := s.OpenBase()
	if err != nil {
		return findings.Incomplete, err
	}
	defer closeBase()
	out := newCheckReport(command, s, markdown)
	p := newPipeline(command, s)
	defer p.Close()
	write := func(v *assessment.Verdict, d *deployment.Deployment, _ *apiserver.Server) error {
		if !findings.IsReported(v) {
			return nil
		}
		result := findings.Result(v, p.Trace(v, d), s)
		if result.Value().Level != report.OK || s.Output == "yaml" || s.Output == "json" {
			p.Progress.End()
		}
		if err := out.Add(result); err != nil || s.Output != "yaml" {
			return err
		}
		return findings.WriteStored(command.OutOrStdout(), v)
	}
	summary, err := p.Check(command.Context(), pipeline.Observer{Verdict: write})
	if err != nil {
		return findings.Incomplete, errors.Join(err, out.Flush())
	}
	if err := summary.NeedObjects(); err != nil {
		return findings.Incomplete, err
	}
	if err := writeSummary(command, s, out, summary); err != nil {
		return findings.Incomplete, fmt.Errorf("writing the summary: %w", err)
	}
	return summary.Status(), nil
}

// pathsToCheck defaults to the working directory. A pipe on stdin may mean that "-" was forgotten, but it is neither read nor
// an error: CI runners and git hooks pass pipes that are empty, never end, or have other data.
func pathsToCheck(command *cobra.Command, paths []string) []string {
	if len(paths) > 0 || command.Flags().Changed("filename") {
		return paths
	}
	if stdin, err := os.Stdin.Stat(); err == nil && (stdin.Mode()&os.ModeNamedPipe != 0 || stdin.Size() > 0 && stdin.Mode().IsRegular()) {
		warn(command, `the current directory is checked, and standard input is not read. Specify "-" or "." to choose`)
	}
	return []string{"."}
}

// newCheckReport returns the writer for findings. With -o yaml, stdout has only objects.
func newCheckReport(command *cobra.Command, s *settings.Settings, markdown io.Writer) (out report.Writer) {
	switch s.Output {
	case "markdown":
		return report.NewMarkdown(markdown)
	case "yaml":
		out = report.New("text", command.ErrOrStderr(), false)
	default:
		out = newReport(command, s)
	}
	if s.Report == "" {
		return out
	}
	return report.Both{First: out, Second: report.NewMarkdown(markdown)}
}

// writeMarkdown serves -o markdown and --report, also if the settings could not be resolved.
func writeMarkdown(command *cobra.Command, s *settings.Settings, markdown []byte) error {
	if s.Output == "markdown" {
		if _, err := command.OutOrStdout().Write(markdown); err != nil {
			return err
		}
	}
	if s.Report == "" {
		return nil
	}
	if err := files.New(cmp.Or(s.Root, "."), cmp.Or(files.GitRoot("."), ".")).Append(s.Report, markdown); err != nil {
		return fmt.Errorf("writing the report: %w", err)
	}
	return nil
}

func writeSummary(command *cobra.Command, s *settings.Settings, out report.Writer, summary *findings.Summary) (err error) {
	mistakes := lists.Map(summary.Comparison.Mistakes, findings.Mistake.Result)
	for _, result := range append(mistakes, summary.StrictResults()...) {
		if err := out.Add(result); err != nil {
			return err
		}
	}
	if err := out.Close(summary.ForReport()); err != nil {
		return err
	}
	if lacksSummary(s.Output) {
		fmt.Fprint(command.ErrOrStderr(), summary.Notes())
	}
	if s.Output == "text" && summary.Changed > 0 {
		changed := display.Count(summary.Changed, "object", "objects")
		_, err = fmt.Fprintf(command.OutOrStdout(), "Policies change %s. Run `celgate explain` to see the changes.\n", changed)
	}
	return err
}
