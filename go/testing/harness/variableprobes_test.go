package harness

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// This file has the expressions of TestVariablesAsUpstream. A probe is an expression that reveals something about a variable.

// celVariables are the variables that upstream's activation has.
var celVariables = []string{"object", "oldObject", "params", "request", "namespaceObject", "authorizer", "authorizer.requestResource", "variables"}

// wholeProbes returns string expressions that use a variable as a whole.
func wholeProbes(variable string) []string {
	x := "dyn(" + variable + ")"
	probes := []string{
		"'%s'.format([type($)])", "string(size($))", "$.map(k, k == 'kind').filter(b, b).size() == 1 ? 'kind' : 'no kind'",
		"string($.all(k, v, v != null))", "string('metadata' in $)", "string(optional.ofNonZeroValue($).hasValue())",
		"string($ == null)", "string($ == 1)", "string(1 == $)", "string($ == '')", "string($ == {})", "string({} == $)", "string($ != [])",
		"string($ == $.transformMap(k, v, v))", "string($.transformMap(k, v, v) == $)",
	}
	if variable == "variables" {
		// Its loops visit values in random order, and fail at the first one.
		probes = slices.DeleteFunc(probes, func(probe string) bool { return strings.Contains(probe, "k, ") })
		probes = append(probes, "string($.all(v, true))", walk("variables.param", 2), walk("variables.space", 2))
	}
	for i := range probes {
		probes[i] = strings.ReplaceAll(probes[i], "$", x)
	}
	for _, other := range celVariables {
		probes = append(probes, fmt.Sprintf("string(%s == dyn(%s))", x, other))
	}
	switch variable {
	case "authorizer":
		return append(probes, "authorizer.group('g').resource('r').check('deny').reason()")
	case "authorizer.requestResource":
		return append(probes, "authorizer.requestResource.check('allow').reason()")
	case "variables":
		return append(probes, "variables.decision")
	}
	probes = append(probes, walk(variable, 4), equalParts(x))
	if variable != "request" {
		probes = append(probes, equalEntries(x+".metadata.managedFields"))
	}
	if variable != "request" && variable != "namespaceObject" {
		container := "(has(" + x + ".spec.template) ? " + x + ".spec.template : " + x + ").spec.containers[0]"
		probes = append(probes, walk(container, 3), "string("+container+".resources == "+strings.ReplaceAll(container, x, "object")+".resources)")
	}
	return probes
}

// walk returns a string expression that describes all parts of a value, down to a depth. A T marks a list or map that upstream
// reads from a Go value: comparing it with a number is an error, and within lists an error counts as equal.
func walk(value string, depth int) string {
	const part = "(type($) == map || type($) == list ? ([$] == [dyn(1)] ? 'T{' : '{') + CONTENT + '}' : '%s %s'.format([type($), $]))"
	content, text := "string(size($))", ""
	for level := depth; level >= 0; level-- {
		name := fmt.Sprint("v", level)
		text = strings.ReplaceAll(strings.Replace(part, "CONTENT", content, 1), "$", name)
		content = "$.transformList(k, " + name + ", string(k) + ':' + " + text + ").sort().join(',')"
	}
	return "[dyn(" + value + ")].map(v0, " + text + ")[0]"
}

// objectVariables is a list of the variables that are objects in all sections.
const objectVariables = "[dyn(object), dyn(oldObject), dyn(request), dyn(namespaceObject)].filter(y, y != null)"

// equalParts returns a string expression that names the fields of a value that equal a field of a variable.
func equalParts(value string) string {
	return objectVariables + ".map(y, " + value + ".transformList(f, a, y.transformList(g, b, [a] == [b], f + '=' + g)).flatten().sort().join(',')).join(';')"
}

// equalEntries returns a string expression that compares the elements of a list with the managedFields of each variable.
func equalEntries(list string) string {
	return objectVariables + ".map(y, y.?metadata.?managedFields.orValue([]).map(b, " + list + ".map(a, string(a == b)).join(',')).join(',')).join(';')"
}

