package policies

import (
	"testing"

	v1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"
	"k8s.io/apiserver/pkg/admission/plugin/policy/matching"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
)

// The policy that denies what the core could not decide is the first one with failurePolicy Fail that matches.
func TestFailingPolicy(t *testing.T) {
	client := fake.NewClientset()
	matcher := generic.NewPolicyMatcher(matching.NewMatcher(informers.NewSharedInformerFactory(client, 0).Core().V1().Namespaces().Lister(), client))
	type hook = Hook[*v1.ValidatingAdmissionPolicy, *v1.ValidatingAdmissionPolicyBinding]
	hookFor := func(name, resource string, failurePolicy v1.FailurePolicyType, bindings ...*v1.ValidatingAdmissionPolicyBinding) hook {
		policy := denying(resource, name, "1")
		policy.Spec.FailurePolicy = &failurePolicy
		return hook{Policy: policy, Bindings: bindings}
	}
	binding, elsewhere := bind("b"), bind("elsewhere")
	elsewhere.Spec.MatchResources = &v1.MatchResources{
		NamespaceSelector: &metav1.LabelSelector{}, ObjectSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"a": "b"}},
	}
	malformed := hookFor("malformed", "secrets", v1.Fail)
	malformed.Policy.Spec.MatchConstraints = nil
	exempt := newExemptions()
	exempt.Add(schema.GroupResource{Resource: "nodes"})
	for name, c := range map[string]struct {
		kind            string
		hooks           []hook
		policy, binding string
	}{
		"fail":          {"Pod", []hook{hookFor("other", "secrets", v1.Fail, binding), hookFor("p", "pods", v1.Fail, elsewhere, binding)}, "p", "b"},
		"ignore":        {"Pod", []hook{hookFor("p", "pods", v1.Ignore, binding)}, "", ""},
		"no binding":    {"Pod", []hook{hookFor("p", "pods", v1.Fail)}, "", ""},
		"other binding": {"Pod", []hook{hookFor("p", "pods", v1.Fail, elsewhere)}, "", ""},
		"malformed":     {"Pod", []hook{malformed}, "malformed", ""},
		"exempt":        {"Node", []hook{hookFor("p", "nodes", v1.Fail, binding)}, "", ""},
	} {
		s := &validatingSnapshot{Hooks: c.hooks, kind: validatingKind, exempt: &exempt}
		policy, binding, found := s.FailingPolicy(matcher, create(c.kind), objectInterfaces)
		if found != (c.policy != "") || found && policy.Name != c.policy || (binding != nil) != (c.binding != "") ||
			binding != nil && binding.Name != c.binding {
			t.Errorf("%s: policy %v, binding %v", name, policy, binding)
		}
	}
}
