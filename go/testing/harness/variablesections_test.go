package harness

import (
	"fmt"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// This file has the policies and webhooks of TestVariablesAsUpstream.

// section is a place in which upstream evaluates expressions.
type section struct {
	name   string
	caller caller
	// show returns a policy or webhook configuration whose answer contains the value of each string expression.
	show func(texts []string) runtime.Object
	// test returns one whose answer depends on a condition. It is nil if the core has no shortcuts for conditions in the section.
	test func(condition string) runtime.Object
}

// caller is one of upstream's plugins.
type caller int

const (
	validatingCaller caller = iota
	mutatingCaller
	webhookCaller
)

var sections = []section{
	{
		name: "matchConditions of validating policies", caller: validatingCaller,
		show: func(texts []string) runtime.Object { return validatingWith(each(texts, asError), "true") },
		test: func(condition string) runtime.Object { return validatingWith([]string{condition}, "false") },
	},
	{
		name: "validations", caller: validatingCaller,
		show: func(texts []string) runtime.Object { return validatingWith(nil, each(texts, asError)...) },
		test: func(condition string) runtime.Object { return validatingWith(nil, condition) },
	},
	{
		name: "messageExpressions", caller: validatingCaller,
		show: func(texts []string) runtime.Object {
			policy := validatingWith(nil)
			for i, text := range texts {
				policy.Spec.Validations = append(policy.Spec.Validations,
					v1.Validation{Expression: "false", Message: fmt.Sprint("error ", i), MessageExpression: fmt.Sprintf("'%d ' + %s", i, marked(text))})
			}
			return policy
		},
	},
	{
		name: "auditAnnotations", caller: validatingCaller,
		show: func(texts []string) runtime.Object {
			policy := validatingWith(nil)
			policy.Spec.FailurePolicy = pointer(v1.Ignore) // an error would hide all later ones
			for i, text := range texts {
				policy.Spec.AuditAnnotations = append(policy.Spec.AuditAnnotations, v1.AuditAnnotation{Key: fmt.Sprint(i), ValueExpression: marked(text)})
			}
			return policy
		},
	},
	{
		name: "matchConditions of mutating policies", caller: mutatingCaller,
		show: func(texts []string) runtime.Object { return mutatingWith(each(texts, asError), "[]") },
	},
	{
		name: "mutations", caller: mutatingCaller,
		show: func(texts []string) runtime.Object { return mutatingWith(nil, each(texts, asFailingPatch)...) },
	},
	{
		name: "mutations after matchConditions", caller: mutatingCaller,
		show: func(texts []string) runtime.Object {
			return mutatingWith([]string{"true"}, each(texts, asFailingPatch)...)
		},
	},
	{
		name: "mutations that fall back", caller: mutatingCaller,
		show: func(texts []string) runtime.Object { return mutatingWith(nil, each(texts, asFallback)...) },
	},
	{
		name: "matchConditions of webhooks", caller: webhookCaller,
		show: func(texts []string) runtime.Object { return webhookWith(each(texts, asError)) },
		test: func(condition string) runtime.Object { return webhookWith([]string{condition}) },
	},
}

func marked(text string) string { return "'~' + '~' + (" + text + ")" }

// asError returns a condition that fails with a text in its error. Unlike false conditions, errors are all reported.
func asError(text string) string { return "{'': true}[" + marked(text) + "]" }

func asFailingPatch(text string) string { return "[JSONPatch{op: {'': ''}[" + marked(text) + "]}]" }

// asFallback reads a struct, which only upstream's evaluator supports.
func asFallback(text string) string { return asFailingPatch(text) + ".filter(p, p.op == '')" }

func each(texts []string, wrap func(string) string) (wrapped []string) {
	for _, text := range texts {
		wrapped = append(wrapped, wrap(text))
	}
	return wrapped
}

// probeName is the name of the only policy of each kind, and of the only webhook configuration.
const probeName = "variables"

// inVersionOne matches all requests that can be converted to a version v1.
var inVersionOne = v1.RuleWithOperations{
	Operations: []v1.OperationType{v1.OperationAll},
	Rule:       v1.Rule{APIGroups: []string{"*"}, APIVersions: []string{"v1"}, Resources: []string{"*/*"}, Scope: pointer(v1.AllScopes)},
}

func matchingScope(scope v1.ScopeType) *v1.MatchResources {
	rule := inVersionOne
	rule.Scope = &scope
	match := &v1.MatchResources{ResourceRules: []v1.NamedRuleWithOperations{{RuleWithOperations: rule}}}
	defaultMatch(match)
	return match
}

func matchConditions(expressions []string) (conditions []v1.MatchCondition) {
	for i, expression := range expressions {
		conditions = append(conditions, v1.MatchCondition{Name: fmt.Sprint("c", i), Expression: expression})
	}
	return conditions
}

func validatingWith(conditions []string, validations ...string) *v1.ValidatingAdmissionPolicy {
	policy := &v1.ValidatingAdmissionPolicy{ObjectMeta: metav1.ObjectMeta{Name: probeName}, Spec: v1.ValidatingAdmissionPolicySpec{
		FailurePolicy: pointer(v1.Fail), MatchConstraints: matchingScope(v1.AllScopes), MatchConditions: matchConditions(conditions),
	}}
	for _, expression := range validations {
		policy.Spec.Validations = append(policy.Spec.Validations, v1.Validation{Expression: expression})
	}
	return policy
}

func mutatingWith(conditions []string, mutations ...string) *v1.MutatingAdmissionPolicy {
	policy := &v1.MutatingAdmissionPolicy{ObjectMeta: metav1.ObjectMeta{Name: probeName}, Spec: v1.MutatingAdmissionPolicySpec{
		FailurePolicy: pointer(v1.Fail), MatchConstraints: matchingScope(v1.AllScopes), MatchConditions: matchConditions(conditions),
	}}
	for _, expression := range mutations {
		mutation := v1.Mutation{PatchType: v1.PatchTypeJSONPatch, JSONPatch: &v1.JSONPatch{Expression: expression}}
		if strings.HasSuffix(expression, "}") {
			mutation = v1.Mutation{PatchType: v1.PatchTypeApplyConfiguration, ApplyConfiguration: &v1.ApplyConfiguration{Expression: expression}}
		}
		policy.Spec.Mutations = append(policy.Spec.Mutations, mutation)
	}
	return policy
}

// webhookWith returns a webhook without an address. If it matches, the request is denied without a call.
func webhookWith(conditions []string) *v1.ValidatingWebhookConfiguration {
	return &v1.ValidatingWebhookConfiguration{ObjectMeta: metav1.ObjectMeta{Name: probeName}, Webhooks: []v1.ValidatingWebhook{{
		Name: "variables.example.com", Rules: []v1.RuleWithOperations{inVersionOne}, MatchConditions: matchConditions(conditions),
		FailurePolicy: pointer(v1.Fail), MatchPolicy: pointer(v1.Equivalent), SideEffects: pointer(v1.SideEffectClassNone),
		NamespaceSelector: &metav1.LabelSelector{}, ObjectSelector: &metav1.LabelSelector{}, AdmissionReviewVersions: []string{"v1"},
	}}}
}

// policyVariables pass on the inputs that differ between sections.
var policyVariables = []v1.Variable{
	{Name: "param", Expression: "params"},
	{Name: "space", Expression: "namespaceObject"},
	{Name: "decision", Expression: "authorizer.requestResource.check('allow').reason()"},
}

// declare gives a policy its paramKind, and policyVariables if it reads any.
func declare(object runtime.Object, params richKind, hasVariables bool) {
	kind := &v1.ParamKind{APIVersion: params.apiVersion, Kind: params.kind}
	var variables []v1.Variable
	if hasVariables {
		variables = policyVariables
	}
	switch policy := object.(type) {
	case *v1.ValidatingAdmissionPolicy:
		policy.Spec.ParamKind, policy.Spec.Variables = kind, variables
	case *v1.MutatingAdmissionPolicy:
		policy.Spec.ParamKind, policy.Spec.Variables = kind, variables
	}
}

// probeBindings returns the bindings of both policies. For cluster-scoped requests params is null.
func probeBindings() (bindings []runtime.Object) {
	for scope, ref := range map[v1.ScopeType]*v1.ParamRef{
		v1.NamespacedScope: {Name: paramName, ParameterNotFoundAction: pointer(v1.DenyAction)},
		v1.ClusterScope:    nil,
	} {
		metadata := metav1.ObjectMeta{Name: strings.ToLower(string(scope))}
		bindings = append(bindings,
			&v1.ValidatingAdmissionPolicyBinding{ObjectMeta: metadata, Spec: v1.ValidatingAdmissionPolicyBindingSpec{
				PolicyName: probeName, ParamRef: ref, MatchResources: matchingScope(scope), ValidationActions: []v1.ValidationAction{v1.Warn},
			}},
			&v1.MutatingAdmissionPolicyBinding{ObjectMeta: metadata, Spec: v1.MutatingAdmissionPolicyBindingSpec{
				PolicyName: probeName, ParamRef: ref, MatchResources: matchingScope(scope),
			}})
	}
	return bindings
}
