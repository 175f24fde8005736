package roundtrip

import (
	"encoding/json"
	"reflect"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/structured-merge-diff/v6/value"
)

// fieldsStep is for a *metav1.FieldsV1. It replaces the pointer, as other objects may share the fields.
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

// maxFieldsDepth bounds what isNormalized looks at. Fields are as deep as the schema of their kind.
const maxFieldsDepth = 32

// isNormalized reports whether encoding/json would write the fields just so: no space, no needless escapes and, if
// sorted is set, keys in order. Anything but nested objects, and any rare character, counts as not normalized.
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

// keyEnd returns the position of the quote that ends the string from i on, or -1 if the string has anything else that
// encoding/json may write in another way.
func keyEnd(raw []byte, i int) int {
	for ; i < len(raw); i++ {
		if plainBytes[raw[i]] {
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

// plainBytes stand for themselves in the strings that encoding/json writes.
var plainBytes = func() (plain [256]bool) {
	for b := ' '; b < 0x7F; b++ {
		plain[b] = !strings.ContainsRune(`"\<>&`, b)
	}
	return plain
}()

// isLess compares two keys as they are without escapes. It reports false if their order is hard to tell.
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
