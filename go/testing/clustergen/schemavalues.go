package clustergen

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/kube-openapi/pkg/validation/spec"

	"github.com/celgate/celgate/go/testing/harness"
)

// kindSchema is the schema of a kind, with the definitions that it refers to.
type kindSchema struct {
	root        *spec.Schema
	definitions map[string]*spec.Schema
}

// kindSchemas has the kinds whose schemas an API server publishes.
var kindSchemas = sync.OnceValue(func() map[schema.GroupVersionKind]*kindSchema {
	all := map[schema.GroupVersionKind]*kindSchema{}
	for version, schemas := range harness.AllSchemas() {
		for _, definition := range schemas.Definitions {
			kinds, _ := definition.Extensions["x-kubernetes-group-version-kind"].([]any)
			for _, kind := range kinds {
				kind, _ := kind.(map[string]any)
				if name, _ := kind["kind"].(string); kind["group"] == version.Group && kind["version"] == version.Version {
					all[version.WithKind(name)] = &kindSchema{definition, schemas.Definitions}
				}
			}
		}
	}
	return all
})

// resolve follows references. The name is that of the last one.
func (k *kindSchema) resolve(s *spec.Schema) (resolved *spec.Schema, name string) {
	for {
		switch {
		case s.Ref.String() != "":
			name = s.Ref.String()[strings.LastIndex(s.Ref.String(), "/")+1:]
			s = k.definitions[name]
		case len(s.AllOf) == 1:
			s = &s.AllOf[0]
		default:
			return s, name
		}
	}
}

// isAtomic reports whether a configuration may not change a field.
func (k *kindSchema) isAtomic(s *spec.Schema) bool {
	resolved, _ := k.resolve(s)
	if resolved.Type.Contains("array") {
		return s.Extensions["x-kubernetes-list-type"] != "map" &&
			s.Extensions["x-kubernetes-list-type"] != "set" && s.Extensions["x-kubernetes-patch-strategy"] == nil
	}
	return s.Extensions["x-kubernetes-map-type"] == "atomic" || resolved.Extensions["x-kubernetes-map-type"] == "atomic"
}

// structure is a value whose fields have names in a schema. In other maps, users choose the keys.
type structure map[string]any

// expression is a value that a mutation computes.
type expression string

// filler makes values that fit a schema.
type filler struct {
	*Generator
	*kindSchema
	// mutation makes values of mutations: expressions compute some of them, and most atomic fields are left out.
	mutation bool
	// policy is the one that the mutation is for.
	policy *v1.MutatingAdmissionPolicySpec
}

// known returns one of the expressions. It mostly reads only what the policy has.
func (f *filler) known(expressions ...string) string {
	for {
		chosen := pick(f.Generator, expressions...)
		if strings.Contains(chosen, "variables.") && len(f.policy.Variables) > 0 {
			chosen = strings.ReplaceAll(chosen, "variables.v0", "variables."+pick(f.Generator, f.policy.Variables...).Name)
		} else if strings.Contains(chosen, "variables.") && !f.oneIn(20) {
			continue
		}
		if f.policy.ParamKind != nil || !strings.Contains(chosen, "params") || f.oneIn(20) {
			return chosen
		}
	}
}

