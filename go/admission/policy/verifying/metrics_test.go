package verifying

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	v1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	upstreammutating "k8s.io/apiserver/pkg/admission/plugin/policy/mutating"
	upstreamvalidating "k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	"k8s.io/component-base/metrics/legacyregistry"
)

// byName are match conditions that exclude the object "excluded", and fail for the object "error".
var byName = []v1.MatchCondition{{Name: "name", Expression: "object.metadata.name == 'error' ? {'': true}['x'] : object.metadata.name != 'excluded'"}}

// upstreamCounts resets all metrics, sends requests, and returns the counts in upstream's metrics, by series.
func upstreamCounts(t *testing.T, send func(name string)) map[string]float64 {
	t.Helper()
	legacyregistry.Reset()
	for _, name := range slices.Repeat([]string{"x", "excluded", "error"}, 5) {
		send(name)
	}
	families, err := legacyregistry.DefaultGatherer.Gather()
	if err != nil {
		t.Fatal(err)
	}
	counts := map[string]float64{}
	for _, family := range families {
		for _, series := range family.GetMetric() {
			if name := family.GetName(); strings.HasPrefix(name, "apiserver_") && strings.Contains(name, "admission") {
				counts[fmt.Sprint(name, series.GetLabel())] = series.GetCounter().GetValue() + float64(series.GetHistogram().GetSampleCount())
			}
		}
	}
	return counts
}

func checkSameCounts(t *testing.T, verified, alone map[string]float64, checks string) {
	t.Helper()
	if !maps.Equal(verified, alone) {
		t.Errorf("in verify mode:\n%v\nupstream alone:\n%v", verified, alone)
	}
	for _, name := range []string{checks + "_total", checks + "_duration_seconds", "match_condition_evaluation_seconds", "match_condition_evaluation_errors_total"} {
		if !strings.Contains(fmt.Sprint(alone), name) {
			t.Errorf("the requests have not reached %s", name)
		}
	}
}

// Neither celgate's copy of a request nor its replays count in upstream's metrics.
func TestUpstreamsMetricsOfValidations(t *testing.T) {
	// The first policy matches all objects, and has each request replayed.
	varying := v1.ValidatingAdmissionPolicySpec{Validations: []v1.Validation{{Expression: "false", MessageExpression: joinedKeys}}}
	ignored := v1.ValidatingAdmissionPolicySpec{Validations: []v1.Validation{{Expression: "{'': true}['x']"}}, FailurePolicy: new(v1.Ignore)}
	denying := v1.ValidatingAdmissionPolicySpec{Validations: []v1.Validation{{Expression: "false"}}, MatchConditions: byName}
	objects := slices.Concat(bound("a", varying, v1.Warn, v1.Audit), bound("b", ignored, v1.Deny), bound("c", denying, v1.Deny))

	plugin := startWith(t, objects...)
	verified := upstreamCounts(t, func(name string) {
		_ = plugin.Validate(t.Context(), attributes(name), objectInterfaces)
		plugin.Wait()
	})
	if n, m := settled(t, plugin, order), settled(t, plugin, different); n == 0 || m != 0 {
		t.Errorf("%d differ by their order, and %d otherwise", n, m)
	}

	upstream, err := upstreamvalidating.NewPlugin(nil)
	if err != nil {
		t.Fatal(err)
	}
	initialize(t, upstream, append(objects, namespace())...)
	alone := upstreamCounts(t, func(name string) { _ = upstream.Validate(t.Context(), attributes(name), objectInterfaces) })
	checkSameCounts(t, verified, alone, "validating_admission_policy_check")
}

func TestUpstreamsMetricsOfMutations(t *testing.T) {
	varying := mutation("a", "'keys': "+joinedKeys)
	failing := mutation("b", "'b': {'': ''}['x']")
	failing.Spec.FailurePolicy = new(v1.Ignore)
	conditional := mutation("c", "'c': 'd'")
	conditional.Spec.MatchConditions, conditional.Spec.FailurePolicy = byName, new(v1.Ignore)
	// celgate has a shorter path for a request that all policies exclude.
	for name, policies := range map[string][]*v1.MutatingAdmissionPolicy{"replays": {varying, failing, conditional}, "exclusions": {conditional}} {
		t.Run(name, func(t *testing.T) {
			plugin, _ := startMutating(t, policies...)
			verified := upstreamCounts(t, func(name string) {
				_, _ = admit(t.Context(), plugin, name)
				plugin.Wait()
			})
			if n, m := mutated(t, plugin, order), mutated(t, plugin, different); (n > 0) != (name == "replays") || m != 0 {
				t.Errorf("%d differ by their order, and %d otherwise", n, m)
			}

			upstream, err := upstreammutating.NewPlugin(nil)
			if err != nil {
				t.Fatal(err)
			}
			initialize(t, upstream, mutatingCluster(policies)...)
			waitForSchemas(t, upstream)
			alone := upstreamCounts(t, func(name string) { _, _ = admit(t.Context(), upstream, name) })
			checkSameCounts(t, verified, alone, "mutating_admission_policy_check")
		})
	}
}

