package roundtrip

import (
	"encoding/json"
	"reflect"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/structured-merge-diff/v6/value"
)

// fieldsStep normalizes a *metav1.FieldsV1. It replaces the pointer, because other objects may share the fields.
func (t Trip) fieldsStep(w *walk, v reflect.Value) {
	fields := at[*metav1.FieldsV1](v)
	if !w.write || *fields == nil || isNormalized((*fields).GetRawBytes(), t == Structured) {
		return
	}
	text, err := t.marshalFields(*fields)
	if w.require(err == nil && text[0] == '{') && w.change() {
		*fields = metav1.NewFieldsV1(string(text))
	}
}

func (t Trip) marshalFields(fields *metav1.FieldsV1) ([]byte, error) {
	if t == JSON {
		return json.Marshal(fields)
	}
	content, err := value.TypeReflectEntryOf(reflect.TypeOf(fields)).ToUnstructured(reflect.ValueOf(fields))
	if err != nil {
		return nil, err
	}
	return json.Marshal(content)
}

// maxFieldsDepth limits the nesting that isNormalized inspects. Fields are as deep as the schema of their kind.
const maxFieldsDepth = 32

// isNormalized reports whether raw is exactly what encoding/json would write: no whitespace, no unnecessary escapes and, if
// sorted is set, keys in order. Anything other than nested objects, and any unusual character, counts as not normalized.
func isNormalized(raw []byte, sorted bool) bool {
	// previous has the last key at each depth so far, from its first byte to its closing quote.
	var previous [maxFieldsDepth]struct{ start, end int }
	depth := 0
	i := 0
	for i+1 < len(raw) && raw[i] == '{' {
		if depth++; depth == maxFieldsDepth {
			return false
		}
		previous[depth].end = 0
		i++
		if raw[i] == '}' {
			for i < len(raw) && raw[i] == '}' {
				depth--
				i++
			}
			if depth <= 0 || i == len(raw) {
				return depth == 0 && i == len(raw)
			}
			if raw[i] != ',' {
				return false
			}
			i++
		}
		if i >= len(raw) || raw[i] != '"' {
			return false
		}
		start := i + 1
		end := keyEnd(raw, start)
		if end < 0 || end+1 >= len(raw) || raw[end+1] != ':' {
			return false
		}
		if last := previous[depth]; sorted && last.end > 0 && !isLess(raw[last.start:last.end], raw[start:end]) {
			return false
		}
		previous[depth].start, previous[depth].end = start, end
		i = end + 2
	}
	return false
}

// keyEnd returns the position of the closing quote of the string that starts at i, or -1 if the string contains anything that
// encoding/json may write differently.
func keyEnd(raw []byte, i int) int {
	for ; i < len(raw); i++ {
		if unescapedBytes[raw[i]] {
			continue
		}
		if raw[i] == '"' {
			return i
		}
		if raw[i] != '\\' || i+1 == len(raw) || raw[i+1] != '"' && raw[i+1] != '\\' {
			return -1
		}
		i++
	}
	return -1
}

// unescapedBytes are the bytes that encoding/json writes verbatim in strings.
var unescapedBytes = func() (plain [256]bool) {
	for b := ' '; b < 0x7F; b++ {
		plain[b] = !strings.ContainsRune(`"\<>&`, b)
	}
	return plain
}()

// isLess compares two keys by their unescaped values. It reports false if the order is not easy to determine.
func isLess(a, b []byte) bool {
	for i := range min(len(a), len(b)) {
		if a[i] == b[i] {
			continue
		}
		if i > 0 && a[i-1] == '\\' {
			return false
		}
		x, y := a[i], b[i]
		if x == '\\' {
			x = a[i+1]
		}
		if y == '\\' {
			y = b[i+1]
		}
		return x < y
	}
	return len(a) < len(b)
}
