package main

import (
	"fmt"
	"os"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/findings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/check/pipeline"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/snapshot"
	"github.com/celgate/celgate/go/cmd/celgate/internal/output/report"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/debuglog"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
)

// exitStatus is an error that only sets the exit status. The output has already been printed.
type exitStatus findings.Status

func (s exitStatus) Error() string { return fmt.Sprintf("exit status %d", int(s)) }

// exit returns the result of a subcommand that ends with a status.
func exit(status findings.Status) error {
	if status == findings.Passed {
		return nil
	}
	return exitStatus(status)
}

// exitIf is like exit for a subcommand that counts its results. An incomplete result takes precedence.
func exitIf(isIncomplete, hasFailed bool) error {
	switch {
	case isIncomplete:
		return exit(findings.Incomplete)
	case hasFailed:
		return exit(findings.Failed)
	}
	return nil
}

// keysOf has the keys of celgate.yaml that each subcommand uses.
var keysOf = map[string][]string{
	"check":   settings.KeysExcept(),
	"explain": settings.KeysExcept("failOn", "strict", "exceptions"),
	"upgrade": settings.KeysExcept("failOn", "strict", "exceptions", "pods"),
	// Policies and test data are often excluded from check, so exclude is not for test, and policies overrides it for lint.
	"test": append([]string{"kubernetes", "policies", "with", "snapshot", "crds", "complete", "namespace", "skipUnknown", "skipKinds"}, settings.BuildKeys...),
	"lint": append([]string{"kubernetes", "policies", "with", "snapshot", "exclude"}, settings.BuildKeys...),
	"pull": append([]string{"kubernetes", "policies", "with", "snapshot", "crds", "namespace", "exclude", "clusters", "checkout", "flux", "argoCD"}, settings.BuildKeys...),
	// These two are about a real cluster, so they take its version.
	"audit":    settings.BuildKeys,
	"snapshot": append([]string{"policies", "snapshot"}, settings.BuildKeys...),
}

// resolve completes the settings of a subcommand.
func resolve(command *cobra.Command, s *settings.Settings, paths []string) error {
	return s.Resolve(settings.Invocation{Flags: command.Flags(), Paths: paths, Stdin: command.InOrStdin(), Keys: keysOf[command.Name()]})
}

// resolveForPolicies is like resolve, for the subcommands that are about policies. They default to the working directory,
// and take the version of the snapshot even if they use none of its objects.
func resolveForPolicies(command *cobra.Command, s *settings.Settings, paths []string) error {
	if len(paths) == 0 {
		paths = []string{"."}
	}
	if err := resolve(command, s, paths); err != nil || s.Snapshot == "" {
		return err
	}
	saved, err := snapshot.Read(s.Files, s.Snapshot)
	if err != nil {
		warn(command, "the version of the snapshot is not used: "+err.Error())
		return nil
	}
	_, err = saved.FollowVersion()
	return err
}

func newPipeline(command *cobra.Command, s *settings.Settings) *pipeline.Pipeline {
	updatesLine := term.IsTerminal(int(os.Stderr.Fd())) && !debuglog.IsEnabled() // the log would continue the line of progress
	return pipeline.New(s, display.NewProgress(command.ErrOrStderr(), updatesLine))
}

func newReport(command *cobra.Command, s *settings.Settings) report.Writer {
	return report.New(s.Output, command.OutOrStdout(), colour())
}

func warn(command *cobra.Command, warnings ...string) {
	for _, warning := range warnings {
		fmt.Fprintf(command.ErrOrStderr(), "Warning: %s.\n", display.Printable(warning))
	}
}

// lacksSummary reports whether a format has no place for a summary, whose notes then go to stderr.
func lacksSummary(output string) bool { return output == "junit" || output == "sarif" }

// colour reports whether stdout is a terminal whose user did not ask for plain text (https://no-color.org).
func colour() bool {
	return os.Getenv("NO_COLOR") == "" && term.IsTerminal(int(os.Stdout.Fd()))
}

// readLive connects to the real cluster, and reads the policies in files.
func readLive(command *cobra.Command, p *pipeline.Pipeline) (cluster.Description, error) {
	existing, err := p.ReadExisting(command.Context(), p.Settings)
	if err != nil {
		return cluster.Description{}, err
	}
	fmt.Fprintf(command.ErrOrStderr(), "Reading cluster %s. Access is read-only.\n", display.Printable(existing.Connected.Name))
	existing.Warnings = append(existing.Warnings, repository.Account{Skipped: existing.Skipped}.Unread()...)
	return existing.Description, nil
}
