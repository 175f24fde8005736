package applyconfiguration

import (
	"maps"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/structured-merge-diff/v6/schema"
)

// unstructuredConfiguration returns the configuration for a custom resource, or nil if upstream returns an error.
func (k *kind) unstructuredConfiguration(configuration map[string]any) map[string]any {
	patch := &unstructured.Unstructured{Object: maps.Clone(configuration)}
	if patch.Object == nil {
		patch.Object = map[string]any{}
	}
	patch.SetGroupVersionKind(k.gvk)
	if _, err := k.converter.ObjectToTyped(patch); err != nil {
		return nil
	}
	if k.hasAtomic(k.typeRef, patch.Object) {
		return nil
	}
	delete(patch.Object, "apiVersion")
	delete(patch.Object, "kind")
	return patch.Object
}

// hasAtomic mirrors upstream's findAtomics, which does not look at fields that the schema does not name.
func (k *kind) hasAtomic(ref schema.TypeRef, value any) bool {
	atom, ok := k.nodes.schema.Resolve(ref)
	if !ok {
		return false
	}
	switch value := value.(type) {
	case map[string]any:
		if atom.Map == nil {
			return false
		}
		if atom.Map.ElementRelationship == schema.Atomic {
			return true
		}
		for name, part := range value {
			if f, ok := atom.Map.FindField(name); ok && k.hasAtomic(f.Type, part) {
				return true
			}
		}
	case []any:
		if atom.List == nil {
			return false
		}
		if atom.List.ElementRelationship == schema.Atomic {
			return true
		}
		for _, part := range value {
			if k.hasAtomic(atom.List.ElementType, part) {
				return true
			}
		}
	}
	return false
}

func (c *Change) applyUnstructured(object *unstructured.Unstructured) (result runtime.Object, changed, supported bool) {
	merged, effect := c.kind.merge(c.kind.typeRef, object.Object, c.configuration)
	if effect != hasChange {
		return object, false, effect == noChange
	}
	return &unstructured.Unstructured{Object: merged.(map[string]any)}, true, true
}

// merge merges a part of a configuration into a value, as the merge of structured-merge-diff does. Both are valid.
func (k *kind) merge(ref schema.TypeRef, value, configuration any) (any, effect) {
	atom, ok := k.nodes.schema.Resolve(ref)
	if !ok {
		return nil, needsFallback
	}
	switch configuration := configuration.(type) {
	case nil:
		return mergeNull(atom, value)
	case map[string]any:
		values, _ := value.(map[string]any)
		switch {
		case atom.Map == nil:
			return nil, needsFallback
		case len(values) == 0 || atom.Map.ElementRelationship == schema.Atomic:
			return replace(value, configuration)
		}
		return k.mergeMap(atom.Map, values, configuration)
	case []any:
		values, _ := value.([]any)
		switch {
		case atom.List == nil:
			return nil, needsFallback
		case len(values) == 0 || atom.List.ElementRelationship == schema.Atomic:
			return replace(value, configuration)
		}
		return k.mergeList(atom.List, values, configuration)
	}
	return replace(value, configuration)
}

// mergeNull keeps maps and lists that are not empty, unless they are atomic. Null may be of any type that the schema
// allows, and upstream tries a map first.
func mergeNull(atom schema.Atom, value any) (any, effect) {
	switch {
	case value == nil:
		return nil, noChange
	case atom.Map != nil:
		if values, ok := value.(map[string]any); ok && len(values) > 0 && atom.Map.ElementRelationship != schema.Atomic {
			return value, noChange
		}
	case atom.Scalar != nil:
	case atom.List != nil:
		if values, ok := value.([]any); ok && len(values) > 0 && atom.List.ElementRelationship != schema.Atomic {
			return value, noChange
		}
	}
	return nil, hasChange
}

// replace copies the configuration, because callers may modify the result.
func replace(value, configuration any) (any, effect) {
	if sameJSON(value, configuration) {
		return value, noChange
	}
	return runtime.DeepCopyJSONValue(configuration), hasChange
}

