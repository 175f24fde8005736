package policies

import (
	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"
)

// FailingPolicy finds the policy that denies a request that the core could not decide: the first one with failurePolicy
// Fail that matches. Upstream's own matching decides that. binding is nil if the policy's own constraints are in error.
func (s *Snapshot[P, B]) FailingPolicy(matcher generic.PolicyMatcher, a admission.Attributes, o admission.ObjectInterfaces) (policy P, binding B, found bool) {
	resource := a.GetResource().GroupResource()
	if s.exempt.FromAll(resource) {
		return policy, binding, false
	}
	hooks := s.Hooks
	if s.static != nil && s.exempt.FromAPI(resource) {
		hooks = s.static.Hooks
	}
	for i := range hooks {
		accessor := s.kind.NewPolicyAccessor(hooks[i].Policy)
		if failurePolicy := accessor.GetFailurePolicy(); failurePolicy != nil && *failurePolicy == v1.Ignore {
			continue
		}
		if binding, matches := s.anyMatch(matcher, a, o, accessor, hooks[i].Bindings); matches {
			return hooks[i].Policy, binding, true
		}
	}
	return policy, binding, false
}

// anyMatch returns a binding by which a policy matches. An error in matching counts as a match.
func (s *Snapshot[P, B]) anyMatch(
	matcher generic.PolicyMatcher, a admission.Attributes, o admission.ObjectInterfaces, policy generic.PolicyAccessor, bindings []B,
) (binding B, found bool) {
	matches, _, _, err := matcher.DefinitionMatches(a, o, policy)
	if err != nil {
		return binding, true
	}
	if !matches {
		return binding, false
	}
	for _, binding := range bindings {
		matches, err := matcher.BindingMatches(a, o, s.kind.NewBindingAccessor(binding))
		if matches || err != nil {
			return binding, true
		}
	}
	return binding, false
}
