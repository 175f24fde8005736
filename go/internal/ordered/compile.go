package ordered

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/runtime"
	upstream "k8s.io/apiserver/pkg/admission/plugin/policy/mutating"
	"k8s.io/apiserver/pkg/admission/plugin/policy/mutating/patch"

	"github.com/celgate/celgate/go/internal/reference"
)

// Compile compiles a policy for upstream's evaluator, which also recovers from panics.
func Compile(policy *upstream.Policy) upstream.PolicyEvaluator {
	evaluator := reference.CompileMutating(policy)
	for i, patcher := range evaluator.Mutators {
		evaluator.Mutators[i] = recovering{patcher}
	}
	return evaluator
}

// recovering makes a panic an error, about which the policy's failurePolicy decides. Upstream's library for JSON patches
// panics if an operation tests a list with null in it.
type recovering struct{ patch.Patcher }

// Patch implements patch.Patcher.
func (r recovering) Patch(ctx context.Context, request patch.Request, budget int64) (result runtime.Object, err error) {
	defer func() {
		if reason := recover(); reason != nil {
			result, err = nil, fmt.Errorf("mutation panicked: %v", reason)
		}
	}()
	return r.Patcher.Patch(ctx, request, budget)
}
