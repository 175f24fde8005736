package upgrade

import (
	"fmt"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"

	"github.com/celgate/celgate/go/cmd/celgate/internal/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/verdict"
	"github.com/celgate/celgate/go/internal/trace"
)

// observation is what one version does with a request.
type observation struct {
	// Object is the kind and name, for display.
	Object, Kind string
	Decision     verdict.Decision
	Message      string
	// Validated is true if the request reached the validating policies.
	Validated   bool
	Evaluations []*evaluation
	// Pod is the observation of Verdict.Pod, or nil.
	Pod *observation
}

// policyKey identifies a policy in a cluster.
type policyKey struct{ Kind, Name string }

// evaluationKey identifies an evaluation in a request.
type evaluationKey struct {
	Policy         policyKey
	Binding, Param string
	Reinvocation   bool
}

type evaluation struct {
	evaluationKey
	// Applied is true if the match conditions were not false.
	Applied bool
	// Outcomes are by field. An expression that passes, or a mutation that changes nothing, has none.
	Outcomes map[string]outcome
	Costs    trace.Costs
	// Foreign is true if a mutation fell back to the engine of another version.
	Foreign bool
}

// The fields of outcomes that belong to no single expression.
const (
	conditionsField  = "spec.matchConditions"
	annotationsField = "spec.auditAnnotations"
	wholeField       = "spec"
)

// outcome is the result of a part of a policy.
type outcome struct {
	// Action is the strongest action that a failure triggers, or "".
	Action  v1.ValidationAction
	IsError bool
	// Text is a failure's message, the changes of a mutation, or the values of audit annotations.
	Text string
}

func observe(server *apiserver.Server, v *verdict.Verdict) (o *observation, err error) {
	o = &observation{Object: v.Object(), Kind: v.Kind, Decision: v.Decision, Message: v.Message, Validated: v.Evaluated.Validated}
	for _, e := range v.Evaluated.Trace.Evaluations {
		policy := server.Policies().Of(e)
		if policy == nil {
			continue
		}
		outcomes, err := outcomesOf(server, &v.Evaluated, policy, e)
		if err != nil {
			return nil, err
		}
		o.Evaluations = append(o.Evaluations, &evaluation{
			evaluationKey: evaluationKey{policyKey{policy.Kind(), policy.Name}, e.Binding, e.ParamName(), e.Reinvocation},
			Applied:       e.State == trace.Applied || e.State == trace.ConditionsFailed,
			Outcomes:      outcomes, Costs: e.Costs, Foreign: apiserver.HasForeignMutation(e),
		})
	}
	if v.Pod != nil {
		o.Pod, err = observe(server, v.Pod)
	}
	return o, err
}

func outcomesOf(server *apiserver.Server, evaluated *apiserver.Evaluated, policy *policyset.Policy, e *trace.Evaluation) (map[string]outcome, error) {
	outcomes := map[string]outcome{}
	switch {
	case e.State == trace.Excluded:
		outcomes[conditionsField] = outcome{Text: fmt.Sprintf("the match condition %q is false", policy.Spec.MatchConditions[e.FalseCondition].Name)}
	case e.State == trace.ConditionsFailed:
		outcomes[conditionsField] = outcome{IsError: true, Text: "an error in a match condition"}
	case len(e.Annotations) > 0:
		var values []string
		for _, annotation := range e.Annotations {
			values = append(values, fmt.Sprintf("%s: %s", annotation.Key, annotation.Value))
		}
		outcomes[annotationsField] = outcome{Text: strings.Join(values, "; ")}
	}
	for i, mutation := range e.Mutations {
		stored, _, err := server.ChangesOf(evaluated, mutation)
		if err != nil {
			return nil, err
		}
		var lines []string
		for _, change := range stored {
			lines = append(lines, change.Lines()...)
		}
		if len(lines) > 0 {
			outcomes[fieldOf(policy, e, i)] = outcome{Text: strings.Join(lines, "; ")}
		}
	}
	for _, failure := range e.Failures {
		result := outcome{IsError: failure.IsError, Text: failure.Message}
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
		return conditionsField
	case index == trace.OfAnnotation:
		return annotationsField
	case index == trace.Whole:
		return wholeField
	case policy.Mutating:
		return fmt.Sprintf("spec.mutations[%d]", index)
	}
	return fmt.Sprintf("spec.validations[%d]", index)
}

// strongest returns the outcome of a field, unless another field's has a stronger effect.
func (e *evaluation) strongest(field string) outcome {
	rank := func(o outcome) int { return slices.Index([]v1.ValidationAction{v1.Audit, v1.Warn, v1.Deny}, o.Action) }
	found := e.Outcomes[field]
	for _, other := range sortedFields(e) {
		if o := e.Outcomes[other]; rank(o) > rank(found) || found == (outcome{}) {
			found = o
		}
	}
	return found
}

func sortedFields(evaluations ...*evaluation) (fields []string) {
	for _, e := range evaluations {
		for field := range e.Outcomes {
			fields = append(fields, field)
		}
	}
	slices.Sort(fields)
	return slices.Compact(fields)
}

// describe returns an outcome for display. It leaves out text that may quote a Secret.
func (o outcome) describe(mutating, secret bool) string {
	text := o.Text
	if secret {
		text = "(not shown, as it may quote a Secret)"
	}
	switch {
	case o.Action != "":
		return fmt.Sprintf("%s: %s", o.Action, text)
	case o.IsError:
		return "ignored error: " + text
	case o.Text != "":
		return text
	case mutating:
		return "changes nothing"
	}
	return "passes"
}
