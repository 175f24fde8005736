package provenance

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// setters are the options of kustomize and Flux, and the usual values, that set a field or a part of it.
var setters = map[string][]string{
	"image":     {"newName", "newTag", "digest", "repository", "tag"},
	"name":      {"namePrefix", "nameSuffix", "nameOverride", "fullnameOverride"},
	"namespace": {"targetNamespace"},
	"replicas":  {"count"},
}

// search is for where no path leads, as for the options of a kustomization and the values of a packaged chart. It
// returns the lines with a field's value that have the most of its last keys, and at least minSteps.
func (t *tracer) search(c clue, minSteps int) []*node {
	if c.isCommon() {
		minSteps = 1
	}
	found := best(t.visit(), func(n *node) int {
		steps, _, _ := fit(n, c.Path, c.object)
		switch {
		case c.isSetBy(n, steps):
			steps = max(steps, 1)
		case steps < minSteps, n.parent == nil, isComputed(n.key), !c.isValueOf(n, steps), c.differsInType(n):
			return 0
		}
		isOverride := filepath.Base(n.file) != "values.yaml"
		return 1 + rankOf(t.isEdit(n), steps > 3, steps > 2, steps > 1, steps > 0, isOverride)
	})
	return innermost(found, c)
}

// onlyInputWith returns the line of values that has a field's value, if there is exactly one.
func (t *tracer) onlyInputWith(c clue) []*node {
	if c.isCommon() {
		return nil
	}
	found := lists.Filter(t.visit(), func(n *node) bool { return n.value == c.value && t.isInValues(n) })
	isElsewhere := func(n *node) bool { return n.file != found[0].file || n.line != found[0].line }
	if slices.ContainsFunc(found, isElsewhere) {
		return nil
	}
	return found
}

// isCommon reports whether the value says nothing without its key.
func (c clue) isCommon() bool { return len(c.value) <= 2 || c.value == "true" || c.value == "false" }

// isSetBy reports whether a node is one of the field's setters, and has a part of its value. steps is the number of the
// field's last keys that lead to the node.
func (c clue) isSetBy(n *node, steps int) bool {
	isWrongName := n.key == "name" && steps > 0 && suspicious.MatchString(n.value)
	isSetter := isWrongName || slices.Contains(setters[c.Path.LastKey()], n.key)
	return isSetter && c.value != "" && c.hasPart(n) && !isComputed(n.value)
}

// isValueOf reports whether a node has the value, a variable that is or may give the value, or a path that the value
// ends with.
func (c clue) isValueOf(n *node, steps int) bool {
	if c.value == "" || n.value == c.value {
		return true
	}
	if strings.Contains(n.value, "${") && (strings.Contains(n.value, "${"+c.value+"}") || steps > 0 && c.hasPart(n)) {
		return true
	}
	isPath := strings.Contains(n.value, "/") || strings.Contains(c.value, "/")
	return isPath && strings.HasSuffix("/"+strings.TrimPrefix(c.value, "./"), "/"+strings.TrimLeft(n.value, "./"))
}
