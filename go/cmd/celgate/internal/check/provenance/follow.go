package provenance

import (
	"regexp"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// follow returns the lines that write a field: in the object, in a patch, or in the values that a template inserts on
// the way. isSure is false for a line that only has the field's key.
func (t *tracer) follow(c clue) (lines []*node, isSure bool) {
	if unindented := t.unindented(c); len(unindented) > 0 {
		return unindented, true
	}
	reached := t.writersOf(c)
	for _, n := range reached {
		if c.Rule == diagnosis.UnknownField && n.key == c.Path.LastKey() {
			return []*node{n}, true
		}
		lines = append(lines, t.omittedValues(n, c)...)
		lines = append(lines, t.sourcesOf(n, nil, c)...)
		if t.isLiteral(n, c) && !isComputed(n.key+n.value) {
			lines = append(lines, n)
		}
	}
	hasAction := func(n *node) bool { return strings.Contains(n.value, "{{") }
	for end := len(c.Path) - 1; end >= 0 && len(lines) == 0; end-- {
		for _, n := range t.at(c.Path[:end], c.object, t.isObject, hasAction) {
			lines = append(lines, t.sourcesOf(n, c.Path[end:], c)...)
		}
	}
	if !slices.ContainsFunc(lines, func(n *node) bool { return !n.isRoute() }) {
		return reached, false
	}
	return innermost(lines, c), true
}

// writersOf returns the nodes at a field's path that may give it its value.
func (t *tracer) writersOf(c clue) []*node {
	if c.IsMissing { // it is rather the object that lacks a field, and not a patch
		if own := t.at(c.Path, c.object, t.isObject, func(n *node) bool { return n.file == t.own }); len(own) > 0 {
			return own
		}
	}
	return t.at(c.Path, c.object, t.isObject, func(n *node) bool {
		continuesText := n.key == "" && !n.isAt(0) && !n.isAction()
		if continuesText || c.differsInType(n) {
			return false
		}
		isSpeltOtherwise := !c.isString() || n.isBlockScalar() || n.isAlias()
		return t.isLiteral(n, c) || isComputed(n.value) && c.hasPart(n) || isSpeltOtherwise
	})
}

// isLiteral reports whether a node at a field's path has the field's value.
func (t *tracer) isLiteral(n *node, c clue) bool {
	return c.value == "" || strings.EqualFold(n.value, c.value) || t.isPlain()
}

// isObject reports whether the paths of the object begin at a node.
func (t *tracer) isObject(n *node) bool {
	kind := n.get("kind").value
	isOwnDocument := n.file == t.own && n.parent == nil && (kind == "" || isComputed(kind))
	isOperation := n.get("op").value != ""
	return kind == t.Kind || isOwnDocument || isOperation
}

// unindented returns the action that has put an unknown field beside its key instead of below it. That key is empty.
func (t *tracer) unindented(c clue) []*node {
	if c.Rule != diagnosis.UnknownField {
		return nil
	}
	parent := c.Path[:len(c.Path)-1]
	fields, _ := parent.In(c.object).(map[string]any)
	return lists.Filter(t.visit(), func(n *node) bool {
		if !n.isAction() || n.column != n.parent.column {
			return false
		}
		steps, _, top := fit(n.parent.parent, parent, c.object)
		value, exists := fields[n.parent.key]
		return exists && value == nil && (steps == len(parent) || top.parent == nil)
	})
}

// notString matches the texts that need quotes to be strings.
var notString = regexp.MustCompile(`^(-?[\d.]+|true|false)$`)

// sourcesOf returns the values and variables that a node inserts, with the node itself if it may be to blame. The rest
// of the path is within the values.
func (t *tracer) sourcesOf(n *node, rest diagnosis.Path, c clue) (found []*node) {
	isEmpty := len(rest) == 0 && c.isEmpty()
	for _, path := range t.readsOf(n) {
		if isEmpty {
			found = append(found, t.emptyValues(path, c)...)
		} else {
			found = append(found, t.valuesAt(slices.Concat(path, rest), c)...)
		}
	}
	if len(found) == 0 && (c.value != "" || len(rest) > 0) {
		for _, path := range t.readsOfIncluded(n) {
			found = append(found, t.valuesAt(slices.Concat(path, rest), c)...)
		}
	}
	for _, user := range append(slices.Clone(found), n) {
		found = append(found, t.variablesOf(user, c)...)
	}
	// Quotes can be wrong on either side.
	mayLackQuotes := c.value != "" && (c.Rule != diagnosis.WrongType || notString.MatchString(c.value))
	mayBeWrong := isEmpty || len(rest) == 0 && mayLackQuotes
	if len(found) > 0 && (mayBeWrong || t.isEdit(n)) {
		return append(found, n)
	}
	return found
}

// variablesOf returns the definitions of Flux's variables in a node, if they have a part of the field's value.
func (t *tracer) variablesOf(n *node, c clue) (found []*node) {
	for _, match := range placeholder.FindAllStringSubmatch(n.value, maxMentions) {
		if name := match[1]; name != "" && c.value != "" {
			defines := func(n *node) bool { return n.key == name && c.hasPart(n) }
			found = append(found, lists.Filter(t.visit(), defines)...)
		}
	}
	return found
}
