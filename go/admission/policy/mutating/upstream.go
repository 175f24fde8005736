package mutating

import (
	"context"
	"sync"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime"
	upstream "k8s.io/apiserver/pkg/admission/plugin/policy/mutating"
	"k8s.io/apiserver/pkg/admission/plugin/policy/mutating/patch"
	celconfig "k8s.io/apiserver/pkg/apis/cel"

	"github.com/celgate/celgate/go/internal/ordered"
	"github.com/celgate/celgate/go/internal/wire"
)

// evaluator is what a policy needs besides the core: the patches that it made last, and upstream's evaluator if it is used.
type evaluator struct {
	// name and reinvoked repeat the policy. Its object is large, and seldom in the processor's cache when a request comes.
	name      string
	reinvoked bool
	// patches has an element for each mutation.
	patches  []lastPatch
	upstream func() upstream.PolicyEvaluator
	made     madeMetrics
	// canFailAgain says that the policy can fail in a second pass even if it is not invoked there.
	canFailAgain bool
}

func newEvaluator(policy *Policy) any {
	patches := make([]lastPatch, len(policy.Spec.Mutations))
	for i := range patches {
		patches[i].patchType = policy.Spec.Mutations[i].PatchType
	}
	return &evaluator{
		name:         policy.Name,
		reinvoked:    policy.Spec.ReinvocationPolicy == v1.IfNeededReinvocationPolicy,
		patches:      patches,
		upstream:     sync.OnceValue(func() upstream.PolicyEvaluator { return ordered.Compile(policy) }),
		canFailAgain: len(policy.Spec.MatchConditions) > 0 || policy.Spec.ParamKind != nil,
	}
}

func evaluatorOf(plan *plan, step *wire.Entry) *evaluator { return plan.States[step.Hook].(*evaluator) }

// patchAsUpstream has upstream's evaluator evaluate a mutation, and returns the changed object.
func (e *evaluator) patchAsUpstream(ctx context.Context, mutation int, request patch.Request) (runtime.Object, error) {
	evaluator := e.upstream()
	if evaluator.Error != nil {
		return nil, evaluator.Error
	}
	return evaluator.Mutators[mutation].Patch(evaluator.CompositedCompiler.CreateContext(ctx), request, celconfig.RuntimeCELCostBudget)
}
