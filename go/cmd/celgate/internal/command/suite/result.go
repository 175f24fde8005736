package suite

import (
	"fmt"
	"maps"
	"reflect"
	"slices"

	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/objectdiff"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// resultOf returns the object that the server would store, or nil if there is none.
func resultOf(o *objectResult) (object map[string]any) {
	if o.Decision != cluster.Admitted || utiljson.Unmarshal(o.Stored, &object) != nil {
		return nil
	}
	return object
}

// compareResult returns a message for each expected field that the object does not match.
func (t *Test) compareResult(o *objectResult) (differences []string) {
	object := resultOf(o)
	if object == nil {
		return []string{fmt.Sprintf("expected a result, but the request for %s has no object", o.Object())}
	}
	for _, d := range differencesOf(&t.secrets, nil, t.result, object) {
		differences = append(differences, fmt.Sprintf("expected %s, but %s has %s", d.expected, o.Object(), d.actual))
	}
	return differences
}

// difference is an expectation that does not hold, and what the object has instead.
type difference struct{ expected, actual string }

// differencesOf compares a subtree of an object. Fields that the expectation omits may have any value, and null means
// that a field must be absent. A list must contain the expected elements in any position; named elements are matched by
// name. An empty expected list requires an empty list.
func differencesOf(hidden *secrets.Values, path []any, expected, actual any) (found []difference) {
	shown := func() string {
		if actual == nil {
			return "none"
		}
		return short(hidden, actual)
	}
	switch expected := expected.(type) {
	case nil:
		if actual != nil {
			return []difference{{"no " + objectdiff.PathText(path), shown()}}
		}
		return nil
	case map[string]any:
		if actual, ok := actual.(map[string]any); ok {
			for _, name := range slices.Sorted(maps.Keys(expected)) {
				found = append(found, differencesOf(hidden, append(slices.Clip(path), name), expected[name], actual[name])...)
			}
			return found
		}
	case []any:
		actual, ok := actual.([]any)
		if len(expected) == 0 && len(actual) == 0 {
			return nil
		}
		if !ok || len(expected) == 0 {
			break
		}
		for _, element := range expected {
			switch at := find(element, actual); {
			case at >= 0:
				found = append(found, differencesOf(hidden, append(slices.Clip(path), at), element, actual[at])...)
			case objectdiff.Name(element) != "":
				names := lists.Map(actual, func(other any) any { return objectdiff.Name(other) })
				found = append(found, difference{fmt.Sprintf("%s in %s", objectdiff.Name(element), objectdiff.PathText(path)), short(hidden, names)})
			default:
				found = append(found, difference{fmt.Sprintf("%s in %s", short(hidden, element), objectdiff.PathText(path)), shown()})
			}
		}
		return found
	default:
		if reflect.DeepEqual(expected, actual) {
			return nil
		}
	}
	return []difference{{objectdiff.PathText(path) + ": " + short(hidden, expected), shown()}}
}

func satisfies(expected, actual any) bool {
	return len(differencesOf(&secrets.Values{}, nil, expected, actual)) == 0
}

// find returns the index of the element that an expected one is compared with, or -1.
func find(expected any, list []any) int {
	if name := objectdiff.Name(expected); name != "" {
		return slices.IndexFunc(list, func(element any) bool { return objectdiff.Name(element) == name })
	}
	return slices.IndexFunc(list, func(element any) bool { return satisfies(expected, element) })
}

// maxText is the length at which values are truncated.
const maxText = 200

// short formats a value for a message. It hides secret values first, as a truncated one would not be recognized.
func short(hidden *secrets.Values, value any) string {
	text := []rune(hidden.Hide(objectdiff.Text(hidden.HideTree(value))))
	if len(text) > maxText {
		return string(text[:maxText]) + "…"
	}
	return string(text)
}

// adopt returns the expected fields with their actual values.
func adopt(expected, actual any) any {
	switch expected := expected.(type) {
	case map[string]any:
		if actual, ok := actual.(map[string]any); ok {
			adopted := map[string]any{}
			for name, value := range expected {
				adopted[name] = adopt(value, actual[name])
			}
			return adopted
		}
	case []any:
		actual, _ := actual.([]any)
		adopted := []any{}
		for _, element := range expected {
			if at := find(element, actual); at >= 0 {
				adopted = append(adopted, adopt(element, actual[at]))
			}
		}
		if len(adopted) > 0 {
			return adopted
		}
	}
	return actual
}
