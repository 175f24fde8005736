package signals

import (
	"bytes"
	"fmt"
	"io"
	"testing"

	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/component-base/metrics/legacyregistry"
	"k8s.io/component-base/metrics/testutil"
	"k8s.io/klog/v2"

	"github.com/celgate/celgate/go/testing/harness"
)

// sender sends the creation of a ConfigMap with the key "text" to a plugin.
type sender func(text string) harness.Outcome

// plugins start each plugin with a policy or webhook under failurePolicy Ignore for each condition. Their names are p0, p1 and so on.
var plugins = map[string]func(t *testing.T, conditions ...string) sender{
	"ValidatingAdmissionPolicy":  startValidating,
	"MutatingAdmissionPolicy":    startMutating,
	"ValidatingAdmissionWebhook": startWebhooks,
}

var rule = v1.RuleWithOperations{
	Operations: []v1.OperationType{v1.Create}, Rule: v1.Rule{APIGroups: []string{""}, APIVersions: []string{"v1"}, Resources: []string{"configmaps"}},
}

func constraints() *v1.MatchResources {
	return &v1.MatchResources{ResourceRules: []v1.NamedRuleWithOperations{{RuleWithOperations: rule}}}
}

func named(i int) metav1.ObjectMeta { return metav1.ObjectMeta{Name: fmt.Sprint("p", i)} }

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func stateOf(spec *harness.ClusterSpec) *harness.State {
	spec.Namespaces = []*corev1.Namespace{{ObjectMeta: metav1.ObjectMeta{Name: "ns"}}}
	return must(harness.NewState(spec))
}

func creation(text string) *harness.Request {
	return must(harness.Create(&corev1.ConfigMap{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "ConfigMap"}, ObjectMeta: metav1.ObjectMeta{Name: "a", Namespace: "ns"},
		Data: map[string]string{"text": text},
	}))
}

func startValidating(t *testing.T, conditions ...string) sender {
	spec := &harness.ClusterSpec{}
	for i, condition := range conditions {
		spec.Policies = append(spec.Policies, &v1.ValidatingAdmissionPolicy{ObjectMeta: named(i), Spec: v1.ValidatingAdmissionPolicySpec{
			MatchConstraints: constraints(), FailurePolicy: new(v1.Ignore), Validations: []v1.Validation{{Expression: condition}},
		}})
		spec.Bindings = append(spec.Bindings, &v1.ValidatingAdmissionPolicyBinding{ObjectMeta: named(i), Spec: v1.ValidatingAdmissionPolicyBindingSpec{
			PolicyName: named(i).Name, ValidationActions: []v1.ValidationAction{v1.Deny},
		}})
	}
	state := stateOf(spec)
	plugin := must(harness.NewCelgateOf(t.Context(), state))
	return func(text string) harness.Outcome {
		return harness.Observe(t.Context(), plugin, creation(text), state.Objects())
	}
}

func startMutating(t *testing.T, conditions ...string) sender {
	spec := &harness.ClusterSpec{}
	for i, condition := range conditions {
		patch := fmt.Sprintf("[JSONPatch{op: 'add', path: '/data/p%d', value: string(%s)}]", i, condition)
		spec.Mutating = append(spec.Mutating, &v1.MutatingAdmissionPolicy{ObjectMeta: named(i), Spec: v1.MutatingAdmissionPolicySpec{
			MatchConstraints: constraints(), FailurePolicy: new(v1.Ignore),
			Mutations: []v1.Mutation{{PatchType: v1.PatchTypeJSONPatch, JSONPatch: &v1.JSONPatch{Expression: patch}}},
		}})
		spec.MutatingBindings = append(spec.MutatingBindings, &v1.MutatingAdmissionPolicyBinding{
			ObjectMeta: named(i), Spec: v1.MutatingAdmissionPolicyBindingSpec{PolicyName: named(i).Name},
		})
	}
	state := stateOf(spec)
	plugin := must(harness.NewMutatingCelgateOf(t.Context(), state))
	return func(text string) harness.Outcome {
		return harness.Mutate(t.Context(), plugin, creation(text), state.Objects())
	}
}

func startWebhooks(t *testing.T, conditions ...string) sender {
	server := must(harness.StartWebhookServer())
	t.Cleanup(server.Close)
	configuration := &v1.ValidatingWebhookConfiguration{ObjectMeta: named(0)}
	for i, condition := range conditions {
		configuration.Webhooks = append(configuration.Webhooks, v1.ValidatingWebhook{
			Name: named(i).Name, ClientConfig: server.Config("allow", false), FailurePolicy: new(v1.Ignore), Rules: []v1.RuleWithOperations{rule},
			NamespaceSelector: &metav1.LabelSelector{}, ObjectSelector: &metav1.LabelSelector{}, AdmissionReviewVersions: []string{"v1"},
			MatchConditions: []v1.MatchCondition{{Name: "c", Expression: condition}},
		})
	}
	pair := must(harness.NewWebhookPair(stateOf(&harness.ClusterSpec{Webhooks: []*v1.ValidatingWebhookConfiguration{configuration}}), server))
	return func(text string) harness.Outcome { return pair.Do(t.Context(), pair.Celgate, creation(text)).Outcome }
}

// counter returns the value of the series of a counter that has these labels.
func counter(t *testing.T, name string, labels map[string]string) float64 {
	t.Helper()
	for _, family := range must(legacyregistry.DefaultGatherer.Gather()) {
		for _, metric := range family.GetMetric() {
			if family.GetName() == name && testutil.LabelsMatch(metric, labels) {
				return metric.GetCounter().GetValue()
			}
		}
	}
	t.Fatalf("there is no %s%v", name, labels)
	return 0
}

// logged returns what a function logs. The plugins' informers use klog meanwhile, so klog.CaptureState would race with them.
func logged(do func()) string {
	var log bytes.Buffer
	// The output for INFO gets the lines of all severities.
	klog.SetOutput(io.Discard)
	klog.SetOutputBySeverity("INFO", &log)
	klog.LogToStderr(false)
	do()
	klog.LogToStderr(true) // it takes the lock under which klog writes, so nothing is written to the buffer afterwards
	return log.String()
}
