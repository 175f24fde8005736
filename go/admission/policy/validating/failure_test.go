package validating

import (
	"context"
	"errors"
	"strings"
	"testing"

	v1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"
	"k8s.io/apiserver/pkg/admission/plugin/policy/matching"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"

	"github.com/celgate/celgate/go/internal/policies"
)

// brokenDispatcher is one whose requests all fail.
func brokenDispatcher() *dispatcher {
	client := fake.NewClientset()
	matcher := matching.NewMatcher(informers.NewSharedInformerFactory(client, 0).Core().V1().Namespaces().Lister(), client)
	return &dispatcher{matcher: generic.NewPolicyMatcher(matcher)}
}

// podView is a snapshot of a policy p for pods.
func podView(t *testing.T, failurePolicy v1.FailurePolicyType) *snapshot {
	t.Helper()
	policy := &Policy{ObjectMeta: metav1.ObjectMeta{Name: "p"},
		Spec: v1.ValidatingAdmissionPolicySpec{FailurePolicy: &failurePolicy, MatchConstraints: &v1.MatchResources{
			NamespaceSelector: &metav1.LabelSelector{}, ObjectSelector: &metav1.LabelSelector{},
			ResourceRules: []v1.NamedRuleWithOperations{{RuleWithOperations: v1.RuleWithOperations{
				Operations: []v1.OperationType{v1.OperationAll},
				Rule:       v1.Rule{APIGroups: []string{"*"}, APIVersions: []string{"*"}, Resources: []string{"pods"}},
			}}},
		}}}
	evaluator, err := policyKind.Compile(policy)
	if err != nil {
		t.Fatal(err)
	}
	view, err := policies.NewPublisher(policyKind).SnapshotOf([]PolicyHook{{
		Policy: policy, Bindings: []*PolicyBinding{testBinding("p", "b", v1.Warn)}, Evaluator: evaluator,
	}})
	if err != nil {
		t.Fatal(err)
	}
	return view
}

// A failure of the core denies a request that a policy with failurePolicy Fail matches, whatever the actions are.
func TestRefuse(t *testing.T) {
	for failurePolicy, denied := range map[v1.FailurePolicyType]string{
		v1.Fail:   "ValidatingAdmissionPolicy 'p' with binding 'b' denied request: celgate: internal error: x",
		v1.Ignore: "",
	} {
		before := policies.Failures()
		err := brokenDispatcher().applyFailurePolicy(
			podAttributes(), admission.NewObjectInterfacesFromScheme(clientgoscheme.Scheme), podView(t, failurePolicy),
			errors.New("celgate: internal error: x"),
		)
		if (err == nil) != (denied == "") || err != nil && !strings.Contains(err.Error(), denied) {
			t.Errorf("%s: %v", failurePolicy, err)
		}
		if policies.Failures() != before+1 {
			t.Errorf("%s: not counted", failurePolicy)
		}
	}
}

// Reports that make no sense are failures of the core too.
func TestMalformedReports(t *testing.T) {
	var far, farBinding, nobody, cut, noLookUp reportBuilder
	far.decision(9, 0, 0, 1, 2, "", "x")
	farBinding.decision(0, 9, 0, 1, 2, "", "x")
	nobody.decision(0, 4294967295, 0, 1, 2, "", "x")
	cut.decision(0, 0, 0, 1, 2, "", "x")
	cut = cut[:len(cut)-1]
	noLookUp.numbers(6, 0, 0)
	view := podView(t, v1.Fail)
	for name, report := range map[string]reportBuilder{"policy": far, "binding": farBinding, "no binding": nobody, "cut": cut, "namespace": noLookUp} {
		err := brokenDispatcher().replay(
			context.Background(), podAttributes(), admission.NewObjectInterfacesFromScheme(clientgoscheme.Scheme),
			&plan{View: view, Numbers: view.Numbers}, &policies.Work{}, report, 0,
		)
		if err == nil || !strings.Contains(err.Error(), "celgate: internal error") {
			t.Errorf("%s: %v", name, err)
		}
	}
}
