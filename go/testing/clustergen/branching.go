package clustergen

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// In a branching cluster, the param decides which fields the match conditions read, whether they fail, and what they cost.
// Its params change often, and its requests recur.

// branchingOneIn is the share of such clusters.
const branchingOneIn = 5

// branchingKind returns the kind of a new cluster's params if it is a branching one, or else nil.
func (g *Generator) branchingKind() *v1.ParamKind {
	if g.small || !g.oneIn(branchingOneIn) {
		return nil
	}
	limit := &v1.ParamKind{APIVersion: "example.com/v1", Kind: "Limit"}
	return pick(g, limit, limit, &v1.ParamKind{APIVersion: "example.com/v1", Kind: "Quota"}, &v1.ParamKind{APIVersion: "v1", Kind: "ConfigMap"})
}

// In the following expressions, $data is the param's data, $object is an object, and $text is one of branchingTexts.

var branchingTexts = []string{
	"$object.metadata.name", "$object.metadata.name", "$object.metadata.namespace", "$object.metadata.namespace",
	"$object.metadata.labels.app", "$object.metadata.labels[$data.label]", "$object.metadata[$data.field]",
	"$object.?metadata.?generateName.orValue('')", "$object.?metadata.?labels[?$data.label].orValue('none')",
	"($data.mode == 'a' ? object : oldObject).metadata.name", "$object.kind", "string($object.spec.replicas)", "$object.spec.containers[0].name",
	"request.name", "request.namespace", "request.operation", "request.kind.kind", "request.resource.resource", "request.subResource",
	"request.userInfo.username", "request.userInfo.groups[0]", "string(request.dryRun)", "request.options.fieldManager",
	"variables.text", "variables.text",
}

var branchingTests = []string{
	"$text == $data.name", "$text != $data.name", "$text != $data.name", "$text < $data.name", "$text != $text", "$text + $text != $data.name + $data.name",
	"!$text.startsWith($data.name)", "$text.matches($data.pattern)", "$text in $data.names.split(',')",
	"!$data.names.split(',').exists(n, $text.matches('^' + n + '$'))", "size($text) > int($data.max)",
	"[object, oldObject].exists(o, o != null && o.metadata.name != $data.name)", "[object, oldObject].all(o, o == null || has(o.metadata.labels))",
	"$object == null", "$object != null", "has($object.metadata.generateName)", "has($object.metadata.labels) && $data.label in $object.metadata.labels",
	"size($object.metadata.labels) != int($data.max)", "object.metadata.labels == oldObject.metadata.labels", "object.metadata != oldObject.metadata",
	"$object.spec.replicas != 2", "type($object.spec.replicas) == int", "$object.spec.containers.all(c, c.name != $data.mode)",
	"$data.name in request.userInfo.groups", "namespaceObject == null", "variables.test", "true", "false", "6 / int($data.max) > 1",
	"authorizer.group('apps').resource('deployments').name($text).check($data.verb).allowed()",
	// Long enough for an ended request to interrupt it.
	"lists.range(int($data.max) * 60).all(i, i != size($text) + 150)",
}

// costlyTest costs 1,000 for each ten characters of $text and the part, and so depends on both request and param.
const costlyTest = "!$data.long.contains($text + $data.part)"

// branchingData returns the data of a param. Sometimes a field is missing.
func (g *Generator) branchingData() map[string]string {
	data := map[string]string{
		"mode": pick(g, "a", "b", "c"), "name": pick(g, "web", "db", "prod", "bob"), "names": pick(g, "web,db", "prod,dev,CREATE", "d.*,Pod", "web,(", ""),
		"pattern": pick(g, "^(web|prod)", "e", ".", "^d", "["), "label": pick(g, "app", "tier"), "field": pick(g, "name", "namespace", "generateName"),
		"max": pick(g, "0", "1", "2", "3", "many"), "verb": pick(g, "allow", "allow", "deny", "explode"),
	}
	if g.oneIn(6) {
		delete(data, pick(g, slices.Sorted(maps.Keys(data))...))
	}
	return data
}

// branchingParam returns a param of the cluster's kind.
func (g *Generator) branchingParam(meta metav1.ObjectMeta) runtime.Object {
	data := g.branchingData()
	// With a part of 8,317, three costly tests of texts up to three characters leave about 1,400 of the conditions' budget. The
	// padding costs about as much. With 9,977, a longer text exceeds the limit of one expression.
	data["long"] = strings.Repeat("x", 10_000)
	data["part"] = strings.Repeat("x", pick(g, 8_317, 8_317, 8_317, 8_316, 8_315, 9_977, 1))
	data["padding"] = strings.Repeat("x", pick(g, 1, 14_000+g.random.IntN(700)))
	if g.branching.Kind != "Limit" {
		meta.Namespace = pick(g, "prod", "prod", "dev")
	}
	if g.branching.Kind == "ConfigMap" {
		return &corev1.ConfigMap{ObjectMeta: meta, Data: data}
	}
	param := g.custom(g.branching.APIVersion, g.branching.Kind, meta)
	fields := map[string]any{}
	for key, value := range data {
		fields[key] = value
	}
	param.Object["data"] = fields
	return param
}

