// Package objectdiff compares two states of an object, and renders the difference as a JSON patch or as human-readable lines.
package objectdiff

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
)

// The JSON patch operations that a Change can have.
const (
	Add     = "add"
	Remove  = "remove"
	Replace = "replace"
)

// Change is an operation of a JSON patch (RFC 6902).
type Change struct {
	Op string `redact:"public"`
	// Path consists of field names and list indexes.
	Path []any
	// Old and New are decoded JSON values. Old is nil for Add, and New for Remove.
	Old, New any
}

// MarshalJSON implements json.Marshaler.
func (c Change) MarshalJSON() ([]byte, error) {
	operation := map[string]any{"op": c.Op, "path": c.pointer()}
	if c.Op != Remove {
		operation["value"] = c.New
	}
	return json.Marshal(operation)
}

var escape = strings.NewReplacer("~", "~0", "/", "~1")

// pointer returns the path as a JSON pointer (RFC 6901).
func (c Change) pointer() string {
	var b strings.Builder
	for _, step := range c.Path {
		b.WriteString("/" + escape.Replace(fmt.Sprint(step)))
	}
	return b.String()
}

// Compare returns the changes that turn one value into another. Each change applies to the result of the previous ones.
func Compare(before, after any) []Change { return compare(nil, before, after) }

func compare(path []any, before, after any) []Change {
	switch before := before.(type) {
	case map[string]any:
		if after, ok := after.(map[string]any); ok {
			return compareMaps(path, before, after)
		}
	case []any:
		if after, ok := after.([]any); ok {
			return compareLists(path, before, after)
		}
	}
	if reflect.DeepEqual(before, after) {
		return nil
	}
	return []Change{{Replace, path, before, after}}
}

func compareMaps(path []any, before, after map[string]any) (found []Change) {
	all := maps.Clone(before)
	maps.Copy(all, after)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		old, had := before[name]
		value, has := after[name]
		inner := append(slices.Clip(path), name)
		switch {
		case !had:
			found = append(found, Change{Add, inner, nil, value})
		case !has:
			found = append(found, Change{Remove, inner, old, nil})
		default:
			found = append(found, compare(inner, old, value)...)
		}
	}
	return found
}

// compareLists finds the elements that both lists have. Those between them are added, removed or replaced. All elements
// before the current index are already as in the new list.
func compareLists(path []any, before, after []any) (found []Change) {
	at := 0
	index := 0
	// gap handles the elements up to a common one.
	gap := func(oldEnd, newEnd int) {
		for at < oldEnd || index < newEnd {
			inner := append(slices.Clip(path), index)
			switch {
			case at == oldEnd:
				found = append(found, Change{Add, inner, nil, after[index]})
				index++
			case index == newEnd:
				found = append(found, Change{Remove, inner, before[at], nil})
				at++
			default:
				found = append(found, compare(inner, before[at], after[index])...)
				at++
				index++
			}
		}
	}
	for _, common := range commonElements(before, after) {
		gap(common[0], common[1])
		found = append(found, compare(append(slices.Clip(path), index), before[at], after[index])...)
		at++
		index++
	}
	gap(len(before), len(after))
	return found
}

// commonElements returns the indexes of a longest common subsequence. Elements with the same name, such as containers,
// count as equal.
func commonElements(before, after []any) (common [][2]int) {
	same := func(i, j int) bool {
		if name := Name(before[i]); name != "" {
			return name == Name(after[j])
		}
		return reflect.DeepEqual(before[i], after[j])
	}
	// longest[i][j] is the length of that subsequence for before[i:] and after[j:].
	longest := make([][]int, len(before)+1)
	for i := range longest {
		longest[i] = make([]int, len(after)+1)
	}
	for i := len(before) - 1; i >= 0; i-- {
		for j := len(after) - 1; j >= 0; j-- {
			if same(i, j) {
				longest[i][j] = longest[i+1][j+1] + 1
			} else {
				longest[i][j] = max(longest[i+1][j], longest[i][j+1])
			}
		}
	}
	var i, j int
	for i < len(before) && j < len(after) {
		switch {
		case same(i, j):
			common = append(common, [2]int{i, j})
			i++
			j++
		case longest[i+1][j] >= longest[i][j+1]:
			i++
		default:
			j++
		}
	}
	return common
}

// Name returns the "name" field of a list element, or "".
func Name(element any) string {
	object, _ := element.(map[string]any)
	name, _ := object["name"].(string)
	return name
}
