package workloads

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
)

// Each line is an expression, similar to those of public policies. %d becomes the policy's number, so that no two
// policies are equal. In unlike.txt, %d is between the other conditions. Its policies have only tests of single fields
// in common.
var (
	//go:embed checks.txt
	checks string
	//go:embed unlike.txt
	unlike string
)

// policy returns a policy for one resource.
func policy(name string, resource schema.GroupVersionResource, validations ...v1.Validation) *v1.ValidatingAdmissionPolicy {
	fail, equivalent := v1.Fail, v1.Equivalent
	scope := v1.AllScopes
	return &v1.ValidatingAdmissionPolicy{
		ObjectMeta: metav1.ObjectMeta{Name: name, ResourceVersion: "1", UID: uid(name)},
		Spec: v1.ValidatingAdmissionPolicySpec{
			FailurePolicy: &fail,
			MatchConstraints: &v1.MatchResources{
				MatchPolicy: &equivalent, NamespaceSelector: &metav1.LabelSelector{}, ObjectSelector: &metav1.LabelSelector{},
				ResourceRules: []v1.NamedRuleWithOperations{{RuleWithOperations: v1.RuleWithOperations{
					Operations: []v1.OperationType{v1.Create, v1.Update},
					Rule: v1.Rule{
						APIGroups: []string{resource.Group}, APIVersions: []string{resource.Version}, Resources: []string{resource.Resource}, Scope: &scope,
					},
				}}},
			},
			Validations: validations,
		},
	}
}

func uid(name string) types.UID { return types.UID("uid-" + name) }

func binding(name, policy string, namespaceSelector *metav1.LabelSelector) *v1.ValidatingAdmissionPolicyBinding {
	equivalent := v1.Equivalent
	policyBinding := &v1.ValidatingAdmissionPolicyBinding{
		ObjectMeta: metav1.ObjectMeta{Name: name, ResourceVersion: "1", UID: uid(name)},
		Spec:       v1.ValidatingAdmissionPolicyBindingSpec{PolicyName: policy, ValidationActions: []v1.ValidationAction{v1.Deny}},
	}
	if namespaceSelector != nil {
		policyBinding.Spec.MatchResources = &v1.MatchResources{
			MatchPolicy: &equivalent, NamespaceSelector: namespaceSelector, ObjectSelector: &metav1.LabelSelector{},
		}
	}
	return policyBinding
}

// add adds policy number i, with one of the checks, and its binding.
func (cluster *Cluster) add(i int, checks string, resource schema.GroupVersionResource) {
	name := fmt.Sprintf("policy-%04d", i)
	expressions := strings.Split(strings.TrimSpace(checks), "\n")
	cluster.Policies = append(cluster.Policies, policy(name, resource, v1.Validation{
		Expression: fmt.Sprintf(expressions[i%len(expressions)], i), Message: fmt.Sprintf("check %d failed", i),
	}))
	cluster.Bindings = append(cluster.Bindings, binding(name+"-binding", name, nil))
}

// fleet returns a cluster of n policies that are spread over a number of resources. One of the resources is Pods.
func fleet(n, resources int) *Cluster {
	cluster := &Cluster{}
	for i := range n {
		resource := PodResource
		if of := i % resources; of > 0 {
			resource = schema.GroupVersionResource{Group: "example.com", Version: "v1", Resource: fmt.Sprintf("kind%ds", of)}
		}
		cluster.add(i, checks, resource)
	}
	return cluster
}

// addProbe adds a policy that denies the probe. Once the probe is denied, the plugin enforces all policies.
func (cluster *Cluster) addProbe() {
	cluster.Policies = append(cluster.Policies, policy("zz-probe", probeResource, v1.Validation{Expression: "false"}))
	cluster.Bindings = append(cluster.Bindings, binding("zz-probe-binding", "zz-probe", nil))
}

// Different returns a cluster of n different policies for Pods.
func Different(n int) *Cluster { return different(n, checks, PodResource) }

