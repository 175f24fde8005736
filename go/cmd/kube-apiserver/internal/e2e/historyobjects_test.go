package e2e

import (
	"fmt"
	"strings"
)

// Upstream's order of policies, bindings and params is random, and the client sees only the first denial. So a request's labels
// select one policy and one binding of each plugin, and several params only warn, or write different annotations.

func (h *history) namespace(slot string) *historyObject {
	return newObject("v1", "Namespace", "namespaces", "", h.name+"-"+slot, fields{}).labelled(fields{"tier": h.pick("gold", "gold", "iron")})
}

func (h *history) configMapParam(namespace string) *historyObject {
	param := newObject("v1", "ConfigMap", "configmaps", namespace, "x", fields{"data": fields{"size": fmt.Sprint(h.random.IntN(10))}})
	return param.labelled(fields{"params": h.name, "tier": h.pick("gold", "iron")})
}

func admissionObject(kind, name string, content fields) *historyObject {
	plural := strings.Replace(strings.ToLower(kind)+"s", "policys", "policies", 1)
	return newObject("admissionregistration.k8s.io/v1", kind, plural, "", name, content)
}

func matchLabels(key, value string) fields { return fields{"matchLabels": fields{key: value}} }

func rule(group, version string, resources ...string) fields {
	return fields{"operations": []string{"CREATE", "UPDATE"}, "apiGroups": []string{group}, "apiVersions": []string{version}, "resources": resources}
}

// matching generates how a policy or a webhook matches the requests with a label. rulesField is the name of its rules.
func (h *history) matching(rulesField, label, value string) fields {
	widgets := rule(h.group(), h.pick("v1", "v2", "*"), h.pick("widgets", "*", "*"))
	widgets["scope"] = h.pick("*", "*", "*", "*", "Namespaced", "Cluster")
	match := fields{
		rulesField:       []fields{widgets, rule("", "v1", "configmaps"), rule("autoscaling", h.pick("v1", "v2", "v2"), "horizontalpodautoscalers")},
		"matchPolicy":    h.pick("Equivalent", "Equivalent", "Equivalent", "Exact"),
		"objectSelector": matchLabels(label, value),
	}
	if h.oneIn(4) {
		match["namespaceSelector"] = matchLabels("tier", "gold")
	}
	return match
}

// These expressions are texts with all that may go stale.
const (
	describeObject = `object.apiVersion + ' ' + request.resource.resource + ' ' + object.?spec.?mode.orValue('-') + ' ' + ` +
		`object.?spec.?convertedTo.orValue('-') + ' ' + (namespaceObject == null ? '-' : namespaceObject.metadata.labels.tier)`
	paramName      = `dyn(params).metadata.?namespace.orValue('cluster') + '.' + dyn(params).metadata.name`
	describeLimit  = `params.apiVersion + ' ' + string(params.spec.size) + ' ' + params.spec.?mode.orValue('-') + ' ' + params.spec.?convertedTo.orValue('-')`
	describeConfig = `params.data.size`
)

func (h *history) policy(plugin, slot string) *historyObject {
	spec := h.policySpec(plugin, h.matching("resourceRules", plugin, h.name+slot))
	policy := admissionObject(plugin+"AdmissionPolicy", h.name+slot, fields{"spec": spec})
	name, description := "'none'", "''"
	switch choice := h.random.IntN(8); {
	case choice < 6:
		policy.paramVersion = h.pick("v1", "v1", "v2")
		spec["paramKind"] = fields{"apiVersion": h.group() + "/" + policy.paramVersion, "kind": limitKind}
		name, description = paramName, describeLimit
	case choice < 7:
		spec["paramKind"] = fields{"apiVersion": "v1", "kind": "ConfigMap"}
		name, description = paramName, describeConfig
	}
	if name == paramName {
		name, description = "params == null ? 'null' : "+name, "params == null ? '' : "+description
	}
	spec["variables"] = h.variables(name, description)
	return policy
}

// variables returns those that policySpec reads. The text is new in each version of a policy.
func (h *history) variables(name, description string) []fields {
	return []fields{
		{"name": "param", "expression": "string(" + name + ")"},
		{"name": "text", "expression": fmt.Sprintf("'edition %d ' + %s + ' ' + (%s)", h.random.IntN(1000), describeObject, description)},
	}
}

