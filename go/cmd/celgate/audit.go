package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/celgate/celgate/go/cmd/celgate/internal/audit"
	"github.com/celgate/celgate/go/cmd/celgate/internal/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/live"
)

func newAuditCommand() *cobra.Command {
	var connection live.Options
	var options audit.Options
	var output string
	var all bool
	command := &cobra.Command{
		Use:   "audit [-p POLICIES]",
		Short: "Check the objects of a cluster against policies",
		Long: `Check the existing objects of a cluster against its admission policies, or against policies in files before you
deploy them. The command is read-only: it sends no write requests, not even dry runs.

An object violates a policy if a no-op update would fail. For a policy that matches only CREATE, the object is checked
as if it were created again. Violations of bindings with the action Warn or Audit are listed too, because Deny would
deny them. The changes that mutating policies would make in the same requests are also listed. Messages and values that
involve Secrets are omitted.

The exit status is 0 if no object violates an enforced policy, 1 if any does, and 2 if something could not be checked.`,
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
				return errors.New("--namespace and --all-namespaces are mutually exclusive")
			}
			cluster, err := live.Connect(connection)
			if err != nil {
				return err
			}
			stderr := command.ErrOrStderr()
			fmt.Fprintf(stderr, "Reading cluster %s. Access is read-only.\n", display.Printable(cluster.Name))
			result, err := audit.Run(command.Context(), cluster, options, display.NewProgress(stderr, stderrIsTerminal()))
			if err != nil {
				return err
			}
			if err := result.Write(command.OutOrStdout(), output, colour()); err != nil {
				return err
			}
			for _, problem := range result.Problems {
				fmt.Fprintln(stderr, "celgate:", display.Printable(problem))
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
	flags.StringArrayVarP(&options.Policies, "policies", "p", nil,
		"File or directory with policies, bindings and params to use instead of the cluster's. Use \"cluster\" for the cluster's policies")
	flags.StringVarP(&options.Namespace, "namespace", "n", "", "Check only this namespace")
	flags.BoolVarP(&all, "all-namespaces", "A", false, "Check all namespaces and cluster-scoped objects. This is the default")
	flags.StringSliceVar(&options.Kinds, "kinds", nil, "Check only these resources, such as deployments.apps,pods")
	flags.StringVarP(&output, "output", "o", "text", "Output format. One of: text, json, html")
	return command
}
