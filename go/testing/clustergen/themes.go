package clustergen

import (
	"fmt"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"
)

// Policies that test one feature each, which random expressions seldom reach.

// nearBudgets adds expressions whose costs are near the limits: 1,000,000 for an expression, 2,500,000 for all match
// conditions, and 10,000,000 for all validations with their messages and for all annotations. `contains` costs a tenth
// of the product of both sizes. In some policies the expressions are cheap, and each reads its own expensive variable,
// directly or through another one.
func (g *Generator) nearBudgets(policy *v1.ValidatingAdmissionPolicy) {
	text := func(size int) string { return fmt.Sprintf("'%s'", strings.Repeat("x", size)) }
	policy.Spec.Variables = []v1.Variable{
		{Name: "text", Expression: text(10_000)},
		// Mostly just below the limit of an expression.
		{Name: "part", Expression: text(pick(g, 9_500, 9_900, 9_990, 9_980, 10_000, 10_010))},
		{Name: "half", Expression: text(pick(g, 4_990, 5_000))},
		{Name: "other", Expression: "variables.text.contains(variables.part)"},
	}
	const whole = "variables.text.contains(variables.part)"
	few, depth := pick(g, 2, 12, 100), pick(g, 0, 0, 1, 2)
	costly := func() string {
		expression := whole
		for range depth {
			name := fmt.Sprintf("costly%d", len(policy.Spec.Variables))
			policy.Spec.Variables = append(policy.Spec.Variables, v1.Variable{Name: name, Expression: expression})
			expression = "variables." + name
		}
		return expression
	}
	expression := func() string {
		if !g.oneIn(few) {
			return costly() + pick(g, "", " || true")
		}
		return pick(g, "variables.text.contains(variables.half)", "!variables.text.contains(variables.half)", "variables.other || true",
			"object == null || object.metadata.name != 'web'", "false")
	}
	for range pick(g, 0, 0, 2, 3, 4) {
		addCondition(policy, expression())
	}
	if conditions := policy.Spec.MatchConditions; len(conditions) > 2 && g.oneIn(2) {
		conditions[0].Expression = "false"
	}
	// Messages are charged again for the variables that they share with validations.
	messages, shared := !g.oneIn(3), !g.oneIn(3)
	for range pick(g, 1, 3, 6, 9, 10, 11, 12, 12) {
		validation := v1.Validation{Expression: expression()}
		if messages && shared {
			validation.MessageExpression = fmt.Sprintf("string(%s)", validation.Expression)
		} else if messages {
			validation.MessageExpression = fmt.Sprintf("string(%s)", expression())
		}
		policy.Spec.Validations = append(policy.Spec.Validations, validation)
	}
	for range pick(g, 0, 1, 9, 11, 12) {
		addAnnotation(policy, fmt.Sprintf("string(%s)", expression()))
	}
}

// longTexts adds messages and annotations near their length limits.
func (g *Generator) longTexts(policy *v1.ValidatingAdmissionPolicy) {
	long := func(limit int) string {
		size := limit + g.random.IntN(5) - 2
		return pick(g, strings.Repeat("x", size), "a"+strings.Repeat("é", size/2),
			"  "+strings.Repeat("y", size-1)+" ", strings.Repeat("z", size/2-1)+"日"+strings.Repeat("z", size/2-1))
	}
	for range 1 + g.random.IntN(2) {
		validation := v1.Validation{Expression: "object == null || object.metadata.name != 'web'", MessageExpression: fmt.Sprintf("'%s'", long(5*1024))}
		if g.oneIn(2) {
			validation.Message = long(40)
		}
		if g.oneIn(4) {
			validation.MessageExpression = "'two\\nlines'"
		}
		policy.Spec.Validations = append(policy.Spec.Validations, validation)
	}
	for range 1 + g.random.IntN(2) {
		addAnnotation(policy, fmt.Sprintf("'%s'", pick(g, long(10*1024), long(10*1024), "", " ")))
	}
}

