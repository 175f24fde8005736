package verifying

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/openapi"
	"k8s.io/client-go/openapi/openapitest"
)

// mutation is a policy that sets labels of Pods to the values of expressions.
func mutation(name, labels string) *v1.MutatingAdmissionPolicy {
	return &v1.MutatingAdmissionPolicy{ObjectMeta: metav1.ObjectMeta{Name: name, ResourceVersion: "1"}, Spec: v1.MutatingAdmissionPolicySpec{
		MatchConstraints: &v1.MatchResources{NamespaceSelector: &metav1.LabelSelector{}, ObjectSelector: &metav1.LabelSelector{},
			ResourceRules: []v1.NamedRuleWithOperations{{RuleWithOperations: v1.RuleWithOperations{
				Operations: []v1.OperationType{v1.Create},
				Rule:       v1.Rule{APIGroups: []string{""}, APIVersions: []string{"v1"}, Resources: []string{"pods"}},
			}}}},
		Mutations: []v1.Mutation{{PatchType: v1.PatchTypeApplyConfiguration, ApplyConfiguration: &v1.ApplyConfiguration{
			Expression: "Object{metadata: Object.metadata{labels: {" + labels + "}}}",
		}}},
		ReinvocationPolicy: v1.IfNeededReinvocationPolicy,
	}}
}

// withSchemas is a client that also has the schemas of the built-in kinds.
type withSchemas struct{ *fake.Clientset }

func (c withSchemas) Discovery() discovery.DiscoveryInterfaces {
	return schemas{c.Clientset.Discovery()}
}

type schemas struct{ discovery.DiscoveryInterfaces }

func (schemas) OpenAPIV3() openapi.Client { return openapitest.NewEmbeddedFileClient() }

// mutatingCluster returns policies with their bindings. Policies with params get the ConfigMap "param".
func mutatingCluster(policies []*v1.MutatingAdmissionPolicy) []runtime.Object {
	objects := []runtime.Object{namespace()}
	param := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "param", Namespace: "ns", ResourceVersion: "1"}, Data: map[string]string{"value": "old"}}
	objects = append(objects, param)
	for _, policy := range policies {
		objects = append(objects, policy, &v1.MutatingAdmissionPolicyBinding{
			ObjectMeta: metav1.ObjectMeta{Name: policy.Name, ResourceVersion: "1"},
			Spec:       v1.MutatingAdmissionPolicyBindingSpec{PolicyName: policy.Name, ParamRef: &v1.ParamRef{Name: param.Name}},
		})
	}
	return objects
}

// startMutating starts the plugin with policies, and waits until both engines are ready.
func startMutating(t *testing.T, policies ...*v1.MutatingAdmissionPolicy) (*MutatingPlugin, *fake.Clientset) {
	t.Helper()
	t.Cleanup(generic.SetPolicyRefreshIntervalForTests(time.Millisecond))
	plugin, err := NewMutatingPlugin(nil)
	if err != nil {
		t.Fatal(err)
	}
	client := initialize(t, plugin, mutatingCluster(policies)...)
	waitForSchemas(t, plugin.Plugin)
	waitForSchemas(t, plugin.admit)
	mutations.requests.Reset()
	return plugin, client
}

// waitForSchemas waits until an engine knows its policies and the schema of Pods.
func waitForSchemas(t *testing.T, engine admission.MutationInterface) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		if _, err := admit(t.Context(), engine, "first"); !isNotReady(err) && !lacksSchema(err) {
			return
		} else if time.Now().After(deadline) {
			t.Fatal(err)
		}
	}
}

// mutated waits until all comparisons have been made, and gives their number with that result.
func mutated(t *testing.T, plugin *MutatingPlugin, r result) int {
	t.Helper()
	plugin.Wait()
	return counted(t, "celgate_verify_mutating_requests_total", r)
}

var objectInterfaces = admission.NewObjectInterfacesFromScheme(scheme.Scheme)

// admit has a Pod pass admission as in a server: twice if it has been changed. Another plugin changes it in between.
func admit(ctx context.Context, plugin admission.MutationInterface, name string) (*corev1.Pod, error) {
	pod := &corev1.Pod{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"},
		ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: "ns", Labels: map[string]string{"secret-key": "secret-value"}},
	}
	a := admission.NewAttributesRecord(
		pod, nil, corev1.SchemeGroupVersion.WithKind("Pod"), "ns", name, corev1.SchemeGroupVersion.WithResource("pods"), "",
		admission.Create, &metav1.CreateOptions{}, false, &user.DefaultInfo{Name: "alice"},
	)
	if err := plugin.Admit(ctx, a, objectInterfaces); err != nil {
		return pod, err
	}
	if passes := a.GetReinvocationContext(); passes.ShouldReinvoke() {
		passes.SetIsReinvoke()
		pod.Labels["other-plugin"] = "x"
		return pod, plugin.Admit(ctx, a, objectInterfaces)
	}
	return pod, nil
}

