package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/check/findings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/check/pipeline"
	"github.com/celgate/celgate/go/cmd/celgate/internal/check/provenance"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/command/explain"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/output/redact"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
)

// explainOptions are the flags that only explain has.
type explainOptions struct {
	policy     string
	full, tree bool
}

func newExplainCommand(s *settings.Settings) *cobra.Command {
	var options explainOptions
	command := &cobra.Command{
		Use:   "explain [-p POLICIES] FILE...",
		Short: "Show which policies match an object, why they fail, and what they change",
		Long: `Show which policies match an object, the values of their subexpressions, and the changes they make.

Violated policies are listed first. For a long policy, only the subexpressions that decide the
result are shown, unless --full is set. With --tree, it shows instead what Flux, Argo CD, Helm and
kubectl deploy from a repository.

The exit status is 0 if every object has a verdict, even a denial, and 2 otherwise.`,
		Example: `  celgate explain -p policies/ web.yaml
  celgate explain -p policies/ --policy replica-limit --as alice web.yaml
  celgate explain --tree .`,
		RunE: func(command *cobra.Command, args []string) error {
			if len(args) == 0 && !command.Flags().Changed("filename") {
				return errors.New(`specify the files or directories to check, or "-" for stdin`)
			}
			if err := resolve(command, s, args); err != nil {
				return err
			}
			closeBase, err := s.OpenBase()
			if err != nil {
				return err
			}
			defer closeBase()
			p := newPipeline(command, s)
			defer p.Close()
			if options.tree {
				return explainTree(command, p, s)
			}
			return explainAll(command, p, s, options)
		},
	}
	flags := command.Flags()
	s.AddPipelineFlags(flags)
	s.AddBaseFlag(flags)
	s.AddOutputFlag(flags, "text", "json")
	flags.BoolVar(&s.Pods, "pods", false, "Explain the Pods of workloads, too")
	flags.StringVar(&options.policy, "policy", "", "Explain only this policy")
	flags.BoolVar(&options.full, "full", false, "Show all policies and all subexpressions, without truncation")
	flags.BoolVar(&options.tree, "tree", false, "Show the deployments as a tree, with what is not checked")
	command.MarkFlagsMutuallyExclusive("tree", "policy")
	return command
}

func explainTree(command *cobra.Command, p *pipeline.Pipeline, s *settings.Settings) error {
	tree := &findings.Tree{}
	add := func(v *assessment.Verdict, d *deployment.Deployment, _ *apiserver.Server) error {
		tree.Add(v, d.Deployer)
		return nil
	}
	summary, err := p.Check(command.Context(), pipeline.Observer{Verdict: add, SkipPods: !s.Pods})
	if err != nil {
		return err
	}
	for _, route := range summary.Routes {
		tree.AddRoute(route)
	}
	if s.Output == "json" {
		err = writeJSONLine(command.OutOrStdout(), tree)
	} else {
		_, err = fmt.Fprint(command.OutOrStdout(), tree)
	}
	if err != nil {
		return fmt.Errorf("writing the tree: %w", err)
	}
	fmt.Fprint(command.ErrOrStderr(), summary.Notes())
	if summary.Status() == findings.Incomplete {
		return exit(findings.Incomplete)
	}
	return summary.NeedObjects()
}

func writeJSONLine(out io.Writer, value any) error {
	line, err := display.JSON(value)
	if err == nil {
		_, err = fmt.Fprintf(out, "%s\n", line)
	}
	return err
}

func explainAll(command *cobra.Command, p *pipeline.Pipeline, s *settings.Settings, options explainOptions) error {
	var explainer *explain.Explainer
	known := sets.New[string]()
	write := func(v *assessment.Verdict, d *deployment.Deployment, server *apiserver.Server) error {
		if explainer == nil {
			explainer = explain.New(server)
			explainer.Only = options.policy
			explainer.Full = options.full || s.Output == "json"
		}
		known.Insert(server.Policies().Names()...)
		p.Progress.End()
		leads := p.Trace(v, d)
		for ; v != nil && v.Decision != cluster.Skipped; v = v.Pod {
			if err := writeExplanation(command, s, v, leads, explainer); err != nil {
				return fmt.Errorf("explaining %s: %s", v.Object(), v.Secrets.Hide(err.Error()))
			}
			leads = provenance.Leads{Sources: leads.Sources}
		}
		return nil
	}
	summary, err := p.Check(command.Context(), pipeline.Observer{Verdict: write, NeedsServer: true, SkipPods: !s.Pods})
	if err != nil {
		return err
	}
	if summary.Kubernetes != kubeversion.Built {
		summary.VersionNotes = append(summary.VersionNotes, "the values of subexpressions come from the engine of "+kubeversion.Built.String())
	}
	fmt.Fprint(command.ErrOrStderr(), summary.Notes())
	switch {
	case options.policy != "" && !known.Has(options.policy) && summary.Total() > 0:
		return fmt.Errorf("--policy=%s must be one of %s", options.policy, cmp.Or(strings.Join(sets.List(known), ", "), "the policies, but there are none"))
	case summary.Status() == findings.Incomplete:
		return exit(findings.Incomplete)
	}
	return summary.NeedObjects()
}

// explainedVerdict is a line of JSON output.
type explainedVerdict struct {
	*findings.Details
	// Package taint has hidden its secrets.
	*explain.Explanation `redact:"public"`
}

func writeExplanation(
	command *cobra.Command, s *settings.Settings, v *assessment.Verdict, leads provenance.Leads, explainer *explain.Explainer,
) error {
	explanation, err := explainer.Explain(command.Context(), &v.Evaluated)
	if err != nil {
		return err
	}
	if s.Output == "json" {
		explained := explainedVerdict{findings.DetailsOf(v, leads, false), explanation}
		return writeJSONLine(command.OutOrStdout(), redact.Hide(explained, v.AllSecrets()).Value())
	}
	own := *v
	own.Pod = nil // it gets its own explanation
	r := findings.Result(&own, leads, s).Value()
	text := r.Text.String()
	if !explainer.Full {
		text = explain.ShortenMessage(text)
	}
	_, err = fmt.Fprintf(command.OutOrStdout(), "%s  %s  %s\n%s\n%s",
		display.Printable(r.Place.String()), display.Printable(r.Title), r.Outcome, display.Lines(text), explanation.Text(explainer.Full))
	return err
}
