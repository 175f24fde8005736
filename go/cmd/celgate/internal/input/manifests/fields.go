package manifests

import (
	"bytes"
	"strconv"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
)

// Fields has the lines of an object's fields. The zero value knows none.
type Fields struct {
	node *yamlv3.Node
	// before is the offset of node's line numbers within the file.
	before int
}

// Place returns the position of a field, such as spec.validations[0].expression, in the object at place. line is a 1-based
// line within the field's text, or 0. If the field is missing, it returns the position of its closest ancestor.
func (f Fields) Place(place Place, field string, line int) Place {
	if f.node == nil || field == "" {
		return place
	}
	node := f.node
	for _, step := range strings.FieldsFunc(field, func(r rune) bool { return r == '.' || r == '[' || r == ']' }) {
		key, value := child(node, step)
		if value == nil {
			return place
		}
		place.Line = f.before + key.Line
		node = value
	}
	if line > 0 && node.Style&(yamlv3.LiteralStyle|yamlv3.FoldedStyle) != 0 {
		place.Line = f.before + node.Line + line
	} else if line > 0 {
		place.Line = f.before + node.Line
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

// Locator finds the fields of the documents of one file.
type Locator struct {
	lines [][]byte
	// roots caches the parsed documents by their first line.
	roots map[int]*yamlv3.Node
}

// NewLocator returns the locator for a file.
func NewLocator(fsys *files.FS, name string) (*Locator, error) {
	text, err := ReadText(fsys, name)
	return &Locator{lines: bytes.Split(text, []byte("\n")), roots: map[int]*yamlv3.Node{}}, err
}

// Locate returns the lines of a document's fields, if its text can be parsed by itself.
func (l *Locator) Locate(found *Document) Fields {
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
	if root == nil {
		return Fields{}
	}
	return Fields{find(root, found.Line-first, found.Object.GetName()), first}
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
