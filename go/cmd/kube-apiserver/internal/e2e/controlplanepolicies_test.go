package e2e

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	v1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
)

// teamLabel is on the namespaces of teams. Its value is the team's number.
const teamLabel = "team"

// validatingPolicyFiles returns the files of the public validating policies that have bindings.
func validatingPolicyFiles() []string {
	paths, _ := filepath.Glob(filepath.Join(os.Getenv("CELGATE_CORPUS"), "*", "*.json"))
	return slices.DeleteFunc(paths, func(path string) bool { return filepath.Base(filepath.Dir(path)) == "kyverno" })
}

// installValidatingPolicies puts public validating policies in force. The Pod Security Standards have their own bindings,
// which select namespaces by label. Kubescape's policies warn all teams, as no workload satisfies all of them.
func (c *cluster) installValidatingPolicies(t *testing.T, paths []string) (count int) {
	t.Helper()
	for _, path := range paths {
		var file struct {
			Policy   *v1.ValidatingAdmissionPolicy
			Bindings []*v1.ValidatingAdmissionPolicyBinding
			Cases    []struct {
				Binding *v1.ValidatingAdmissionPolicyBinding
				Params  *unstructured.Unstructured
			}
		}
		content, err := os.ReadFile(path)
		if err := errors.Join(err, json.Unmarshal(content, &file)); err != nil {
			t.Fatalf("%s: %v", path, err)
		}
		c.mustPut(t, file.Policy)
		for _, binding := range file.Bindings {
			c.mustPut(t, binding)
		}
		if len(file.Cases) > 0 {
			first := file.Cases[0]
			if file.Policy.Spec.ParamKind != nil {
				c.mustPut(t, first.Params)
			}
			first.Binding.Spec.ValidationActions = []v1.ValidationAction{v1.Warn, v1.Audit}
			first.Binding.Spec.MatchResources = &v1.MatchResources{NamespaceSelector: &metav1.LabelSelector{
				MatchExpressions: []metav1.LabelSelectorRequirement{{Key: teamLabel, Operator: metav1.LabelSelectorOpExists}},
			}}
			c.mustPut(t, first.Binding)
		}
	}
	return len(paths)
}

// installMutatingPolicies deals the public mutating policies out to the teams. They come from unrelated clusters, and no Pod
// would survive all of them.
func (c *cluster) installMutatingPolicies(t *testing.T) (count int) {
	t.Helper()
	public, needed := publicPolicies(t)
	c.mustPut(t, needed...)
	for i, p := range public {
		// Some fail for objects that their authors did not expect.
		p.policy.Spec.FailurePolicy = new(v1.Ignore)
		// Some change a Pod at each update in a way that is forbidden. With upstream's server, too, Jobs would never finish.
		for j, rule := range p.policy.Spec.MatchConstraints.ResourceRules {
			if slices.Contains(rule.Resources, "pods") {
				p.policy.Spec.MatchConstraints.ResourceRules[j].Operations = []v1.OperationType{v1.Create}
			}
		}
		// This one writes a Pod's fields into the spec of a Deployment, which upstream's server then refuses. The first rule is for Pods.
		if strings.HasSuffix(p.policy.Name, "add-nodeselector") {
			p.policy.Spec.MatchConstraints.ResourceRules = p.policy.Spec.MatchConstraints.ResourceRules[:1]
		}
		if p.binding.Spec.MatchResources == nil {
			p.binding.Spec.MatchResources = &v1.MatchResources{}
		}
		p.binding.Spec.MatchResources.NamespaceSelector = &metav1.LabelSelector{MatchLabels: map[string]string{teamLabel: fmt.Sprint(i % teamCount)}}
		c.mustPut(t, &p.policy, &p.binding)
	}
	return len(public)
}

// witness is a kind of request that policies must see. Its policy audits each such request, which a metric counts.
type witness struct {
	name      string
	operation v1.OperationType
	resource  string
	// user is the end of the sender's name, and message an expression that reads the request.
	user, message string
}

var witnesses = []witness{
	{"pod-creation", v1.Create, "pods", ":replicaset-controller", "object.metadata.ownerReferences[0].kind"},
	{"pod-patch", v1.Update, "pods", ":job-controller", "oldObject.metadata.finalizers.join(',')"},
	{"pod-deletion", v1.Delete, "pods", ":generic-garbage-collector", "oldObject.status.phase"},
	{"binding", v1.Create, "pods/binding", "system:kube-scheduler", "object.target.name"},
	{"pod-status", v1.Update, "pods/status", ":node:node-0", "oldObject.status.phase + object.status.conditions.map(c, c.type).join(',')"},
	{"node-status", v1.Update, "nodes/status", ":node:node-0", "string(quantity(object.status.capacity.memory).asInteger())"},
	{"deployment-status", v1.Update, "deployments/status", ":deployment-controller", "string(object.status.observedGeneration)"},
	{"scale", v1.Update, "deployments/scale", "admin", "string(object.spec.replicas - oldObject.spec.replicas)"},
	{"endpoints", v1.Update, "endpointslices", ":endpointslice-controller", "object.addressType"},
	{"lease", v1.Update, "leases", "system:kube-controller-manager", "string(timestamp(object.spec.renewTime))"},
}

func (w witness) policyName() string { return "witness-" + w.name }

func (w witness) objects() []runtime.Object {
	all := []string{"*"}
	policy := &v1.ValidatingAdmissionPolicy{ObjectMeta: metav1.ObjectMeta{Name: w.policyName()}, Spec: v1.ValidatingAdmissionPolicySpec{
		MatchConstraints: &v1.MatchResources{ResourceRules: []v1.NamedRuleWithOperations{{RuleWithOperations: v1.RuleWithOperations{
			Operations: []v1.OperationType{w.operation}, Rule: v1.Rule{APIGroups: all, APIVersions: all, Resources: []string{w.resource}},
		}}}},
		Validations: []v1.Validation{{
			Expression:        fmt.Sprintf("!request.userInfo.username.endsWith(%q)", w.user),
			MessageExpression: "string(" + w.message + ")",
		}},
	}}
	policy.SetGroupVersionKind(v1.SchemeGroupVersion.WithKind("ValidatingAdmissionPolicy"))
	binding := &v1.ValidatingAdmissionPolicyBinding{ObjectMeta: policy.ObjectMeta, Spec: v1.ValidatingAdmissionPolicyBindingSpec{
		PolicyName: policy.Name, ValidationActions: []v1.ValidationAction{v1.Audit},
	}}
	binding.SetGroupVersionKind(v1.SchemeGroupVersion.WithKind("ValidatingAdmissionPolicyBinding"))
	return []runtime.Object{policy, binding}
}

// checkWitnesses checks that the running server's policies have seen each kind of request.
func checkWitnesses(t *testing.T, all metrics) {
	t.Helper()
	var counts []string
	for _, w := range witnesses {
		count := all.sum("apiserver_validating_admission_policy_check_total", `enforcement_action="audit"`, fmt.Sprintf("policy=%q", w.policyName()))
		if count == 0 {
			t.Errorf("no policy has seen %s of %s by %s", w.operation, w.resource, w.user)
		}
		counts = append(counts, fmt.Sprint(w.name, " ", count))
	}
	t.Logf("audited: %s", strings.Join(counts, ", "))
}
