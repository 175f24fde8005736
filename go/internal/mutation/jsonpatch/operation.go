package jsonpatch

import (
	"fmt"
	"math"
	"reflect"
	"strings"
	"unicode/utf8"

	"github.com/celgate/celgate/go/internal/mutation/roundtrip"
)

type action uint8

const (
	add action = iota
	replace
	remove
	test
)

var actions = map[string]action{"add": add, "replace": replace, "remove": remove, "test": test}

// operation is an Operation with a parsed path. For typed objects it also has steps.
type operation struct {
	action   action
	hasValue bool
	// scalar is set if template shares no memory with its copies.
	scalar bool
	tokens []string
	value  any
	steps  []step
	// template is the value, decoded into the Go type of the target.
	template reflect.Value
	// layout is that of template, unless it is scalar.
	layout *layout
}

// Unescape returns the name that a token of a JSON pointer stands for, as json-patch reads it.
func Unescape(token string) string { return unescaper.Replace(token) }

var unescaper = strings.NewReplacer("~1", "/", "~0", "~")

// RecoverAsError, when deferred, makes a panic an error, about which the policy's failurePolicy decides. json-patch panics if an
// operation tests a list with null in it, or adds a member to a null that the same patch added.
func RecoverAsError(err *error) {
	if reason := recover(); reason != nil {
		*err = fmt.Errorf("mutation panicked: %v", reason)
	}
}

func parse(given *Operation) (operation, bool) {
	o := operation{hasValue: given.HasValue}
	var ok bool
	if o.action, ok = actions[given.Op]; !ok {
		return o, false
	}
	if o.tokens, ok = split(given.Path); !ok {
		return o, false
	}
	if o.hasValue && o.action != remove {
		o.value, ok = normalize(given.Value)
	}
	return o, ok
}

// maxTokens keeps a patched object far from the 10,000 levels at which upstream fails to encode it.
const maxTokens = 1000

// split returns a path's reference tokens. It reports false for the whole document and for kind and apiVersion, which determine
// the object's type.
func split(path string) ([]string, bool) {
	if path == "" || path[0] != '/' {
		return nil, false
	}
	for i := range len(path) {
		// Upstream quotes paths by Go's rules, which differ from JSON's for some characters.
		if path[i] < ' ' || path[i] > '~' {
			return nil, false
		}
	}
	tokens := strings.Split(path[1:], "/")
	if strings.IndexByte(path, '~') >= 0 {
		for i := range tokens {
			tokens[i] = Unescape(tokens[i])
		}
	}
	return tokens, !roundtrip.IsTypeField(tokens[0]) && len(tokens) <= maxTokens
}

// maxExact is the largest integer that upstream passes on as a number. CEL converts larger ones to strings.
const maxExact = 1<<53 - 1

// normalize returns a value as it is read back from JSON: whole numbers are int64. It reports false if JSON does not preserve
// the value.
func normalize(value any) (any, bool) {
	switch v := value.(type) {
	case nil, bool:
		return v, true
	case string:
		return v, utf8.ValidString(v) && !strings.ContainsRune(v, utf8.RuneError)
	case int64:
		return v, -maxExact <= v && v <= maxExact
	case float64:
		magnitude := math.Abs(v)
		if v == 0 && !math.Signbit(v) || magnitude >= 1 && magnitude <= maxExact && v == math.Trunc(v) {
			return int64(v), true
		}
		// Other numbers are written with an exponent, or in a form that not all parsers agree on.
		return v, magnitude >= 1e-6 && magnitude <= maxExact
	case []any:
		return normalizeList(v)
	case map[string]any:
		return normalizeMap(v)
	}
	return nil, false
}

func normalizeList(list []any) (any, bool) {
	out := make([]any, len(list))
	for i, v := range list {
		var ok bool
		if out[i], ok = normalize(v); !ok {
			return nil, false
		}
	}
	return out, true
}

func normalizeMap(m map[string]any) (any, bool) {
	out := make(map[string]any, len(m))
	for k, v := range m {
		var ok bool
		if out[k], ok = normalize(v); !ok {
			return nil, false
		}
		if _, ok = normalize(k); !ok {
			return nil, false
		}
	}
	return out, true
}
