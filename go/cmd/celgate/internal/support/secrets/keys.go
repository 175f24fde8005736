package secrets

import (
	"encoding/base64"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/jsontree"
)

// addStrayKeys is for the data of a Secret from a malformed env file, where a line without "=" becomes a key. Such a line
// can be a valid key, so one invalid key also hides all keys without a value.
func (v *Values) addStrayKeys(data map[string]any) {
	if !slices.ContainsFunc(slices.Collect(maps.Keys(data)), isInvalidKey) {
		return
	}
	for key, value := range data {
		text, _ := value.(string)
		decoded, err := base64.StdEncoding.DecodeString(text)
		if isInvalidKey(key) || isLineEnd(text) || err == nil && isLineEnd(string(decoded)) {
			v.Add(key)
			v.addKey(key)
		}
	}
}

func isInvalidKey(key string) bool { return len(validation.IsConfigMapKey(key)) > 0 }

// isLineEnd reports whether a value is at most what follows the first "=" in a line of base64.
func isLineEnd(value string) bool { return strings.Trim(value, "=\"',\\ \t\r") == "" }

func (v *Values) addKey(key string) {
	if v.keys == nil {
		v.keys = map[string]bool{}
	}
	v.keys[key] = true
}

// HasKey reports whether a key of a Secret must be hidden like a value.
func (v *Values) HasKey(key string) bool { return v.keys[key] }

// HideKeys applies Hide to the keys of all maps in a decoded JSON value. A template may use a value as a key.
func (v *Values) HideKeys(tree any) {
	jsontree.Walk(tree, func(value any) {
		fields, _ := value.(map[string]any)
		for key, inner := range maps.Clone(fields) {
			if hidden := v.Hide(key); hidden != key {
				delete(fields, key)
				fields[hidden] = inner
			}
		}
	})
}
