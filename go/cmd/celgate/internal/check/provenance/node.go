package provenance

import (
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// node is a document, an entry of a map, an element of a list, or a line without a key.
type node struct {
	file                string
	line, column, depth int
	// lead is the line up to the value, and written is the value with its quotes.
	key, value, lead, written string
	parent                    *node
	children                  []*node
	// namedBy is set for a key that is part of a path, as in a JSON patch.
	namedBy *node
	isFlow  bool
}

// element is the key of a list's elements.
const element = "-"

const (
	// maxDepth bounds recursion. Deeper nodes are left out.
	maxDepth = 200
	// maxFields is the number of a node's children that are compared or looked up by key. Structs have fewer fields.
	maxFields = 256
)

func (n *node) add(child node) *node {
	child.parent = n
	child.depth = n.depth + 1
	if child.depth < maxDepth {
		n.children = append(n.children, &child)
	}
	return &child
}

func (n *node) fields() []*node { return n.children[:min(len(n.children), maxFields)] }

// get returns an empty node if the key is missing.
func (n *node) get(key string) *node {
	for _, field := range n.fields() {
		if field.key == key {
			return field
		}
	}
	return &node{}
}

func (n *node) has(key string) bool { return n.get(key).line > 0 }

// all returns a node and its descendants, without those that are skipped. skips may be nil.
func (n *node) all(skips func(*node) bool) []*node { return n.appendAll(nil, skips) }

func (n *node) appendAll(found []*node, skips func(*node) bool) []*node {
	found = append(found, n)
	for _, child := range n.children {
		if skips == nil || !skips(child) {
			found = child.appendAll(found, skips)
		}
	}
	return found
}

// isAt reports whether an element has an index in its list.
func (n *node) isAt(index int) bool {
	return index < len(n.parent.children) && n.parent.children[index] == n
}

// isAction reports whether a node is a line of a template that begins with an action.
func (n *node) isAction() bool {
	return n.parent != nil && n.key == "" && strings.HasPrefix(n.written, "{{")
}

// isRoute reports whether a node is a key whose content a template inserts.
func (n *node) isRoute() bool { return len(n.children) > 0 && n.children[0].isAction() }

func (n *node) isQuoted() bool { return n.beginsWith(`"'`) }

func (n *node) isBlockScalar() bool { return n.beginsWith("|>") }

func (n *node) isAlias() bool { return n.beginsWith("*") }

func (n *node) beginsWith(characters string) bool {
	return n.written != "" && strings.Contains(characters, n.written[:1])
}

// isParameter reports whether a node is a Helm parameter of an Argo CD Application.
func (n *node) isParameter() bool { return n.key == element && n.parent.key == "parameters" }

// isComputed reports whether a text has an action or a variable.
func isComputed(text string) bool { return strings.Contains(text, "{") }

func filesOf(nodes []*node) []string {
	return lists.Distinct(lists.Map(nodes, func(n *node) string { return n.file }))
}
