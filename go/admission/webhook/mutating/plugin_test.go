package mutating

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/util/webhook"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/utils/ptr"

	"github.com/celgate/celgate/go/internal/plainmode"
)

// newPlugin returns a plugin whose informers have not been started.
func newPlugin(t *testing.T, client *fake.Clientset) (*Plugin, informers.SharedInformerFactory) {
	t.Helper()
	factory := informers.NewSharedInformerFactory(client, 0)
	p, err := NewMutatingWebhook(nil)
	if err != nil {
		t.Fatal(err)
	}
	p.SetServiceResolver(webhook.NewDefaultServiceResolver())
	p.SetAuthenticationInfoResolverWrapper(webhook.NewDefaultAuthenticationInfoResolverWrapper(nil, nil, nil, nil))
	p.SetExternalKubeClientSet(client)
	p.SetExternalKubeInformerFactory(factory)
	if err := p.ValidateInitialization(); err != nil {
		t.Fatal(err)
	}
	return p, factory
}

// Before it is ready, upstream admits some resources at once, and refuses the others after a wait.
func TestWaitsAsUpstream(t *testing.T) {
	p, _ := newPlugin(t, fake.NewClientset())
	for kind, resource := range map[string]schema.GroupVersionResource{
		"ConfigMap":                    corev1.SchemeGroupVersion.WithResource("configmaps"),
		"MutatingWebhookConfiguration": v1.SchemeGroupVersion.WithResource("mutatingwebhookconfigurations"),
	} {
		synctest.Test(t, func(t *testing.T) {
			answer := func(plugin admission.MutationInterface) string {
				began := time.Now()
				err := plugin.Admit(
					t.Context(),
					admission.NewAttributesRecord(
						nil, nil, resource.GroupVersion().WithKind(kind), "", "a", resource, "", admission.Delete, nil, false, nil,
					),
					nil,
				)
				return fmt.Sprint(err, " after ", time.Since(began))
			}
			if ours, theirs := answer(p), answer(p.Plugin); ours != theirs {
				t.Errorf("%s: celgate: %s, upstream: %s", kind, ours, theirs)
			}
		})
	}
}

func TestOnlyPlainModeAsksUpstreamWithoutWebhooks(t *testing.T) {
	for _, mode := range []string{plainmode.Normal, plainmode.Plain} {
		t.Setenv(plainmode.Variable, mode)
		p, factory := newPlugin(t, fake.NewClientset())
		factory.Start(t.Context().Done())
		factory.WaitForCacheSync(t.Context().Done())
		version := corev1.SchemeGroupVersion
		a := admission.NewAttributesRecord(nil, nil, version.WithKind("Node"), "", "a", version.WithResource("nodes"), "", admission.Delete, nil, false, nil)
		if err := p.Admit(t.Context(), a, nil); err != nil {
			t.Fatal(err)
		}
		// Upstream's dispatcher leaves its state in each request.
		if asked := a.GetReinvocationContext().Value(PluginName) != nil; asked != (mode == plainmode.Plain) {
			t.Errorf("%s mode: upstream's plugin was asked: %v", mode, asked)
		}
	}
}

// TestWebhooksAreCalled has a webhook that cannot be reached, so that its failurePolicy denies.
func TestWebhooksAreCalled(t *testing.T) {
	client := fake.NewClientset(&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "default"}})
	p, factory := newPlugin(t, client)
	factory.Start(t.Context().Done())
	factory.WaitForCacheSync(t.Context().Done())
	objects := admission.NewObjectInterfacesFromScheme(scheme.Scheme)
	admit := func() error {
		object := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "a", Namespace: "default"}}
		return p.Admit(t.Context(), admission.NewAttributesRecord(object, nil, schema.GroupVersionKind{Version: "v1", Kind: "ConfigMap"}, "default", "a",
			schema.GroupVersionResource{Version: "v1", Resource: "configmaps"}, "", admission.Create, nil, false, &user.DefaultInfo{Name: "alice"}), objects)
	}
	if err := admit(); err != nil {
		t.Fatal(err)
	}
	configuration := &v1.MutatingWebhookConfiguration{ObjectMeta: metav1.ObjectMeta{Name: "w"}, Webhooks: []v1.MutatingWebhook{{
		Name: "w.example.com", ClientConfig: v1.WebhookClientConfig{URL: ptr.To("https://127.0.0.1:1/")}, FailurePolicy: ptr.To(v1.Fail),
		MatchPolicy: ptr.To(v1.Equivalent),
		SideEffects: ptr.To(v1.SideEffectClassNone), AdmissionReviewVersions: []string{"v1"}, NamespaceSelector: &metav1.LabelSelector{},
		ObjectSelector: &metav1.LabelSelector{},
		Rules: []v1.RuleWithOperations{{
			Operations: []v1.OperationType{v1.Create},
			Rule:       v1.Rule{APIGroups: []string{""}, APIVersions: []string{"v1"}, Resources: []string{"configmaps"}},
		}},
	}}}
	if _, err := client.AdmissionregistrationV1().MutatingWebhookConfigurations().Create(t.Context(), configuration, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	for range 100 {
		if err := admit(); err != nil {
			return
		}
		time.Sleep(10 * time.Millisecond)
	}
	t.Error("the webhook is not called")
}
