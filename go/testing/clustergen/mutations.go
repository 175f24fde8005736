package clustergen

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	apiservercel "k8s.io/apiserver/pkg/cel"
	"k8s.io/kube-openapi/pkg/validation/spec"
)

// Mutations returns mutations for objects of a kind, for a policy without params and variables. It returns none for kinds that
// package harness has no schema for.
func (g *Generator) Mutations(kind schema.GroupVersionKind) []v1.Mutation {
	if kindSchemas()[kind] == nil {
		return nil
	}
	return g.mutations(&v1.MutatingAdmissionPolicySpec{}, kind)
}

// mutations returns mutations of a policy for objects of a kind.
func (g *Generator) mutations(policy *v1.MutatingAdmissionPolicySpec, kind schema.GroupVersionKind) (all []v1.Mutation) {
	for range pick(g, 1, 1, 1, 2, 3) {
		f := &filler{Generator: g, kindSchema: kindSchemas()[kind], mutation: true, policy: policy}
		switch g.random.IntN(7) {
		case 6:
			all = append(all, NewMutation(f.readingInput()))
		case 5:
			all = append(all, NewMutation(f.copying()))
		case 0:
			all = append(all, NewMutation(f.known(mutationPool...)))
		case 1, 2:
			all = append(all, NewMutation(f.patch()))
		default:
			all = append(all, NewMutation(f.configuration()))
		}
	}
	// Few evaluations have a param, so these policies get one more chance to read it.
	if policy.ParamKind != nil && g.oneIn(2) {
		all = append(all, NewMutation((&filler{Generator: g, policy: policy}).readingInput()))
	}
	return all
}

// NewMutation returns the mutation of the type that an expression has.
func NewMutation(expression string) v1.Mutation {
	if strings.Contains(expression, "JSONPatch") || expression == "[]" {
		return v1.Mutation{PatchType: v1.PatchTypeJSONPatch, JSONPatch: &v1.JSONPatch{Expression: expression}}
	}
	return v1.Mutation{PatchType: v1.PatchTypeApplyConfiguration, ApplyConfiguration: &v1.ApplyConfiguration{Expression: expression}}
}

// configuration returns an apply configuration.
func (f *filler) configuration() string {
	applied := structure{}
	for range 1 + f.random.IntN(2) {
		name := pick(f.Generator, "metadata", "spec", "spec", "spec", pick(f.Generator, slices.Sorted(maps.Keys(f.root.Properties))...))
		if property, known := f.root.Properties[name]; known && name != "kind" && name != "apiVersion" {
			applied[name] = f.value(&property, name, 1+f.random.IntN(5))
		}
	}
	if metadata, ok := applied["metadata"].(structure); ok && f.oneIn(2) {
		metadata["labels"] = map[string]any{pick(f.Generator, "added", "app"): f.text("label")}
	}
	if f.oneIn(15) {
		f.spoil(applied)
	}
	text := literal(applied, "Object")
	if f.oneIn(8) {
		return fmt.Sprintf("%s ? %s : Object{}",
			f.known("object.metadata.name == 'web'", "has(object.metadata.labels)", "variables.v0 == null", "oldObject == null"), text)
	}
	return text
}

// spoil gives one field of a structure a value that may not fit.
func (f *filler) spoil(s structure) {
	name := pick(f.Generator, append(slices.Sorted(maps.Keys(s)), "unknown")...)
	if inner, ok := s[name].(structure); ok && !f.oneIn(3) {
		f.spoil(inner)
		return
	}
	s[name] = pick[any](f.Generator, nil, nil, int64(7), "text", 1.5, true, []any{"a"},
		[]any{}, map[string]any{"a": "b"}, []any{nil}, structure{"unknown": "x"})
}

// literal returns a value as an expression. Structures have the type that Kubernetes names after the path.
func literal(value any, path string) string {
	fields := func(keys []string, field func(string) string) string {
		var all []string
		for _, key := range keys {
			all = append(all, field(key))
		}
		return "{" + strings.Join(all, ", ") + "}"
	}
	switch value := value.(type) {
	case structure:
		return path + fields(slices.Sorted(maps.Keys(value)), func(name string) string {
			escaped, _ := apiservercel.Escape(name)
			return escaped + ": " + literal(value[name], path+"."+escaped)
		})
	case map[string]any:
		return fields(slices.Sorted(maps.Keys(value)), func(key string) string { return quoted(key) + ": " + literal(value[key], path) })
	case []any:
		var all []string
		for _, item := range value {
			all = append(all, literal(item, path))
		}
		return "[" + strings.Join(all, ", ") + "]"
	case string:
		return quoted(value)
	case float64:
		return strconv.FormatFloat(value, 'f', -1, 64)
	case nil:
		return "null"
	default:
		return fmt.Sprint(value)
	}
}

func quoted(text string) string { return "'" + text + "'" }

