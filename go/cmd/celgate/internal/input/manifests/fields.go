package manifests

import (
	"bytes"
	"cmp"
	"slices"
	"sort"
	"strconv"
	"strings"
	"sync"

	yamlv3 "go.yaml.in/yaml/v3"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Locator finds the fields of the objects in one file. It parses a document only when that is needed.
type Locator struct{ parts []part }

type part struct {
	line    int
	objects func() []Fields
}

// NewLocator returns the locator for a file.
func NewLocator(fsys *files.FS, name string) (*Locator, error) {
	text, err := ReadText(fsys, name)
	l := &Locator{}
	for chunk, splitErr := range Split(text) {
		if splitErr == nil {
			l.parts = append(l.parts, part{chunk.Line, sync.OnceValue(func() []Fields { return parseFields(chunk) })})
		}
	}
	return l, err
}

func parseFields(chunk Chunk) []Fields {
	var root yamlv3.Node
	// The parser would count these characters as the ends of lines.
	if bytes.ContainsAny(chunk.Text, "\u0085\u2028\u2029") || yamlv3.Unmarshal(chunk.Text, &root) != nil {
		return nil
	}
	return objectsIn(root.Content, chunk.Line-1)
}

// objectsIn replaces each list by its items.
func objectsIn(nodes []*yamlv3.Node, before int) (objects []Fields) {
	for _, node := range nodes {
		_, items := entry(node, "items")
		items = cmp.Or(items, node)
		if items.Kind == yamlv3.SequenceNode && items.Anchor == "" { // an alias could recur
			objects = append(objects, objectsIn(items.Content, before)...)
			continue
		}
		_, metadata := entry(node, "metadata")
		objects = append(objects, Fields{scalarAt(node, "kind"), scalarAt(metadata, "name"), node, before})
	}
	return objects
}

// Locate returns the fields of a document that was read from the file, even if a build has renamed it.
func (l *Locator) Locate(d *Document) Fields {
	next := sort.Search(len(l.parts), func(i int) bool { return l.parts[i].line > d.Line })
	if next == 0 {
		return Fields{}
	}
	objects := l.parts[next-1].objects()
	if len(objects) == 1 && objects[0].Kind == d.Object.GetKind() {
		return objects[0]
	}
	line := func(i int) int { return objects[i].before + objects[i].node.Line }
	first := sort.Search(len(objects), func(i int) bool { return line(i) >= d.Line })
	for i := first; i < len(objects) && line(i) == d.Line; i++ {
		if MayBecome(objects[i].Name, d.Object.GetName()) {
			return objects[i]
		}
	}
	return Fields{}
}

// MayBecome allows for the prefixes, suffixes and variables that a written name gets later.
func MayBecome(written, name string) bool {
	return strings.Contains("-"+name+"-", "-"+written+"-") || strings.Contains(written, "${")
}

// Fields has the lines of an object's fields. The zero value knows none.
type Fields struct {
	// Kind and Name are as they are written.
	Kind, Name string
	node       *yamlv3.Node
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
		start, value := entry(node, step)
		if index, err := strconv.Atoi(step); err == nil && value == nil {
			start, value = element(node, index)
		}
		if value == nil {
			return place
		}
		place.Line = f.before + start.Line
		node = value
	}
	if line > 0 && node.Style&(yamlv3.LiteralStyle|yamlv3.FoldedStyle) != 0 {
		place.Line = f.before + node.Line + line
	} else if line > 0 {
		place.Line = f.before + node.Line
	}
	return place
}

// LinesOf returns the 1-based lines on which the items of the list in field begin, or nil if the text cannot be parsed.
func LinesOf(text []byte, field string) []int {
	var root yamlv3.Node
	if yamlv3.Unmarshal(text, &root) != nil || len(root.Content) == 0 {
		return nil
	}
	if _, list := entry(root.Content[0], field); list != nil {
		return lists.Map(list.Content, func(item *yamlv3.Node) int { return item.Line })
	}
	return nil
}

// element returns the element of a sequence at an index, and the node at which it begins.
func element(sequence *yamlv3.Node, index int) (start, value *yamlv3.Node) {
	if sequence.Kind != yamlv3.SequenceNode || index < 0 || index >= len(sequence.Content) {
		return nil, nil
	}
	return sequence.Content[index], resolved(sequence.Content[index])
}

func resolved(node *yamlv3.Node) *yamlv3.Node { return cmp.Or(node.Alias, node) }

// entry returns the last entry with a key, which is the one that counts, or nil. The mapping may be nil.
func entry(mapping *yamlv3.Node, name string) (key, value *yamlv3.Node) {
	if mapping == nil || resolved(mapping).Kind != yamlv3.MappingNode {
		return nil, nil
	}
	for pair := range slices.Chunk(resolved(mapping).Content, 2) {
		if pair[0].Value == name {
			key = pair[0]
			value = resolved(pair[1])
		}
	}
	return key, value
}

func scalarAt(mapping *yamlv3.Node, name string) string {
	if _, value := entry(mapping, name); value != nil {
		return value.Value
	}
	return ""
}
