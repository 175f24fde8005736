package applyconfiguration

import "sigs.k8s.io/structured-merge-diff/v6/schema"

// isValid reports whether a value is certain to pass upstream's schema validation, with duplicates allowed.
func (k *kind) isValid(ref schema.TypeRef, value any) bool {
	atom, ok := k.nodes.schema.Resolve(ref)
	if !ok {
		return false
	}
	switch value := value.(type) {
	case nil:
		return atom.Map != nil || atom.Scalar != nil || atom.List != nil
	case map[string]any:
		return atom.Map != nil && k.isValidMap(atom.Map, value)
	case []any:
		return atom.List != nil && k.isValidList(atom.List, value)
	}
	return atom.Scalar != nil && isValidScalar(*atom.Scalar, value)
}

func (k *kind) isValidMap(m *schema.Map, values map[string]any) bool {
	for name, value := range values {
		ref := m.ElementType
		if f, ok := m.FindField(name); ok {
			ref = f.Type
		} else if ref == (schema.TypeRef{}) {
			return false
		}
		if !k.isValid(ref, value) {
			return false
		}
	}
	return true
}

func (k *kind) isValidList(l *schema.List, values []any) bool {
	for _, value := range values {
		if l.ElementRelationship == schema.Associative && !k.hasScalarKey(l, value) || !k.isValid(l.ElementType, value) {
			return false
		}
	}
	return true
}

// hasScalarKey is stricter than upstream, which accepts any of several keys or their defaults.
func (k *kind) hasScalarKey(l *schema.List, element any) bool {
	if len(l.Keys) == 0 {
		_, ok := normalizeKey(element)
		return ok
	}
	values, ok := element.(map[string]any)
	if !ok {
		return false
	}
	_, ok = normalizeKey(values[l.Keys[0]])
	return ok
}

func isValidScalar(s schema.Scalar, value any) bool {
	switch value.(type) {
	case string:
		return s == schema.String || s == schema.Untyped
	case bool:
		return s == schema.Boolean || s == schema.Untyped
	case int64, float64:
		return s == schema.Numeric || s == schema.Untyped
	}
	return false
}