// branchingConditions makes a policy for a branching cluster. Some have the data as a literal instead of a param.
func (g *Generator) branchingConditions(policy *v1.ValidatingAdmissionPolicy) {
	spec := &policy.Spec
	if !g.oneIn(4) {
		spec.MatchConstraints.ResourceRules = everything()
	}
	spec.ParamKind = g.branching.DeepCopy()
	source, data := "params.data", pick(g, "params.data", "params.data", "variables.data")
	if g.oneIn(6) || strings.HasSuffix(policy.Name, staticSuffix) {
		spec.ParamKind = nil
		source, data = mapLiteral(g.branchingData()), "variables.data"
	}
	// Variables must not read themselves, as upstream's process would crash.
	direct := func(from []string) []string {
		return slices.DeleteFunc(slices.Clone(from), func(expression string) bool { return strings.HasPrefix(expression, "variables.") })
	}
	texts, tests := direct(branchingTexts), direct(branchingTests)
	spec.Variables = []v1.Variable{
		{Name: "data", Expression: source},
		{Name: "subject", Expression: g.fill(pick(g, "object == null ? oldObject : object", "$data.mode == 'b' ? oldObject : object"), data, texts)},
		{Name: "text", Expression: g.fill("$data.mode == 'a' ? string($text) : string($text)", data, texts)},
		{Name: "test", Expression: g.fill(g.branches(tests), data, texts)},
	}
	conditions := make([]string, pick(g, 1, 1, 2, 2, 3))
	for i := range conditions {
		conditions[i] = g.branches(branchingTests)
	}
	if spec.ParamKind != nil && g.oneIn(3) {
		costly := strings.Replace(costlyTest, "$text", pick(g, "request.name", "request.namespace", "string($object.metadata.name)"), 1)
		conditions = append(conditions[:1], costly, costly, pick(g, costly, "$data.mode == 'c' || "+costly), "!$data.padding.contains('y')")
		g.random.Shuffle(len(conditions), func(i, j int) { conditions[i], conditions[j] = conditions[j], conditions[i] })
	}
	for _, condition := range conditions {
		addCondition(policy, g.fill(condition, data, branchingTexts))
	}
	spec.Validations = []v1.Validation{{Expression: g.fill(pick(g, "false", "false", "variables.test", g.branches(branchingTests)), data, branchingTexts)}}
	if g.oneIn(2) {
		addAnnotation(policy, g.fill(pick(g, "'matched'", "string($data.mode)", "string($text)"), data, branchingTexts))
	}
}

// branches returns a condition whose branches are tests.
func (g *Generator) branches(tests []string) string {
	condition := pick(g,
		"$data.mode == 'a' ? $test : $test", "$data.mode == 'a' ? $test : $data.mode == 'b' ? $test : true", "$data.mode == 'c' || $test",
		"$test || $data.mode != 'c'", "!has($data.name) ? true : $test", "$test ? $test : $data.mode != 'a'", "$test || $test", "$test && $data.mode != 'b' || $test",
		"$data.names.split(',').exists(entry, entry == 'db' ? $test : $test)", "[$test, $test][$data.mode == 'a' ? 0 : 1]", "$test")
	return replaceEach(condition, "$test", func() string { return "(" + pick(g, tests...) + ")" })
}

// fill replaces the placeholders of an expression.
func (g *Generator) fill(expression, data string, texts []string) string {
	expression = replaceEach(expression, "$text", func() string { return pick(g, texts...) })
	expression = replaceEach(expression, "$object", func() string { return pick(g, "object", "object", "oldObject", "variables.subject") })
	return strings.ReplaceAll(expression, "$data", data)
}

func replaceEach(text, placeholder string, replacement func() string) string {
	for range strings.Count(text, placeholder) {
		text = strings.Replace(text, placeholder, replacement(), 1)
	}
	return text
}

func mapLiteral(data map[string]string) string {
	var entries []string
	for _, key := range slices.Sorted(maps.Keys(data)) {
		entries = append(entries, fmt.Sprintf("%q: %q", key, data[key]))
	}
	return "{" + strings.Join(entries, ", ") + "}"
}

// branchingParamRef returns a reference that mostly finds params.
func (g *Generator) branchingParamRef() *v1.ParamRef {
	ref := &v1.ParamRef{Name: pick(g, "one", "two"), ParameterNotFoundAction: pointer(v1.AllowAction)}
	if g.oneIn(3) {
		ref.Name, ref.Selector = "", &metav1.LabelSelector{MatchLabels: pick(g, nil, map[string]string{"use": "yes"})}
	}
	if g.branching.Kind != "Limit" {
		ref.Namespace = pick(g, "prod", "prod", "")
	}
	return ref
}
