package objectdiff

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// maxText is the maximum length of a map or list that is printed on one line.
const maxText = 80

// Lines returns a line for each field that changes, such as "~ spec.replicas: 1 -> 3".
func (c Change) Lines() []string {
	isElement := false
	if len(c.Path) > 0 {
		_, isElement = c.Path[len(c.Path)-1].(int)
	}
	switch c.Op {
	case Add:
		return lines("+ ", c.Path, c.New, isElement)
	case Remove:
		return lines("- ", c.Path, c.Old, isElement)
	default:
		return []string{fmt.Sprintf("~ %s: %s -> %s", PathText(c.Path), Text(c.Old), Text(c.New))}
	}
}

// lines prints each nested field on its own line. Short list elements, and short values within them, stay on one line.
func lines(sign string, path []any, value any, inElement bool) (found []string) {
	text := Text(value)
	switch value := value.(type) {
	case map[string]any:
		if len(value) == 0 || inElement && len(text) <= maxText {
			break
		}
		for _, name := range sortedNames(value) {
			found = append(found, lines(sign, append(slices.Clip(path), name), value[name], inElement)...)
		}
		return found
	case []any:
		if len(text) <= maxText {
			break
		}
		for i, element := range value {
			found = append(found, lines(sign, append(slices.Clip(path), i), element, true)...)
		}
		return found
	}
	return []string{sign + PathText(path) + ": " + text}
}

// plain matches field names that need no brackets in a path.
var plain = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_-]*$`)

// PathText formats a path as in the server's messages, such as metadata.labels[example.com/team].
func PathText(path []any) string {
	var b strings.Builder
	for _, step := range path {
		if name, ok := step.(string); !ok || !plain.MatchString(name) {
			fmt.Fprintf(&b, "[%v]", step)
			continue
		}
		if b.Len() > 0 {
			b.WriteByte('.')
		}
		fmt.Fprint(&b, step)
	}
	return b.String()
}

// unquoted matches strings that can be printed without quotes.
var unquoted = regexp.MustCompile("^[^\\s,\\[\\]{}\"'#&*!|>%@`]([^,\\[\\]{}\"[:cntrl:]]*[^,\\[\\]{}\"\\s:])?$")

// Text formats a value as single-line YAML. The "name" field comes first.
func Text(value any) string {
	switch value := value.(type) {
	case string:
		var read any
		if unquoted.MatchString(value) && !strings.Contains(value, " -> ") && yamlv3.Unmarshal([]byte(value), &read) == nil && read == value {
			return value
		}
	case map[string]any:
		var fields []string
		for _, name := range sortedNames(value) {
			fields = append(fields, Text(name)+": "+Text(value[name]))
		}
		return "{" + strings.Join(fields, ", ") + "}"
	case []any:
		return "[" + strings.Join(lists.Map(value, Text), ", ") + "]"
	}
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(value); err != nil {
		return fmt.Sprint(value)
	}
	return strings.TrimSuffix(text.String(), "\n")
}

// sortedNames returns the names of fields in order, but "name" first.
func sortedNames(fields map[string]any) []string {
	names := slices.Sorted(maps.Keys(fields))
	if at := slices.Index(names, "name"); at > 0 {
		return slices.Concat(names[at:at+1], names[:at], names[at+1:])
	}
	return names
}
