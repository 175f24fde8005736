package policies

import (
	"fmt"
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/celgate/celgate/go/internal/cabi"
)

// evaluators returns the compiled policies in force, by name.
func evaluators(c *validatingCluster) map[string]*Evaluator {
	found := map[string]*Evaluator{}
	for _, hook := range c.publisher.Load().Hooks {
		found[hook.Policy.Name] = hook.Evaluator
	}
	return found
}

// plans returns the core's plans by resource; nil where nothing can match.
func plans(c *validatingCluster) map[string]*cabi.Plan {
	found := map[string]*cabi.Plan{}
	for _, entry := range c.publisher.Load().plans.Entries() {
		found[entry.Key.Resource.Resource] = entry.Plan.handle()
	}
	return found
}

// A change of one policy compiles only this policy, and replaces only the plans that it can match. The plans that are
// kept still know the names of their policies.
func TestPlansAreKept(t *testing.T) {
	var objects []runtime.Object
	add := func(resource, name string) { objects = append(objects, denying(resource, name, "1"), bind(name)) }
	for i := range 1000 {
		add("events", fmt.Sprintf("p%d", i))
	}
	for _, resource := range []string{"pods", "secrets", "configmaps"} {
		add(resource, resource)
	}
	c := startCluster(t, validatingKind, nil, objects...)
	check := func(secrets string) {
		t.Helper()
		for kind, want := range map[string][]string{
			"Pod": {"pods/pods: pods 1"}, "ConfigMap": {"configmaps/configmaps: configmaps 1"}, "Service": nil, "Secret": {secrets},
		} {
			if got := c.report(t, create(kind)); len(got) < len(want) || !slices.Equal(got[:len(want)], want) {
				t.Errorf("%s: %q, want %q", kind, got, want)
			}
		}
	}
	check("secrets/secrets: secrets 1")
	compiledBefore, plansBefore := evaluators(c), plans(c)
	if len(compiledBefore) != 1003 || len(plansBefore) != 4 {
		t.Fatalf("%d policies, %d plans", len(compiledBefore), len(plansBefore))
	}

	// unchanged checks that all is as before but for one policy and the plan for secrets.
	unchanged := func(policy string) {
		t.Helper()
		compiledNow, plansNow := evaluators(c), plans(c)
		for name, now := range compiledNow {
			if was := compiledBefore[name]; (was == now) == (name == policy) {
				t.Errorf("%s: %v was %v", name, now, was)
			}
		}
		for resource, was := range plansBefore {
			if now := plansNow[resource]; (was == now) == (resource == "secrets") {
				t.Errorf("%s: %v was %v", resource, now, was)
			}
		}
		compiledBefore, plansBefore = compiledNow, plansNow
	}
	client := c.client.AdmissionregistrationV1()
	c.untilChanged(t, func() error {
		_, err := client.ValidatingAdmissionPolicies().Update(t.Context(), denying("secrets", "secrets", "2"), metav1.UpdateOptions{})
		return err
	})
	unchanged("secrets")
	check("secrets/secrets: secrets 2")

	// It comes first, so that the numbers of all others change.
	c.untilChanged(t, func() error {
		if _, err := client.ValidatingAdmissionPolicies().Create(t.Context(), denying("secrets", "a", "1"), metav1.CreateOptions{}); err != nil {
			return err
		}
		_, err := client.ValidatingAdmissionPolicyBindings().Create(t.Context(), bind("a"), metav1.CreateOptions{})
		return err
	})
	unchanged("a")
	check("a/a: a 1")

	c.untilChanged(t, func() error {
		return client.ValidatingAdmissionPolicyBindings().Delete(t.Context(), "a", metav1.DeleteOptions{})
	})
	unchanged("")
	check("secrets/secrets: secrets 2")
}

// A changed snapshot comes into force with the plans that requests have used before. Other plans are made on demand.
func TestPlansAreMadeAhead(t *testing.T) {
	c := startCluster(t, validatingKind, nil, denying("pods", "p", "1"), bind("p"))
	change := func(version string) {
		c.untilChanged(t, func() error {
			_, err := c.client.AdmissionregistrationV1().ValidatingAdmissionPolicies().Update(
				t.Context(), denying("pods", "p", version), metav1.UpdateOptions{},
			)
			return err
		})
	}
	c.plan(t, create("Pod"))
	first := plans(c)["pods"]
	change("2")
	second := plans(c)["pods"]
	if second == nil || second == first {
		t.Errorf("the plan of a changed policy is %v, and was %v", second, first)
	}
	change("3")
	if third, found := plans(c)["pods"]; found {
		t.Errorf("no request has asked for the plan since the last change, and there is %v", third)
	}
}