// equivalentResources makes a policy for one version of a resource with several versions, with expressions whose
// values depend on the version.
func (g *Generator) equivalentResources(policy *v1.ValidatingAdmissionPolicy) {
	rule := &policy.Spec.MatchConstraints.ResourceRules[0]
	rule.Operations, rule.Scope, rule.ResourceNames = []v1.OperationType{v1.OperationAll}, nil, nil
	rule.Rule = pick(g,
		v1.Rule{APIGroups: []string{"apps"}, APIVersions: []string{"v1"}, Resources: []string{"deployments", "deployments/*"}},
		v1.Rule{APIGroups: []string{"apps"}, APIVersions: []string{"v1beta1"}, Resources: []string{"deployments", "deployments/scale"}},
		v1.Rule{APIGroups: []string{"example.com"}, APIVersions: []string{"v1"}, Resources: []string{"widgets"}},
		v1.Rule{APIGroups: []string{"example.com"}, APIVersions: []string{"v2", "v3"}, Resources: []string{"widgets"}})
	policy.Spec.MatchConstraints.ResourceRules = policy.Spec.MatchConstraints.ResourceRules[:1]
	about := []string{"request.kind == request.requestKind", "request.resource == request.requestResource",
		"request.kind.version == 'v1'", "request.resource.version == 'v1'",
		"request.requestResource.version == 'v1'", "object == null || object.apiVersion == 'apps/v1'",
		"object.spec.convertedTo == 'v2'", "request.subResource == request.requestSubResource", "true"}
	if g.oneIn(2) {
		expression := pick(g, pick(g, about...), "request.resource == request.requestResource")
		policy.Spec.MatchConditions = []v1.MatchCondition{{Name: "c", Expression: expression}}
	}
	addAnnotation(policy, "request.kind.version + ' ' + request.resource.version")
	for _, expression := range some(g, 3, about) {
		policy.Spec.Validations = append(policy.Spec.Validations, g.validation(expression))
	}
	for _, expression := range some(g, 2, about) {
		addAnnotation(policy, fmt.Sprintf("string(%s)", expression))
	}
}

// manyConditions makes a policy with several match conditions. Some fail, some are false and some are expensive, in
// random order.
func (g *Generator) manyConditions(policy *v1.ValidatingAdmissionPolicy) {
	long := strings.Repeat("x", 9_900)
	policy.Spec.Variables = []v1.Variable{
		{Name: "text", Expression: fmt.Sprintf("'%s'", long)}, {Name: "costly", Expression: "variables.text.contains(variables.text)"},
	}
	about := []string{"true", "object == null || object.metadata.name != 'web'",
		"request.operation != 'CREATE'", "object.spec.nope == 1", "object.spec.nope == 1", "object.spec.none == 1",
		"namespaceObject == null", "namespaceObject.metadata.name == 'prod'",
		"request.resource == request.requestResource", "variables.text.contains(variables.text)", "variables.costly"}
	for range 1 + g.random.IntN(5) {
		addCondition(policy, pick(g, about...))
	}
	for range 1 + g.random.IntN(2) {
		policy.Spec.Validations = append(policy.Spec.Validations, g.validation(pick(g, "false", "object.spec.nope == 1", "request.name == 'web'")))
	}
}

func matchPods(policy *v1.ValidatingAdmissionPolicy) {
	policy.Spec.MatchConstraints.ResourceRules = []v1.NamedRuleWithOperations{{RuleWithOperations: v1.RuleWithOperations{
		Operations: []v1.OperationType{v1.Create, v1.Update},
		Rule:       v1.Rule{APIGroups: []string{""}, APIVersions: []string{"v1"}, Resources: []string{"pods"}},
	}}}
}

// similarLoops makes a policy with several similar validations about the containers of Pods. The core evaluates their
// common parts once.
func (g *Generator) similarLoops(policy *v1.ValidatingAdmissionPolicy) {
	matchPods(policy)
	about := []string{"has(c.securityContext)", "!has(c.securityContext)", "c.image.contains(':')", "has(c.resources.limits)", "!has(c.resources.limits)",
		"c.securityContext.privileged", "!c.securityContext.privileged", "'memory' in c.resources.limits", "c.name != 'a'", "variables.other"}
	other := fmt.Sprintf("object.spec.containers.all(c, %s || c.name != '%s')", pick(g, about[:5]...), pick(g, "a", "b"))
	policy.Spec.Variables = []v1.Variable{{Name: "other", Expression: other}}
	same, also := pick(g, about...), pick(g, about...)
	for range 2 + g.random.IntN(3) {
		own := fmt.Sprintf("c.%s != '%s'", pick(g, "name", "image"), pick(g, "a", "b", "c", "nginx", "nginx:1.27"))
		says := pick(g, "%[1]s || %[3]s", "%[1]s && %[2]s || %[3]s", "(%[1]s || %[3]s) && %[2]s",
			"%[1]s && (%[2]s || %[3]s)", "%[3]s && (%[1]s || %[2]s)", "%[1]s || %[2]s && %[3]s",
			"%[3]s || %[1]s", "%[1]s || object.spec.containers.all(d, %[2]s || d.name == c.name || %[3]s)", "(%[1]s || %[3]s) && (%[2]s || %[3]s)")
		loop := pick(g, "object.spec.containers.all(c, %s)", "object.spec.containers.all(c, %s)",
			"object.spec.containers.exists(c, %s)", "object.metadata.name == 'db' || object.spec.containers.all(c, %s)")
		policy.Spec.Validations = append(policy.Spec.Validations, g.validation(fmt.Sprintf(loop, fmt.Sprintf(says, same, also, own))))
	}
}

