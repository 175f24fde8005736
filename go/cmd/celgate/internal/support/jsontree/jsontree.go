// Package jsontree walks decoded JSON.
package jsontree

// Walk visits a value and all values in it. A map or a list comes after its content, so visit may change it.
func Walk(value any, visit func(any)) {
	switch value := value.(type) {
	case map[string]any:
		for _, inner := range value {
			Walk(inner, visit)
		}
	case []any:
		for _, element := range value {
			Walk(element, visit)
		}
	}
	visit(value)
}
