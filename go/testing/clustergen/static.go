package clustergen

import (
	"fmt"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/celgate/celgate/go/testing/harness"
)

// staticSuffix is the suffix that names of policies and bindings in manifests must have.
const staticSuffix = ".static.k8s.io"

// manifests returns manifests with policies and bindings. Loaders reject params and set all defaults.
func (g *Generator) manifests() *harness.Static {
	static := &harness.Static{}
	for i := range pick(g, 0, 1, 2, 2) {
		policy := g.policy(fmt.Sprintf("%sstatic-%d%s", g.prefix, i, staticSuffix))
		policy.Spec.ParamKind = nil
		if policy.Spec.MatchConstraints == nil {
			policy.Spec.MatchConstraints = g.match()
		}
		if len(policy.Spec.MatchConstraints.ResourceRules) > 0 && g.oneIn(2) {
			rule := &policy.Spec.MatchConstraints.ResourceRules[0]
			rule.Operations, rule.Scope, rule.ResourceNames = []v1.OperationType{v1.OperationAll}, nil, nil
			rule.APIGroups, rule.APIVersions = pick(g, []string{"*"}, []string{v1.GroupName}), []string{"*"}
			rule.Resources = pick(g, []string{"*"}, []string{"*/*"},
				[]string{"validatingadmissionpolicies/*", "validatingadmissionpolicybindings", "mutatingadmissionpolicies"})
		}
		static.Policies = append(static.Policies, policy)
		// A policy without a binding never applies.
		for j := range min(pick(g, 0, 1, 1, 1, 2), g.maxBindings()) {
			binding := g.binding(policy, fmt.Sprintf("%sstatic-%d-b%d%s", g.prefix, i, j, staticSuffix))
			binding.Spec.ParamRef = nil
			static.Bindings = append(static.Bindings, binding)
		}
	}
	static.Default()
	return static
}

// changeStatic returns other manifests, sometimes broken ones.
func (g *Generator) changeStatic() harness.Change {
	if g.oneIn(4) {
		return harness.Change{Static: &harness.Static{Broken: true}}
	}
	return harness.Change{Static: g.manifests()}
}

func bindingOfPolicies(g *Generator, r *harness.Request) runtime.Object {
	binding := g.binding(&v1.ValidatingAdmissionPolicy{}, "")
	binding.ObjectMeta = g.meta(r)
	return binding
}

func policyObject(g *Generator, r *harness.Request) runtime.Object {
	policy := &v1.ValidatingAdmissionPolicy{ObjectMeta: g.meta(r)}
	if g.oneIn(2) {
		policy.Spec.FailurePolicy, policy.Spec.MatchConstraints = pointer(v1.Fail), g.match()
		policy.Spec.Validations = []v1.Validation{{Expression: "true"}}
	}
	return policy
}

func mutatingPolicy(g *Generator, r *harness.Request) runtime.Object {
	return &v1.MutatingAdmissionPolicy{ObjectMeta: g.meta(r), Spec: v1.MutatingAdmissionPolicySpec{MatchConstraints: g.match()}}
}

func mutatingBinding(g *Generator, r *harness.Request) runtime.Object {
	return &v1.MutatingAdmissionPolicyBinding{ObjectMeta: g.meta(r), Spec: v1.MutatingAdmissionPolicyBindingSpec{PolicyName: "p"}}
}

// admissionTargets are the resources that the API's policies cannot intercept, but static policies can.
var admissionTargets = []*target{
	{
		group: v1.GroupName, version: "v1", kind: "ValidatingAdmissionPolicy",
		resource: "validatingadmissionpolicies", cluster: true, operations: usual, build: policyObject,
	},
	{
		group: v1.GroupName, version: "v1", kind: "ValidatingAdmissionPolicy", resource: "validatingadmissionpolicies",
		subresource: "status", cluster: true, operations: update, build: policyObject,
	},
	{
		group: v1.GroupName, version: "v1", kind: "ValidatingAdmissionPolicyBinding",
		resource: "validatingadmissionpolicybindings", cluster: true, operations: usual, build: bindingOfPolicies,
	},
	{
		group: v1.GroupName, version: "v1", kind: "MutatingAdmissionPolicy",
		resource: "mutatingadmissionpolicies", cluster: true, operations: usual, build: mutatingPolicy,
	},
	{
		group: v1.GroupName, version: "v1", kind: "MutatingAdmissionPolicyBinding",
		resource: "mutatingadmissionpolicybindings", cluster: true, operations: usual, build: mutatingBinding,
	},
}
