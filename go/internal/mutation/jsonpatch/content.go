package jsonpatch

import (
	"maps"
	"reflect"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/runtime"
)

// edit applies the operation at the path tokens within a JSON value. It returns a copy if the value changes.
func (o *operation) edit(v any, tokens []string) (any, Outcome) {
	switch v := v.(type) {
	case map[string]any:
		if v != nil {
			return o.editMap(v, tokens)
		}
	case []any:
		if v != nil {
			return o.editList(v, tokens)
		}
	}
	return nil, Fallback
}

func (o *operation) editMap(m map[string]any, tokens []string) (any, Outcome) {
	name := tokens[0]
	old, present := m[name]
	if len(tokens) == 1 && o.action == remove {
		if !present {
			return nil, Fallback
		}
		m = maps.Clone(m)
		delete(m, name)
		return m, Changed
	}
	member, outcome := o.editMember(old, present, tokens[1:])
	if outcome != Changed {
		return nil, outcome
	}
	m = maps.Clone(m)
	m[name] = member
	return m, Changed
}

func (o *operation) editList(list []any, tokens []string) (any, Outcome) {
	if len(tokens) == 1 && o.action == add && tokens[0] == "-" {
		return append(slices.Clip(list), runtime.DeepCopyJSONValue(o.value)), Changed
	}
	i, err := strconv.Atoi(tokens[0])
	if err != nil || i < 0 || i > len(list) {
		return nil, Fallback
	}
	if len(tokens) == 1 && o.action == add {
		return slices.Insert(slices.Clip(list), i, runtime.DeepCopyJSONValue(o.value)), Changed
	}
	if i == len(list) {
		return nil, Fallback
	}
	if len(tokens) == 1 && o.action == remove {
		return slices.Delete(slices.Clone(list), i, i+1), Changed
	}
	member, outcome := o.editMember(list[i], true, tokens[1:])
	if outcome != Changed {
		return nil, outcome
	}
	list = slices.Clone(list)
	list[i] = member
	return list, Changed
}

// editMember returns the new value of a map or list member. tokens is the path relative to the member, and is empty if the
// operation targets the member itself.
func (o *operation) editMember(old any, present bool, tokens []string) (any, Outcome) {
	switch {
	case len(tokens) > 0:
		return o.edit(old, tokens)
	case o.action == test:
		// Upstream distinguishes null in a document from null in a patch.
		if present && old == nil {
			return nil, Fallback
		}
		return nil, o.testJSON(old)
	case present && sameJSON(old, o.value):
		return nil, Unchanged
	default:
		return runtime.DeepCopyJSONValue(o.value), Changed
	}
}

func sameJSON(a, b any) bool {
	if text, ok := a.(string); ok {
		other, ok := b.(string)
		return ok && text == other
	}
	return reflect.DeepEqual(a, b)
}
