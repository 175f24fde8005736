package main

import (
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/celgate/celgate/go/cmd/celgate/internal/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/findings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/pipeline"
	"github.com/celgate/celgate/go/cmd/celgate/internal/report"
	"github.com/celgate/celgate/go/cmd/celgate/internal/settings"
)

func newCheckCommand(s *settings.Settings) *cobra.Command {
	command := &cobra.Command{
		Use:   "check [-p POLICIES] FILE...",
		Short: "Check manifests as the API server would",
		Long: `Check the objects in files, directories or standard input ("-") as kubectl apply and the API server would.

Each object is sent by kubectl's own code, and decoded, defaulted, validated and admitted by the API server's own code.
Policies, namespaces and CRDs may be in the same files. In directories, kustomizations are built, Helm installs charts,
the objects of Flux and Argo CD are followed, and other files are skipped.
For each workload, the Pod that its controller would create is checked, too.

Settings come from the closest celgate.yaml, which celgate init writes. Flags override them.

The summary begins with what was not checked. The exit status is 2 if any object cannot be decided, otherwise 1 if any is
denied, and otherwise 0.`,
		Example: `  celgate check --skip-unknown .
  celgate check -p policies/ --pods overlays/production
  helm template chart | celgate check -p policies/ -
  celgate check -p policies/ --as alice --as-group developers web.yaml
  celgate check -p policies/ --old before.yaml after.yaml
  celgate check -p cluster --server-side --force-conflicts --all manifests/
  celgate check -p policies/ -o sarif manifests/ >celgate.sarif`,
		RunE: func(command *cobra.Command, args []string) error {
			if err := resolveWithPaths(command, s, args); err != nil {
				return err
			}
			closeBase, err := s.OpenBase()
			if err != nil {
				return err
			}
			defer closeBase()
			return check(command, s)
		},
	}
	flags := command.Flags()
	s.AddPipelineFlags(flags)
	s.AddBaseFlag(flags)
	flags.BoolVar(&s.Full, "full", false, "With --base, also check what the change cannot affect")
	s.AddOutputFlag(flags, append(slices.Clip(report.Formats), "yaml")...)
	flags.Lookup("output").Usage += " (the objects as they would be stored)"
	flags.BoolVar(&s.All, "all", false, "List every violation of an object. The API server reports only the first denial")
	flags.BoolVar(&s.Pods, "pods", false, "Let the Pods of workloads change the exit status. Otherwise they are only reported")
	flags.BoolVar(&s.Strict, "strict", false, "Exit with status 2 if anything is not checked, unless it is excluded or has an exception")
	flags.BoolVarP(&s.Verbose, "verbose", "v", false, "List every finding, and everything that is skipped")
	flags.StringVar(&s.FailOn, "fail-on", s.FailOn, "When to exit with status 1: \"deny\" if an object is denied, \"warn\" also if there are warnings")
	return command
}

func check(command *cobra.Command, s *settings.Settings) error {
	out, err := newCheckReport(command, s)
	if err != nil {
		return err
	}
	p := newPipeline(command, s)
	defer p.Close()
	write := func(v *cluster.Verdict, _ string, _ *apiserver.Server) error {
		if v.Decision == cluster.Skipped {
			return nil
		}
		result := findings.Result(v, s)
		if result.Level != report.OK || s.Output == "yaml" || s.Output == "json" {
			p.Progress.End()
		}
		if err := out.Add(result); err != nil || s.Output != "yaml" {
			return err
		}
		return findings.WriteStored(command.OutOrStdout(), v)
	}
	summary, err := p.Check(command.Context(), pipeline.Observer{Verdict: write})
	if err != nil {
		return errors.Join(err, out.Flush())
	}
	if err := summary.NeedObjects(); err != nil {
		return err
	}
	if err := writeSummary(command, s, out, summary); err != nil {
		return fmt.Errorf("writing the summary: %w", err)
	}
	return exit(summary.Status())
}

// newCheckReport returns the writer for findings. With -o yaml, stdout has only objects.
func newCheckReport(command *cobra.Command, s *settings.Settings) (report.Writer, error) {
	if s.Output == "yaml" {
		return report.New("text", command.ErrOrStderr(), false)
	}
	return newReport(command, s)
}

func writeSummary(command *cobra.Command, s *settings.Settings, out report.Writer, summary *findings.Summary) (err error) {
	if s.Output != "json" {
		for _, result := range summary.StrictResults() {
			if err := out.Add(result); err != nil {
				return err
			}
		}
	}
	if err := out.Close(summary); err != nil {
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
