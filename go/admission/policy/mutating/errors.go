package mutating

import (
	"errors"
	"fmt"

	v1 "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"

	"github.com/celgate/celgate/go/internal/policies"
	"github.com/celgate/celgate/go/internal/wire"
)

// policyErrors are the errors that deny a request, in upstream's order.
type policyErrors []generic.PolicyError

// add records a policy's error unless its failurePolicy is Ignore. binding may be wire.NoBinding.
func (r *policyErrors) add(p *plan, hook, binding uint32, reason metav1.StatusReason, err error) {
	policy := p.Policies[hook]
	if policy.Spec.FailurePolicy != nil && *policy.Spec.FailurePolicy == v1.Ignore {
		return
	}
	policyErr := generic.PolicyError{Policy: NewMutatingAdmissionPolicyAccessor(policy), Message: err, Reason: reason}
	if binding != wire.NoBinding {
		policyErr.Binding = NewMutatingAdmissionPolicyBindingAccessor(p.Bindings[binding])
	}
	*r = append(*r, policyErr)
}

// status returns the error for the client, or nil if the list is empty. The first entry sets the message and reason.
func (r policyErrors) status(a admission.Attributes) error {
	if len(r) == 0 {
		return nil
	}
	forbidden := admission.NewForbidden(a, errors.New("admission request denied by policy"))
	var status *apierrors.StatusError
	if !errors.As(forbidden, &status) {
		return forbidden
	}
	status.ErrStatus.Message = r[0].Error()
	if r[0].Reason != "" {
		status.ErrStatus.Reason = r[0].Reason
	}
	for _, policyErr := range r {
		status.ErrStatus.Details.Causes = append(status.ErrStatus.Details.Causes, metav1.StatusCause{Message: policyErr.Error()})
	}
	return status
}

// applyFailurePolicy handles a request that the core could not evaluate. The first matching policy with failurePolicy Fail
// denies it. Policies with Ignore leave the object unchanged.
func (d *dispatcher) applyFailurePolicy(a admission.Attributes, o admission.ObjectInterfaces, view *snapshot, cause error) error {
	policies.CountFailure()
	utilruntime.HandleError(fmt.Errorf("request for %s could not be evaluated: %w", a.GetResource(), cause))
	policy, binding, found := view.FailingPolicy(d.matcher, a, o)
	if !found {
		return nil
	}
	policyErr := generic.PolicyError{Policy: NewMutatingAdmissionPolicyAccessor(policy), Message: cause}
	if binding != nil {
		policyErr.Binding = NewMutatingAdmissionPolicyBindingAccessor(binding)
	}
	return policyErrors{policyErr}.status(a)
}
