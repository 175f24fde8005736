// Package trace describes what each policy, binding and param did in one request. The plugins record a trace for requests that
// implement Recorder. A server's requests do not, and take a faster path.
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

// Trace lists a request's evaluations in order. A binding without an evaluation did not match.
type Trace struct {
	Evaluations []*Evaluation
}

// State is how far an evaluation got.
type State int

// The states.
const (
	// Applied means that the match conditions were true, so validations or mutations were evaluated.
	Applied State = iota
	// Excluded means that a match condition was false.
	Excluded
	// ConditionsFailed means that no match condition was false, but one returned an error.
	ConditionsFailed
	// NoParams means that the binding selects no params and its parameterNotFoundAction is Allow.
	NoParams
	// Misconfigured means that the policy or binding cannot be used, for example because its param is missing.
	Misconfigured
)

// Evaluation describes the evaluation of a policy with one binding and one param.
type Evaluation struct {
	// Binding is empty if the policy itself is misconfigured.
	Policy, Binding string
	Mutating        bool
	// Reinvocation is true in the second pass of mutating policies. That pass re-evaluates all match conditions, but only the
	// mutations of policies that need reinvocation.
	Reinvocation bool
	// Param is nil if there is none.
	Param runtime.Object
	// Resource and Kind are the resource and kind that the request matched as.
	Resource schema.GroupVersionResource
	Kind     schema.GroupVersionKind
	// Object is what the match conditions of a mutating policy read. Other policies read the request's object.
	Object runtime.Object

	State State
	// FalseCondition is the index of the match condition that excluded the request.
	FalseCondition int
	// Failures lists everything that failed. Validations that are not listed passed, unless a failure has the index Whole.
	Failures    []Failure
	Annotations []Annotation
	// Mutations are in the same order as in the policy.
	Mutations []Mutation
	// Costs are zero if upstream's engine evaluates.
	Costs Costs
}

// Costs is what an evaluation has used of each cost limit.
type Costs struct {
	// Expression is the cost of the most expensive expression or variable.
	Expression uint32
	// Conditions is the cost of all match conditions, and Others that of all other expressions.
	Conditions, Others uint32
}

// The indexes of failures that belong to no single validation or mutation.
const (
	// Whole is the index of an error that replaces the results of all validations or mutations.
	Whole = -1
	// OfAnnotation is the index of an error in an audit annotation.
	OfAnnotation = -2
)

// Failure is a validation that is false, or an error.
type Failure struct {
	// Index is the index of the validation or mutation, or Whole or OfAnnotation.
	Index   int
	Message string
	IsError bool
	// Actions are the actions that the failure triggers. It is empty if failurePolicy ignores the failure.
	Actions []v1.ValidationAction
	// Fatal is true if a mutation's error ends the request immediately, regardless of failurePolicy. The client gets Message
	// verbatim.
	Fatal bool
}

// Causes reports whether the failure triggers an action.
func (f *Failure) Causes(action v1.ValidationAction) bool { return slices.Contains(f.Actions, action) }

// Annotation is an audit annotation. Key is not prefixed with the policy's name.
type Annotation struct{ Key, Value string }

// Mutation holds the object before and after one mutation, in the evaluation's version. Both are the same if the mutation
// failed. The objects are shared between evaluations and must not be modified.
type Mutation struct {
	Before, After runtime.Object
	// Plain is true if the expression read the object as unstructured content rather than as a Go value.
	Plain bool
	// Fallback is empty unless the mutation fell back to upstream's implementation.
	Fallback Fallback
}

// Fallback is the reason for which a mutation falls back to upstream's implementation. It is a label of a metric.
type Fallback string

// The reasons. All but FallbackObject come from the core, and need upstream's evaluator.
const (
	FallbackCompilation Fallback = "compilation"
	FallbackStruct      Fallback = "struct"
	FallbackValue       Fallback = "value"
	FallbackObject      Fallback = "object"
)

// Cause describes the reason to a policy's author.
func (f Fallback) Cause() string {
	switch f {
	case FallbackCompilation:
		return "the expression does not compile"
	case FallbackStruct:
		return "the expression reads or compares an Object or JSONPatch that it constructs"
	case FallbackValue:
		return "the patch has a value of an unusual type, or a struct whose type does not match its field"
	default:
		return "the whole object must be serialized to apply the patch"
	}
}
