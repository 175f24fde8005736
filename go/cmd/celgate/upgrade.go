package main

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/findings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/command/upgrade"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/output/report"
)

func newUpgradeCommand(s *settings.Settings) *cobra.Command {
	var options upgrade.Options
	var all bool
	command := &cobra.Command{
		Use:   "upgrade [--from VERSION] --to VERSION [-p POLICIES] [FILE...]",
		Short: "Show what changes for policies in another version of Kubernetes",
		Long: `Evaluate policies as two versions of Kubernetes do, and list what changes, with the cause and the
fix: decisions, messages, mutations, policies that no longer compile or are no longer served, and
costs that come close to a limit.

Objects come from files, directories or standard input ("-") as for check, with kustomizations,
charts and celgate.yaml, and from the test suites among them. The Pods of workloads in files are
compared, too. Policies are also tried on the typical objects of lint.

Without FILE and -p, the directory of celgate.yaml is compared. Without that file, or with -p
cluster, --context or -A, the objects come from the cluster as for audit. Nothing is written to a
cluster.

The exit status is 0 if no decision changes, 1 if any does, and 2 if that cannot be told.`,
		Example: `  celgate upgrade --to 1.37
  celgate upgrade --from 1.36 --to 1.37 policies/
  celgate upgrade --from 1.36 --to 1.37 -p policies/ manifests/ tests/
  celgate upgrade --to 1.37 -p policies/ --context staging`,
		RunE: func(command *cobra.Command, args []string) error {
			switch {
			case options.To == 0:
				return errors.New("specify the new version with --to")
			case command.Flags().Changed("from") && command.Flags().Changed("kubernetes"):
				return errors.New("--from and --kubernetes are the same flag: give only one")
			case all && s.Namespace != "":
				return errors.New("--namespace and --all-namespaces are mutually exclusive")
			}
			if err := resolveForUpgrade(command, s, args, all, &options); err != nil {
				return err
			}
			return writeChanges(command, s, options)
		},
	}
	flags := command.Flags()
	flags.Var(settings.VersionFlag(&s.Kubernetes), "from",
		"The current version, like --kubernetes. Defaults to that of celgate.yaml, the snapshot or the cluster, or the one before --to")
	flags.Var(settings.VersionFlag(&options.To), "to", "The new version, such as 1.37")
	s.AddPipelineFlags(flags)
	s.AddOutputFlag(flags, report.Formats...)
	flags.Lookup("namespace").Usage = "Namespace for objects that specify none. Of a cluster's objects, compare only those in this namespace"
	flags.BoolVarP(&all, "all-namespaces", "A", false, "Of a cluster's objects, compare all. This is the default")
	flags.StringSliceVar(&options.Kinds, "kinds", nil, "Of a cluster's objects, compare only these resources, such as deployments.apps,pods")
	flags.StringVar(&s.FailOn, "fail-on", s.FailOn, "When to exit with status 1: \"deny\" if a decision changes, \"warn\" also for other changes except messages")
	return command
}

// resolveForUpgrade completes the settings, and decides whether the objects are those of files or of the real cluster.
func resolveForUpgrade(command *cobra.Command, s *settings.Settings, paths []string, allNamespaces bool, o *upgrade.Options) error {
	hasPaths := len(paths) > 0 || command.Flags().Changed("filename")
	hasFiles := hasPaths || len(s.Policies) > 0 || s.Snapshot != ""
	namesCluster := s.IsLive() || s.Connection.IsSet() || !hasFiles && (allNamespaces || len(o.Kinds) > 0)
	o.OfCluster = !hasPaths && namesCluster
	in := settings.Invocation{Flags: command.Flags(), Paths: paths, Stdin: command.InOrStdin(), Keys: keysOf["upgrade"]}
	if o.OfCluster {
		in.Keys = keysOf["audit"] // the cluster has its own version and objects
	}
	if err := s.Resolve(in); err != nil {
		return err
	}
	if !hasFiles && !namesCluster && s.File != "" {
		s.Paths = []string{files.Relative(files.Canonical("."), s.Scope)}
	} else if !hasFiles {
		o.OfCluster = true
	}
	if !o.OfCluster && len(o.Kinds) > 0 {
		return errors.New("--kinds selects objects of a cluster, and does not work with files")
	}
	if o.OfCluster || s.Connection.IsSet() && !s.IsLive() {
		s.UseCluster()
	}
	return nil
}

func writeChanges(command *cobra.Command, s *settings.Settings, options upgrade.Options) error {
	out := newReport(command, s)
	p := newPipeline(command, s)
	changes, summary, err := upgrade.Run(command.Context(), p, options)
	p.Close()
	if err != nil {
		return err
	}
	for _, change := range changes {
		if err := out.Add(change.Result(summary.From, summary.To)); err != nil {
			return fmt.Errorf("writing the report: %w", err)
		}
	}
	if lacksSummary(s.Output) {
		fmt.Fprint(command.ErrOrStderr(), summary.Notes())
	}
	if err := out.Close(summary.ForReport()); err != nil {
		return fmt.Errorf("writing the summary: %w", err)
	}
	if summary.Decisions > 0 {
		return exit(findings.Failed)
	}
	return exitIf(summary.Unknown > 0, summary.Risks > 0 && s.FailOn == settings.FailOnWarn)
}
