package main

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/celgate/celgate/go/cmd/celgate/internal/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/report"
	"github.com/celgate/celgate/go/cmd/celgate/internal/upgrade"
	"github.com/celgate/celgate/go/cmd/celgate/internal/upgrade/sides"
)

// newUpgradeCommand takes the flag --kubernetes, of which --from is another name.
func newUpgradeCommand(from *versionFlag) *cobra.Command {
	var options upgradeOptions
	in := &inputs{}
	var to versionFlag
	var output, failOn string
	var all bool
	command := &cobra.Command{
		Use:   "upgrade [--from VERSION] --to VERSION [-p POLICIES] [FILE...]",
		Short: "Show what changes for policies in another version of Kubernetes",
		Long: `Evaluate policies as two versions of Kubernetes do, and list what changes, with the cause and the fix: decisions,
messages, mutations, policies that no longer compile or are no longer served, and costs that come close to a limit.

Objects come from files, directories or standard input ("-") as for check, with kustomizations, charts and celgate.yaml,
and from the test suites among them. Without FILE they come from the cluster as for audit, unless only files are named
with -p. The Pods of workloads in files are compared, too. Policies are also tried on the typical objects of lint.
Nothing is written to a cluster.

The exit status is 0 if no decision changes, 1 if any does, and 2 if that cannot be told.`,
		Example: `  celgate upgrade --to 1.37
  celgate upgrade --from 1.36 --to 1.37 policies/
  celgate upgrade --from 1.36 --to 1.37 -p policies/ manifests/ tests/
  celgate upgrade --to 1.37 -p policies/ --context staging`,
		RunE: func(command *cobra.Command, args []string) error {
			switch {
			case to.minor == 0:
				return errors.New("specify the new version with --to")
			case command.Flags().Changed("from") && command.Flags().Changed("kubernetes"):
				return errors.New("--from and --kubernetes are the same flag: give only one")
			case all && in.cluster.Namespace != "":
				return errors.New("--namespace and --all-namespaces are mutually exclusive")
			case failOn != "deny" && failOn != "warn":
				return fmt.Errorf("--fail-on=%s must be deny or warn", failOn)
			}
			var err error
			in.cluster.Stdin = command.InOrStdin()
			if len(in.files.flag)+len(args)+len(in.configFile)+len(in.exclude) > 0 {
				if options.Paths, err = in.resolve(command, args); err != nil {
					return err
				}
			}
			in.request.Pods = true
			options.To = to.minor
			options.Cluster = in.cluster
			options.Request = in.request
			summary, err := writeChanges(command, &options, output)
			switch {
			case err != nil:
				return err
			case summary.Decisions > 0:
				return exitStatus(exitDenied)
			case summary.Unknown > 0:
				return exitStatus(exitUndecided)
			case summary.Risks > 0 && failOn == "warn":
				return exitStatus(exitDenied)
			}
			return nil
		},
	}
	flags := command.Flags()
	flags.Var(from, "from", "The current version, like --kubernetes. Defaults to that of celgate.yaml, the snapshot or the cluster, or the one before --to")
	flags.Var(&to, "to", "The new version, such as 1.37")
	in.addFlags(flags)
	flags.Lookup("namespace").Usage = "Namespace for objects that specify none. Of a cluster's objects, compare only those in this namespace"
	flags.BoolVarP(&all, "all-namespaces", "A", false, "Of a cluster's objects, compare all. This is the default")
	flags.StringSliceVar(&options.Kinds, "kinds", nil, "Of a cluster's objects, compare only these resources, such as deployments.apps,pods")
	flags.StringVarP(&output, "output", "o", "text", "Output format. One of: text, json, junit, sarif, github")
	flags.StringVar(&failOn, "fail-on", "deny", "When to exit with status 1: \"deny\" if a decision changes, \"warn\" also for other changes except messages")
	return command
}

func writeChanges(command *cobra.Command, options *upgradeOptions, output string) (*upgrade.Summary, error) {
	if err := options.Request.Validate(); err != nil {
		return nil, err
	}
	out, err := report.New(output, command.OutOrStdout(), colour())
	if err != nil {
		return nil, err
	}
	changes, summary, err := runUpgrade(command.Context(), *options, display.NewProgress(command.ErrOrStderr(), stderrIsTerminal()))
	if err != nil {
		return nil, err
	}
	for _, change := range changes {
		if err := out.Add(change.Result(summary.From, summary.To)); err != nil {
			return nil, err
		}
	}
	if lacksSummary(output) {
		fmt.Fprint(command.ErrOrStderr(), summary.Notes())
	}
	return summary, out.Close(summary)
}

// newSideCommand returns the command that upgrade starts for the new version.
func newSideCommand() *cobra.Command {
	return &cobra.Command{Use: sides.Command, Hidden: true, RunE: func(command *cobra.Command, _ []string) error {
		return sides.Serve(command.Context(), command.InOrStdin(), command.OutOrStdout())
	}}
}
