package ordered

import (
	"strings"
	"testing"

	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	upstream "k8s.io/apiserver/pkg/admission/plugin/policy/mutating"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/tools/cache"
)

// unsorted is an informer, and hooks in some order.
type unsorted struct {
	informers.GenericInformer
	hooks []upstream.PolicyHook
	store cache.Indexer
}

func (u unsorted) Lister() cache.GenericLister {
	return cache.NewGenericLister(u.store, corev1.Resource("configmaps"))
}

func TestHooksSortsPoliciesBindingsAndParams(t *testing.T) {
	u := unsorted{store: cache.NewIndexer(cache.MetaNamespaceKeyFunc, cache.Indexers{cache.NamespaceIndex: cache.MetaNamespaceIndexFunc})}
	for _, name := range []string{"d", "b", "a", "c"} {
		if err := u.store.Add(&corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: name}}); err != nil {
			t.Fatal(err)
		}
		hook := upstream.PolicyHook{Policy: &upstream.Policy{ObjectMeta: metav1.ObjectMeta{Name: name}}, ParamInformer: u}
		if name > "b" {
			hook.Policy.Spec.MatchConditions = []v1.MatchCondition{{Name: "a", Expression: "true"}}
		}
		for _, binding := range []string{"2", "1"} {
			hook.Bindings = append(hook.Bindings, &upstream.PolicyBinding{ObjectMeta: metav1.ObjectMeta{Name: binding}})
		}
		u.hooks = append(u.hooks, hook)
	}
	var got []string
	for _, hook := range Hooks(u.hooks, IsFirst) {
		got = append(got, hook.Policy.Name, hook.Bindings[0].Name, hook.Bindings[1].Name)
		params, err := hook.ParamInformer.Lister().ByNamespace("ns").List(labels.Everything())
		if err != nil || len(params) != 4 {
			t.Fatal(params, err)
		}
		for _, param := range params {
			got = append(got, param.(*corev1.ConfigMap).Name)
		}
	}
	if text := strings.Join(got, ""); text != "c12abcdd12abcda12abcdb12abcd" {
		t.Error(text)
	}
	if u.hooks[0].Policy.Name != "d" || u.hooks[0].Bindings[0].Name != "2" {
		t.Error("upstream's own order has changed")
	}
}

func TestStaticPoliciesStayFirst(t *testing.T) {
	var hooks []upstream.PolicyHook
	for _, name := range []string{"z.static.k8s.io", "y.static.k8s.io", "b", "a"} {
		hooks = append(hooks, upstream.PolicyHook{Policy: &upstream.Policy{ObjectMeta: metav1.ObjectMeta{Name: name}}})
	}
	got := ""
	for _, hook := range Hooks(hooks, IsFirst) {
		got += hook.Policy.Name[:1]
	}
	if got != "zyab" {
		t.Error(got)
	}
}
