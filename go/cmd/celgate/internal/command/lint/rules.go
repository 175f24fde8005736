package lint

import "slices"

// Rule is a kind of mistake.
type Rule struct {
	Name string
	// Summary completes "a policy or binding where …".
	Summary string
}

// The names of the rules.
const (
	OptionalField        = "optional-field"
	NullObject           = "null-object"
	MessageExpression    = "message-expression"
	EphemeralContainers  = "ephemeral-containers"
	InitContainers       = "init-containers"
	DeleteCollection     = "delete-collection"
	Scale                = "scale"
	Subresource          = "subresource"
	NoSuchResource       = "no-such-resource"
	NoOverlap            = "no-overlap"
	NoSuchPolicy         = "no-such-policy"
	MissingParam         = "missing-param"
	ParamNotFoundAction  = "parameter-not-found-action"
	UnknownField         = "unknown-field"
	TypeError            = "type-error"
	EscapedKey           = "escaped-key"
	NodeLease            = "node-lease"
	Finalizer            = "finalizer"
	AuditAnnotation      = "audit-annotation"
	PatchError           = "patch-error"
	ImmutableField       = "immutable-field"
	NamespaceInCondition = "namespace-in-condition"
	NoBinding            = "no-binding"
	UnservedVersion      = "unserved-version"
	OrValue              = "or-value"
)

// Rules are all rules.
var Rules = []Rule{
	{OptionalField, "an expression reads a field that a valid object may lack: test !has(object.spec.x) || …, or has(object.spec.x) && …"},
	{OrValue, "orValue or or is called on a value that is not optional, such as object.spec.x.orValue(0) for object.spec.?x.orValue(0)"},
	{NullObject, "an expression reads object on DELETE, or oldObject on CREATE, where it is null"},
	{MessageExpression, "a messageExpression fails when it is needed, and there is no message"},
	{EphemeralContainers, "ephemeralContainers are checked, and the rules have pods but not pods/ephemeralcontainers"},
	{InitContainers, "a field of all containers is checked or set, but not that of initContainers"},
	{DeleteCollection, "DELETE depends on request.name or resourceNames, but the deletion of a collection has no name"},
	{Scale, "replicas are checked, and the rules lack the subresource scale, such as deployments/scale"},
	{Subresource, "a checked field can be changed through a subresource that is not matched: resize, binding, finalize, approval or status"},
	{NoSuchResource, "a rule names a resource that does not exist, such as pod for pods"},
	{NoOverlap, "a binding selects nothing that its policy matches"},
	{NoSuchPolicy, "a binding refers to a policy that does not exist"},
	{MissingParam, "the policy reads params, but the binding has no paramRef or refers to a missing param"},
	{ParamNotFoundAction, "a paramRef has no parameterNotFoundAction"},
	{UnknownField, "an expression reads a field that a matched kind does not have"},
	{TypeError, "an expression uses a field as if it had another type, such as replicas < '5'"},
	{EscapedKey, "a key is escaped as in CRD rules, such as labels.example__dot__com for labels['example.com']"},
	{NodeLease, "a rule for all resources blocks node lease renewal"},
	{Finalizer, "an UPDATE rule blocks finalizer removal, so that objects are never deleted"},
	{AuditAnnotation, "an audit annotation is written for admitted requests, too"},
	{PatchError, "a mutation fails on a valid object, such as a JSON patch that adds a label where there are no labels"},
	{ImmutableField, "a mutation changes an immutable field on UPDATE, such as the containers of a Pod"},
	{NamespaceInCondition, "a matchCondition reads namespaceObject, which is null there"},
	{NoBinding, "a policy has no binding, and so no effect"},
	{UnservedVersion, "the apiVersion of a policy or binding is not served by default"},
}

// policyChecks and bindingChecks find the mistakes, after the trials of tryRequests. Each may serve several rules.
var (
	policyChecks = []func(*linter, *policy){
		checkBound, checkNamespaceReads, checkOrCalls, checkRules, checkReads, checkFields, checkTypes, checkAnnotations, checkInitContainers, checkCollections,
	}
	bindingChecks = []func(*linter, *binding){checkPolicyName, checkParamRef, checkOverlap}
)

// Describe returns what a rule finds.
func Describe(name string) string {
	if at := slices.IndexFunc(Rules, func(rule Rule) bool { return rule.Name == name }); at >= 0 {
		return "A policy or binding where " + Rules[at].Summary
	}
	return "A document that cannot be read, or that the server rejects"
}

// IsRule reports whether there is a rule with a name.
func IsRule(name string) bool {
	return slices.ContainsFunc(Rules, func(rule Rule) bool { return rule.Name == name })
}
