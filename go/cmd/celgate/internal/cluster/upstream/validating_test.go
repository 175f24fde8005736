package upstream

import (
	"context"
	"errors"
	"testing"

	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	"k8s.io/apiserver/pkg/admission/plugin/webhook/matchconditions"
	"k8s.io/apiserver/pkg/authorization/authorizer"

	"github.com/celgate/celgate/go/internal/trace"
)

type fixedDecisions struct {
	validating.Validator
	decisions []validating.PolicyDecision
}

func (f fixedDecisions) Validate(context.Context, schema.GroupVersionResource, *admission.VersionedAttributes, runtime.Object,
	*corev1.Namespace, int64, authorizer.UnconditionalAuthorizer,
) validating.ValidateResult {
	return validating.ValidateResult{Decisions: f.decisions}
}

func TestFailuresGetTheActionsOfTheirBinding(t *testing.T) {
	binding := &validating.PolicyBinding{}
	binding.Name = "warn"
	binding.Spec.ValidationActions = []v1.ValidationAction{v1.Warn}
	e := &trace.Evaluation{Binding: binding.Name}
	v := &validator{
		Validator: fixedDecisions{decisions: []validating.PolicyDecision{
			{Action: validating.ActionAdmit, Evaluation: validating.EvalAdmit},
			{Action: validating.ActionDeny, Evaluation: validating.EvalDeny},
			{Action: validating.ActionAdmit, Evaluation: validating.EvalError},
		}},
		policy:   &validating.Policy{},
		bindings: []*validating.PolicyBinding{{}, binding},
		next:     func() *trace.Evaluation { return e },
	}
	v.Validate(t.Context(), schema.GroupVersionResource{}, nil, nil, nil, 0, nil)
	if len(e.Failures) != 2 {
		t.Fatalf("got %+v, want two failures", e.Failures)
	}
	if f := e.Failures[0]; f.Index != 1 || !f.Causes(v1.Warn) {
		t.Errorf("got %+v, want a warning of validation 1", f)
	}
	if f := e.Failures[1]; !f.IsError || len(f.Actions) > 0 {
		t.Errorf("got %+v, want an ignored error", f)
	}
}

func TestMatchConditionsSetTheState(t *testing.T) {
	for result, want := range map[*matchconditions.MatchResult]trace.Evaluation{
		{Matches: true}:                    {State: trace.Applied},
		{FailedConditionName: "second"}:    {State: trace.Excluded, FalseCondition: 1},
		{Error: errors.New("no such key")}: {State: trace.ConditionsFailed},
	} {
		var got trace.Evaluation
		recordConditions(&got, *result, []v1.MatchCondition{{Name: "first"}, {Name: "second"}})
		if got.State != want.State || got.FalseCondition != want.FalseCondition {
			t.Errorf("%+v: got %+v, want %+v", result, got, want)
		}
	}
}
