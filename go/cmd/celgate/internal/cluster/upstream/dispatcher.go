// Package upstream provides the admission plugins for builds without celgate's core. They run upstream's dispatchers in
// celgate's policy order, and record the same trace as celgate's plugins.
package upstream

import (
	"context"
	"fmt"
	"slices"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"
	"k8s.io/apiserver/pkg/admission/plugin/webhook/matchconditions"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/internal/trace"
)

// tracer wraps an upstream dispatcher, which reports only the first denial. It uses upstream's matching to predict the
// evaluations that the dispatcher will run, and wraps the evaluators to record their results.
type tracer[P, B runtime.Object, E any] struct {
	generic.Dispatcher[generic.PolicyHook[P, B, E]]
	mutating        bool
	matcher         generic.PolicyMatcher
	policyAccessor  func(P) generic.PolicyAccessor
	bindingAccessor func(B) generic.BindingAccessor
	// observe returns an evaluator that calls next at the beginning of each evaluation.
	observe func(hook *generic.PolicyHook[P, B, E], next func() *trace.Evaluation) E
}

// Dispatch implements generic.Dispatcher.
func (t *tracer[P, B, E]) Dispatch(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces, hooks []generic.PolicyHook[P, B, E]) error {
	recorded := trace.Of(a)
	if recorded == nil {
		return t.Dispatcher.Dispatch(ctx, a, o, hooks)
	}
	hooks = slices.Clone(hooks)
	var all []*trace.Evaluation
	begun := map[*trace.Evaluation]bool{}
	for i := range hooks {
		planned := t.plan(a, o, &hooks[i])
		all = append(all, planned...)
		waiting := slices.DeleteFunc(planned, isSkipped)
		hooks[i].Evaluator = t.observe(&hooks[i], func() *trace.Evaluation {
			e := waiting[0]
			waiting = waiting[1:]
			begun[e] = true
			return e
		})
	}
	err := t.Dispatcher.Dispatch(ctx, a, o, hooks)
	if t.mutating { // this dispatcher matches all policies before it evaluates one
		all = slices.Concat(lists.Filter(all, isSkipped), slices.DeleteFunc(all, isSkipped))
	}
	for _, e := range all {
		if isSkipped(e) || begun[e] {
			e.Mutating = t.mutating
			e.Reinvocation = t.mutating && a.GetReinvocationContext().IsReinvoke()
			recorded.Evaluations = append(recorded.Evaluations, e)
		}
	}
	return err
}

func isSkipped(e *trace.Evaluation) bool {
	return e.State == trace.Misconfigured || e.State == trace.NoParams
}

// plan returns the evaluations of a policy in their order, with the texts of upstream's configuration errors.
func (t *tracer[P, B, E]) plan(a admission.Attributes, o admission.ObjectInterfaces, hook *generic.PolicyHook[P, B, E]) (all []*trace.Evaluation) {
	policy := t.policyAccessor(hook.Policy)
	misconfigured := func(binding string, err error) {
		what := "binding"
		if binding == "" {
			what = "policy"
		}
		e := &trace.Evaluation{Policy: policy.GetName(), Binding: binding, State: trace.Misconfigured}
		e.Fail(fmt.Sprintf("failed to configure %s: %s", what, err), trace.OnError(policy.GetFailurePolicy(), trace.Deny))
		all = append(all, e)
	}
	matches, resource, kind, err := t.matcher.DefinitionMatches(a, o, policy)
	if matches && err == nil {
		err = hook.ConfigurationError
	}
	if err != nil {
		misconfigured("", err)
	}
	if err != nil || !matches {
		return all
	}
	_, notConverted := admission.NewVersionedAttributes(a, kind, o)
	for _, bound := range hook.Bindings {
		binding := t.bindingAccessor(bound)
		if matches, err := t.matcher.BindingMatches(a, o, binding); err != nil {
			misconfigured(binding.GetName(), err)
			continue
		} else if !matches {
			continue
		}
		params, err := generic.CollectParams(policy.GetParamKind(), hook.ParamInformer, hook.ParamScope, binding.GetParamRef(),
			a.GetNamespace(), hook.DynamicClient, hook.RESTMapper)
		switch {
		case notConverted != nil && t.mutating:
			misconfigured("", notConverted)
		case err != nil:
			misconfigured(binding.GetName(), err)
		case len(params) == 0:
			all = append(all, &trace.Evaluation{Policy: policy.GetName(), Binding: binding.GetName(), State: trace.NoParams})
		case notConverted != nil:
			misconfigured(binding.GetName(), fmt.Errorf("failed to convert object version: %w", notConverted))
		default:
			for _, param := range params {
				all = append(all, &trace.Evaluation{Policy: policy.GetName(), Binding: binding.GetName(), Param: param, Resource: resource, Kind: kind})
			}
		}
	}
	return all
}

// recordConditions sets the state of an evaluation from the result of its matchConditions.
func recordConditions(e *trace.Evaluation, result matchconditions.MatchResult, conditions []v1.MatchCondition) {
	switch {
	case result.Matches:
	case result.FailedConditionName != "":
		e.State = trace.Excluded
		e.FalseCondition = slices.IndexFunc(conditions, func(c v1.MatchCondition) bool { return c.Name == result.FailedConditionName })
	default:
		e.State = trace.ConditionsFailed
	}
}
