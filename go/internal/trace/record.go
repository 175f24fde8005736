package trace

import (
	"errors"

	v1 "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// Deny is the action list for errors that deny a request regardless of the binding's validationActions.
var Deny = []v1.ValidationAction{v1.Deny}

// outOfBudget is upstream's message for the single decision that replaces all others in an evaluation.
const outOfBudget = "validation failed due to running out of cost budget, no further validation rules will be run"

// OnError returns the actions to take for an error under a failurePolicy.
func OnError(failurePolicy *v1.FailurePolicyType, actions []v1.ValidationAction) []v1.ValidationAction {
	if failurePolicy != nil && *failurePolicy == v1.Ignore {
		return nil
	}
	return actions
}

// Fail adds an error that belongs to no single validation or mutation.
func (e *Evaluation) Fail(message string, actions []v1.ValidationAction) {
	e.Failures = append(e.Failures, Failure{Index: Whole, Message: message, IsError: true, Actions: actions})
}

// FailConditions records an error in the match conditions. message is empty if failurePolicy ignores the error.
func (e *Evaluation) FailConditions(message string, actions []v1.ValidationAction) {
	e.State = ConditionsFailed
	if message != "" {
		e.Fail(message, actions)
	}
}

// FailAnnotation adds the error of an audit annotation under failurePolicy Fail.
func (e *Evaluation) FailAnnotation(message string) {
	e.Failures = append(e.Failures, Failure{Index: OfAnnotation, Message: message, IsError: true, Actions: Deny})
}

// AddDecision adds a failed validation. Upstream reports failures of the whole evaluation with index 0.
func (e *Evaluation) AddDecision(f Failure) {
	if e.State == ConditionsFailed || f.IsError && f.Message == outOfBudget {
		f.Index = Whole
	}
	e.Failures = append(e.Failures, f)
}

// AddMutation adds the next mutation and its error, if any.
func (e *Evaluation) AddMutation(m Mutation, err error, failurePolicy *v1.FailurePolicyType) {
	if err != nil {
		m.After = m.Before
		f := Failure{Index: len(e.Mutations), Message: err.Error(), IsError: true, Actions: OnError(failurePolicy, Deny)}
		if status, ok := errors.AsType[*apierrors.StatusError](err); ok {
			f.Message, f.Actions, f.Fatal = status.Error(), Deny, true
		}
		e.Failures = append(e.Failures, f)
	}
	e.Mutations = append(e.Mutations, m)
}
