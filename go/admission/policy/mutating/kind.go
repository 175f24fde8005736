package mutating

import (
	"k8s.io/apiserver/pkg/admission/plugin/manifest/metrics"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"
	upstream "k8s.io/apiserver/pkg/admission/plugin/policy/mutating"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/tools/cache"

	"github.com/celgate/celgate/go/internal/ordered"
	"github.com/celgate/celgate/go/internal/policies"
)

// policyKind describes MutatingAdmissionPolicies to the code that all policy kinds share.
var policyKind = &policies.Kind[*Policy, *PolicyBinding]{
	Name:               "MutatingAdmissionPolicy",
	ManifestType:       metrics.MAPManifestType,
	NewPolicyAccessor:  NewMutatingAdmissionPolicyAccessor,
	NewBindingAccessor: NewMutatingAdmissionPolicyBindingAccessor,
	PolicySpec:         func(policy *Policy) any { return &policy.Spec },
	BindingSpec:        func(binding *PolicyBinding) any { return &binding.Spec },
	Policies: func(factory informers.SharedInformerFactory) (cache.SharedIndexInformer, policies.Lister[*Policy]) {
		informer := factory.Admissionregistration().V1().MutatingAdmissionPolicies()
		return informer.Informer(), informer.Lister()
	},
	Bindings: func(factory informers.SharedInformerFactory) (cache.SharedIndexInformer, policies.Lister[*PolicyBinding]) {
		informer := factory.Admissionregistration().V1().MutatingAdmissionPolicyBindings()
		return informer.Informer(), informer.Lister()
	},
	BareParams:  true,
	IsFirst:     ordered.IsFirst,
	IsReinvoked: isReinvoked,
	NewState:    newEvaluator,

	Published: observeSnapshot,
}

// NewMutatingAdmissionPolicyAccessor adapts a policy to upstream's generic code.
func NewMutatingAdmissionPolicyAccessor(policy *Policy) generic.PolicyAccessor {
	return upstream.NewMutatingAdmissionPolicyAccessor(policy)
}

// NewMutatingAdmissionPolicyBindingAccessor adapts a binding to upstream's generic code.
func NewMutatingAdmissionPolicyBindingAccessor(binding *PolicyBinding) generic.BindingAccessor {
	return upstream.NewMutatingAdmissionPolicyBindingAccessor(binding)
}
