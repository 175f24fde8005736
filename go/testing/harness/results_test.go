package harness

import (
	"strings"
	"testing"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// resultValues has a value of each type that expressions have at run time, and optionals of those that upstream looks for.
var resultValues = []string{
	"null", "true", "false", "1", "1u", "1.5", "' a '", "''", "b'a'", "duration('1s')", "timestamp(0)", "string", "type(object)",
	"[]", "['a']", "[object.kind] + ['a']", "{}", "{'a': object.kind}", "object", "object.metadata", "request.userInfo.groups",
	"request", "params", "namespaceObject", "variables", "authorizer", "authorizer.path('/').check('get')",
	"optional.none()", "object.metadata.?name", "optional.of(optional.of('a'))", "optional.of(int)", "optional.of(true)", "optional.of(false)",
	"optional.of(null)", "quantity('1')", "url('/a')", "ip('::1')", "cidr('::/0')", "semver('1.0.0')", "format.uri()",
	"google.protobuf.Empty{}", "google.protobuf.StringValue{value: 'a'}",
}

// resultSections has the sections by the type that the checker requires of their expressions, given as a value of it.
var resultSections = []struct {
	name, required string
	caller         caller
	with           func(expression string) runtime.Object
}{
	{"matchConditions of validating policies", "true", validatingCaller, func(e string) runtime.Object { return validatingWith([]string{e}, "false") }},
	{"validations", "true", validatingCaller, func(e string) runtime.Object { return validatingWith(nil, e) }},
	{"messageExpressions", "''", validatingCaller, func(e string) runtime.Object {
		policy := validatingWith(nil, "false")
		policy.Spec.Validations[0].MessageExpression = e
		return policy
	}},
	{"auditAnnotations", "''", validatingCaller, func(e string) runtime.Object {
		policy := validatingWith(nil)
		policy.Spec.FailurePolicy = pointer(v1.Ignore)
		policy.Spec.AuditAnnotations = []v1.AuditAnnotation{{Key: "a", ValueExpression: e}}
		return policy
	}},
	{"matchConditions of mutating policies", "true", mutatingCaller, func(e string) runtime.Object {
		return mutatingWith([]string{e}, "Object{metadata: Object.metadata{labels: {'new': 'a'}}}")
	}},
	{"lists of JSON patches", "[JSONPatch{}]", mutatingCaller, func(e string) runtime.Object { return mutatingWith(nil, e) }},
	{"JSON patches", "JSONPatch{}", mutatingCaller, func(e string) runtime.Object { return mutatingWith(nil, "["+e+"]") }},
	{"fields of JSON patches", "''", mutatingCaller, func(e string) runtime.Object {
		return mutatingWith(nil, "[JSONPatch{op: 'remove', path: "+e+"}]")
	}},
	{"apply configurations", "Object{}", mutatingCaller, func(e string) runtime.Object {
		return mutatingWith(nil, "true ? "+e+" : Object{}")
	}},
	{"matchConditions of webhooks", "true", webhookCaller, func(e string) runtime.Object { return webhookWith([]string{e}) }},
}

// The checker gives `dyn([1]) + ['a']` the type list(string), so the result of any expression can have any type. Upstream treats
// that in another way in each section.
func TestResultsOfOtherTypesAsUpstream(t *testing.T) {
	c := newVariableComparison(t)
	c.requests = namedRequests(t, richUpdate(builtinKind, usualNamespace), richUpdate(customKind, usualNamespace))
	for _, s := range resultSections {
		t.Run(s.name, func(t *testing.T) {
			var all string
			for _, value := range resultValues {
				expression := "(dyn([" + value + "]) + [" + s.required + "])[0]"
				c.install(t, s.with(expression), builtinKind, []string{expression})
				answers, difference := c.sendAll(s.caller)
				if difference != "" {
					t.Errorf("%s\nin the %s", expression, difference)
				}
				all += answers
			}
			// Some sections lack some of the variables.
			if failed := strings.Count(all, "compilation failed"); failed > len(resultValues)/2 || strings.Contains(all, "must evaluate to") {
				t.Errorf("too many expressions do not compile: %s", all)
			}
		})
	}
}
