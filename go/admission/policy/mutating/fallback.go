package mutating

import (
	"context"
	"sync"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/runtime"
	upstream "k8s.io/apiserver/pkg/admission/plugin/policy/mutating"
	"k8s.io/apiserver/pkg/admission/plugin/policy/mutating/patch"
	celconfig "k8s.io/apiserver/pkg/apis/cel"
	"k8s.io/klog/v2"

	"github.com/celgate/celgate/go/internal/ordered"
	"github.com/celgate/celgate/go/internal/trace"
	"github.com/celgate/celgate/go/internal/wire"
)

// evaluator is a policy's state outside the core: its cached patches, and its fallback evaluator, compiled on first use.
type evaluator struct {
	// name and reinvoked are copied from the policy, which is large and rarely in the CPU cache when a request arrives.
	name      string
	reinvoked bool
	// patches has an element for each mutation.
	patches  []patchCache
	fallback func() upstream.PolicyEvaluator
	// hasLoggedFallback limits the log to one line for each version of the policy.
	hasLoggedFallback atomic.Bool
}

func newEvaluator(policy *Policy) any {
	patches := make([]patchCache, len(policy.Spec.Mutations))
	for i := range patches {
		patches[i].patchType = policy.Spec.Mutations[i].PatchType
		patches[i].patches.Limit = maxPatchBytes
	}
	return &evaluator{
		name:      policy.Name,
		reinvoked: isReinvoked(policy),
		patches:   patches,
		fallback:  sync.OnceValue(func() upstream.PolicyEvaluator { return ordered.Compile(policy) }),
	}
}

func evaluatorOf(plan *plan, step *wire.Entry) *evaluator { return plan.States[step.Hook].(*evaluator) }

// noteFallback counts a fallback, and logs the policy's first one.
func (e *evaluator) noteFallback(ctx context.Context, mutation int, reason trace.Fallback) {
	fallbacks.WithLabelValues(e.name, string(reason)).Inc()
	if !e.hasLoggedFallback.Swap(true) {
		klog.FromContext(ctx).Info("A mutation falls back to upstream's implementation, which is slower; further fallbacks of this policy are only counted",
			"policy", e.name, "mutation", mutation, "reason", string(reason), "cause", reason.Cause())
	}
}

// fallbackPatch evaluates a mutation with upstream's evaluator and returns the patched object.
func (e *evaluator) fallbackPatch(ctx context.Context, mutation int, request patch.Request) (runtime.Object, error) {
	evaluator := e.fallback()
	if evaluator.Error != nil {
		return nil, evaluator.Error
	}
	return evaluator.Mutators[mutation].Patch(evaluator.CompositedCompiler.CreateContext(ctx), request, celconfig.RuntimeCELCostBudget)
}
