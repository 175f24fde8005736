package cluster

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
)

// Rejected is what the server has objected to: the last name of a field's path, and its value unless the field is unknown.
type Rejected struct{ Field, Value string }

// A Status has rejected values and unknown fields only in its text.
var (
	rejectedValue = regexp.MustCompile(`([\w-]+)(?:\[[^\]]*\])?: (?:Invalid value|Unsupported value|Duplicate value|Not found): (?:"([^"\\]+)"|(-?\d+))`)
	unknownField  = regexp.MustCompile(`unknown field "(?:[^"]*\.)?([\w-]+)"|([\w-]+): field not declared in schema`)
)

// Rejected returns the first field that the server's own validation has named, or the zero value. It never has a secret.
func (v *Verdict) Rejected() (r Rejected) {
	if v.Decision != Denied || v.Evaluated.DeniedByPolicy || v.Entry.Document == nil {
		return r
	}
	if match := unknownField.FindStringSubmatch(v.Message); match != nil {
		r = Rejected{Field: match[1] + match[2]}
	} else if match := rejectedValue.FindStringSubmatch(v.Message); match != nil {
		r = Rejected{match[1], match[2] + match[3]}
	} else if strings.Contains(v.Message, resource.ErrFormatWrong.Error()) || strings.Contains(v.Message, resource.ErrSuffix.Error()) {
		r = invalidQuantity(v.Entry.Document.Object.Object, "", "")
	}
	if text := r.Field + " " + r.Value; v.Secrets.Hide(text) != text {
		return Rejected{}
	}
	return r
}

// invalidQuantity searches the usual places of quantities, as the server names neither the field nor the value.
func invalidQuantity(value any, parent, field string) (r Rejected) {
	switch value := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(value)) {
			r = cmp.Or(r, invalidQuantity(value[key], field, key))
		}
	case []any:
		for _, element := range value {
			r = cmp.Or(r, invalidQuantity(element, "", ""))
		}
	case string:
		if field != "sizeLimit" && !slices.Contains([]string{"limits", "requests", "hard", "capacity"}, parent) {
			return r
		}
		if _, err := resource.ParseQuantity(value); err != nil {
			return Rejected{field, value}
		}
	}
	return r
}
