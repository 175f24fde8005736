package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/celgate/celgate/go/cmd/celgate/internal/audit"
	"github.com/celgate/celgate/go/cmd/celgate/internal/live"
	"github.com/celgate/celgate/go/cmd/celgate/internal/report"
)

func newAuditCommand() *cobra.Command {
	var connection live.Options
	var options audit.Options
	var output string
	var all bool
	command := &cobra.Command{
		Use:   "audit [-p POLICIES]",
		Short: "Check the objects of a cluster against policies",
		Long: `Checks the objects that exist in a cluster against its admission policies, or against those in files before they
are deployed. It only reads: no request changes the cluster, and none is a dry run.

An object violates a policy if an update that changes nothing would fail. If the policy matches only the creation of
objects, it is whether the object could be created again. Objects are listed even if the action of a binding is Warn or
Audit, as Deny would deny them. What mutating policies would change in the same requests is listed, too. Messages and
values about Secrets are left out.

The exit status is 0 if no object violates a policy that denies, 1 if one does, and 2 if something could not be checked.`,
		Example: `  celgate audit
  celgate audit -p policies/ --context staging
  celgate audit -n shop --kinds deployments.apps,pods
  celgate audit -o html >audit.html`,
		Args: cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			if !slices.Contains(audit.Formats, output) {
				return fmt.Errorf("--output=%s must be one of %s", output, strings.Join(audit.Formats, ", "))
			}
			if all && options.Namespace != "" {
				return errors.New("--namespace and --all-namespaces exclude each other")
			}
			cluster, err := live.Connect(connection)
			if err != nil {
				return err
			}
			stderr := command.ErrOrStderr()
			fmt.Fprintf(stderr, "Reading cluster %s. Nothing is written to it.\n", report.Printable(cluster.Name))
			result, err := audit.Run(command.Context(), cluster, options, report.NewProgress(stderr, stderrIsTerminal()))
			if err != nil {
				return err
			}
			if err := result.Write(command.OutOrStdout(), output, colour()); err != nil {
				return err
			}
			for _, problem := range result.Problems {
				fmt.Fprintln(stderr, "celgate:", report.Printable(problem))
			}
			switch {
			case len(result.Problems) > 0:
				return exitStatus(exitUndecided)
			case result.Denied > 0:
				return exitStatus(exitDenied)
			}
			return nil
		},
	}
	flags := command.Flags()
	connection.AddFlags(flags)
	flags.StringArrayVarP(&options.Policies, "policies", "p", nil, "file or folder with policies, bindings and params, in place of the cluster's policies, or \"cluster\" for those")
	flags.StringVarP(&options.Namespace, "namespace", "n", "", "check only this namespace")
	flags.BoolVarP(&all, "all-namespaces", "A", false, "check all namespaces and the objects without one, which is the default")
	flags.StringSliceVar(&options.Kinds, "kinds", nil, "check only these resources, such as deployments.apps,pods")
	flags.StringVarP(&output, "output", "o", "text", "format: text, json or html")
	return command
}