// Equal answers are "same" only if a policy has applied, or has had an effect.
func TestUnmatchedValidations(t *testing.T) {
	for name, test := range map[string]struct {
		object string
		change func(*v1.ValidatingAdmissionPolicySpec, *v1.ValidatingAdmissionPolicyBindingSpec)
		want   result
	}{
		"admitted":                {"x", nil, same},
		"a false match condition": {"excluded", nil, unmatched},
		"an error that warns":     {"error", nil, same},
		"an ignored error": {"error", func(p *v1.ValidatingAdmissionPolicySpec, _ *v1.ValidatingAdmissionPolicyBindingSpec) {
			p.FailurePolicy = new(v1.Ignore)
		}, unmatched},
		"no match conditions": {"excluded", func(p *v1.ValidatingAdmissionPolicySpec, _ *v1.ValidatingAdmissionPolicyBindingSpec) {
			p.MatchConditions = nil
		}, same},
		"another resource": {"x", func(p *v1.ValidatingAdmissionPolicySpec, _ *v1.ValidatingAdmissionPolicyBindingSpec) {
			p.MatchConstraints.ResourceRules[0].Resources = []string{"secrets"}
		}, unmatched},
		"the binding's selector": {"x", func(_ *v1.ValidatingAdmissionPolicySpec, b *v1.ValidatingAdmissionPolicyBindingSpec) {
			b.MatchResources = &v1.MatchResources{
				NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"a": "b"}}, ObjectSelector: &metav1.LabelSelector{},
			}
		}, unmatched},
		"an unknown paramKind": {"x", func(p *v1.ValidatingAdmissionPolicySpec, _ *v1.ValidatingAdmissionPolicyBindingSpec) {
			p.ParamKind = &v1.ParamKind{APIVersion: "example.com/v1", Kind: "Unknown"}
		}, same},
	} {
		t.Run(name, func(t *testing.T) {
			objects := bound("a", v1.ValidatingAdmissionPolicySpec{Validations: []v1.Validation{{Expression: "true"}}, MatchConditions: byName}, v1.Warn)
			if test.change != nil {
				test.change(&objects[0].(*v1.ValidatingAdmissionPolicy).Spec, &objects[1].(*v1.ValidatingAdmissionPolicyBinding).Spec)
			}
			plugin := startWith(t, objects...)
			_ = plugin.Validate(t.Context(), attributes(test.object), objectInterfaces)
			if settled(t, plugin, test.want) != 1 {
				t.Errorf("the request is not counted as %s", test.want)
			}
		})
	}
}

func TestUnmatchedMutations(t *testing.T) {
	policy := mutation("a", "'secret-key': 'secret-value'") // changes nothing
	policy.Spec.MatchConditions = byName
	plugin, _ := startMutating(t, policy)
	for name, want := range map[string]result{"x": same, "excluded": unmatched, "error": same} {
		mutations.requests.Reset()
		_, _ = admit(t.Context(), plugin, name)
		if mutated(t, plugin, want) == 0 {
			t.Errorf("%s is not counted as %s", name, want)
		}
	}
}

// A fault shows even if upstream finds no policy.
func TestDifferenceWithoutMatch(t *testing.T) {
	conditions := []v1.MatchCondition{{Name: "fault", Expression: fault + " == 'wrong'"}}
	plugin := startWith(t, bound("a", v1.ValidatingAdmissionPolicySpec{Validations: []v1.Validation{{Expression: "false"}}, MatchConditions: conditions}, v1.Deny)...)
	plugin.decide = faulty(plugin.decide)
	if err := plugin.Validate(t.Context(), attributes("x"), objectInterfaces); err != nil || settled(t, plugin, different) != 1 {
		t.Errorf("the request is not admitted and counted as different: %v", err)
	}
}
