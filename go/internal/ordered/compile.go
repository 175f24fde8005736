package ordered

import (
	"context"

	"k8s.io/apimachinery/pkg/runtime"
	upstream "k8s.io/apiserver/pkg/admission/plugin/policy/mutating"
	"k8s.io/apiserver/pkg/admission/plugin/policy/mutating/patch"

	"github.com/celgate/celgate/go/internal/mutation/jsonpatch"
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

// recovering is a Patcher that does not panic.
type recovering struct{ patch.Patcher }

// Patch implements patch.Patcher.
func (r recovering) Patch(ctx context.Context, request patch.Request, budget int64) (_ runtime.Object, err error) {
	defer jsonpatch.RecoverAsError(&err)
	return r.Patcher.Patch(ctx, request, budget)
}
