package mutating

import (
	"context"
	"strings"
	"testing"

	v1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/admission"
	upstream "k8s.io/apiserver/pkg/admission/plugin/policy/mutating"
	"k8s.io/apiserver/pkg/authorization/authorizer"
)

// The API server gives each request an entry of managedFields whose time has nanoseconds.
func TestJSONPatchesWithNewManagedFieldsNeedNoUpstream(t *testing.T) {
	for name, patch := range map[string]string{
		"a change":      "[JSONPatch{op: 'add', path: '/metadata/labels/b', value: 'c'}]",
		"no change":     "[JSONPatch{op: 'add', path: '/metadata/labels/app', value: 'a'}]",
		"a failed test": "[JSONPatch{op: 'test', path: '/metadata/labels/app', value: 'other'}]",
	} {
		t.Run(name, func(t *testing.T) {
			objects := policy("a", "")
			objects[0].(*Policy).Spec.Mutations = []v1.Mutation{{PatchType: v1.PatchTypeJSONPatch, JSONPatch: &v1.JSONPatch{Expression: patch}}}
			p := start(t, objects...)
			forbidUpstream(t, p.celgate)
			result := func(plugin admission.MutationInterface) string {
				object := pod()
				object.ManagedFields = []metav1.ManagedFieldsEntry{{
					Manager: "m", Time: new(metav1.Unix(1e9, 5)), FieldsV1: metav1.NewFieldsV1(`{"f:spec":{}}`),
				}}
				text := admittedPod(t.Context(), t, plugin, object)
				return text + object.ManagedFields[0].Time.String()
			}
			if ours, theirs := result(p.celgate), result(p.upstream); ours != theirs {
				t.Errorf("celgate:\n%s\nupstream:\n%s", ours, theirs)
			}
		})
	}
}

// forbidUpstream fails the test when a mutation is left to upstream's evaluator.
func forbidUpstream(t *testing.T, plugin *Plugin) {
	for _, state := range plugin.dispatcher.publisher.Load().States {
		compile := state.(*evaluator).fallback
		state.(*evaluator).fallback = func() upstream.PolicyEvaluator {
			t.Error("upstream's evaluator makes the change")
			return compile()
		}
	}
}

func TestUpstreamsEvaluatorRepeatsNoCheck(t *testing.T) {
	const check = "authorizer.path('/').check('get').allowed()"
	p := start(t, policy("a", "Object{} == Object{} ? Object{metadata: Object.metadata{labels: {'may': string("+check+")}}} : Object{}", check)...)
	checks := 0
	p.celgate.dispatcher.evaluator.Authorizer = authorizer.AuthorizerFunc(func(context.Context, authorizer.Attributes) (authorizer.Decision, string, error) {
		checks++
		return authorizer.DecisionAllow, "", nil
	})
	for want := 1; want <= 2; want++ {
		if got := admitted(t.Context(), t, p.celgate); !strings.Contains(got, `"may":"true"`) || checks != want {
			t.Errorf("%d checks after %d requests, with the result %s", checks, want, got)
		}
	}
}
