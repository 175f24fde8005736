package apiserver

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// validations are expressions with their messages. They read what a server adds to an object before policies see it.
var validations = []map[string]any{
	{
		"expression":        "object == null || !has(object.metadata) || !has(object.metadata.labels) || !('app' in object.metadata.labels)",
		"messageExpression": "'app is ' + object.metadata.labels.app",
	},
	{"expression": "object == null || size(object.metadata.name) < 12", "messageExpression": "object.metadata.name + ' is too long'"},
	{"expression": "request.operation != 'DELETE'", "messageExpression": "oldObject.metadata.name + ' stays'"},
	{"expression": "request.operation != 'UPDATE' || object == oldObject", "message": "nothing may change", "reason": "Forbidden"},
	{
		"expression":        "namespaceObject == null || namespaceObject.metadata.labels.team != 'open'",
		"messageExpression": "namespaceObject.metadata.labels.map(l, l).join(',')",
	},
	{"expression": "authorizer.group('apps').resource('deployments').namespace('open').check('delete').allowed()", "message": "may not delete deployments"},
	{"expression": "!has(object.spec.replicas) || object.spec.replicas % 2 == 0", "messageExpression": "string(object.spec.replicas) + ' is odd'"},
	{
		"expression":        "object.metadata.managedFields.size() == 0",
		"messageExpression": "object.metadata.managedFields.map(f, f.manager + ' ' + f.operation).join(', ')",
	},
	{
		"expression":        "request.userInfo.groups.exists(g, g == 'builders')",
		"messageExpression": "request.userInfo.username + ' of ' + request.userInfo.groups.join(',')", "reason": "Forbidden",
	},
	{
		"expression":        "object.spec.containers.all(c, c.terminationMessagePath == '/dev/null')",
		"messageExpression": "object.spec.containers.map(c, c.imagePullPolicy + ' ' + c.name).join(', ')",
	},
	{"expression": "object.spec.template.spec.dnsPolicy != 'ClusterFirst'", "messageExpression": "string(object.spec.template.spec.schedulerName)"},
	{"expression": "object.data.size() > 5", "messageExpression": "object.data.map(k, k).join(',')"},
	{"expression": "dyn(object).kind == 'Widget' && object.spec.size == 3", "messageExpression": "object.apiVersion + ' ' + string(object.spec.size)"},
	{"expression": "variables.name.startsWith('existing')", "messageExpression": "'no ' + variables.name", "reason": "RequestEntityTooLarge"},
	// The results of these depend on the version.
	{"expression": "object.spec.orValue({}).size() > 1"},
	{"expression": "object.metadata != 'none'"},
	{"expression": "!(size(variables.name) < 0.0 / 0.0)"},
	{"expression": "lists.range(size(variables.name) - 8).size() < 3 || string(variables.name).indexOf('', 20) == 20"},
	{"expression": "object.metadata.?generateName.orValue('').all(c, false)"},
}

// policies makes policies with bindings. Each one has one validation, so that there is one way to deny.
func (g *generator) policies(count int) (objects []*unstructured.Unstructured) {
	for i := range count {
		name := fmt.Sprintf("generated-%d", i)
		rules := []any{pick(g,
			map[string]any{"apiGroups": []any{"*"}, "apiVersions": []any{"*"}, "operations": []any{"*"}, "resources": []any{"*/*"}},
			map[string]any{
				"apiGroups": []any{"apps"}, "apiVersions": []any{"v1"}, "operations": []any{"CREATE", "UPDATE"},
				"resources": []any{"deployments", "statefulsets", "deployments/scale"},
			},
			map[string]any{
				"apiGroups": []any{""}, "apiVersions": []any{"v1"}, "operations": []any{"CREATE", "UPDATE", "DELETE"},
				"resources": []any{"pods", "configmaps", "secrets", "services", "pods/*"},
			},
			map[string]any{"apiGroups": []any{"autoscaling"}, "apiVersions": []any{"v2"}, "operations": []any{"*"}, "resources": []any{"*"}},
			map[string]any{"apiGroups": []any{"example.com"}, "apiVersions": []any{"v1"}, "operations": []any{"*"}, "resources": []any{"widgets"}},
		)}
		constraints := map[string]any{"resourceRules": rules, "matchPolicy": pick(g, "Exact", "Equivalent")}
		if g.IntN(4) == 0 {
			constraints["namespaceSelector"] = map[string]any{"matchLabels": map[string]any{"team": pick(g, "open", "shop")}}
		}
		if g.IntN(4) == 0 {
			constraints["objectSelector"] = map[string]any{"matchExpressions": []any{map[string]any{
				"key": "app", "operator": pick(g, "Exists", "DoesNotExist"),
			}}}
		}
		spec := map[string]any{
			"failurePolicy": pick(g, "Fail", "Fail", "Ignore"), "matchConstraints": constraints, "validations": []any{pick(g, validations...)},
			"variables": []any{map[string]any{"name": "name", "expression": "object == null ? oldObject.metadata.name : object.metadata.name"}},
		}
		if g.IntN(3) == 0 {
			spec["matchConditions"] = []any{map[string]any{
				"name":       "some",
				"expression": pick(g, "request.userInfo.username != 'bob'", "request.?subResource.orValue('') == ''", "has(object.spec)"),
			}}
		}
		actions := pick(g, []any{"Deny"}, []any{"Deny"}, []any{"Warn"}, []any{"Warn", "Audit"})
		objects = append(objects, policyObject("ValidatingAdmissionPolicy", name, spec),
			policyObject("ValidatingAdmissionPolicyBinding", name, map[string]any{"policyName": name, "validationActions": actions}))
	}
	return objects
}

func policyObject(kind, name string, spec map[string]any) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "admissionregistration.k8s.io/v1", "kind": kind, "metadata": map[string]any{"name": name}, "spec": spec,
	}}
}

// TestGeneratedPoliciesAreValid finds mistakes in the expressions above, without a server to compare with.
func TestGeneratedPoliciesAreValid(t *testing.T) {
	server, err := New()
	if err != nil {
		t.Fatal(err)
	}
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	g := &generator{rand.New(rand.NewPCG(1, 2)), nil}
	for _, policy := range g.policies(200) {
		mapping, err := server.Find(policy.GroupVersionKind())
		if err != nil {
			t.Fatal(err)
		}
		body, err := policy.MarshalJSON()
		if err != nil {
			t.Fatal(err)
		}
		answer, err := server.Check(context.Background(), &Request{Method: http.MethodPost, Resource: mapping.Resource, Body: body})
		if err != nil {
			t.Fatal(err)
		}
		if answer.Status != nil {
			t.Errorf("%s: %s", body, answer.Status.Message)
		}
	}
}
