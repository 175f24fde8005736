package verifying

import (
	"context"
	"strings"
	"testing"
	"time"

	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
)

func readingParam() *v1.MutatingAdmissionPolicy {
	policy := mutation("a", "'a': 'old', 'param': string(params.data.value), 'ns': string(namespaceObject.metadata.?labels.value.orValue('old'))")
	policy.Spec.ParamKind = &v1.ParamKind{APIVersion: "v1", Kind: "ConfigMap"}
	return policy
}

// Something changes after upstream's engine has decided and before celgate's does.
func TestChangesBetweenTheEngines(t *testing.T) {
	changed := readingParam()
	changed.ResourceVersion = "2"
	changed.Spec.Mutations = mutation("a", "'a': 'new'").Spec.Mutations
	value := map[string]string{"value": "new"}
	for resource, object := range map[string]runtime.Object{
		"mutatingadmissionpolicies": changed,
		"configmaps":                &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "param", Namespace: "ns", ResourceVersion: "2"}, Data: value},
		"namespaces":                &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "ns", ResourceVersion: "2", Labels: value}},
	} {
		t.Run(resource, func(t *testing.T) {
			plugin, client := startMutating(t, readingParam())
			celgate, proceed := plugin.admit, make(chan struct{})
			plugin.admit = func(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
				<-proceed
				return celgate(ctx, a, o)
			}
			if _, err := admit(t.Context(), plugin, "x"); err != nil {
				t.Fatal(err)
			}
			version := corev1.SchemeGroupVersion
			if object == changed {
				version = v1.SchemeGroupVersion
			}
			if err := client.Tracker().Update(version.WithResource(resource), object, object.(metav1.Object).GetNamespace()); err != nil {
				t.Fatal(err)
			}
			waitForLabel(t, celgate, "new")
			close(proceed)
			if n := mutated(t, plugin, outOfSync); n != 2 {
				t.Errorf("%d of 2 passes are out of sync, %d different", n, mutated(t, plugin, different))
			}
		})
	}
}

// Admit makes a decide an admission.MutationInterface.
func (d decide) Admit(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	return d(ctx, a, o)
}

func (decide) Handles(admission.Operation) bool { return true }

// waitForLabel waits until an engine gives some label a value.
func waitForLabel(t *testing.T, engine decide, value string) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		pod, _ := admit(t.Context(), engine, "x")
		for _, got := range pod.Labels {
			if got == value {
				return
			}
		}
	}
	t.Fatalf("no label becomes %q", value)
}

// A policy or param that cannot concern the request does not excuse a fault, even if only one engine has it.
func TestUnrelatedChangesHideNoDifference(t *testing.T) {
	other := mutation("b", "'b': 'old'")
	other.Spec.MatchConstraints.ObjectSelector.MatchLabels = map[string]string{"other-plugin": "never"}
	plugin, client := startMutating(t, readingParam(), other)
	celgate, proceed := plugin.admit, make(chan struct{})
	plugin.admit = func(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
		<-proceed
		err := celgate(ctx, a, o)
		a.GetObject().(*corev1.Pod).Labels["a"] = "wrong"
		return err
	}
	if _, err := admit(t.Context(), plugin, "x"); err != nil {
		t.Fatal(err)
	}
	ctx, api := t.Context(), client.AdmissionregistrationV1()
	if _, err := client.CoreV1().ConfigMaps("ns").Create(
		ctx, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "other", ResourceVersion: "2"}}, metav1.CreateOptions{},
	); err != nil {
		t.Fatal(err)
	}
	// Only the Pod "y" shows that celgate has the change.
	changed := mutation("b", "'b': 'new'")
	changed.ResourceVersion, changed.Spec.MatchConstraints.ResourceRules[0].ResourceNames = "2", []string{"y"}
	if _, err := api.MutatingAdmissionPolicies().Update(ctx, changed, metav1.UpdateOptions{}); err != nil {
		t.Fatal(err)
	}
	waitForLabel(t, func(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
		return celgate(ctx, named{a, "y"}, o)
	}, "new")
	close(proceed)
	if n := mutated(t, plugin, different); n != 2 {
		t.Errorf("%d of 2 passes are different, %d out of sync", n, mutated(t, plugin, outOfSync))
	}
}

type named struct {
	admission.Attributes
	name string
}

func (n named) GetName() string { return n.name }

// Upstream lists the errors of a patch in random order, or only some of them.
func TestErrorsInRandomOrderAreTheSame(t *testing.T) {
	policy := mutation("a", "")
	policy.Spec.Mutations = nil
	for _, expression := range []string{
		"Object{spec: Object.spec{hostname: 1, subdomain: 2}}",
		"Object{spec: Object.spec{one: 1, other: 2}}",
		"Object{spec: Object.spec{nodeSelector: {'a': 'b'}, tolerations: [Object.spec.tolerations{key: 'a'}]}}",
		"Object{spec: Object.one{}, metadata: Object.other{}}",
	} {
		policy.Spec.Mutations = append(
			policy.Spec.Mutations,
			v1.Mutation{PatchType: v1.PatchTypeApplyConfiguration, ApplyConfiguration: &v1.ApplyConfiguration{Expression: expression}},
		)
	}
	plugin, _ := startMutating(t, policy)
	const requests = 100
	for range requests {
		if _, err := admit(t.Context(), plugin, "x"); err == nil || !strings.Contains(err.Error(), "hostname") {
			t.Fatal(err)
		}
		plugin.Wait()
	}
	if n := mutated(t, plugin, same); n != requests {
		t.Errorf("%d of %d are the same, %d differ by order", n, requests, mutated(t, plugin, order))
	}
}

// Upstream iterates over a map in random order, and celgate by key.
func TestOrderOfMapsIsNoDifference(t *testing.T) {
	plugin, _ := startMutating(t, mutation("a", "'keys': {'a': 1, 'b': 2, 'c': 3, 'd': 4}.map(key, key).join('')"))
	for range 20 {
		if _, err := admit(t.Context(), plugin, "x"); err != nil {
			t.Fatal(err)
		}
		plugin.Wait()
	}
	if n, m := mutated(t, plugin, order), mutated(t, plugin, different); n == 0 || m != 0 {
		t.Errorf("%d differ by their order, and %d otherwise", n, m)
	}
}
