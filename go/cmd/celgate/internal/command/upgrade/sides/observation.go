package sides

import (
	"maps"
	"slices"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/internal/trace"
)

// Observation is what one version does with a request. Its texts contain no values of Secrets.
type Observation struct {
	Kind     string
	Decision cluster.Decision
	Message  string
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

// OutcomeOf returns the outcome of a field. For one that overrides the others, it is the outcome with the strongest effect.
func (e *Evaluation) OutcomeOf(field string) Outcome {
	if !slices.Contains(overridingFields, field) {
		return e.Outcomes[field]
	}
	rank := func(o Outcome) int { return slices.Index([]v1.ValidationAction{v1.Audit, v1.Warn, v1.Deny}, o.Action) }
	found := e.Outcomes[field]
	for _, other := range slices.Sorted(maps.Keys(e.Outcomes)) {
		if o := e.Outcomes[other]; rank(o) > rank(found) || found == (Outcome{}) {
			found = o
		}
	}
	return found
}

// overridingFields are those whose outcome replaces the outcomes of all other fields.
var overridingFields = []string{ConditionsField, WholeField}

// DifferingFields returns the sorted fields whose outcomes differ.
func DifferingFields(before, after *Evaluation) []string {
	fields := sets.List(sets.KeySet(before.Outcomes).Union(sets.KeySet(after.Outcomes)))
	fields = slices.DeleteFunc(fields, func(field string) bool { return before.Outcomes[field] == after.Outcomes[field] })
	for _, field := range overridingFields {
		if slices.Contains(fields, field) {
			return []string{field}
		}
	}
	return fields
}

// Find returns the evaluation with a key. A policy that does not match has an empty one, and one that is not reached has none.
func (o *Observation) Find(key EvaluationKey) *Evaluation {
	if at := slices.IndexFunc(o.Evaluations, func(e *Evaluation) bool { return e.EvaluationKey == key }); at >= 0 {
		return o.Evaluations[at]
	}
	if !o.Validated || key.Reinvocation {
		return nil
	}
	return &Evaluation{}
}

// sameOutcomes reports whether the policies have equal results in two observations, and in those of their Pods.
func sameOutcomes(a, b *Observation) bool {
	if a.Pod != nil && b.Pod != nil && !sameOutcomes(a.Pod, b.Pod) {
		return false
	}
	return slices.EqualFunc(a.Evaluations, b.Evaluations, func(a, b *Evaluation) bool { return maps.Equal(a.Outcomes, b.Outcomes) })
}
