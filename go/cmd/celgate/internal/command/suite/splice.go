package suite

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"
)

var errLayout = errors.New("its YAML cannot be edited without changing other values")

// splice replaces a range of bytes.
type splice struct {
	start, end int
	text       string
}

// changedPaths returns the paths at which two decoded values differ. Removed fields come last, so that no mapping
// becomes empty while it is edited.
func changedPaths(path []any, before, after any) (paths [][]any) {
	oldMap, _ := before.(map[string]any)
	newMap, _ := after.(map[string]any)
	oldList, _ := before.([]any)
	newList, _ := after.([]any)
	switch {
	case reflect.DeepEqual(before, after):
	case len(oldMap) > 0 && len(newMap) > 0:
		for _, name := range slices.Sorted(maps.Keys(newMap)) {
			inner := append(slices.Clip(path), name)
			if old, exists := oldMap[name]; exists {
				paths = append(paths, changedPaths(inner, old, newMap[name])...)
			} else {
				paths = append(paths, inner)
			}
		}
		for _, name := range slices.Sorted(maps.Keys(oldMap)) {
			if _, exists := newMap[name]; !exists {
				paths = append(paths, append(slices.Clip(path), name))
			}
		}
	case len(oldList) > 0 && len(oldList) == len(newList):
		for i := range newList {
			paths = append(paths, changedPaths(append(slices.Clip(path), i), oldList[i], newList[i])...)
		}
	default:
		return [][]any{path}
	}
	return paths
}

// setPaths edits YAML so that it has the values of the wanted documents at the given paths. Each path starts with the
// index of a document. The caller must verify the result, because an edit also affects the aliases of a node.
func setPaths(text string, wanted []any, paths ...[]any) (string, error) {
	s, err := parseSource(text)
	if err != nil {
		return "", err
	}
	var edited strings.Builder
	copied := 0
	for _, path := range paths {
		edit, err := s.set(s.documents, wanted, path)
		if err != nil {
			return "", err
		}
		if edit.start < copied {
			return "", errLayout
		}
		edited.WriteString(text[copied:edit.start])
		edited.WriteString(edit.text)
		copied = edit.end
	}
	return edited.String() + text[copied:], nil
}

// set returns the edit that gives a collection its wanted value at a path.
func (s *source) set(parent *yamlv3.Node, wanted any, path []any) (splice, error) {
	value, exists := childValue(wanted, path[0])
	index := childIndex(parent, path[0])
	if index >= 0 && len(path) > 1 {
		child := parent.Content[index]
		if child.Alias == nil || child.Alias.Kind == yamlv3.MappingNode {
			return s.set(child, value, path[1:])
		}
	}
	// An inherited field cannot be removed, so null overrides it.
	if index >= 0 && !exists && childIndex(parent, "<<") < 0 {
		return s.remove(parent, index), nil
	}
	text, err := s.format(parent, value)
	if err != nil {
		return splice{}, err
	}
	if index >= 0 {
		return s.replace(parent, index, text), nil
	}
	key, err := s.format(parent, path[0])
	if err != nil {
		return splice{}, err
	}
	return s.add(parent, key+": "+text)
}

func childValue(collection, step any) (value any, exists bool) {
	if index, ok := step.(int); ok {
		return collection.([]any)[index], true
	}
	value, exists = collection.(map[string]any)[step.(string)]
	return value, exists
}

// add appends a field to a mapping, or to an alias of one.
func (s *source) add(mapping *yamlv3.Node, field string) (splice, error) {
	switch {
	case mapping.Kind == yamlv3.AliasNode:
		return splice{s.start(mapping), s.end(mapping), fmt.Sprintf("{<<: *%s, %s}", mapping.Value, field)}, nil
	case mapping.Kind != yamlv3.MappingNode || len(mapping.Content) == 0:
		return splice{}, errLayout
	case isFlow(mapping):
		end := s.end(lastChild(mapping))
		return splice{end, end, ", " + field}, nil
	}
	end := s.skip(restOfLine, s.end(mapping))
	return splice{end, end, newlineOf(s.text) + strings.Repeat(" ", mapping.Content[0].Column-1) + field}, nil
}

func (s *source) replace(parent *yamlv3.Node, index int, text string) splice {
	node := parent.Content[index]
	edit := splice{s.start(node), s.end(node), text}
	if node.Anchor != "" {
		edit.text = "&" + node.Anchor + " " + text
	}
	if isBlockScalar(node) {
		comment := s.skip(blockHeader, s.skip(anchorAndTag, edit.start))
		edit.text += restOfLine.FindString(s.text[comment:])
	}
	if parent.Kind != yamlv3.MappingNode {
		return edit
	}
	key := parent.Content[index-1]
	afterColon := s.skip(colon, s.end(key))
	if edit.start == afterColon || node.Line > key.Line {
		// The value moves to the key's line, before any comments.
		edit.text = " " + edit.text + strings.TrimRight(s.text[afterColon:edit.start], " \t\r\n")
		edit.start = afterColon
	}
	return edit
}

func (s *source) remove(mapping *yamlv3.Node, index int) splice {
	start := s.start(mapping.Content[index-1])
	end := s.end(mapping.Content[index])
	if isFlow(mapping) {
		if index > 1 {
			previous := s.end(mapping.Content[index-2])
			if strings.TrimSpace(s.text[previous:start]) == "," {
				return splice{start: previous, end: end}
			}
		}
		return splice{start: start, end: s.skip(comma, end)}
	}
	end = s.skip(restOfLine, end)
	before := strings.TrimRight(s.text[:start], " ")
	if strings.HasSuffix(before, "-") { // the next field takes the place after the dash
		return splice{start: start, end: s.skip(whitespace, end)}
	}
	return splice{start: len(strings.TrimSuffix(strings.TrimSuffix(before, "\n"), "\r")), end: end}
}

// format returns a value as one line that is valid within parent. A file in JSON stays JSON.
func (s *source) format(parent *yamlv3.Node, value any) (string, error) {
	if s.isJSON {
		text, err := json.Marshal(value)
		return string(text), err
	}
	// The encoder chooses quotes by context, so the value is encoded within a list of the parent's style.
	var list yamlv3.Node
	if err := list.Encode([]any{value}); err != nil {
		return "", fmt.Errorf("encoding a value: %w", err)
	}
	useOneLine(&list)
	if !isFlow(parent) && parent.Alias == nil {
		list.Style = 0
	}
	text, err := yamlv3.Marshal(&list)
	if err != nil {
		return "", fmt.Errorf("encoding a value: %w", err)
	}
	if isFlow(&list) {
		return string(text[len("[") : len(text)-len("]\n")]), nil
	}
	return string(text[len("- ") : len(text)-len("\n")]), nil
}

func useOneLine(node *yamlv3.Node) {
	if node.Kind != yamlv3.ScalarNode {
		node.Style = yamlv3.FlowStyle
	} else if yamlLineBreak.MatchString(node.Value) {
		node.Style = yamlv3.DoubleQuotedStyle
	}
	for _, child := range node.Content {
		useOneLine(child)
	}
}
