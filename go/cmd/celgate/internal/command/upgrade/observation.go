package upgrade

import (
	"fmt"
	"slices"

	v1 "k8s.io/api/admissionregistration/v1"

	"github.com/celgate/celgate/go/internal/trace"
)

// Response is the decision about a request.
type Response string

// The responses.
const (
	Admitted  Response = "admitted"
	Denied    Response = "denied"
	Undecided Response = "undecided"
)

// Observation is what one version does with a request. Its texts contain no values of Secrets.
type Observation struct {
	// Object is the kind and name, for display.
	Object, Kind string
	Decision     Response
	Message      string
	// Validated is true if the request reached the validating policies.
	Validated   bool
	Evaluations []*Evaluation
	// Pod is about the Pod of an admitted workload, or about an object before the Pod that is not admitted. It may be nil.
	Pod *Observation
}

// PolicyKey identifies a policy in a cluster.
type PolicyKey struct{ Kind, Name string }

// EvaluationKey identifies an evaluation in a request.
type EvaluationKey struct {
	Policy         PolicyKey
	Binding, Param string
	Reinvocation   bool
}

// Evaluation is the result of a policy with one binding and one param.
type Evaluation struct {
	EvaluationKey
	// Applied is true if the match conditions were not false.
	Applied bool
	// Outcomes are by field. An expression that passes, or a mutation that changes nothing, has none.
	Outcomes map[string]Outcome
	Costs    trace.Costs
	// Foreign is true if a mutation fell back to the engine of another version.
	Foreign bool
}

// The fields of outcomes that belong to no single expression.
const (
	ConditionsField  = "spec.matchConditions"
	AnnotationsField = "spec.auditAnnotations"
	WholeField       = "spec"
)

// Outcome is the result of a part of a policy.
type Outcome struct {
	// Action is the strongest action that a failure triggers, or "".
	Action  v1.ValidationAction
	IsError bool
	// Text is a failure's message, the changes of a mutation, or the values of audit annotations.
	Text string
	// Digest identifies the original text if values of Secrets are hidden in Text. It is never printed.
	Digest string
}

// strongest returns the outcome of a field, unless another field's has a stronger effect.
func (e *Evaluation) strongest(field string) Outcome {
	rank := func(o Outcome) int { return slices.Index([]v1.ValidationAction{v1.Audit, v1.Warn, v1.Deny}, o.Action) }
	found := e.Outcomes[field]
	for _, other := range sortedFields(e) {
		if o := e.Outcomes[other]; rank(o) > rank(found) || found == (Outcome{}) {
			found = o
		}
	}
	return found
}

func sortedFields(evaluations ...*Evaluation) (fields []string) {
	for _, e := range evaluations {
		for field := range e.Outcomes {
			fields = append(fields, field)
		}
	}
	slices.Sort(fields)
	return slices.Compact(fields)
}

// describe returns an outcome for display. It leaves out text that may quote a Secret.
func (o Outcome) describe(mutating, secret bool) string {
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

// find returns the evaluation with a key. A policy that does not match has an empty one, and one that is not reached has none.
func (o *Observation) find(key EvaluationKey) *Evaluation {
	if at := slices.IndexFunc(o.Evaluations, func(e *Evaluation) bool { return e.EvaluationKey == key }); at >= 0 {
		return o.Evaluations[at]
	}
	if !o.Validated || key.Reinvocation {
		return nil
	}
	return &Evaluation{}
}

// SameOutcomes reports whether the policies have equal results in two observations, and in those of their Pods.
func SameOutcomes(a, b *Observation) bool {
	if a.Pod != nil && b.Pod != nil && !SameOutcomes(a.Pod, b.Pod) {
		return false
	}
	return slices.EqualFunc(a.Evaluations, b.Evaluations, func(a, b *Evaluation) bool {
		return !slices.ContainsFunc(sortedFields(a, b), func(field string) bool { return a.Outcomes[field] != b.Outcomes[field] })
	})
}
