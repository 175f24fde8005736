package clustergen

import (
	"fmt"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"
)

// typicalChecks makes a policy about Pods from the operations that public policies use. The prefilter decides such policies, but
// gives up on nearly all random expressions.
func (g *Generator) typicalChecks(policy *v1.ValidatingAdmissionPolicy) {
	matchPods(policy)
	if policy.Spec.ParamKind != nil {
		policy.Spec.ParamKind = pick(g, policy.Spec.ParamKind, &v1.ParamKind{APIVersion: "v1", Kind: "ConfigMap"})
	}
	s := scope{g: g, strings: []string{"object.metadata.name", "request.namespace", "request.userInfo.username"}}
	if policy.Spec.ParamKind != nil {
		s.strings = append(s.strings, "params.metadata.name")
	}
	policy.Spec.Variables = []v1.Variable{
		{Name: "spec", Expression: "has(object.metadata.labels) ? object.spec : null"},
		{Name: "containers", Expression: s.containerList(2)},
		{Name: "holds", Expression: s.bool(2)},
	}
	s.hasVariables = true
	if g.oneIn(6) {
		addCondition(policy, s.bool(1))
	}
	for range 1 + g.random.IntN(3) {
		validation := v1.Validation{Expression: s.bool(1 + g.random.IntN(4))}
		if g.oneIn(2) {
			validation.MessageExpression = pick(g, "'not ' + "+s.string(2), s.stringList(2)+".join(', ')")
		}
		policy.Spec.Validations = append(policy.Spec.Validations, validation)
	}
}

// scope generates expressions of a type. Their depth is at most the given one.
type scope struct {
	g            *Generator
	hasVariables bool
	// containers, strings and bools are expressions of these types, such as the variables of comprehensions.
	containers, strings, bools []string
}

// expand picks a template, the first one if there is no depth left. It replaces each $ and its letter with an expression.
func (s scope) expand(depth int, templates ...string) string {
	template := templates[0]
	if depth > 0 {
		template = pick(s.g, templates...)
	}
	kinds := map[byte]func(int) string{
		'b': s.bool, 's': s.string, 'i': s.int, 'c': s.container, 'C': s.containerList, 'S': s.stringList, 'p': s.containerLoop, 'q': s.stringLoop,
	}
	parts := strings.Split(template, "$")
	for i, part := range parts[1:] {
		parts[i+1] = kinds[part[0]](depth-1) + part[1:]
	}
	return strings.Join(parts, "")
}

func (s scope) bool(depth int) string {
	leaves := append([]string{"$s == $s", "$s != $s", "has($c.securityContext)", "$c.securityContext.privileged", "$s.contains($s)"}, s.bools...)
	if s.hasVariables {
		leaves = append(leaves, "variables.holds")
	}
	return s.expand(depth, pick(s.g, leaves...), "($b && $b)", "($b || $b)", "!($b)", "($b ? $b : $b)",
		"$C.all($p)", "$C.exists($p)", "$C.exists_one($p)", "$S.all($q)", "$S.exists($q)", "$S.exists_one($q)", s.boolLoop(depth),
		"$s.startsWith($s)", "$s.endsWith($s)", "$s.matches($s)", "$s.matches('^[a-n]+:')",
		"$s in $S", "$s in ['a', 'web']", "$i in [1, 3]", "$i == $i", "$i < $i", "$i >= $i",
		"size($C.filter($p)) == 0", "$C.filter($p).size() >= 1", "size($S.filter($q)) > 1",
		"$c.?securityContext.?privileged == optional.of(true)", "object.metadata.?labels[?'app'].hasValue()",
		"quantity($c.resources.?limits.?memory.orValue('1Mi')).isLessThan(quantity('1Gi'))", "isQuantity($s)",
		"(object.metadata.labels.app == $s || !has(object.metadata.labels.app))",
		"request.operation == 'UPDATE'", "has(request.operation)", "variables.spec == null", "has(variables.spec.nodeName)",
		"size($C.filter($p).map(c, [c.name, $s])) == 0", "size($C.filter($p).map(c, {c.name: $s})) > 0",
		"$C.all(x, $C.all(y, (x.name + y.name).endsWith(y.name)))",
		"$S == $S", // the prefilter does not compare lists
	)
}

func (s scope) string(depth int) string {
	leaf := pick(s.g, pick(s.g, s.strings...), s.strings[len(s.strings)-1], pick(s.g, "$c.name", "$c.image"), pick(s.g, "'a'", "'web'", "':'", "''", "'('"))
	return s.expand(depth, leaf, leaf, leaf, "($s + $s)", "$s.upperAscii()", "$s.lowerAscii()", "$s.trim()", "$s.substring(1)", "string($i)",
		"$S[0]", "$s.find('[a-z]+')", "($b ? $s : $s)", "object.metadata.labels[$s]", "object.metadata.?labels.?app.orValue($s)",
		"$s.replace($s, $s)", "[$s, $s][1]")
}

func (s scope) int(depth int) string {
	return s.expand(depth, pick(s.g, "0", "1", "2", "3"), "size($s)", "size($C)", "size($S)", "($i + $i)", "($i - $i)", "($i / $i)", "($b ? $i : $i)")
}

func (s scope) container(int) string {
	if len(s.containers) == 0 || s.g.oneIn(10) {
		return pick(s.g, "object.spec.containers[0]", "object.spec.containers[0]", "object.spec.containers[1]")
	}
	return pick(s.g, s.containers...)
}

func (s scope) containerList(depth int) string {
	leaf := "object.spec.containers"
	if s.hasVariables && s.g.oneIn(2) {
		leaf = "variables.containers"
	}
	return s.expand(depth, leaf, leaf, leaf, "($C + $C)", "($C + object.spec.?initContainers.orValue([]))", "($b ? $C : [])", "$C.filter($p)", "[$c]")
}

func (s scope) stringList(depth int) string {
	return s.expand(depth, pick(s.g, "request.userInfo.groups", "['a', 'web']", "$c.image.split(':')"), "$s.split($s)", "$s.findAll('[a-z]')",
		"$C.map(c, c.name)", "$S.filter($q)", "[$s, $s]", "($S + $S)", "($b ? $S : $S)")
}

// containerLoop returns the variable and the predicate of a comprehension over containers.
func (s scope) containerLoop(depth int) string {
	name := fmt.Sprintf("c%d", len(s.containers))
	s.containers = append(slices.Clip(s.containers), name)
	return name + ", " + s.bool(depth)
}

// stringLoop is containerLoop for strings.
func (s scope) stringLoop(depth int) string {
	name := fmt.Sprintf("s%d", len(s.strings))
	s.strings = append(slices.Clip(s.strings), name)
	return name + ", " + s.bool(depth)
}

// boolLoop returns a template that reads the result of one expression inside a loop.
func (s scope) boolLoop(depth int) string {
	if depth < 2 || !s.g.oneIn(4) {
		return "$C.all($p)"
	}
	name := fmt.Sprintf("b%d", len(s.bools))
	s.bools = append(slices.Clip(s.bools), name, name)
	return "[$b].all(" + name + ", " + s.expand(depth, "$C.exists($p)") + ")"
}
