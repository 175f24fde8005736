package applyconfiguration

import (
	"reflect"
	"slices"
)

// compile turns a part of a configuration into a change of the node's type. It reports false where upstream returns an
// error, for atomic lists, maps and structs in particular, and where its result is not certain.
func (n *node) compile(configuration any) (change, bool) {
	switch n.shape {
	case shapePointer:
		return n.compilePointer(configuration)
	case shapeScalar:
		to, ok := scalarOf(n.typ, configuration)
		return scalarChange{to}, ok
	case shapeStruct, shapeMap, shapeList:
		if configuration == nil {
			return n.compileNull()
		}
		if n.atomic {
			return nil, false
		}
	}
	switch configuration := configuration.(type) {
	case map[string]any:
		if n.shape == shapeStruct {
			return n.compileStruct(configuration, false)
		}
		if n.shape == shapeMap {
			return n.compileMap(configuration)
		}
	case []any:
		if n.shape == shapeList {
			return n.compileList(configuration)
		}
	}
	return nil, false
}

// compileNull removes an atomic value. Upstream keeps non-atomic values unless they are empty.
func (n *node) compileNull() (change, bool) {
	if n.atomic && n.shape != shapeStruct {
		return removal{}, true
	}
	return nil, false
}

func (n *node) compilePointer(configuration any) (change, bool) {
	if configuration == nil {
		if n.elem.shape == shapeScalar || n.elem.shape == shapeStruct && n.elem.atomic {
			return removal{}, true
		}
		return nil, false
	}
	elem, ok := n.elem.compile(configuration)
	return pointerChange{elem, n.elem.typ}, ok
}

// compileStruct ignores apiVersion and kind at the top level, because upstream sets them.
func (n *node) compileStruct(configuration map[string]any, isObject bool) (change, bool) {
	result := make(structChange, 0, len(configuration))
	for name, value := range configuration {
		if isObject && (name == "apiVersion" || name == "kind") {
			continue
		}
		f := n.fields[name]
		if f == nil || f.undeclared {
			return nil, false
		}
		part, ok := f.node.compile(value)
		if !ok {
			return nil, false
		}
		result = result.with(f.index, part)
	}
	return result, true
}

// with adds a field's change. Changes to a nested struct are flattened, which saves a step per object.
func (c structChange) with(index []int, part change) structChange {
	inner, ok := part.(structChange)
	if !ok {
		return append(c, fieldChange{index, part})
	}
	for _, f := range inner {
		c = append(c, fieldChange{slices.Concat(index, f.index), f.change})
	}
	return c
}

func (n *node) compileMap(configuration map[string]any) (change, bool) {
	if len(configuration) == 0 {
		return emptyChange{}, true
	}
	if n.typ == reflect.TypeFor[map[string]string]() && n.elem.shape == shapeScalar {
		result := make(labelsChange, 0, len(configuration))
		for key, value := range configuration {
			text, ok := value.(string)
			if !ok && value != nil {
				return nil, false
			}
			result = append(result, labelEntry{key, text})
		}
		return result, true
	}
	result := make(mapChange, 0, len(configuration))
	for key, value := range configuration {
		part, ok := n.elem.compile(value)
		if !ok {
			return nil, false
		}
		result = append(result, entryChange{reflect.ValueOf(key).Convert(n.typ.Key()), part})
	}
	return result, true
}