func different(n int, checks string, resource schema.GroupVersionResource) *Cluster {
	cluster := &Cluster{}
	for i := range n {
		cluster.add(i, checks, resource)
	}
	return cluster
}

// manyBindings returns a cluster of one policy with n bindings. Each has a different namespaceSelector, and all
// namespaces match it.
func manyBindings(n int) *Cluster {
	cluster := Different(1)
	cluster.Bindings = nil
	for i := range n {
		cluster.Bindings = append(cluster.Bindings,
			binding(fmt.Sprintf("binding-%04d", i), "policy-0000", &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{
				{Key: "environment", Operator: metav1.LabelSelectorOpIn, Values: []string{"test", "prod", fmt.Sprintf("e%d", i)}},
			}}))
	}
	return cluster
}

// manyParams returns a cluster of one policy with n bindings. Each binding has its own ConfigMap as param.
func manyParams(n int) *Cluster {
	cluster := &Cluster{}
	p := policy("policy-0000", PodResource, v1.Validation{Expression: "object.spec.containers.size() <= int(params.data.maxContainers)"})
	p.Spec.ParamKind = &v1.ParamKind{APIVersion: "v1", Kind: "ConfigMap"}
	cluster.Policies = append(cluster.Policies, p)
	deny := v1.DenyAction
	for i := range n {
		name := fmt.Sprintf("limits-%04d", i)
		b := binding("binding-"+name, "policy-0000", nil)
		b.Spec.ParamRef = &v1.ParamRef{Name: name, Namespace: namespaceName(i), ParameterNotFoundAction: &deny}
		cluster.Bindings = append(cluster.Bindings, b)
		cluster.ConfigMaps = append(cluster.ConfigMaps, &corev1.ConfigMap{
			ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: namespaceName(i), UID: uid(name), ResourceVersion: "1"},
			Data:       map[string]string{"maxContainers": fmt.Sprint(10 + i)},
		})
	}
	return cluster
}

// podSecurityStandards returns a cluster with the policies and bindings of $CELGATE_CORPUS/pod-security-standards, or
// nil if there are none.
func podSecurityStandards() (*Cluster, error) {
	files, err := filepath.Glob(filepath.Join(os.Getenv("CELGATE_CORPUS"), "pod-security-standards", "*.json"))
	if err != nil || len(files) == 0 {
		return nil, err
	}
	cluster := &Cluster{}
	for _, file := range files {
		var entry struct {
			Policy   *v1.ValidatingAdmissionPolicy
			Bindings []*v1.ValidatingAdmissionPolicyBinding
		}
		content, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		if err := json.Unmarshal(content, &entry); err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		setDefaults(entry.Policy.Spec.MatchConstraints)
		entry.Policy.ResourceVersion, entry.Policy.UID = "1", uid(entry.Policy.Name)
		cluster.Policies = append(cluster.Policies, entry.Policy)
		for _, b := range entry.Bindings {
			setDefaults(b.Spec.MatchResources)
			b.ResourceVersion, b.UID = "1", uid(b.Name)
			cluster.Bindings = append(cluster.Bindings, b)
		}
	}
	return cluster, nil
}

// setDefaults sets the defaults that the apiserver sets when it stores a policy or binding.
func setDefaults(m *v1.MatchResources) {
	if m == nil {
		return
	}
	if m.NamespaceSelector == nil {
		m.NamespaceSelector = &metav1.LabelSelector{}
	}
	if m.ObjectSelector == nil {
		m.ObjectSelector = &metav1.LabelSelector{}
	}
	if m.MatchPolicy == nil {
		equivalent := v1.Equivalent
		m.MatchPolicy = &equivalent
	}
	for i := range m.ResourceRules {
		if m.ResourceRules[i].Scope == nil {
			scope := v1.AllScopes
			m.ResourceRules[i].Scope = &scope
		}
	}
}
