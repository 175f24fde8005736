package main

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/celgate/celgate/go/cmd/celgate/internal/command/audit"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
)

func newAuditCommand(s *settings.Settings) *cobra.Command {
	var options audit.Options
	var all bool
	command := &cobra.Command{
		Use:   "audit [-p POLICIES]",
		Short: "Check the objects of a cluster against policies",
		Long: `Check the existing objects of a cluster against its admission policies, or against policies in files
before you deploy them. The command is read-only: it sends no write requests, not even dry runs.

An object violates a policy if a no-op update would fail. For a policy that matches only CREATE, the
object is checked as if it were created again. Violations of bindings with the action Warn or Audit
are listed too, because Deny would deny them. The changes that mutating policies would make in the
same requests are also listed. Messages and values that involve Secrets are omitted.

The exit status is 0 if no object violates an enforced policy, 1 if any does, and 2 if something
could not be checked.`,
		Example: `  celgate audit
  celgate audit -p policies/ --context staging
  celgate audit -n shop --kinds deployments.apps,pods
  celgate audit -o html >audit.html`,
		Args: cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			if all && options.Namespace != "" {
				return errors.New("--namespace and --all-namespaces are mutually exclusive")
			}
			if err := resolve(command, s, nil); err != nil {
				return err
			}
			s.UseCluster()
			return runAudit(command, s, options)
		},
	}
	flags := command.Flags()
	s.Connection.AddFlags(flags)
	s.AddConfigFlags(flags)
	s.AddBuildFlags(flags)
	s.AddOutputFlag(flags, audit.Formats...)
	flags.StringArrayVarP(&s.Policies, "policies", "p", nil,
		"File or directory with policies, bindings and params to use instead of the cluster's. Use \"cluster\" for the cluster's policies")
	flags.StringVarP(&options.Namespace, "namespace", "n", "", "Check only this namespace")
	flags.BoolVarP(&all, "all-namespaces", "A", false, "Check all namespaces and cluster-scoped objects. This is the default")
	flags.StringSliceVar(&options.Kinds, "kinds", nil, "Check only these resources, such as deployments.apps,pods")
	return command
}

func runAudit(command *cobra.Command, s *settings.Settings, options audit.Options) error {
	p := newPipeline(command, s)
	defer p.Close()
	existing, err := readLive(command, p)
	if err != nil {
		return err
	}
	result, err := audit.Run(command.Context(), existing, options, p.Progress)
	if err != nil {
		return err
	}
	if err := result.Write(command.OutOrStdout(), s.Output, colour()); err != nil {
		return fmt.Errorf("writing the report: %w", err)
	}
	for _, problem := range result.Problems {
		fmt.Fprintln(command.ErrOrStderr(), "celgate:", display.Printable(problem))
	}
	return exitIf(len(result.Problems) > 0, result.Denied > 0)
}
