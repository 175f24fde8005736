package main

import (
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/report"
	"github.com/celgate/celgate/go/cmd/celgate/internal/verdict"
)

// Exit statuses.
const (
	exitDenied    = 1
	exitUndecided = 2
)

// exitStatus is an error that only sets the exit status. The output has already been printed.
type exitStatus int

func (s exitStatus) Error() string { return fmt.Sprintf("exit status %d", int(s)) }

func newCheckCommand() *cobra.Command {
	cluster, request, objects := &verdict.Cluster{}, &verdict.Request{}, &files{}
	var output, failOn string
	var all bool
	command := &cobra.Command{
		Use:   "check [-p POLICIES] FILE...",
		Short: "Check manifests as the API server would",
		Long: `Check the objects in files, directories or standard input ("-") as kubectl apply and the API server would.

Each object is sent by kubectl's own code, and decoded, defaulted, validated and admitted by the API server's own code.
Policies, namespaces and CRDs may be in the same files.

The exit status is 0 if all objects are admitted, 1 if any is denied, and 2 if any cannot be decided.`,
		Example: `  celgate check -p policies/ web.yaml
  helm template chart | celgate check -p policies/ -
  celgate check -p policies/ --as alice --as-group developers web.yaml
  celgate check -p policies/ --old before.yaml after.yaml
  celgate check -p cluster --server-side --force-conflicts --all manifests/
  celgate check -p policies/ -o sarif manifests/ >celgate.sarif`,
		RunE: func(command *cobra.Command, args []string) error {
			paths, err := objects.paths(args)
			if err != nil {
				return err
			}
			if failOn != "deny" && failOn != "warn" {
				return fmt.Errorf("--fail-on=%s must be deny or warn", failOn)
			}
			cluster.Stdin = command.InOrStdin()
			out, err := report.New(output, command.OutOrStdout(), colour())
			if err != nil {
				return err
			}
			summary, err := check(command, cluster, request, paths, all, out)
			if err == nil && lacksSummary(output) {
				fmt.Fprint(command.ErrOrStderr(), summary.Notes())
			}
			if err == nil && output == "text" && summary.Changed > 0 {
				_, err = fmt.Fprintf(command.OutOrStdout(), "Policies change %s. Run `celgate explain` to see the changes.\n",
					report.Count(summary.Changed, "object", "objects"))
			}
			switch {
			case err != nil:
				return err
			case summary.Undecided > 0:
				return exitStatus(exitUndecided)
			case summary.Denied > 0, summary.Warned > 0 && failOn == "warn":
				return exitStatus(exitDenied)
			}
			return nil
		},
	}
	flags := command.Flags()
	objects.addFlag(flags)
	addClusterFlags(flags, cluster)
	addRequestFlags(flags, cluster, request)
	flags.StringVarP(&output, "output", "o", "text", "Output format. One of: text, json, junit, sarif, github")
	flags.BoolVar(&all, "all", false, "List every violation of an object. The API server reports only the first denial")
	flags.StringVar(&failOn, "fail-on", "deny", "When to exit with status 1: \"deny\" if an object is denied, \"warn\" also if there are warnings")
	return command
}

// check writes the verdicts on all objects.
func check(command *cobra.Command, cluster *verdict.Cluster, request *verdict.Request, files []string, all bool, out report.Writer) (*verdict.Summary, error) {
	if err := request.Validate(); err != nil {
		return nil, err
	}
	sources, err := manifests.Find(files, cluster.Stdin)
	if err != nil {
		return nil, err
	}
	checker, err := verdict.New(command.Context(), cluster, sources)
	if err != nil {
		return nil, err
	}
	defer checker.Close()
	summary, progress := &verdict.Summary{}, report.NewProgress(command.ErrOrStderr(), stderrIsTerminal())
	defer progress.End()
	for document, err := range manifests.All(sources) {
		v, err := decide(command, checker, document, request, err)
		if err != nil {
			return nil, err
		}
		if all {
			v.ListViolations()
		}
		summary.Add(v)
		if document != nil && document.Object.GetName() != "" {
			summary.NoteObject(v)
		}
		result := v.Result()
		if result.Level != report.OK {
			progress.End()
		}
		if err := out.Add(result); err != nil {
			return nil, err
		}
		progress.Objects("checked", int64(summary.Total()), 0)
	}
	if summary.Total() == 0 {
		return nil, fmt.Errorf("no objects in %s", strings.Join(files, ", "))
	}
	progress.End()
	summary.Finish(checker, manifests.Skipped(sources))
	return summary, out.Close(summary)
}

// decide returns the verdict on a document. An unreadable document is undecided, with the read error as its message.
func decide(command *cobra.Command, checker *verdict.Checker, document *manifests.Document, request *verdict.Request, err error) (*verdict.Verdict, error) {
	if unreadable := (*manifests.Error)(nil); errors.As(err, &unreadable) {
		return &verdict.Verdict{Place: unreadable.Place, Decision: verdict.Undecided, Message: unreadable.Err.Error()}, nil
	}
	if err != nil {
		return nil, err
	}
	return checker.Check(command.Context(), document, request)
}

// lacksSummary reports whether a format has no place for a summary, whose notes then go to stderr.
func lacksSummary(output string) bool { return output == "junit" || output == "sarif" }

func stderrIsTerminal() bool { return term.IsTerminal(int(os.Stderr.Fd())) }

// colour reports whether stdout is a terminal whose user did not ask for plain text (https://no-color.org).
func colour() bool {
	return os.Getenv("NO_COLOR") == "" && term.IsTerminal(int(os.Stdout.Fd()))
}
