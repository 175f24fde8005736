package lint

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// checkBound reports a policy that no binding names.
func checkBound(l *linter, p *policy) {
	if len(p.bindings) == 0 {
		l.report(p.document, NoBinding, "metadata.name", 0, "the policy has no binding: it has no effect",
			"add a binding with this policyName, pass its file with --with, or --ignore "+NoBinding+" for a library")
	}
}

// checkPolicyName reports a binding whose policy is missing, provided that the input has other policies.
func checkPolicyName(l *linter, b *binding) {
	if b.policy == nil && l.hasPolicies[b.policyKind()] {
		l.report(b.document, NoSuchPolicy, "spec.policyName", 0, fmt.Sprintf("there is no policy %s: the binding has no effect", b.Spec.PolicyName),
			"correct the name, or pass the policy's file with --with")
	}
}

// checkParamRef reports a missing param, provided that the input has other objects of its kind.
func checkParamRef(l *linter, b *binding) {
	paramRef := b.Spec.ParamRef
	if paramRef == nil {
		return
	}
	if paramRef.ParameterNotFoundAction == nil {
		l.report(b.document, ParamNotFoundAction, "spec.paramRef", 0, "the server rejects a paramRef without parameterNotFoundAction",
			"add parameterNotFoundAction: Deny, or Allow to admit requests while there is no param")
	}
	if b.policy == nil || b.policy.Spec.ParamKind == nil {
		return
	}
	_, err := metav1.LabelSelectorAsSelector(paramRef.Selector)
	candidates := l.paramCandidates(b.policy, paramRef)
	isSelected := func(param *unstructured.Unstructured) bool { return selectsParam(paramRef, param) }
	if err != nil || len(candidates) == 0 || slices.ContainsFunc(candidates, isSelected) {
		return
	}
	field := "spec.paramRef.name"
	what := "with the name " + paramRef.Name
	if paramRef.Name == "" {
		field = "spec.paramRef.selector"
		what = "that the selector matches"
	}
	effect := "the binding has no effect"
	if action := paramRef.ParameterNotFoundAction; action != nil && *action == v1.DenyAction {
		effect = b.policy.onFailure()
	}
	l.report(b.document, MissingParam, field, 0, fmt.Sprintf("there is no %s %s: %s", b.policy.Spec.ParamKind.Kind, what, effect),
		"correct the reference, or pass the param's file with --with")
}

// paramCandidates returns the objects of a policy's paramKind in the namespace of a paramRef.
func (l *linter) paramCandidates(p *policy, ref *v1.ParamRef) (found []*unstructured.Unstructured) {
	for _, other := range l.others {
		// Without paramRef.namespace, params are looked up in the object's namespace.
		if HasParamKind(p.Policy, other.Object) && (ref.Namespace == "" || namespaceOf(other.Object) == ref.Namespace) {
			found = append(found, other.Object)
		}
	}
	return found
}

func namespaceOf(object *unstructured.Unstructured) string {
	return cmp.Or(object.GetNamespace(), metav1.NamespaceDefault)
}

// paramOf returns the param that a binding names, if it is among the files.
func (l *linter) paramOf(p *policy, b *binding) *unstructured.Unstructured {
	if p.Spec.ParamKind == nil || b == nil || b.Spec.ParamRef == nil || b.Spec.ParamRef.Name == "" {
		return nil
	}
	isNamed := func(param *unstructured.Unstructured) bool { return param.GetName() == b.Spec.ParamRef.Name }
	return lists.Find(l.paramCandidates(p, b.Spec.ParamRef), isNamed)
}

// checkOverlap reports a binding that selects nothing its policy matches.
func checkOverlap(l *linter, b *binding) {
	if b.policy == nil || b.Spec.MatchResources == nil {
		return
	}
	selected := b.Spec.MatchResources
	matched := b.policy.Spec.MatchConstraints
	advice := fmt.Sprintf("select a subset of what policy %s matches", b.policy.Name)
	if len(selected.ResourceRules) > 0 && !slices.ContainsFunc(selected.ResourceRules, func(ours v1.NamedRuleWithOperations) bool {
		return slices.ContainsFunc(matched.ResourceRules, func(theirs v1.NamedRuleWithOperations) bool { return overlap(&ours, &theirs) })
	}) {
		l.report(b.document, NoOverlap, "spec.matchResources.resourceRules", 0,
			fmt.Sprintf("policy %s matches none of these resources and operations: the binding has no effect", b.policy.Name), advice)
	}
	if _, ok := labelsFor(selected.ObjectSelector, matched.ObjectSelector); !ok {
		l.report(b.document, NoOverlap, "spec.matchResources.objectSelector", 0,
			fmt.Sprintf("no labels match this selector and that of policy %s: the binding has no effect", b.policy.Name), advice)
	}
	if _, ok := labelsFor(selected.NamespaceSelector, matched.NamespaceSelector); !ok {
		l.report(b.document, NoOverlap, "spec.matchResources.namespaceSelector", 0,
			fmt.Sprintf("no namespace matches this selector and that of policy %s: only objects without a namespace are checked", b.policy.Name), advice)
	}
}

// overlap reports whether a request may match both rules. Groups and versions are not compared: with matchPolicy
// Equivalent, a resource may be in several.
func overlap(a, b *v1.NamedRuleWithOperations) bool {
	operations := slices.ContainsFunc(a.Operations, func(operation v1.OperationType) bool {
		return operation == v1.OperationAll || has(b.Operations, operation)
	})
	return operations && slices.ContainsFunc(a.Resources, func(ours string) bool {
		return slices.ContainsFunc(b.Resources, func(theirs string) bool { return sameResource(ours, theirs) })
	})
}

func sameResource(a, b string) bool {
	resourceA, subA, _ := strings.Cut(a, "/")
	resourceB, subB, _ := strings.Cut(b, "/")
	same := func(a, b string) bool { return a == b || a == "*" || b == "*" }
	return same(resourceA, resourceB) && same(subA, subB)
}
