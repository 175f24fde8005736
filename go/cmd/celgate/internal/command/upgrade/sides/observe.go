package sides

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/objectdiff"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
	"github.com/celgate/celgate/go/internal/trace"
)

// observe converts a response. It hides the values of Secrets.
func observe(server *apiserver.Server, v *cluster.Response) (o *Observation, err error) {
	o = &Observation{
		Kind: v.Kind, Decision: v.Decision,
		Message: v.Secrets.Hide(v.Message), Validated: v.Evaluated.Validated,
	}
	for _, e := range v.Evaluated.Trace.Evaluations {
		policy := server.Policies().Of(e)
		if policy == nil {
			continue
		}
		outcomes, err := outcomesOf(server, &v.Evaluated, policy, e)
		if err != nil {
			return nil, fmt.Errorf("listing the changes of policy %s: %s", policy.Name, v.Secrets.Hide(err.Error()))
		}
		hideOutcomes(v.Secrets, outcomes)
		o.Evaluations = append(o.Evaluations, &Evaluation{
			EvaluationKey: EvaluationKey{
				Policy:  PolicyKey{Kind: policy.Kind(), Name: policy.Name},
				Binding: e.Binding, Param: e.ParamName(), Reinvocation: e.Reinvocation,
			},
			Applied:  e.State == trace.Applied || e.State == trace.ConditionsFailed,
			Outcomes: outcomes, Costs: e.Costs, Foreign: apiserver.HasForeignMutation(e),
		})
	}
	if v.Pod != nil {
		o.Pod, err = observe(server, v.Pod)
	}
	return o, err
}

func outcomesOf(server *apiserver.Server, evaluated *apiserver.Evaluated, policy *policyset.Policy, e *trace.Evaluation) (map[string]Outcome, error) {
	outcomes := map[string]Outcome{}
	switch {
	case e.State == trace.Excluded:
		outcomes[ConditionsField] = Outcome{Text: fmt.Sprintf("the match condition %q is false", policy.Spec.MatchConditions[e.FalseCondition].Name)}
	case e.State == trace.ConditionsFailed:
		outcomes[ConditionsField] = Outcome{IsError: true, Text: "an error in a match condition"}
	case len(e.Annotations) > 0:
		values := lists.Map(e.Annotations, func(a trace.Annotation) string { return a.Key + ": " + a.Value })
		outcomes[AnnotationsField] = Outcome{Text: strings.Join(values, "; ")}
	}
	for i, mutation := range e.Mutations {
		stored, _, err := server.ChangesOf(evaluated, mutation)
		if err != nil {
			return nil, err
		}
		lines := slices.Concat(lists.Map(stored, objectdiff.Change.Lines)...)
		if len(lines) > 0 {
			outcomes[fieldOf(policy, e, i)] = Outcome{Text: strings.Join(lines, "; ")}
		}
	}
	for _, failure := range e.Failures {
		result := Outcome{IsError: failure.IsError, Text: failure.Message}
		actions := []v1.ValidationAction{v1.Deny, v1.Warn, v1.Audit}
		if at := slices.IndexFunc(actions, failure.Causes); at >= 0 {
			result.Action = actions[at]
		}
		outcomes[fieldOf(policy, e, failure.Index)] = result
	}
	return outcomes, nil
}

// fieldOf returns the field for the index of a failure or mutation.
func fieldOf(policy *policyset.Policy, e *trace.Evaluation, index int) string {
	switch {
	case e.State == trace.ConditionsFailed:
		return ConditionsField
	case index == trace.OfAnnotation:
		return AnnotationsField
	case index == trace.Whole:
		return WholeField
	case policy.Mutating:
		return fmt.Sprintf("spec.mutations[%d]", index)
	}
	return fmt.Sprintf("spec.validations[%d]", index)
}

// hideOutcomes leaves a digest of each text that it changes, so that outcomes with different values still differ.
func hideOutcomes(values *secrets.Values, outcomes map[string]Outcome) {
	for field, outcome := range outcomes {
		if text := values.Hide(outcome.Text); text != outcome.Text {
			outcome.Digest = fmt.Sprintf("%x", sha256.Sum256([]byte(outcome.Text)))
			outcome.Text = text
			outcomes[field] = outcome
		}
	}
}