// patch returns a JSON patch.
func (f *filler) patch() string {
	var operations []string
	for range pick(f.Generator, 1, 1, 1, 2, 3) {
		operations = append(operations, f.operation())
	}
	text := "[" + strings.Join(operations, ", ") + "]"
	if f.oneIn(6) {
		return f.passingOn(text)
	}
	if f.oneIn(8) {
		return fmt.Sprintf("%s ? %s : []",
			f.known("object.metadata.name == 'web'", "has(object.metadata.labels)", "variables.v0 == null", "oldObject == null"), text)
	}
	return text
}

func (f *filler) operation() string {
	at := f.location()
	value := literal(f.value(at.schema, at.field, f.random.IntN(3)), at.object)
	if f.oneIn(25) {
		value = pick(f.Generator, "null", "7", "'text'", "{}", "[]", "{'a': dyn(1), 'b': dyn('c')}",
			"2.0", "object.metadata", "dyn([null])", "b'abc'", "duration('1h')")
	}
	switch f.random.IntN(12) {
	case 0:
		return fmt.Sprintf("JSONPatch{op: 'remove', path: %s}", at.pointer)
	case 1, 2:
		return fmt.Sprintf("JSONPatch{op: 'replace', path: %s, value: %s}", at.pointer, value)
	case 3:
		return fmt.Sprintf("JSONPatch{op: 'test', path: %s, value: %s}", at.pointer, value)
	case 4:
		return fmt.Sprintf("JSONPatch{op: '%s', from: %s, path: %s}", pick(f.Generator, "move", "copy"), f.location().pointer, at.pointer)
	case 5:
		return pick(f.Generator, "JSONPatch{op: 'test', path: '/metadata/name', value: 'web'}",
			"JSONPatch{op: 'test', path: '/metadata/labels/app', value: 'web'}",
			"JSONPatch{op: 'copy', from: '/metadata/name', path: '/metadata/labels'}",
			"JSONPatch{op: 'move', from: '/metadata/labels', path: '/metadata/annotations'}", "JSONPatch{op: 'nothing', path: '/metadata'}")
	default:
		return fmt.Sprintf("JSONPatch{op: 'add', path: %s, value: %s}", at.pointer, value)
	}
}

// location is a place in objects of a kind.
type location struct {
	// pointer is an expression for the JSON pointer.
	pointer string
	// object is the type that a structure has there.
	object string
	schema *spec.Schema
	field  string
}

// location walks down from an object's root, mostly through fields that objects have.
func (f *filler) location() location {
	path, object, field, at := "", "Object", "", f.root
	for depth := 0; ; depth++ {
		resolved, _ := f.resolve(at)
		switch {
		case depth > 1 && f.oneIn(2) || depth > 0 && f.oneIn(30):
			return location{pointerTo(f.Generator, path), object, at, field}
		case resolved.Type.Contains("array"):
			path += "/" + pick(f.Generator, "0", "0", "0", "-", "1", "7", "-1", "01", "x")
			at = resolved.Items.Schema
		case resolved.AdditionalProperties != nil && resolved.AdditionalProperties.Schema != nil:
			path += "/" + pick(f.Generator, "app", "app", "added", "example.com~1a", "a~0b", "")
			at = resolved.AdditionalProperties.Schema
		case len(resolved.Properties) > 0:
			names := slices.Sorted(maps.Keys(resolved.Properties))
			if len(resolved.Required) > 0 && f.oneIn(2) {
				names = resolved.Required
			}
			if _, hasSpec := resolved.Properties["spec"]; depth == 0 && hasSpec && !f.oneIn(12) {
				names = []string{"metadata", "spec"}
			}
			if depth == 0 && len(names) > 2 && !f.oneIn(20) {
				names = slices.DeleteFunc(slices.Clone(names), func(name string) bool { return name == "kind" || name == "apiVersion" })
			}
			field = pick(f.Generator, names...)
			if depth == 1 && path == "/metadata" && !f.oneIn(4) {
				field = pick(f.Generator, "labels", "annotations", "finalizers")
			}
			property, known := resolved.Properties[field]
			if !known || depth == 0 && f.oneIn(100) {
				return location{pointerTo(f.Generator, path), object, at, field}
			}
			escaped, _ := apiservercel.Escape(field)
			path, object, at = path+"/"+field, object+"."+escaped, &property
		default:
			return location{pointerTo(f.Generator, path), object, at, field}
		}
	}
}

// pointerTo returns an expression for a JSON pointer, which sometimes escapes the last key itself.
func pointerTo(g *Generator, path string) string {
	if start := strings.LastIndex(path, "/") + 1; start > 0 && strings.Contains(path[start:], "~") && g.oneIn(2) {
		key := strings.NewReplacer("~1", "/", "~0", "~").Replace(path[start:])
		return fmt.Sprintf("'%s' + jsonpatch.escapeKey('%s')", path[:start], key)
	}
	return quoted(path)
}