// selectorsOnly makes a policy for all resources, limited by selectors and excludeResourceRules.
func (g *Generator) selectorsOnly(policy *v1.ValidatingAdmissionPolicy) {
	match := policy.Spec.MatchConstraints
	match.ResourceRules = everything()
	if g.oneIn(2) {
		match.NamespaceSelector = g.selector("env", "prod", "team")
	}
	if g.oneIn(2) {
		match.ObjectSelector = g.selector("app", "web", "tier")
	}
	if g.oneIn(2) {
		match.ExcludeResourceRules = []v1.NamedRuleWithOperations{g.rule()}
		match.ExcludeResourceRules[0].Rule = pick(g,
			v1.Rule{APIGroups: []string{"apps"}, APIVersions: []string{"v1beta1"}, Resources: []string{"deployments/*"}},
			v1.Rule{APIGroups: []string{"apps"}, APIVersions: []string{"v1"}, Resources: []string{"deployments"}},
			v1.Rule{APIGroups: []string{"extensions"}, APIVersions: []string{"v1beta1"}, Resources: []string{"deployments"}},
			v1.Rule{APIGroups: []string{"example.com"}, APIVersions: []string{"v1", "v2"}, Resources: []string{"*"}})
	}
	policy.Spec.Validations = []v1.Validation{g.validation(pick(g, "false", "request.operation == 'DELETE'"))}
}

// authorizerVariables makes a policy whose variables ask the authorizer. Its other expressions read them.
func (g *Generator) authorizerVariables(policy *v1.ValidatingAdmissionPolicy) {
	policy.Spec.Variables = []v1.Variable{
		{Name: "check", Expression: fmt.Sprintf("authorizer.group('apps').resource('deployments').check('%s')", pick(g, "allow", "deny", "explode", "other"))},
		{
			Name:       "allowed",
			Expression: pick(g, "variables.check.allowed()", "authorizer.requestResource.check('allow').allowed()", "!variables.check.allowed()"),
		},
	}
	about := []string{
		"variables.allowed", "variables.check.allowed()", "!variables.allowed", "variables.check.reason() == ''", "variables.check.errored()", "true",
	}
	for _, expression := range some(g, 1, about) {
		addCondition(policy, expression)
	}
	for _, expression := range some(g, 3, about) {
		validation := g.validation(expression)
		if g.oneIn(2) {
			validation.MessageExpression = pick(g, "'allowed: ' + string(variables.allowed)", "variables.check.reason() + '!'")
		}
		policy.Spec.Validations = append(policy.Spec.Validations, validation)
	}
	for _, expression := range some(g, 1, about) {
		addAnnotation(policy, fmt.Sprintf("string(%s)", expression))
	}
}

// notTheSecond is true for one param and false for another. If it is a policy's only validation, the bindings select
// params by name.
const notTheSecond = "params.metadata.name != 'two'"

func namesParams(policy *v1.ValidatingAdmissionPolicy) bool {
	return len(policy.Spec.Validations) == 1 && policy.Spec.Validations[0].Expression == notTheSecond
}

// paramDependent makes a policy whose outcome depends on the param.
func (g *Generator) paramDependent(policy *v1.ValidatingAdmissionPolicy) {
	if g.oneIn(3) {
		policy.Spec.ParamKind = &v1.ParamKind{APIVersion: "v1", Kind: "ConfigMap"}
		policy.Spec.Validations = []v1.Validation{{Expression: notTheSecond}}
		return
	}
	if policy.Spec.ParamKind == nil {
		policy.Spec.ParamKind = &v1.ParamKind{APIVersion: "v1", Kind: "ConfigMap"}
	}
	about := []string{"params == null || params.metadata.name == 'one'", "params.metadata.labels.use == 'yes'",
		"params.data.max == '2'", "params.spec.max == 1", "params.kind != ''",
		"params == null || params.?metadata.namespace.orValue('') == request.namespace", "params.metadata.resourceVersion != ''"}
	for _, expression := range some(g, 3, about) {
		validation := g.validation(expression)
		if g.oneIn(2) {
			validation.MessageExpression = "params.metadata.name + ' of ' + params.kind"
		}
		policy.Spec.Validations = append(policy.Spec.Validations, validation)
	}
	if g.oneIn(2) {
		policy.Spec.AuditAnnotations = []v1.AuditAnnotation{{Key: "param", ValueExpression: "params == null ? 'null' : string(params.metadata.name)"}}
	}
}
