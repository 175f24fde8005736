package main

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/celgate/celgate/go/cmd/celgate/internal/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/explain"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/verdict"
)

func newExplainCommand() *cobra.Command {
	in := &inputs{}
	var output, policy string
	var full bool
	command := &cobra.Command{
		Use:   "explain [-p POLICIES] FILE...",
		Short: "Show which policies match an object, why they fail, and what they change",
		Long: `Show which policies match an object, the values of their subexpressions, and the changes they make.

Violated policies are listed first. For a long policy, only the subexpressions that decide the result are shown, unless
--full is set.

The exit status is 0 if every object has a verdict, even a denial, and 2 otherwise.`,
		Example: `  celgate explain -p policies/ web.yaml
  celgate explain -p policies/ --policy replica-limit --as alice web.yaml`,
		RunE: func(command *cobra.Command, args []string) error {
			if output != "text" && output != "json" {
				return fmt.Errorf("--output=%s must be text or json", output)
			}
			paths, err := in.resolve(command, args)
			if err != nil {
				return err
			}
			orSetting(command.Flags(), "pods", &in.request.Pods, in.config.Pods)
			r, checker, done, err := in.open(command.Context(), paths)
			if err != nil {
				return err
			}
			defer done()
			if known := checker.Server().Policies().Names(); policy != "" && !slices.Contains(known, policy) && !r.HasTargets() {
				return fmt.Errorf("--policy=%s must be one of %s", policy, strings.Join(known, ", "))
			}
			explainer := explain.New(checker.Server())
			explainer.Only, explainer.Full = policy, full || output == "json"
			summary := &verdict.Summary{}
			found := policy == ""
			for v, err := range checker.All(command.Context(), r, &in.request) {
				if err != nil {
					return err
				}
				summary.Add(v)
				found = found || slices.Contains(checker.Server().Policies().Names(), policy)
				for ; v != nil && v.Decision != verdict.Skipped; v = v.Pod {
					if err := writeExplanation(command, output, v, explainer); err != nil {
						return err
					}
				}
			}
			summary.Finish(checker, r)
			if summary.Kubernetes != kubeversion.Built {
				summary.VersionNotes = append(summary.VersionNotes, "the values of subexpressions come from the engine of "+kubeversion.Built.String())
			}
			fmt.Fprint(command.ErrOrStderr(), summary.Notes())
			switch {
			case !found && summary.Total() > 0:
				return fmt.Errorf("--policy=%s is not a known policy", policy)
			case summary.Undecided+summary.Pods.Undecided > 0:
				return exitStatus(exitUndecided)
			}
			return needObjects(summary, paths)
		},
	}
	flags := command.Flags()
	in.addFlags(flags)
	flags.BoolVar(&in.request.Pods, "pods", false, "Explain the Pods of workloads, too")
	flags.StringVar(&policy, "policy", "", "Explain only this policy")
	flags.BoolVar(&full, "full", false, "Show all policies and all subexpressions, without truncation")
	flags.StringVarP(&output, "output", "o", "text", "Output format. One of: text, json")
	return command
}

func writeExplanation(command *cobra.Command, output string, v *verdict.Verdict, explainer *explain.Explainer) error {
	explanation, err := explainer.Explain(command.Context(), &v.Evaluated)
	if err != nil {
		return err
	}
	if output == "json" {
		return json.NewEncoder(command.OutOrStdout()).Encode(struct {
			*verdict.Verdict
			*explain.Explanation
		}{v, explanation})
	}
	own := *v
	own.Pod = nil // it gets its own explanation
	r := own.Result(false)
	if !explainer.Full {
		r.Text = explain.ShortenMessage(r.Text)
	}
	_, err = fmt.Fprintf(command.OutOrStdout(), "%s  %s  %s\n%s\n%s",
		display.Printable(r.Place.String()), display.Printable(r.Title), r.Outcome, display.Lines(r.Text), explanation.Text(explainer.Full))
	return err
}