// mutationPool has mutations that users write.
var mutationPool = []string{
	"Object{metadata: Object.metadata{labels: {'added': 'yes'}}}",
	"Object{metadata: Object.metadata{labels: {'added': 'yes'}}}",
	"Object{metadata: Object.metadata{annotations: {'user': request.userInfo.username, 'kind': request.kind.kind, 'operation': request.operation}}}",
	"Object{metadata: Object.metadata{annotations: {'count': string(size(object.metadata.?annotations.orValue({})))}}}",
	"Object{metadata: Object.metadata{annotations: {'count': object.metadata.?annotations.count.orValue('') + 'x'}}}",
	"Object{metadata: Object.metadata{?labels: object.metadata.?labels.team.hasValue() ? optional.none() : optional.of({'team': 'none'})}}",
	"Object{metadata: Object.metadata{labels: object.metadata.labels}}",
	"Object{metadata: Object.metadata{labels: params.data}}",
	"Object{metadata: Object.metadata{annotations: {'managed': string(object.metadata.?managedFields[0].?time.orValue('never'))}}}",
	"Object{metadata: Object.metadata{annotations: {'same': string(oldObject != null && " +
		"object.metadata.?managedFields == oldObject.metadata.?managedFields)}}}",
	"Object{metadata: Object.metadata{labels: namespaceObject.metadata.labels}}",
	"Object{metadata: Object.metadata{annotations: {'old': oldObject == null ? 'none' : string(oldObject.metadata.?labels.app.orValue('none'))}}}",
	"Object{metadata: Object.metadata{annotations: {'allowed': string(authorizer.group('').resource('secrets').check('allow').allowed())}}}",
	"Object{metadata: Object.metadata{annotations: {'checked': authorizer.path('/' + string(size(object.metadata.?annotations.orValue({})))).check('get').reason()}}}",
	"Object{spec: Object.spec{containers: object.spec.containers.map(c, Object.spec.containers{name: c.name, imagePullPolicy: 'Always'})}}",
	"Object{spec: Object.spec{containers: object.spec.containers.map(c, " +
		"Object.spec.containers{name: c.name, env: [Object.spec.containers.env{name: 'REGION', value: 'eu'}]})}}",
	"Object{spec: Object.spec{containers: object.spec.containers.filter(c, !has(c.resources) || " +
		"!has(c.resources.limits)).map(c, Object.spec.containers{name: c.name, resources: Object.spec.containers.resources{limits: {'memory': '128Mi'}}})}}",
	"Object{spec: Object.spec{containers: [Object.spec.containers{name: 'sidecar', " +
		"image: 'proxy:1', ports: [Object.spec.containers.ports{containerPort: 9090}]}]}}",
	"Object{spec: Object.spec{volumes: [Object.spec.volumes{name: 'scratch', emptyDir: Object.spec.volumes.emptyDir{sizeLimit: '1Gi'}}]}}",
	"Object{spec: Object.spec{template: Object.spec.template{spec: Object.spec.template.spec{containers: object.spec.template.spec.containers.map(c, " +
		"Object.spec.template.spec.containers{name: c.name, tty: true})}}}}",
	"Object{spec: Object.spec{replicas: object.spec.replicas + 1}}",
	"Object{spec: Object.spec{template: Object.spec.template{metadata: Object.spec.template.metadata{labels: {'inner': 'yes'}}}}}",
	"Object{metadata: Object.metadata{annotations: {}}}",
	"[JSONPatch{op: 'remove', path: '/metadata/labels/app'}]",
	"Object{spec: Object.metadata{labels: {'a': 'b'}}}",
	"Object{kind: 'Other', apiVersion: 'v2'}",
	"Object{}",
	"nothing",
	"has(object.metadata.labels) ? [JSONPatch{op: 'add', path: '/metadata/labels/patched', value: 'yes'}] : " +
		"[JSONPatch{op: 'add', path: '/metadata/labels', value: {'patched': 'yes'}}]",
	"[JSONPatch{op: 'test', path: '/metadata/labels/app', value: 'web'}, JSONPatch{op: 'add', path: '/metadata/labels/tested', value: 'yes'}]",
	"[JSONPatch{op: 'add', path: '/spec/containers/-', value: Object.spec.containers{name: 'extra', image: 'extra:1'}}]",
	"[JSONPatch{op: 'add', path: '/spec/containers/0/env', value: [Object.spec.containers.env{name: 'A', value: 'b'}]}]",
	"object.spec.containers.map(c, JSONPatch{op: 'add', path: '/metadata/annotations', value: {c.name: c.?image.orValue('')}})",
	"[JSONPatch{op: 'add', path: '/metadata/annotations', value: {'user': request.userInfo.username}}]",
	"[JSONPatch{op: 'replace', path: '/spec/replicas', value: 5.0}]",
	"[JSONPatch{op: 'remove', path: '/spec'}]",
	"[]",
}
