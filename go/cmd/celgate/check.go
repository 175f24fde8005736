package main

import (
	"cmp"
	"fmt"
	"os"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/celgate/celgate/go/cmd/celgate/internal/display"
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

// checkOptions are the flags that only check has.
type checkOptions struct {
	output, failOn     string
	all, pods, verbose bool
}

func newCheckCommand() *cobra.Command {
	in, options := &inputs{}, &checkOptions{}
	command := &cobra.Command{
		Use:   "check [-p POLICIES] FILE...",
		Short: "Check manifests as the API server would",
		Long: `Check the objects in files, directories or standard input ("-") as kubectl apply and the API server would.

Each object is sent by kubectl's own code, and decoded, defaulted, validated and admitted by the API server's own code.
Policies, namespaces and CRDs may be in the same files. In directories, kustomizations are built, Helm charts are rendered,
and other files are skipped. For each workload, the Pod that its controller would create is checked, too.

Settings come from the closest celgate.yaml, which celgate init writes. Flags override them.

The exit status is 0 if all objects are admitted, 1 if any is denied, and 2 if any cannot be decided.`,
		Example: `  celgate check --skip-unknown .
  celgate check -p policies/ --pods overlays/production
  helm template chart | celgate check -p policies/ -
  celgate check -p policies/ --as alice --as-group developers web.yaml
  celgate check -p policies/ --old before.yaml after.yaml
  celgate check -p cluster --server-side --force-conflicts --all manifests/
  celgate check -p policies/ -o sarif manifests/ >celgate.sarif`,
		RunE: func(command *cobra.Command, args []string) error {
			paths, err := in.resolve(command, args)
			if err != nil {
				return err
			}
			orSetting(command.Flags(), "pods", &options.pods, in.config.Pods)
			orSetting(command.Flags(), "fail-on", &options.failOn, cmp.Or(in.config.FailOn, "deny"))
			if options.failOn != "deny" && options.failOn != "warn" {
				return fmt.Errorf("--fail-on=%s must be deny or warn", options.failOn)
			}
			summary, err := check(command, in, paths, options)
			if err != nil {
				return err
			}
			if lacksSummary(options.output) {
				fmt.Fprint(command.ErrOrStderr(), summary.Notes())
			}
			if options.output == "text" && summary.Changed > 0 {
				changed := display.Count(summary.Changed, "object", "objects")
				if _, err := fmt.Fprintf(command.OutOrStdout(), "Policies change %s. Run `celgate explain` to see the changes.\n", changed); err != nil {
					return err
				}
			}
			return options.status(summary)
		},
	}
	flags := command.Flags()
	in.addFlags(flags)
	flags.StringVarP(&options.output, "output", "o", "text",
		"Output format. One of: text, json, junit, sarif, github, yaml (the objects as they would be stored)")
	flags.BoolVar(&options.all, "all", false, "List every violation of an object. The API server reports only the first denial")
	flags.BoolVar(&options.pods, "pods", false, "Let the Pods of workloads change the exit status. Otherwise they are only reported")
	flags.BoolVarP(&options.verbose, "verbose", "v", false, "List all files and kinds that are skipped")
	flags.StringVar(&options.failOn, "fail-on", "deny", "When to exit with status 1: \"deny\" if an object is denied, \"warn\" also if there are warnings")
	return command
}

func (o *checkOptions) status(summary *verdict.Summary) error {
	var pods verdict.PodCounts
	if o.pods {
		pods = summary.Pods
	}
	switch {
	case summary.Undecided+pods.Undecided > 0:
		return exitStatus(exitUndecided)
	case summary.Denied+pods.Denied > 0, summary.Warned+pods.Warned > 0 && o.failOn == "warn":
		return exitStatus(exitDenied)
	}
	return nil
}

// newWriter returns the writer for findings. With -o yaml, stdout has only objects.
func (o *checkOptions) newWriter(command *cobra.Command) (report.Writer, error) {
	if o.output == "yaml" {
		return report.New("text", command.ErrOrStderr(), false)
	}
	out, err := report.New(o.output, command.OutOrStdout(), colour())
	if err != nil {
		return nil, fmt.Errorf("%w, yaml", err)
	}
	return out, nil
}

// check writes the verdicts on all objects.
func check(command *cobra.Command, in *inputs, paths []string, options *checkOptions) (*verdict.Summary, error) {
	out, err := options.newWriter(command)
	if err != nil {
		return nil, err
	}
	progress := display.NewProgress(command.ErrOrStderr(), stderrIsTerminal())
	defer progress.End()
	progress.Say("reading files and policies")
	r, checker, done, err := in.open(command.Context(), paths)
	if err != nil {
		return nil, err
	}
	defer done()
	summary := &verdict.Summary{PodsCount: options.pods, Verbose: options.verbose}
	in.request.Pods, in.request.Exceptions = true, in.config.Exceptions
	for v, err := range checker.All(command.Context(), r, &in.request) {
		if err != nil {
			return nil, err
		}
		if options.all {
			v.ListViolations()
		}
		summary.Add(v)
		summary.NoteObject(v)
		if err := options.write(command, out, v, progress); err != nil {
			return nil, err
		}
		progress.Objects("checking "+cmp.Or(v.Target, "files"), int64(summary.Total()), 0)
	}
	progress.End()
	summary.Finish(checker, r)
	if err := needObjects(summary, paths); err != nil {
		return nil, err
	}
	summary.Warnings = append(summary.Warnings, in.config.Exceptions.Warnings()...)
	return summary, out.Close(summary)
}

func (o *checkOptions) write(command *cobra.Command, out report.Writer, v *verdict.Verdict, progress *display.Progress) error {
	if v.Decision == verdict.Skipped {
		return nil
	}
	result := v.Result(o.pods)
	if result.Level != report.OK || o.output == "yaml" || o.output == "json" {
		progress.End()
	}
	if err := out.Add(result); err != nil || o.output != "yaml" {
		return err
	}
	return v.WriteStored(command.OutOrStdout())
}

// lacksSummary reports whether a format has no place for a summary, whose notes then go to stderr.
func lacksSummary(output string) bool { return output == "junit" || output == "sarif" }

func stderrIsTerminal() bool { return term.IsTerminal(int(os.Stderr.Fd())) }

// colour reports whether stdout is a terminal whose user did not ask for plain text (https://no-color.org).
func colour() bool {
	return os.Getenv("NO_COLOR") == "" && term.IsTerminal(int(os.Stdout.Fd()))
}
