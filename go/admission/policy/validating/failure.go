package validating

import (
	"fmt"

	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/apiserver/pkg/admission"

	"github.com/celgate/celgate/go/internal/policies"
)

// applyFailurePolicy answers a request that the core could not decide, by the failurePolicy of its policies. The first matching
// policy with Fail denies. Policies with Ignore admit.
func (d *dispatcher) applyFailurePolicy(a admission.Attributes, o admission.ObjectInterfaces, view *snapshot, cause error) error {
	policies.CountFailure()
	utilruntime.HandleError(fmt.Errorf("request for %s could not be evaluated: %w", a.GetResource(), cause))
	policy, binding, found := view.FailingPolicy(d.matcher, a, o)
	if !found {
		return nil
	}
	return denial(a, "", denialPrefix(policy, binding)+cause.Error())
}
