package policies

import (
	"slices"
	"strings"
	"testing"

	v1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/admission/plugin/manifest/metrics"
	upstream "k8s.io/apiserver/pkg/admission/plugin/policy/mutating"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/tools/cache"
)

// mutatingKind has the core read MutatingAdmissionPolicies as ValidatingAdmissionPolicies, without their mutations. All
// else is the same for both kinds.
var mutatingKind = &Kind[*v1.MutatingAdmissionPolicy, *v1.MutatingAdmissionPolicyBinding]{
	Name:               "ValidatingAdmissionPolicy",
	ManifestType:       metrics.MAPManifestType,
	NewPolicyAccessor:  upstream.NewMutatingAdmissionPolicyAccessor,
	NewBindingAccessor: upstream.NewMutatingAdmissionPolicyBindingAccessor,
	PolicySpec: func(policy *v1.MutatingAdmissionPolicy) any {
		spec := policy.Spec
		spec.Mutations = nil
		return &spec
	},
	BindingSpec: func(binding *v1.MutatingAdmissionPolicyBinding) any { return &binding.Spec },
	Policies: func(factory informers.SharedInformerFactory) (cache.SharedIndexInformer, Lister[*v1.MutatingAdmissionPolicy]) {
		informer := factory.Admissionregistration().V1().MutatingAdmissionPolicies()
		return informer.Informer(), informer.Lister()
	},
	Bindings: func(factory informers.SharedInformerFactory) (cache.SharedIndexInformer, Lister[*v1.MutatingAdmissionPolicyBinding]) {
		informer := factory.Admissionregistration().V1().MutatingAdmissionPolicyBindings()
		return informer.Informer(), informer.Lister()
	},
}

// MutatingAdmissionPolicies are published, matched and compiled as ValidatingAdmissionPolicies are.
func TestMutatingPoliciesArePublished(t *testing.T) {
	policy := &v1.MutatingAdmissionPolicy{ObjectMeta: metav1.ObjectMeta{Name: "p", ResourceVersion: "1"}, Spec: v1.MutatingAdmissionPolicySpec{
		MatchConstraints: constraints("pods"),
		MatchConditions:  []v1.MatchCondition{{Name: "c", Expression: "object.metadata.nosuch == 'x'"}},
		Mutations:        []v1.Mutation{{PatchType: v1.PatchTypeApplyConfiguration, ApplyConfiguration: &v1.ApplyConfiguration{Expression: "Object{}"}}},
	}}
	binding := &v1.MutatingAdmissionPolicyBinding{
		ObjectMeta: metav1.ObjectMeta{Name: "b", ResourceVersion: "1"}, Spec: v1.MutatingAdmissionPolicyBindingSpec{PolicyName: "p"},
	}
	c := startCluster(t, mutatingKind, nil, policy, binding)
	if hooks := c.publisher.Load().Hooks; len(hooks) != 1 || hooks[0].Policy.Name != "p" || hooks[0].Evaluator.CompileError() != nil {
		t.Fatalf("%+v", hooks)
	}
	if p := c.plan(t, create("Secret")); !p.Empty {
		t.Error("the policy matches secrets")
	}
	p := c.plan(t, create("Pod"))
	if p.Empty || !slices.Equal(p.Bindings, c.publisher.Load().Hooks[0].Bindings) {
		t.Errorf("plan for pods: %+v", p)
	}
	if got := c.report(t, create("Pod")); len(got) == 0 || !strings.HasPrefix(got[len(got)-1], "p/b: ") ||
		!strings.Contains(got[len(got)-1], "no such key: nosuch") {
		t.Errorf("the error of the match condition is not reported: %q", got)
	}
	c.untilChanged(t, func() error {
		return c.client.AdmissionregistrationV1().MutatingAdmissionPolicies().Delete(t.Context(), "p", metav1.DeleteOptions{})
	})
	if p := c.plan(t, create("Pod")); !p.Empty {
		t.Error("the policy is gone, and still matches")
	}
}
