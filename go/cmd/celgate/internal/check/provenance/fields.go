package provenance

import (
	"cmp"
	"fmt"
	"iter"
	"slices"

	yamlv3 "go.yaml.in/yaml/v3"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/objectdiff"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// This file finds a field by its path, in the object's own document or in a patch with the same structure.

// sourceOfField returns the line that writes the field of a finding, or nil. paths begins with the object's own file.
func (in *Inputs) sourceOfField(v *cluster.Verdict, f *diagnosis.Finding, paths []string) *diagnosis.Source {
	document := v.Entry.Document
	if len(f.Path) == 0 {
		return nil
	}
	// A plain file is the only place to edit, even if a variable stands for the value.
	w := walk{Finding: f, acceptsAnyValue: document.BuiltFrom == "" && len(v.Chain) == 0}
	own := paths[0]
	patches := paths[1:]
	switch {
	case f.IsMissing:
		paths = paths[:1]
	case f.Value == nil: // nothing tells which file is to blame, and a patch has the last word
		paths = append(slices.Clone(patches), own)
	}
	for _, path := range paths {
		if path == own && document.Rendered {
			continue
		}
		text := in.read(path)
		for _, root := range text.objectsFor(v, path == own) {
			line := w.lineOf(root.Node, f.Path, document.Object.Object)
			if line == 0 || root.offset+line > len(text.lines()) {
				continue
			}
			source := &diagnosis.Source{Place: manifests.Place{File: in.settings.NameOf(path), Line: root.offset + line}}
			if path == own {
				source.File = v.File
			}
			if !secrets.IsSecret(document.Object.Object) {
				markField(source, text.lines()[source.Line-1], f, v.Secrets)
			}
			return source
		}
	}
	return nil
}

func markField(source *diagnosis.Source, line string, f *diagnosis.Finding, hidden *secrets.Values) {
	if f.Value != nil {
		mark(source, line, fmt.Sprint(f.Value), hidden)
	}
	if source.Excerpt == "" {
		mark(source, line, f.Path.LastKey(), hidden)
	}
}

// walk follows the path of a finding through YAML nodes.
type walk struct {
	*diagnosis.Finding
	acceptsAnyValue bool
}

// lineOf returns the line of a path below a node, or 0. value is what the object has in the place of the node.
func (w walk) lineOf(node *yamlv3.Node, path diagnosis.Path, value any) int {
	value = path[:1].In(value)
	for start, inner := range children(node, path[0], value) {
		if len(path) > 1 {
			if line := w.lineOf(inner, path[1:], value); line > 0 {
				return line
			}
		} else if w.Value == nil || w.acceptsAnyValue || inner.Value == fmt.Sprint(w.Value) {
			return start.Line
		}
	}
	return 0
}

// children yields the nodes that may stand for a step, each after the node at which it begins. A patch or a mutation can
// move the elements of a list, so one with a name is found by that name.
func children(node *yamlv3.Node, step, value any) iter.Seq2[*yamlv3.Node, *yamlv3.Node] {
	return func(yield func(start, inner *yamlv3.Node) bool) {
		if key, isKey := step.(string); isKey {
			if start, inner := entry(node, key); start != nil {
				yield(start, inner)
			}
			return
		}
		if node.Kind != yamlv3.SequenceNode {
			return
		}
		name := objectdiff.Name(value)
		index := step.(int)
		if index < len(node.Content) && (name == "" || scalarAt(node.Content[index], "name") == name) {
			yield(node.Content[index], resolved(node.Content[index]))
			return
		}
		for _, element := range node.Content {
			if name != "" && scalarAt(element, "name") == name && !yield(element, resolved(element)) {
				return
			}
		}
	}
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