// policySpec generates a policy that shows its variables param and text in a message or in an annotation.
func (h *history) policySpec(plugin string, constraints fields) fields {
	spec := fields{"matchConstraints": constraints, "failurePolicy": h.pick("Fail", "Fail", "Ignore")}
	if h.oneIn(4) {
		spec["matchConditions"] = []fields{{"name": "condition", "expression": h.condition()}}
	}
	if plugin == "Validating" {
		spec["validations"] = []fields{{
			"expression":        h.pick("false", "false", "object.?spec.?size.orValue(5) < 5", "oldObject != null && object.spec == oldObject.spec"),
			"messageExpression": "variables.param + ' ' + string(variables.text)",
		}}
		return spec
	}
	// The annotation comes last, so that it describes the same object for each of several params.
	var mutations []fields
	switch h.random.IntN(3) {
	case 0: // the result depends on the schema of the list
		mutations = append(mutations,
			applyConfiguration("object.kind == 'Widget' ? Object{spec: Object.spec{ports: [Object.spec.ports{name: 'added'}]}} : Object{}"))
	case 1: // the default comes back
		mutations = append(mutations, fields{"patchType": "JSONPatch", "jsonPatch": fields{
			"expression": "object.?spec.?mode.hasValue() ? [JSONPatch{op: 'remove', path: '/spec/mode'}] : []",
		}})
	}
	mutations = append(mutations, applyConfiguration("Object{metadata: Object.metadata{annotations: {variables.param: string(variables.text)}}}"))
	spec["mutations"] = mutations
	spec["reinvocationPolicy"] = h.pick("Never", "IfNeeded")
	return spec
}

func applyConfiguration(expression string) fields {
	return fields{"patchType": "ApplyConfiguration", "applyConfiguration": fields{"expression": expression}}
}

func (h *history) condition() string {
	return h.pick("request.operation == 'CREATE'", "!object.apiVersion.endsWith('/v1')", "object.?spec.?size.orValue(5) > 2", "object.spec.size >= 0")
}

func (h *history) binding(plugin, slot string) *historyObject {
	policy := h.pick(policySlots...)
	spec := fields{"policyName": h.name + policy, "matchResources": fields{"objectSelector": matchLabels(plugin+"Binding", slot)}}
	action := h.pick("Deny", "Warn", "Warn")
	ref := fields{"parameterNotFoundAction": h.pick("Allow", "Allow", "Deny")}
	if h.oneIn(4) {
		ref["namespace"] = h.name + "-" + h.pick(namespaceSlots...)
	}
	if h.oneIn(2) {
		ref["name"] = h.pick(objectNames[limitKind]...)
	} else {
		ref["selector"] = oneOf(h.random, []fields{matchLabels("params", h.name), matchLabels("tier", "gold")})
		action = "Warn"
	}
	if !h.oneIn(10) {
		spec["paramRef"] = ref
	}
	if plugin == "Validating" {
		spec["validationActions"] = []string{action}
	}
	binding := admissionObject(plugin+"AdmissionPolicyBinding", h.name+slot, fields{"spec": spec})
	binding.policy = policy
	return binding
}

// webhook generates a ValidatingWebhookConfiguration. Webhooks are called in parallel, so only those of the API deny.
func (h *history) webhook(static bool) *historyObject {
	name, verdict := h.name, h.pick("warn", "warn", "warn", "deny")
	if static {
		name, verdict = h.name+staticSuffix, "warn"
	}
	webhook := h.matching("rules", "history", h.name)
	webhook["failurePolicy"] = h.pick("Fail", "Ignore")
	if h.oneIn(2) {
		webhook["matchConditions"] = []fields{{"name": "condition", "expression": h.condition()}}
	}
	return h.webhooks.configuration(name, fmt.Sprintf("/%s/%d", verdict, h.random.IntN(1000)), webhook)
}

const staticSuffix = ".static.k8s.io"

// staticObjects generates the manifests of a history, as a List.
func (h *history) staticObjects() *historyObject {
	var items []fields
	if h.oneIn(2) {
		items = append(items, h.webhook(true).content)
	}
	for _, plugin := range policyPlugins {
		if h.oneIn(3) {
			continue
		}
		spec := h.policySpec(plugin, h.matching("resourceRules", "history", h.name))
		spec["variables"] = h.variables("'static'", "''")
		for _, object := range boundPolicy(plugin, h.name+staticSuffix, h.pick("Warn", "Warn", "Deny"), spec) {
			items = append(items, object.content)
		}
	}
	return &historyObject{path: "manifests", content: fields{"items": items}, static: true}
}

// boundPolicy returns a policy and a binding with one name.
func boundPolicy(plugin, name, action string, spec fields) []*historyObject {
	binding := fields{"policyName": name}
	if plugin == "Validating" {
		binding["validationActions"] = []string{action}
	}
	return []*historyObject{
		admissionObject(plugin+"AdmissionPolicy", name, fields{"spec": spec}),
		admissionObject(plugin+"AdmissionPolicyBinding", name, fields{"spec": binding}),
	}
}
