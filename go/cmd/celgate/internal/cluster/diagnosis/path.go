package diagnosis

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/objectdiff"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
)

// Path leads to a value in decoded JSON. Each step is a key, which is a string, or an index, which is an int.
type Path []any

// String returns a text such as spec.containers[0].image.
func (p Path) String() string { return p.named(nil) }

// named is like String, but if there is an object, the elements of its lists have their names instead of indexes.
func (p Path) named(object map[string]any) string {
	value := any(object)
	var text strings.Builder
	for _, step := range p {
		value = child(value, step)
		if key, isKey := step.(string); isKey {
			text.WriteString("." + key)
		} else if object == nil {
			fmt.Fprintf(&text, "[%d]", step)
		} else {
			fmt.Fprintf(&text, "[%q]", objectdiff.Name(value))
		}
	}
	return strings.TrimPrefix(text.String(), ".")
}

// In returns the value at the path, or nil.
func (p Path) In(value any) any {
	for _, step := range p {
		value = child(value, step)
	}
	return value
}

// Keys returns the path without its indexes.
func (p Path) Keys() (keys policyset.Path) {
	for _, step := range p {
		if key, isKey := step.(string); isKey {
			keys = append(keys, key)
		}
	}
	return keys
}

// LastKey returns the name of the field, or of the list that has the element. It is "" for an empty path.
func (p Path) LastKey() string {
	if keys := p.Keys(); len(keys) > 0 {
		return keys[len(keys)-1]
	}
	return ""
}

// EndsWithIndex reports whether the path leads to an element of a list.
func (p Path) EndsWithIndex() bool {
	return len(p) > 0 && len(p[len(p)-1:].Keys()) == 0
}

// Overlaps reports whether one path begins with the other.
func (p Path) Overlaps(other Path) bool {
	common := min(len(p), len(other))
	return slices.Equal(p[:common], other[:common])
}

// Translate returns the path that a field has in another version of its object, in which elements with names may have
// moved. If that version lacks the field, the path leads to its closest ancestor.
func (p Path) Translate(from, to any) (path Path, isMissing bool) {
	for _, step := range p {
		from = child(from, step)
		list, isList := to.([]any)
		if name := objectdiff.Name(from); isList && name != "" && objectdiff.Name(child(to, step)) != name {
			step = slices.IndexFunc(list, func(element any) bool { return objectdiff.Name(element) == name })
		}
		if step == -1 || child(to, step) == nil {
			return path, true
		}
		to = child(to, step)
		path = append(path, step)
	}
	return path, false
}

// Clear removes a field. It sets the element of a list to null, so that the other elements keep their indexes.
func (p Path) Clear(object map[string]any) { p.Set(object, nil) }

// Set replaces a field whose parent exists. nil clears it.
func (p Path) Set(object map[string]any, value any) {
	if len(p) == 0 {
		return
	}
	switch parent := p[:len(p)-1].In(object).(type) {
	case map[string]any:
		parent[p[len(p)-1].(string)] = value
		if value == nil {
			delete(parent, p[len(p)-1].(string))
		}
	case []any:
		parent[p[len(p)-1].(int)] = value
	}
}

func child(value, step any) any {
	switch step := step.(type) {
	case string:
		fields, _ := value.(map[string]any)
		return fields[step]
	case int:
		if list, _ := value.([]any); step < len(list) {
			return list[step]
		}
	}
	return nil
}

// Resolve follows a field, as the server writes it, as far as an object has it. missing is the rest of the text.
//
// The server writes keys as .key or [key], without escaping dots. It writes elements as [0], or as [port=80,protocol="TCP"].
func Resolve(object map[string]any, field string) (path Path, missing string) {
	missing = "." + strings.TrimPrefix(field, ".")
	for value := any(object); missing != ""; {
		var step any
		length := 0
		switch value := value.(type) {
		case map[string]any:
			step, length = leadingKey(value, missing)
			// Validation leaves out the metadata of a Pod's template.
			if length == 0 && value["metadata"] != nil && (missing == ".labels" || missing == ".annotations") {
				missing = ".metadata" + missing
				step, length = leadingKey(value, missing)
			}
		case []any:
			step, length = leadingElement(value, missing)
		}
		if length == 0 {
			break
		}
		path = append(path, step)
		value = child(value, step)
		missing = missing[length:]
	}
	return path, missing
}

// maxKey is the length of the longest key that Resolve finds.
const maxKey = 512

// leadingKey returns the longest key with which a text begins, and the number of bytes that it takes.
func leadingKey(fields map[string]any, text string) (key string, length int) {
	for end := min(len(text), maxKey); end > 1; end-- {
		if end < len(text) && text[end] != '.' && text[end] != '[' {
			continue
		}
		key = text[1:end]
		isClosed := true
		if text[0] == '[' {
			key, isClosed = strings.CutSuffix(key, "]")
		}
		if _, exists := fields[key]; exists && isClosed {
			return key, end
		}
	}
	return "", 0
}

// leadingElement is like leadingKey for a list.
func leadingElement(list []any, text string) (index, length int) {
	end := strings.IndexByte(text, ']')
	if text[0] != '[' || end < 0 {
		return 0, 0
	}
	selector := text[1:end]
	index, err := strconv.Atoi(selector)
	if err != nil {
		index = slices.IndexFunc(list, func(element any) bool { return isSelected(element, selector) })
	}
	if index < 0 || index >= len(list) {
		return 0, 0
	}
	return index, end + 1
}

// isSelected accepts an element that lacks some of the selector's keys, as the server adds their defaults.
func isSelected(element any, selector string) bool {
	hasKey := false
	for pair := range strings.SplitSeq(selector, ",") {
		key, wanted, _ := strings.Cut(pair, "=")
		if value := child(element, key); value != nil {
			if fmt.Sprint(value) != strings.Trim(wanted, `"`) {
				return false
			}
			hasKey = true
		}
	}
	return hasKey
}
