package mutating

import (
	"context"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/authentication/user"
	clienttesting "k8s.io/client-go/testing"

	"github.com/celgate/celgate/go/internal/cabi"
)

const addTeam = "Object{metadata: Object.metadata{labels: {'team': %s}}}"

func teamNamespace(name, team string) *corev1.Namespace {
	return &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{"team": team}}}
}

// compareLabels has both plugins admit a Pod, and reports whether the core was called.
func compareLabels(ctx context.Context, t *testing.T, p *plugins, namespace, app string) bool {
	t.Helper()
	answer := func(plugin admission.MutationInterface) string {
		object := pod()
		object.Namespace, object.Labels = namespace, map[string]string{"app": app, "tier": "web", "zone": "a", "owner": "alice"}
		a := admission.NewAttributesRecord(object, nil, object.GroupVersionKind(), namespace, "a", corev1.SchemeGroupVersion.WithResource("pods"), "",
			admission.Create, nil, false, &user.DefaultInfo{Name: "alice"})
		err := plugin.Admit(ctx, a, objectInterfaces)
		return fmt.Sprint(object.Labels, err)
	}
	before := cabi.ReadTotals().Requests
	if ours, theirs := answer(p.celgate), answer(p.upstream); ours != theirs {
		t.Errorf("%s in %s\ncelgate: %s\nupstream: %s", app, namespace, ours, theirs)
	}
	return cabi.ReadTotals().Requests > before
}

func TestMemoIsForTheSameRecord(t *testing.T) {
	objects := policy("a", fmt.Sprintf(addTeam, "namespaceObject.metadata.labels.team"))
	objects[0].(*Policy).Spec.MatchConstraints.ObjectSelector.MatchLabels = map[string]string{"app": "a"}
	p := start(t, append(objects, teamNamespace("red", "red"), teamNamespace("blue", "blue"))...)
	for i, c := range []struct {
		namespace, app string
		evaluated      bool
	}{
		{"red", "a", true}, {"red", "a", false},
		{"red", "other", true}, {"red", "a", false},
		{"blue", "a", true}, {"blue", "a", false},
		{"default", "a", true}, {"default", "a", false}, // an error, by upstream's evaluator
		{"missing", "a", true}, {"missing", "a", true},
	} {
		if evaluated := compareLabels(t.Context(), t, p, c.namespace, c.app); evaluated != c.evaluated {
			t.Errorf("request %d: evaluated is %t", i, evaluated)
		}
	}
}

// Namespaces that the lister lacks all give the same record.
func TestMemoIsNotForAnswers(t *testing.T) {
	p := start(t, policy("a", fmt.Sprintf(addTeam, "namespaceObject.metadata.labels.team"))...)
	p.client.PrependReactor("get", "namespaces", func(action clienttesting.Action) (bool, runtime.Object, error) {
		name := action.(clienttesting.GetAction).GetName()
		return true, teamNamespace(name, name), nil
	})
	for _, namespace := range []string{"red", "blue"} {
		compareLabels(t.Context(), t, p, namespace, "a")
	}
}

func TestMemoIsNotForEndedRequests(t *testing.T) {
	long := "[" + strings.Repeat("1, ", 200) + "1].all(i, i < size(namespaceObject.metadata.name))"
	p := start(t, append(policy("a", fmt.Sprintf(addLabel, "a"), long), policy("b", fmt.Sprintf(addLabel, "b"))...)...)
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	for i, ctx := range []context.Context{ended, t.Context(), ended} {
		if !compareLabels(ctx, t, p, "default", "a") {
			t.Errorf("request %d is not evaluated", i)
		}
	}
}

func TestMemoIsBounded(t *testing.T) {
	p := start(t, policy("a", fmt.Sprintf(addLabel, strings.Repeat("a", maxCachedBytes)))...)
	for i := range 2 {
		if !compareLabels(t.Context(), t, p, "default", "a") {
			t.Errorf("request %d is not evaluated", i)
		}
	}
}