// Both engines make the same of both passes. The second policy reads what the other plugin has set between them.
func TestSameMutations(t *testing.T) {
	plugin, _ := startMutating(
		t, mutation("a", "'a': 'b'"), mutation("b", "'seen': object.metadata.labels[?'other-plugin'].orValue('nothing')"),
		mutation("c", "'c': 'd'"),
	)
	pod, err := admit(t.Context(), plugin, "x")
	if err != nil || pod.Labels["a"] != "b" || pod.Labels["seen"] != "x" {
		t.Errorf("%v %v", pod.Labels, err)
	}
	if n := mutated(t, plugin, same); n != 2 {
		t.Errorf("%d of 2 passes are the same; different %d, not ready %d", n, mutated(t, plugin, different), mutated(t, plugin, notReady))
	}
}

// reorder gives a policy a new resourceVersion. Upstream takes the policies in another random order after each change.
func reorder(t *testing.T, client *fake.Clientset, policy *v1.MutatingAdmissionPolicy, version int) {
	t.Helper()
	changed := policy.DeepCopy()
	changed.ResourceVersion = fmt.Sprint(version)
	if _, err := client.AdmissionregistrationV1().MutatingAdmissionPolicies().Update(t.Context(), changed, metav1.UpdateOptions{}); err != nil {
		t.Fatal(err)
	}
	time.Sleep(20 * time.Millisecond)
}

// Policies that depend on each other give different objects in different orders. That is no difference between engines.
func TestOrderOfMutations(t *testing.T) {
	var policies []*v1.MutatingAdmissionPolicy
	for _, name := range []string{"a", "b", "c", "d"} {
		policies = append(policies, mutation(name, fmt.Sprintf("'order': object.metadata.labels[?'order'].orValue('') + '%s'", name)))
	}
	policies[3].Spec.MatchConditions = []v1.MatchCondition{{Name: "always", Expression: "true"}} // celgate takes it first
	plugin, client := startMutating(t, policies...)
	for version := 2; mutated(t, plugin, order) == 0 && version < 300; version++ {
		reorder(t, client, policies[0], version)
		if _, err := admit(t.Context(), plugin, "x"); err != nil {
			t.Fatal(err)
		}
	}
	if n, m := mutated(t, plugin, order), mutated(t, plugin, different); n == 0 || m != 0 {
		t.Errorf("%d differ by their order, and %d otherwise", n, m)
	}
}

// A difference is counted and logged, but nothing of the object is.
func TestDifferentMutations(t *testing.T) {
	plugin, _ := startMutating(t, mutation("a", "'a': 'b'"))
	log := captureLog(t, 0)
	celgate := plugin.admit
	for _, test := range []struct {
		name   string
		admit  decide
		passes int
		want   string
	}{
		{"another value", func(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
			err := celgate(ctx, a, o)
			a.GetObject().(*corev1.Pod).Labels["a"] = "secret-result"
			return err
		}, 2, `differs=["object"]`},
		{"an empty map instead of nil", func(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
			err := celgate(ctx, a, o)
			a.GetObject().(*corev1.Pod).Spec.Overhead = corev1.ResourceList{}
			return err
		}, 2, `differs=["object"]`},
		// The second pass has nothing left to change.
		{"no change", func(context.Context, admission.Attributes, admission.ObjectInterfaces) error { return nil }, 1, `differs=["object","reinvocation"]`},
		{"an error", func(context.Context, admission.Attributes, admission.ObjectInterfaces) error {
			return errors.New("secret-reason")
		}, 2, `differs=["verdict"]`},
	} {
		t.Run(test.name, func(t *testing.T) {
			before := mutated(t, plugin, different)
			plugin.admit = test.admit
			pod, err := admit(t.Context(), plugin, "secret-name")
			if err != nil || pod.Labels["a"] != "b" {
				t.Errorf("the client does not get upstream's answer: %v %v", pod.Labels, err)
			}
			if n := mutated(t, plugin, different) - before; n != test.passes {
				t.Errorf("%d passes are different instead of %d", n, test.passes)
			}
			checkLog(t, log.take(), test.want, `policies=["a"]`)
		})
	}
}

// Neither a panic nor too many comparisons nor an ended request disturb the client.
func TestMutationsWithoutComparison(t *testing.T) {
	plugin, _ := startMutating(t, mutation("a", "'a': 'b'"))
	plugin.admit = func(context.Context, admission.Attributes, admission.ObjectInterfaces) error { panic("no") }
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	for _, test := range []struct {
		ctx  context.Context
		want result
	}{{t.Context(), failed}, {ended, skipped}} {
		before := mutated(t, plugin, test.want)
		_, _ = admit(test.ctx, plugin, "x")
		if mutated(t, plugin, test.want) == before {
			t.Errorf("%s is not counted", test.want)
		}
	}
}
