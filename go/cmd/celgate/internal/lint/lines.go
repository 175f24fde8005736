package lint

import (
	"bytes"
	"strconv"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"

	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
)

// document is an object and the lines of its fields.
type document struct {
	*manifests.Document
	// node is nil if the lines are not known.
	node *yamlv3.Node
	// before is the offset of node's line numbers within the file.
	before int
	// with is true if the object comes from --with, and is only context for others.
	with bool
}

// place returns the position of a field, such as spec.validations[0].expression. line is a 1-based line within the
// field's text, or 0. If the field is missing, it returns the position of its closest ancestor.
func (d *document) place(field string, line int) manifests.Place {
	place := d.Place
	if d.node == nil || field == "" {
		return place
	}
	node := d.node
	for _, step := range strings.FieldsFunc(field, func(r rune) bool { return r == '.' || r == '[' || r == ']' }) {
		key, value := child(node, step)
		if value == nil {
			return place
		}
		place.Line = d.before + key.Line
		node = value
	}
	if line > 0 && node.Style&(yamlv3.LiteralStyle|yamlv3.FoldedStyle) != 0 {
		place.Line = d.before + node.Line + line
	} else if line > 0 {
		place.Line = d.before + node.Line
	}
	return place
}

// child returns the value of a field or the item of a list, and the node at whose line it begins.
func child(node *yamlv3.Node, step string) (key, value *yamlv3.Node) {
	if node.Kind == yamlv3.AliasNode {
		node = node.Alias
	}
	if node.Kind == yamlv3.SequenceNode {
		if i, err := strconv.Atoi(step); err == nil && i < len(node.Content) {
			return node.Content[i], node.Content[i]
		}
		return nil, nil
	}
	for i := 0; node.Kind == yamlv3.MappingNode && i+1 < len(node.Content); i += 2 {
		if node.Content[i].Value == step {
			return node.Content[i], node.Content[i+1]
		}
	}
	return nil, nil
}

// locator finds the nodes of the documents of one file.
type locator struct {
	lines [][]byte
	// roots caches the parsed documents by their first line.
	roots map[int]*yamlv3.Node
}

func newLocator(text []byte) *locator {
	return &locator{lines: bytes.Split(text, []byte("\n")), roots: map[int]*yamlv3.Node{}}
}

// locate returns the document with the lines of its fields, if the text can be parsed by itself.
func (l *locator) locate(found *manifests.Document, with bool) *document {
	d := &document{Document: found, with: with}
	separates := func(i int) bool { return bytes.HasPrefix(l.lines[i], []byte("---")) }
	first := min(found.Line-1, len(l.lines)-1)
	for first > 0 && !separates(first-1) {
		first--
	}
	root, parsed := l.roots[first]
	if !parsed {
		last := first
		for last < len(l.lines) && !separates(last) {
			last++
		}
		root = &yamlv3.Node{}
		if yamlv3.Unmarshal(bytes.Join(l.lines[first:last], []byte("\n")), root) != nil {
			root = nil
		}
		l.roots[first] = root
	}
	if root != nil {
		d.node, d.before = find(root, found.Line-first, found.Object.GetName()), first
	}
	return d
}

// find returns the object that begins at a line and has a name.
func find(node *yamlv3.Node, line int, name string) *yamlv3.Node {
	if node.Kind == yamlv3.MappingNode && node.Line == line {
		if _, metadata := child(node, "metadata"); metadata != nil {
			if _, value := child(metadata, "name"); value != nil && value.Value == name {
				return node
			}
		}
	}
	for _, inner := range node.Content {
		if found := find(inner, line, name); found != nil {
			return found
		}
	}
	return nil
}
