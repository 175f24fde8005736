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
	"k8s.io/apiserver/pkg/admission"

	"github.com/celgate/celgate/go/testing/harness"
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

// In the following expressions, $data is the param's data, $object is an object, and $text and $test are from the lists below.

var branches = []string{
	"$data.mode == 'a' ? $test : $test", "$data.mode == 'a' ? $test : $data.mode == 'b' ? $test : true", "$data.mode == 'c' || $test",
	"$test || $data.mode != 'c'", "!has($data.name) ? true : $test", "$test ? $test : $data.mode != 'a'", "$test || $test",
	"$test && $data.mode != 'b' || $test", "$data.names.split(',').exists(entry, entry == 'db' ? $test : $test)",
	"[$test, $test][$data.mode == 'a' ? 0 : 1]", "$test",
}

var branchingTexts = []string{
	"$object.metadata.name", "$object.metadata.name", "$object.metadata.namespace", "$object.metadata.namespace",
	"$object.metadata.labels.app", "$object.metadata.labels[$data.label]", "$object.metadata[$data.field]",
	"$object.?metadata.?generateName.orValue('')", "$object.?metadata.?labels[?$data.label].orValue('none')",
	"($data.mode == 'a' ? object : oldObject).metadata.name", "$object.kind", "$object.apiVersion", "string($object.spec.replicas)", "$object.spec.containers[0].name",
	"request.name", "request.namespace", "request.operation", "request.kind.kind", "request.resource.resource", "request.subResource",
	"request.userInfo.username", "request.userInfo.groups[0]", "string(request.dryRun)", "request.options.fieldManager",
}

// plainTests seldom fail, and vary changes their outcomes. An outcome with an error may not be remembered.
var plainTests = []string{
	"$object.metadata.name != $data.name", "$object.metadata.name < $data.name", "$object.metadata.?namespace.orValue('') != 'prod'",
	"$object.metadata.?labels.?app.orValue('') != $data.name", "has($object.metadata.labels)", "request.?name.orValue('') < $data.name",
	"request.?namespace.orValue('') == 'prod'", "request.userInfo.username != 'alice'", "request.kind.kind < 'Pod'",
}

var branchingTests = []string{
	"$text == $data.name", "$text != $data.name", "$text < $data.name", "$text != $text", "$text + $text != $data.name + $data.name",
	"!$text.startsWith($data.name)", "$text.matches($data.pattern)", "$text in $data.names.split(',')",
	"!$data.names.split(',').exists(n, $text.matches('^' + n + '$'))", "size($text) > int($data.max)",
	"[object, oldObject].exists(o, o != null && o.metadata.name != $data.name)", "[object, oldObject].all(o, o == null || has(o.metadata.labels))",
	"$object == null", "$object != null", "has($object.metadata.generateName)", "has($object.metadata.labels) && $data.label in $object.metadata.labels",
	"size($object.metadata.labels) != int($data.max)", "object.metadata.labels == oldObject.metadata.labels", "object.metadata != oldObject.metadata",
	"$object.spec.replicas != 2", "type($object.spec.replicas) == int", "$object.spec.containers.all(c, c.name != $data.mode)",
	"$data.name in request.userInfo.groups", "namespaceObject == null", "true", "false", "6 / int($data.max) > 1",
	"authorizer.group('apps').resource('deployments').name($text).check($data.verb).allowed()",
}

// costlyTest costs 1,000 for each ten characters of $text and the part, and so depends on both request and param.
const costlyTest = "!$data.long.contains($text + $data.part)"

