package mutating

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/initializer"
	"k8s.io/apiserver/pkg/features"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	featuregatetesting "k8s.io/component-base/featuregate/testing"
)

// useManifests gives both plugins static policies with their bindings.
func (p *plugins) useManifests(dir string, objects []runtime.Object) {
	loaders := &initializer.ManifestLoaders{LoadMutatingPolicyManifests: func(string) (policies []*Policy, bindings []*PolicyBinding, hash string, err error) {
		for pair := range slices.Chunk(objects, 2) {
			policies, bindings = append(policies, pair[0].(*Policy)), append(bindings, pair[1].(*PolicyBinding))
		}
		return policies, bindings, "1", nil
	}}
	p.celgate.SetStaticManifestsDir(dir)
	p.upstream.SetStaticManifestsDir(dir)
	p.celgate.SetManifestLoaders(loaders)
	p.upstream.SetManifestLoaders(loaders)
}

// updated is the pod or the error after both passes of an update that writes a quantity in another way.
func updated(t *testing.T, plugin admission.MutationInterface) string {
	t.Helper()
	object, old := pod(), pod()
	old.Spec.Containers[0].Resources.Limits[corev1.ResourceMemory] = resource.MustParse("67108864")
	a := update(object, old)
	for range 2 {
		if err := plugin.Admit(t.Context(), a, objectInterfaces); err != nil {
			return err.Error()
		}
		a.GetReinvocationContext().SetIsReinvoke()
	}
	text, err := json.Marshal(object.Labels)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// Static policies come first, even without match conditions. Upstream then keeps objects as their mutations have read them,
// and later expressions compare these in another way.
func TestStaticPoliciesAsUpstream(t *testing.T) {
	if testing.Short() {
		t.Skip("starts 50 plugins, each of which parses OpenAPI schemas")
	}
	const compare = "Object{metadata: Object.metadata{labels: {'same': string(object.spec == oldObject.spec), 'count': string(size(object.metadata.labels))}}}"
	const leftToUpstream = "Object{} == Object{} ? " + compare + " : " + compare
	ignoring := func(objects []runtime.Object) []runtime.Object {
		objects[0].(*Policy).Spec.FailurePolicy = new(v1.Ignore)
		return objects
	}
	featuregatetesting.SetFeatureGateDuringTest(t, utilfeature.DefaultFeatureGate, features.ManifestBasedAdmissionControlConfig, true)
	again := policy("static", fmt.Sprintf(addLabel, "static"))
	again[0].(*Policy).Spec.ReinvocationPolicy = v1.IfNeededReinvocationPolicy
	for first, static := range map[string][]runtime.Object{
		"a label":          policy("static", fmt.Sprintf(addLabel, "static")),
		"a condition":      policy("static", fmt.Sprintf(addLabel, "static"), "true"),
		"invoked again":    again,
		"an error":         ignoring(policy("static", "Object{metadata: Object.metadata{name: object.missing}}")),
		"left to upstream": policy("static", leftToUpstream),
	} {
		for second, stored := range map[string][]runtime.Object{
			"a mutation compares":  policy("a", compare, "true"),
			"a condition compares": policy("a", compare, "object.spec != oldObject.spec"),
			"object is no int":     ignoring(policy("a", compare, "!(object.spec == 1)")),
			"oldObject is no int":  ignoring(policy("a", fmt.Sprintf(addLabel, "a"), "!(oldObject.spec == 1)")),
			"left to upstream":     policy("a", leftToUpstream, "true"),
		} {
			t.Run(first+", then "+second, func(t *testing.T) {
				p := startWithStatic(t, static, stored)
				if ours, theirs := updated(t, p.celgate), updated(t, p.upstream); ours != theirs {
					t.Errorf("celgate:\n%s\nupstream:\n%s", ours, theirs)
				}
			})
		}
	}
}
