package provenance

import (
	"bytes"
	"sort"
	"sync"

	yamlv3 "go.yaml.in/yaml/v3"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// object is a mapping in a file. Its line numbers are less by offset.
type object struct {
	*yamlv3.Node
	offset     int
	kind, name string
}

// document is a part of a file, which is parsed when a finding needs it. Its objects are in the order of their lines.
type document struct {
	line    int
	objects func() []object
}

func documentsOf(text string) (documents []document) {
	for _, chunk := range split(text) {
		documents = append(documents, document{chunk.Line, sync.OnceValue(func() []object { return objectsOf(chunk) })})
	}
	return documents
}

// objectsOf returns the object of a document, or the items of a list.
func objectsOf(chunk manifests.Chunk) (objects []object) {
	var root yamlv3.Node
	// The parser would count these characters as the ends of lines.
	if bytes.ContainsAny(chunk.Text, "\u0085\u2028\u2029") || yamlv3.Unmarshal(chunk.Text, &root) != nil || len(root.Content) == 0 {
		return nil
	}
	nodes := root.Content
	if _, items := entry(nodes[0], "items"); items != nil && items.Kind == yamlv3.SequenceNode {
		nodes = items.Content
	}
	for _, node := range nodes {
		_, metadata := entry(node, "metadata")
		objects = append(objects, object{node, chunk.Line - 1, scalarAt(node, "kind"), scalarAt(metadata, "name")})
	}
	return objects
}

// objectsFor returns the object of a verdict in its own file, and otherwise the objects that may patch it.
func (f *file) objectsFor(v *cluster.Verdict, isOwn bool) (found []object) {
	isSame := func(o object) bool { return o.kind == v.Kind && isNamed(subject{Name: v.Name}, o.name) }
	documents := f.parts()
	if !isOwn {
		for _, d := range documents {
			found = append(found, lists.Filter(d.objects(), isSame)...)
		}
		return found
	}
	next := sort.Search(len(documents), func(i int) bool { return documents[i].line > v.Line })
	if next == 0 {
		return nil
	}
	objects := documents[next-1].objects()
	if len(objects) == 1 && objects[0].kind == v.Kind { // a build may have renamed it
		return objects
	}
	from := func(line int) int {
		return sort.Search(len(objects), func(i int) bool { return objects[i].offset+objects[i].Line >= line })
	}
	return lists.Filter(objects[from(v.Line):from(v.Line+1)], isSame)
}
