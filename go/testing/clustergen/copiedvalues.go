package clustergen

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	apiservercel "k8s.io/apiserver/pkg/cel"
	"k8s.io/kube-openapi/pkg/validation/spec"
)

// copying returns a mutation that writes a field of the object back, usually changed. Upstream converts such a value in
// different ways, depending on the expression that it passes through and on where it ends up.
func (f *filler) copying() string {
	path, at := f.fieldPath()
	escaped := make([]string, len(path))
	for i, name := range path {
		escaped[i], _ = apiservercel.Escape(name)
	}
	root := pick(f.Generator, "object", "object", "object", "object", "oldObject")
	value := f.transformed(root+"."+strings.Join(escaped, "."), at, path[len(path)-1], "Object."+strings.Join(escaped, "."))
	// The value is wrapped in this many structs. All of them make an apply configuration.
	wrapped := pick(f.Generator, 0, 0, 1, len(path), len(path), len(path))
	for i := len(path) - 1; i >= len(path)-wrapped; i-- {
		value = fmt.Sprintf("%s{%s: %s}", strings.Join(append([]string{"Object"}, escaped[:i]...), "."), escaped[i], value)
	}
	otherwise := "Object{}"
	if wrapped < len(path) {
		pointer := "/" + strings.Join(path[:len(path)-wrapped], "/")
		value = fmt.Sprintf("[JSONPatch{op: '%s', path: '%s', value: %s}]", pick(f.Generator, "add", "add", "replace", "test"), pointer, value)
		otherwise = "[]"
	}
	if f.oneIn(8) {
		return value
	}
	return fmt.Sprintf("%s != null && %s.?%s.hasValue() ? %s : %s", root, root, strings.Join(escaped, ".?"), value, otherwise)
}

// readingInput returns a mutation that shows the form of params or namespaceObject, which differs from that in validations.
func (f *filler) readingInput() string {
	input := "dyn(namespaceObject)"
	if f.policy.ParamKind != nil {
		input = pick(f.Generator, "params", "params", input)
	}
	annotation := func(condition string) string {
		return "Object{metadata: Object.metadata{annotations: {'input': string(" + condition + ")}}}"
	}
	return strings.ReplaceAll(pick(f.Generator,
		"[JSONPatch{op: 'add', path: '/metadata/annotations', value: $.metadata.labels}]",
		annotation("has($.kind)"),
		annotation("has($.metadata.ownerReferences)"),
		annotation("$.metadata != 1"),
	), "$", input)
}

// fieldPath walks down through structs, mostly to fields that objects have.
func (f *filler) fieldPath() (path []string, at *spec.Schema) {
	at = f.root
	for {
		resolved, _ := f.resolve(at)
		names := slices.Sorted(maps.Keys(resolved.Properties))
		if len(names) == 0 || len(path) > 0 && f.oneIn(8) {
			return path, resolved
		}
		common := slices.DeleteFunc(slices.Clone(names), func(name string) bool {
			return !slices.Contains(commonFields, name) && !slices.Contains(resolved.Required, name)
		})
		if len(common) > 0 && !f.oneIn(4) {
			names = common
		}
		name := pick(f.Generator, names...)
		property := resolved.Properties[name]
		path, at = append(path, name), &property
	}
}

var commonFields = []string{"metadata", "spec", "template", "labels", "annotations", "finalizers", "containers", "volumes", "ports", "data"}

// transformed returns an expression that passes on a value of the schema. typeName is the type of structs in its place.
func (f *filler) transformed(source string, s *spec.Schema, field, typeName string) string {
	forms := []string{"$", "$", "$", "dyn($)", "optional.of($)", "[$][0]", "{'a': $}.a", "[$]", "{'a': $}", "optional.none()", "null"}
	switch {
	case s.Type.Contains("array") && !f.oneIn(8):
		item := literal(f.value(s.Items.Schema, field, 1), typeName)
		forms = []string{
			"$", "$.filter(e, true)", "$.filter(e, false)", "$.map(e, e)", "$.reverse()", "[$[0]]", "$.slice(0, 1)", "$ + []", "$ + $",
			"$ + [" + item + "]", "$ + [" + item + "]", "[" + item + "] + $", "$.filter(e, true) + [" + item + "]",
		}
	case s.AdditionalProperties != nil && !f.oneIn(4):
		forms = []string{"$", "$.transformMap(k, v, v)", "$.transformMap(k, v, k != 'app', v)", "$.transformMapEntry(k, v, {k + 'x': v})"}
	case s.Type.Contains("integer") && f.oneIn(2):
		forms = []string{"double($)", "double($) + 0.5", "uint($)", "$ + 9007199254740992"}
	}
	return strings.ReplaceAll(pick(f.Generator, forms...), "$", source)
}

// passingOn returns an expression that takes the operations of a JSON patch through lists and optionals.
func (f *filler) passingOn(operations string) string {
	return strings.ReplaceAll(pick(f.Generator,
		"$.map(p, has(object.metadata.labels) ? p : null).filter(p, p != null)",
		"$.map(p, has(object.metadata.labels) ? p : null)",
		"$.filter(p, null == p)",
		"[1, 2].map(i, i == 1 ? $ : []).flatten()",
		"$.map(p, [p]).flatten().reverse()",
		"[$[0]]",
		"[$[size($) - 1]]",
		"[?$.first()]",
		"[$.last().value()]",
		"$.slice(0, 1)",
		"optional.unwrap($.map(p, optional.of(p)))",
		"object.metadata.?labels.optMap(labels, $).orValue([])",
		"$.transformList(i, p, i == 0, p)",
		"[$.transformMap(i, p, p)[0]]",
		"{'a': $}.a",
		"$.exists(p, dyn(p) == null) ? [] : $",
		"$.filter(p, p.op != 'test')",
		"$ + [JSONPatch{op: dyn(1)}].filter(p, false)",
	), "$", operations)
}