func sameJSON(a, b any) bool {
	switch a := a.(type) {
	case map[string]any:
		b, ok := b.(map[string]any)
		if !ok || len(a) != len(b) {
			return false
		}
		for key, value := range a {
			if other, ok := b[key]; !ok || !sameJSON(value, other) {
				return false
			}
		}
		return true
	case []any:
		b, ok := b.([]any)
		if !ok || len(a) != len(b) || (a == nil) != (b == nil) {
			return false
		}
		for i := range a {
			if !sameJSON(a[i], b[i]) {
				return false
			}
		}
		return true
	case float64:
		b, ok := b.(float64)
		return ok && sameFloat(a, b)
	}
	switch b.(type) {
	case map[string]any, []any:
		return false
	}
	return a == b
}

func (k *kind) mergeMap(m *schema.Map, values, configuration map[string]any) (any, effect) {
	result := noChange
	merged := values
	for name, part := range configuration {
		ref := m.ElementType
		if f, ok := m.FindField(name); ok {
			ref = f.Type
		}
		before, present := values[name]
		after, effect := k.merge(ref, before, part)
		if effect == needsFallback {
			return nil, needsFallback
		}
		if effect == noChange && present {
			continue
		}
		if result == noChange {
			result = hasChange
			merged = make(map[string]any, len(values)+len(configuration))
			maps.Copy(merged, values)
		}
		merged[name] = after
	}
	return merged, result
}

// mergeList merges associative lists.
func (k *kind) mergeList(l *schema.List, values, configuration []any) (any, effect) {
	itemOf := make([]int, len(values))
	elementOf := make([]int, len(configuration))
	for item := range configuration {
		elementOf[item] = -1
	}
	for i, value := range values {
		itemOf[i] = -1
		for item := range configuration {
			equal, ok := k.sameKey(l, value, configuration[item])
			if !ok || equal && elementOf[item] >= 0 {
				return nil, needsFallback
			}
			if equal {
				itemOf[i], elementOf[item] = item, i
			}
		}
	}
	order := mergeOrder(itemOf, len(configuration), nil)
	merged := make([]any, len(order))
	result := noChange
	if len(order) != len(values) {
		result = hasChange
	}
	for i, m := range order {
		var change effect
		switch {
		case m.item < 0:
			merged[i] = values[m.element]
		case m.element < 0:
			merged[i] = runtime.DeepCopyJSONValue(configuration[m.item])
		default:
			merged[i], change = k.merge(l.ElementType, values[m.element], configuration[m.item])
		}
		if m.element != i {
			change = max(change, hasChange)
		}
		result = max(result, change)
	}
	if result == noChange {
		return values, noChange
	}
	return merged, result
}

// sameKey reports whether two elements have the same key. ok is false if that cannot be determined.
func (k *kind) sameKey(l *schema.List, a, b any) (same, ok bool) {
	if len(l.Keys) == 0 {
		a, okA := normalizeKey(a)
		b, okB := normalizeKey(b)
		return a == b, okA && okB
	}
	elementA, okA := a.(map[string]any)
	elementB, okB := b.(map[string]any)
	atom, resolved := k.nodes.schema.Resolve(l.ElementType)
	if !okA || !okB || !resolved || atom.Map == nil {
		return false, false
	}
	for _, name := range l.Keys {
		f, _ := atom.Map.FindField(name)
		a, okA := keyField(elementA, name, f.Default)
		b, okB := keyField(elementB, name, f.Default)
		if !okA || !okB {
			return false, false
		}
		if a != b {
			return false, true
		}
	}
	return true, true
}

// keyField returns nil if the element lacks the field and the schema has no default for it.
func keyField(element map[string]any, name string, def any) (any, bool) {
	if value, ok := element[name]; ok {
		return normalizeKey(value)
	}
	if def == nil {
		return nil, true
	}
	return normalizeKey(def)
}

// normalizeKey converts whole numbers to integers, because structured-merge-diff compares numbers by value.
func normalizeKey(value any) (any, bool) {
	switch value := value.(type) {
	case string, bool, int64:
		return value, true
	case float64:
		if whole := int64(value); float64(whole) == value {
			return whole, true
		}
	}
	return nil, false
}
