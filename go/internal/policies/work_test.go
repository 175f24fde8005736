package policies

import (
	"testing"

	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/celgate/celgate/go/internal/dispatch"
)

// A question for a param set that the plan does not have ends the request as an internal error, not as an allowed one.
func TestImpossibleParamQuestions(t *testing.T) {
	for _, q := range []dispatch.Question{{Kind: dispatch.AskParam, Params: 1}, {Kind: dispatch.AskParamSync, Params: 4294967295}} {
		w := &Work{}
		if err := w.AnswerParam(&q); err == nil {
			t.Errorf("%+v: answered", q)
		}
	}
}

// A request goes on with the params that it began with, while they change and after they are deleted.
func TestParamsStayForARequest(t *testing.T) {
	policy := denying("pods", "p", "1")
	policy.Spec.ParamKind = &v1.ParamKind{APIVersion: "v1", Kind: "ConfigMap"}
	param := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "param", Namespace: "ns"}, Data: map[string]string{"value": "first"}}
	binding := bind("p")
	binding.Spec.ParamRef = &v1.ParamRef{Name: "param", ParameterNotFoundAction: new(v1.DenyAction)}
	kind := schema.GroupVersionKind{Version: "v1", Kind: "ConfigMap"}
	mapper := meta.NewDefaultRESTMapper(nil)
	mapper.Add(kind, meta.RESTScopeNamespace)
	c := startCluster(t, validatingKind, mapper, policy, binding, param)
	set, err := c.source.params.get(t.Context(), kind)
	if err != nil {
		t.Fatal(err)
	}
	set.flush()
	plan := c.plan(t, create("Pod"))
	read := func(w *Work) string {
		found, err := plan.Param(w, 0, types.NamespacedName{Namespace: "ns", Name: "param"})
		if err != nil {
			return err.Error()
		}
		return found.(*corev1.ConfigMap).Data["value"]
	}
	begin := func() *Work {
		w := NewWork()
		plan.LoadParams(w)
		return w
	}
	first := begin()
	changed := param.DeepCopy()
	changed.Data["value"] = "second"
	set.changed(changed, false)
	set.flush()
	second := begin()
	set.changed(changed, true)
	set.flush()
	if got := []string{read(first), read(second)}; got[0] != "first" || got[1] != "second" {
		t.Errorf("the requests read %q", got)
	}
}