// field is a part of a variable.
type field struct {
	// steps are names of fields, and "0" for the first element of a list.
	steps []string
	value any
}

var identifier = regexp.MustCompile(`^[a-zA-Z]+$`)

// fieldsOf returns a value of JSON and all its parts, except those whose names are not identifiers.
func fieldsOf(data []byte) []field {
	var root any
	if err := json.Unmarshal(data, &root); err != nil {
		panic(err) // the texts are constants
	}
	all := []field{{value: root}}
	for i := 0; i < len(all); i++ {
		add := func(step string, value any) {
			all = append(all, field{append(slices.Clone(all[i].steps), step), value})
		}
		switch value := all[i].value.(type) {
		case map[string]any:
			for _, name := range slices.Sorted(maps.Keys(value)) {
				if identifier.MatchString(name) {
					add(name, value[name])
				}
			}
		case []any:
			if len(value) > 0 {
				add("0", value[0])
			}
		}
	}
	return all
}

// in returns the expression that selects the field of a variable.
func (f field) in(variable string) string {
	return strings.ReplaceAll(strings.Join(append([]string{variable}, f.steps...), "."), ".0", "[0]")
}

// predicate returns a condition about the field, of a form that the prefilter can decide.
func (f field) predicate(variable string) string {
	switch value := f.value.(type) {
	case string:
		return fmt.Sprintf("%s == '%s'", f.in(variable), value)
	case bool, float64:
		return fmt.Sprintf("%s == %v", f.in(variable), value)
	case []any:
		return fmt.Sprintf("size(%s) == %d", f.in(variable), len(value))
	}
	if len(f.steps) == 0 || f.steps[len(f.steps)-1] == "0" {
		return f.in(variable) + " != null"
	}
	return "has(" + f.in(variable) + ")"
}

// fieldProbes returns a condition for each field of a variable.
func fieldProbes(variable string, content []byte) (probes []string) {
	for _, f := range fieldsOf(content) {
		probes = append(probes, f.predicate(variable))
	}
	return probes
}

// patchProbes returns mutations whose values are a variable and each of its lists and maps. They write to the field target, or
// to the field that the value comes from if target is nil.
func patchProbes(variable string, content []byte, target []string) (jsonPatches, configurations []string) {
	for _, f := range fieldsOf(content) {
		source, steps := f.in("dyn("+variable+")"), target
		if target == nil {
			steps = f.steps
		}
		if len(steps) == 0 || slices.Contains(f.steps, "0") {
			continue
		}
		var forms []string
		switch f.value.(type) {
		case map[string]any:
			forms = []string{"$", "$.transformMap(k, v, v)"}
			if target != nil {
				forms = append(forms, "[$]")
			}
		case []any:
			forms = []string{"$", "[$[0]]", "$.filter(e, true)", f.in("object") + " + $", "$ + " + f.in("object")}
		}
		for _, form := range forms {
			value := strings.ReplaceAll(form, "$", source)
			jsonPatches = append(jsonPatches, jsonPatchOf(steps, value, 0))
			if len(steps) > 1 {
				jsonPatches = append(jsonPatches, jsonPatchOf(steps, value, 1))
			}
			configurations = append(configurations, inStructs(steps, value, len(steps)))
		}
	}
	return jsonPatches, configurations
}

// jsonPatchOf returns a JSON patch that sets a field. The last steps to the field are structs in the operation's value.
func jsonPatchOf(steps []string, value string, structs int) string {
	return fmt.Sprintf("[JSONPatch{op: 'add', path: '/%s', value: %s}]", strings.Join(steps[:len(steps)-structs], "/"), inStructs(steps, value, structs))
}

// inStructs wraps the value of a field in the structs of the last steps to it.
func inStructs(steps []string, value string, structs int) string {
	for i := len(steps) - 1; i >= len(steps)-structs; i-- {
		value = fmt.Sprintf("%s{%s: %s}", field{steps: steps[:i]}.in("Object"), steps[i], value)
	}
	return value
}
