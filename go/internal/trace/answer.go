package trace

import (
	"fmt"
	"iter"
	"slices"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/api/meta"
)

// Violation is a failure and the evaluation that it belongs to.
type Violation struct {
	*Evaluation
	*Failure
}

// Violations returns the failures that failurePolicy does not ignore. t may be nil.
func (t *Trace) Violations() iter.Seq[Violation] {
	return func(yield func(Violation) bool) {
		if t == nil {
			return
		}
		for _, e := range t.Evaluations {
			for i := range e.Failures {
				if len(e.Failures[i].Actions) > 0 && !yield(Violation{e, &e.Failures[i]}) {
					return
				}
			}
		}
	}
}

// Denial returns the violation that is reported to the client, unless something else denies the request first.
func (t *Trace) Denial() (denial Violation, found bool) {
	for v := range t.Violations() {
		if v.Fatal {
			return v, true
		}
		if !found && v.Causes(v1.Deny) {
			denial, found = v, true
		}
	}
	return denial, found
}

// Matched returns the sorted names of the policies that apply to the request: a binding matches, and the policy is not skipped
// because of a false match condition, an ignored error or missing params. t may be nil.
func (t *Trace) Matched() (names []string) {
	if t == nil {
		return nil
	}
	for _, e := range t.Evaluations {
		invoked := e.State == Applied && (!e.Reinvocation || len(e.Mutations) > 0)
		if invoked || slices.ContainsFunc(e.Failures, func(f Failure) bool { return len(f.Actions) > 0 }) {
			names = append(names, e.Policy)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// ParamName returns the name of the param, or "".
func (e *Evaluation) ParamName() string {
	if accessor, err := meta.Accessor(e.Param); err == nil {
		return accessor.GetName()
	}
	return ""
}

// DenialText returns the end of the message that the client gets if the violation denies the request.
func (v Violation) DenialText() string {
	kind := "ValidatingAdmissionPolicy"
	if v.Mutating {
		kind = "policy"
	}
	switch {
	case v.Fatal:
		return v.Message
	case v.Binding == "" && v.Mutating:
		return fmt.Sprintf("policy %q denied request: %s", v.Policy, v.Message)
	case v.Binding == "":
		return fmt.Sprintf("%s '%s' denied request: %s", kind, v.Policy, v.Message)
	}
	return fmt.Sprintf("%s '%s' with binding '%s' denied request: %s", kind, v.Policy, v.Binding, v.Message)
}

// WarningText returns the warning that the Warn action produces.
func (v Violation) WarningText() string {
	return fmt.Sprintf("Validation failed for ValidatingAdmissionPolicy '%s' with binding '%s': %s", v.Policy, v.Binding, v.Message)
}
