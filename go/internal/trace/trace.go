// Package trace describes what each policy, binding and param did in one request. The plugins record a trace for requests
// that implement Recorder. Requests of a server do not, and take a faster path.
package trace

import (
	"slices"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
)

// Recorder is implemented by the attributes of a request that wants a trace.
type Recorder interface{ Trace() *Trace }

// Of returns the trace that a request records, or nil.
func Of(a admission.Attributes) *Trace {
	if recorder, ok := a.(Recorder); ok {
		return recorder.Trace()
	}
	return nil
}

// Trace has the evaluations of a request in their order. A binding without an evaluation does not match.
type Trace struct {
	Evaluations []*Evaluation
}

// State is how far an evaluation has come.
type State int

// The states.
const (
	// Applied says that the match conditions hold, so that validations or mutations were evaluated.
	Applied State = iota
	// Excluded says that a match condition is false.
	Excluded
	// ConditionsFailed says that no match condition is false, but one has an error.
	ConditionsFailed
	// NoParams says that the binding selects no params, and that its parameterNotFoundAction is Allow.
	NoParams
	// Misconfigured says that the policy or binding cannot be used, for example because its param is missing.
	Misconfigured
)

// Evaluation is that of a policy with one binding and one param.
type Evaluation struct {
	// Binding is empty if the policy itself is misconfigured.
	Policy, Binding string
	Mutating        bool
	// Reinvocation says that the evaluation belongs to the second pass of mutating policies. That pass evaluates all match
	// conditions again, but only the mutations of policies that are due.
	Reinvocation bool
	// Param is nil if there is none.
	Param runtime.Object
	// Resource and Kind are those under which the request matches.
	Resource schema.GroupVersionResource
	Kind     schema.GroupVersionKind
	// Object is what the match conditions of a mutating policy read. Other policies read the request's object.
	Object runtime.Object

	State State
	// FalseCondition is the index of the match condition that has excluded the request.
	FalseCondition int
	// Failures are all that went wrong. Validations without one are true, unless one has the index Whole.
	Failures    []Failure
	Annotations []Annotation
	// Mutations are in the order of the policy's.
	Mutations []Mutation
}

// The indexes of failures that belong to no single validation or mutation.
const (
	// Whole is that of an error that takes the place of all validations or mutations.
	Whole = -1
	// OfAnnotation is that of an audit annotation's error.
	OfAnnotation = -2
)

// Failure is a validation that is false, or an error.
type Failure struct {
	// Index is that of the validation or mutation, Whole or OfAnnotation.
	Index   int
	Message string
	IsError bool
	// Actions are what follows from the failure. There are none if failurePolicy ignores it.
	Actions []v1.ValidationAction
	// Fatal says that the error of a mutation ends the request at once, whatever the failurePolicy is. The client gets
	// Message as it is.
	Fatal bool
}

// Causes reports whether an action follows from the failure.
func (f *Failure) Causes(action v1.ValidationAction) bool { return slices.Contains(f.Actions, action) }

// Annotation is an audit annotation. Key does not have the policy's name.
type Annotation struct{ Key, Value string }

// Mutation is the object before and after one mutation, in the version of the evaluation. Both are the same if the
// mutation failed. Evaluations share them, so they must not be changed.
type Mutation struct {
	Before, After runtime.Object
	// Plain says that the expression has read the object as unstructured content, and not as a Go value.
	Plain bool
}