// value returns a value for the field with the given name. Structures are at most depth deep.
func (f *filler) value(s *spec.Schema, field string, depth int) any {
	resolved, definition := f.resolve(s)
	switch {
	case strings.Contains(definition, "Quantity") && len(resolved.Properties) == 0:
		return pick[any](f.Generator, "100m", "1", "0.5", "64Mi", "1Gi", "1500m", "1024", "1000m", "1.5Gi", "0.0001")
	case resolved.Format == "int-or-string" || resolved.Extensions["x-kubernetes-int-or-string"] == true:
		return pick[any](f.Generator, int64(80), "http", "50%")
	case strings.Contains(definition, "MicroTime"):
		return "2020-01-02T03:04:05.000000Z"
	case resolved.Format == "date-time":
		return pick(f.Generator, "2020-01-02T03:04:05Z", "2020-01-02T03:04:05.5+01:00")
	case resolved.Format == "duration":
		return "90s"
	case resolved.Format == "byte":
		return pick(f.Generator, "YWJj", "")
	case resolved.Type.Contains("string"):
		return f.text(field)
	case resolved.Type.Contains("integer"):
		if f.mutation && f.oneIn(6) {
			return expression(pick(f.Generator, "size(object.metadata.name)", "object.spec.?replicas.orValue(1) + 1", "oldObject == null ? 1 : 2"))
		}
		return int64(f.random.IntN(4))
	case resolved.Type.Contains("number"):
		return pick[any](f.Generator, 1.5, 2.5, int64(2))
	case resolved.Type.Contains("boolean"):
		return f.oneIn(2)
	case resolved.Type.Contains("array"):
		items := []any{}
		for range pick(f.Generator, 0, 1, 1, 1, 2, 2) {
			items = append(items, f.value(resolved.Items.Schema, field, depth))
		}
		return f.distinct(items)
	case resolved.AdditionalProperties != nil && resolved.AdditionalProperties.Schema != nil:
		entries := map[string]any{}
		for _, key := range some(f.Generator, 2, []string{"app", "team", "example.com/a", "tier"}) {
			entries[key] = f.value(resolved.AdditionalProperties.Schema, field, depth)
		}
		return entries
	default:
		return f.structure(resolved, depth)
	}
}

// distinct names the elements of a list by their number, except for some lists.
func (f *filler) distinct(items []any) []any {
	if f.oneIn(12) {
		return items
	}
	for i, item := range items {
		if named, ok := item.(structure); ok && named["name"] != nil {
			named["name"] = string(rune('a' + i))
		}
		if port, ok := item.(structure); ok && port["containerPort"] != nil {
			port["containerPort"] = int64(80 + i)
		}
	}
	if len(items) == 2 && fmt.Sprint(items[0]) == fmt.Sprint(items[1]) {
		return items[:1]
	}
	return items
}

// structure has the required fields and a few others.
func (f *filler) structure(s *spec.Schema, depth int) structure {
	fields := structure{}
	if depth == 0 && len(s.Required) == 0 {
		return fields
	}
	others := slices.Sorted(maps.Keys(s.Properties))
	others = slices.DeleteFunc(others, func(name string) bool { return name == "managedFields" || name == "apiVersion" && len(s.Required) == 0 })
	names := slices.Clone(s.Required)
	if depth > 0 {
		names = append(names, some(f.Generator, 3, others)...)
	}
	for _, name := range names {
		property, known := s.Properties[name]
		if _, done := fields[name]; done || !known || f.mutation && f.isAtomic(&property) && !f.oneIn(20) {
			continue
		}
		fields[name] = f.value(&property, name, max(depth-1, 0))
	}
	return fields
}

func (f *filler) text(field string) any {
	switch field {
	case "name":
		return pick(f.Generator, "a", "b", "c")
	case "protocol":
		return pick(f.Generator, "TCP", "TCP", "UDP")
	}
	if f.mutation && f.oneIn(4) {
		return expression(f.known(textPool...))
	}
	return pick(f.Generator, "x", "y", "web", "x", "y", "")
}

// textPool has expressions whose values are mostly strings. They read all variables.
var textPool = []string{
	"object.metadata.name",
	"'n-' + string(size(object.metadata.?labels.orValue({})))",
	"object.metadata.?labels.app.orValue('none')",
	"object.metadata.?labels.added.orValue('first')",
	"oldObject == null ? 'new' : oldObject.metadata.name",
	"request.userInfo.username",
	"request.operation",
	"request.kind.kind + request.resource.version",
	"request.namespace",
	"namespaceObject == null ? 'none' : namespaceObject.metadata.name",
	"namespaceObject.metadata.labels.env",
	"params == null ? 'none' : params.metadata.name",
	"params.data.name",
	"string(variables.v0)",
	"string(variables.v0)",
	"string(authorizer.group('').resource('pods').check('allow').allowed())",
	"authorizer.requestResource.check('deny').reason()",
	"string(object.spec.nope)",
}
