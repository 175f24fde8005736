package clustergen

import (
	v1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/celgate/celgate/go/testing/harness"
)

// EveryKind returns a cluster like the given one whose only policy changes every object with both types of patches, and requests
// for all built-in kinds.
func (g *MutatingGenerator) EveryKind(like *harness.ClusterSpec) (cluster *harness.ClusterSpec, requests []*harness.Request) {
	name, all := metav1.ObjectMeta{Name: "every-kind"}, []string{"*"}
	rule := v1.RuleWithOperations{Operations: []v1.OperationType{v1.OperationAll}, Rule: v1.Rule{APIGroups: all, APIVersions: all, Resources: all}}
	policy := v1.MutatingAdmissionPolicySpec{
		MatchConstraints: &v1.MatchResources{
			NamespaceSelector: &metav1.LabelSelector{}, ObjectSelector: &metav1.LabelSelector{}, MatchPolicy: new(v1.Exact),
			ResourceRules: []v1.NamedRuleWithOperations{{RuleWithOperations: rule}},
		},
		FailurePolicy: new(v1.Fail), ReinvocationPolicy: v1.NeverReinvocationPolicy,
		Mutations: []v1.Mutation{
			{PatchType: v1.PatchTypeJSONPatch, JSONPatch: &v1.JSONPatch{Expression: `[JSONPatch{op: "add", path: "/metadata/labels", value: {"a": "b"}}]`}},
			{
				PatchType:          v1.PatchTypeApplyConfiguration,
				ApplyConfiguration: &v1.ApplyConfiguration{Expression: `Object{metadata: Object.metadata{labels: {"c": "d"}}}`},
			},
		},
	}
	cluster = &harness.ClusterSpec{
		Kinds: like.Kinds, Namespaces: like.Namespaces,
		Mutating:         []*v1.MutatingAdmissionPolicy{{ObjectMeta: name, Spec: policy}},
		MutatingBindings: []*v1.MutatingAdmissionPolicyBinding{{ObjectMeta: name, Spec: v1.MutatingAdmissionPolicyBindingSpec{PolicyName: name.Name}}},
	}
	for _, kind := range builtinTargets() {
		g.focus = []*target{kind}
		// Several, as objects differ in the fields that they have, and some requests are about another kind.
		for range 8 {
			requests = append(requests, g.Request())
		}
	}
	return cluster, requests
}