// branchingData returns the data of a param. Sometimes a field is missing.
func (g *Generator) branchingData() map[string]string {
	data := map[string]string{
		"mode": pick(g, "a", "b", "c"), "name": pick(g, "web", "db", "prod", "bob"),
		"names":   pick(g, "web,db", "prod,dev,CREATE", "d.*,Pod", "web,(", ""),
		"pattern": pick(g, "^(web|prod)", "e", ".", "^d", "["), "label": pick(g, "app", "tier"), "field": pick(g, "name", "namespace", "generateName"),
		"max": pick(g, "0", "1", "2", "3", "many"), "verb": pick(g, "allow", "allow", "deny", "explode"),
		// An ended request interrupts a loop over the longer one.
		"filler": strings.Repeat("f", pick(g, 20, 20, 110)),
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

// vocabulary has the replacements of the placeholders.
type vocabulary struct {
	data                  string
	objects, texts, tests []string
}

// withVariables returns a vocabulary that also reads the variables of branchingVariables.
func (v vocabulary) withVariables() vocabulary {
	return vocabulary{
		data:    "variables.data",
		objects: slices.Concat(v.objects, []string{"variables.subject"}),
		texts:   slices.Concat(v.texts, slices.Repeat([]string{"variables.text"}, 6)),
		tests:   slices.Concat(v.tests, slices.Repeat([]string{"variables.test"}, 4)),
	}
}

// branchingConditions makes a policy for a branching cluster. Some have the data as a literal instead of a param.
func (g *Generator) branchingConditions(policy *v1.ValidatingAdmissionPolicy) {
	spec := &policy.Spec
	if !g.converting && !g.oneIn(3) {
		spec.MatchConstraints.ResourceRules = everything()
	}
	spec.ParamKind = g.branching.DeepCopy()
	direct := vocabulary{data: "params.data", objects: []string{"object", "oldObject"}, texts: branchingTexts}
	direct.tests = pick(g, plainTests, branchingTests, slices.Concat(plainTests, plainTests, branchingTests))
	if g.oneIn(8) || strings.HasSuffix(policy.Name, staticSuffix) {
		spec.ParamKind = nil
		direct.data = mapLiteral(g.branchingData())
	}
	spec.Variables = g.branchingVariables(direct)
	all := direct.withVariables()
	// The outcomes of conditions that read variables may not be remembered.
	ofConditions := pick(g, direct, direct, direct, all)
	for _, condition := range g.conditionForms(spec.ParamKind != nil) {
		addCondition(policy, g.fill(condition, ofConditions))
	}
	spec.Validations = []v1.Validation{{Expression: g.fill(pick(g, "false", "false", "variables.test", pick(g, branches...)), all)}}
	if g.oneIn(2) {
		addAnnotation(policy, g.fill(pick(g, "'matched'", "string($data.mode)", "string($text)"), all))
	}
}

// branchingVariables takes a vocabulary without variables. Upstream's process would crash if one read itself.
func (g *Generator) branchingVariables(direct vocabulary) []v1.Variable {
	return []v1.Variable{
		{Name: "data", Expression: direct.data},
		{Name: "subject", Expression: g.fill(pick(g, "object == null ? oldObject : object", "$data.mode == 'b' ? oldObject : object"), direct)},
		{Name: "text", Expression: g.fill("$data.mode == 'a' ? string($text) : string($text)", direct)},
		{Name: "test", Expression: g.fill(pick(g, branches...), direct)},
	}
}

// conditionForms returns match conditions with placeholders.
func (g *Generator) conditionForms(hasParam bool) (conditions []string) {
	for range pick(g, 1, 1, 1, 2, 2, 3) {
		conditions = append(conditions, pick(g, branches...))
	}
	if hasParam && g.oneIn(4) {
		costly := strings.Replace(costlyTest, "$text", pick(g, "request.name", "request.namespace", "string($object.metadata.name)"), 1)
		conditions = append(conditions[:1], costly, costly, pick(g, costly, "$data.mode == 'c' || "+costly), "!$data.padding.contains('y')")
		g.random.Shuffle(len(conditions), func(i, j int) { conditions[i], conditions[j] = conditions[j], conditions[i] })
	}
	// Short conditions are faster to evaluate than to look up, so their outcomes may not be remembered.
	if !g.oneIn(4) {
		conditions = slices.Insert(conditions, 0, "$data.filler.split('').all(letter, letter != 'x')")
	}
	return conditions
}

// fill replaces the placeholders of an expression.
func (g *Generator) fill(expression string, v vocabulary) string {
	expression = replaceEach(expression, "$test", func() string { return "(" + pick(g, v.tests...) + ")" })
	expression = replaceEach(expression, "$text", func() string { return pick(g, v.texts...) })
	expression = replaceEach(expression, "$object", func() string { return pick(g, v.objects...) })
	return strings.ReplaceAll(expression, "$data", v.data)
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

// branchingRequest returns a request that mostly has both objects, so that fewer conditions fail.
func (g *Generator) branchingRequest() *harness.Request {
	for {
		if r := g.freshRequest(); r.Operation == admission.Update || g.oneIn(5) {
			return r
		}
	}
}

// branchingParamRef returns a reference that mostly finds params.
func (g *Generator) branchingParamRef() *v1.ParamRef {
	ref := &v1.ParamRef{Name: pick(g, "one", "two"), ParameterNotFoundAction: pointer(v1.AllowAction)}
	if g.oneIn(8) {
		ref.Name, ref.Selector = "", &metav1.LabelSelector{MatchLabels: pick(g, nil, map[string]string{"use": "yes"})}
	}
	if g.branching.Kind != "Limit" {
		ref.Namespace = pick(g, "prod", "prod", "prod", "dev", "")
	}
	return ref
}
