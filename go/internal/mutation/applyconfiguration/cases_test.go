package applyconfiguration

import (
	"testing"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"
)

func podWith(change func(*corev1.Pod)) runtime.Object {
	p := pod()
	change(p)
	return p
}

func webhooks(bundle []byte) runtime.Object {
	return &admissionv1.ValidatingWebhookConfiguration{
		TypeMeta: metav1.TypeMeta{APIVersion: "admissionregistration.k8s.io/v1", Kind: "ValidatingWebhookConfiguration"},
		Webhooks: []admissionv1.ValidatingWebhook{{Name: "a", ClientConfig: admissionv1.WebhookClientConfig{CABundle: bundle}}}}
}

// TestCases compares with upstream what generated configurations rarely meet. Those that do not fit are left to upstream.
func TestCases(t *testing.T) {
	lease := &coordinationv1.Lease{TypeMeta: metav1.TypeMeta{APIVersion: "coordination.k8s.io/v1", Kind: "Lease"}}
	revision := &appsv1.ControllerRevision{TypeMeta: metav1.TypeMeta{APIVersion: "apps/v1", Kind: "ControllerRevision"}}
	role := metav1.TypeMeta{APIVersion: "rbac.authorization.k8s.io/v1", Kind: "Role"}
	const label = `{"metadata":{"labels":{"team":"a"}}}`
	for _, test := range []struct {
		name          string
		object        runtime.Object
		configuration string
		supported     bool
	}{
		{"the kind is that of the object", pod(), `{"apiVersion":"apps/v1","kind":"Deployment"}`, true},
		{"labels that are null", podWith(func(p *corev1.Pod) { p.Labels = nil }), label, true},
		{"a label that is null", pod(), `{"metadata":{"labels":{"app":null}}}`, true},
		{"a number that is null", pod(), `{"spec":{"terminationGracePeriodSeconds":null}}`, true},
		{"an atomic list that is null", pod(), `{"spec":{"tolerations":null}}`, true},
		{"a struct that is null", pod(), `{"spec":{"securityContext":null}}`, false},
		{"an empty map", pod(), `{"metadata":{"labels":{}}}`, true},
		{"an empty struct", podWith(func(p *corev1.Pod) { p.Spec.SecurityContext = nil }), `{"spec":{"securityContext":{}}}`, true},
		{"a number that overflows", pod(), `{"spec":{"priority":4294967296}}`, false},
		{"a float for an int", pod(), `{"spec":{"priority":1.5}}`, false},
		{"an unknown field", pod(), `{"spec":{"nothing":1}}`, false},
		{"an atomic list", pod(), `{"spec":{"containers":[{"name":"web","args":["a"]}]}}`, false},
		{"an element whose key is empty by default", pod(), `{"spec":{"containers":[{"image":"a"}]}}`, true},
		{"an element twice", pod(), `{"spec":{"containers":[{"name":"a"},{"name":"a"}]}}`, false},
		{"a key with a default", pod(), `{"spec":{"containers":[{"name":"web","ports":[{"containerPort":8080,"hostPort":80}]}]}}`, true},
		{"elements in another order", pod(), `{"spec":{"containers":[{"name":"proxy"},{"name":"new"},{"name":"web"}]}}`, true},
		{"an element that the object has twice", podWith(func(p *corev1.Pod) {
			p.Spec.Containers[0].Env = []corev1.EnvVar{{Name: "A", Value: "1"}, {Name: "A", Value: "2"}}
		}), `{"spec":{"containers":[{"name":"web","env":[{"name":"A","value":"3"}]}]}}`, false},
		{"another element that the object has twice", podWith(func(p *corev1.Pod) {
			p.Spec.Containers[0].Env = []corev1.EnvVar{{Name: "A", Value: "1"}, {Name: "A", Value: "2"}}
		}), `{"spec":{"containers":[{"name":"web","env":[{"name":"B","value":"3"}]}]}}`, true},
		{"the same quantity in other words", pod(), `{"spec":{"containers":[{"name":"web","resources":{"limits":{"cpu":"0.5","memory":268435456}}}]}}`, true},
		{"managed fields out of order", podWith(func(p *corev1.Pod) {
			p.ManagedFields[0].FieldsV1 = metav1.NewFieldsV1(`{"f:spec":{"f:ports":{"k:{\"port\":80}":{},"k:{\"port\":443}":{}}},"f:metadata":{}}`)
		}), label, true},
		{
			"managed fields as a server stamps them",
			podWith(func(p *corev1.Pod) { p.ManagedFields[0].Time = &metav1.Time{Time: time.Now().UTC()} }), label, true,
		},
		{"managed fields without fields or time", podWith(func(p *corev1.Pod) {
			p.ManagedFields[0].Time, p.ManagedFields[0].FieldsV1 = &metav1.Time{}, &metav1.FieldsV1{}
		}), label, false},
		{"managed fields that are no object", podWith(func(p *corev1.Pod) { p.ManagedFields[0].FieldsV1 = metav1.NewFieldsV1(`1`) }), label, false},
		{"a creation time with nanoseconds", podWith(func(p *corev1.Pod) { p.CreationTimestamp = metav1.Unix(1, 1) }), label, true},
		{"a time beyond JSON", podWith(func(p *corev1.Pod) { p.CreationTimestamp = metav1.Unix(1e15, 0) }), label, false},
		{"an address whose key is empty by default", podWith(func(p *corev1.Pod) { p.Status.PodIPs = []corev1.PodIP{{}} }), label, true},
		{"a port that is both number and text", podWith(func(p *corev1.Pod) {
			p.Spec.Containers[0].LivenessProbe.HTTPGet.Port = intstr.IntOrString{IntVal: 1, StrVal: "http"}
		}), label, false},
		{"a field that the schema lacks", podWith(func(p *corev1.Pod) { p.Spec.Resources = &corev1.ResourceRequirements{} }), label, false},
		{"an empty CA bundle", webhooks([]byte{}), label, true},
		{"a CA bundle", webhooks([]byte("a")), `{"webhooks":[{"name":"a","clientConfig":{"caBundle":"YWI="}}]}`, true},
		{"a CA bundle that becomes empty", webhooks(nil), `{"webhooks":[{"name":"a","clientConfig":{"caBundle":""}}]}`, true},
		{"a CA bundle that is no base64", webhooks(nil), `{"webhooks":[{"name":"a","clientConfig":{"caBundle":"?"}}]}`, false},
		{"a time", lease, `{"spec":{"renewTime":"2026-01-02T03:04:05.000006Z"}}`, true},
		{"a time that is too precise", lease, `{"spec":{"renewTime":"2026-01-02T03:04:05.000006007Z"}}`, false},
		{"raw JSON that is null", revision, `{"revision":2}`, true},
		{
			"raw JSON", &appsv1.ControllerRevision{TypeMeta: revision.TypeMeta, Data: runtime.RawExtension{Raw: []byte(`{"b":1,"a":2}`)}},
			`{"revision":2}`, false,
		},
		{"a list that is null", &rbacv1.Role{TypeMeta: role}, label, true},
		{"a list that is empty", &rbacv1.Role{TypeMeta: role, Rules: []rbacv1.PolicyRule{}}, label, true},
		{"a list whose default depends on nil", &autoscalingv2.HorizontalPodAutoscaler{
			TypeMeta: metav1.TypeMeta{APIVersion: "autoscaling/v2", Kind: "HorizontalPodAutoscaler"},
			Spec: autoscalingv2.HorizontalPodAutoscalerSpec{Behavior: &autoscalingv2.HorizontalPodAutoscalerBehavior{
				ScaleUp: &autoscalingv2.HPAScalingRules{Policies: []autoscalingv2.HPAScalingPolicy{}}}}}, label, true},
		{"a pointer to the zero value", podWith(func(p *corev1.Pod) { p.Spec.Priority = ptr.To[int32](1) }), `{"spec":{"priority":0}}`, true},
	} {
		t.Run(test.name, func(t *testing.T) {
			if got := compare(t, test.object, parse(t, test.configuration)); got.supported != test.supported {
				t.Errorf("fits: %t (upstream refuses: %t)", got.supported, got.refused)
			}
		})
	}
}
