package roundtrip

import (
	"bytes"
	"cmp"
	"encoding/json"
	"reflect"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/structured-merge-diff/v6/value"
)

// fieldsStep normalizes a *metav1.FieldsV1. It replaces the pointer, because other objects may share the fields.
func (t Trip) fieldsStep(w *walk, fields **metav1.FieldsV1) {
	if w.skipsFields || *fields == nil {
		return
	}
	replacement, supported := t.cachedNormalizeFields(*fields)
	if w.require(supported) && replacement != "" && w.change() {
		*fields = metav1.NewFieldsV1(replacement)
	}
}

// normalizeFields returns the text of fields after the round trip, or "" if it stays the same.
func (t Trip) normalizeFields(fields *metav1.FieldsV1) (replacement string, supported bool) {
	if isNormalized(fields.GetRawBytes(), t == Structured) {
		return "", true
	}
	text, err := t.marshalFields(fields)
	if err != nil || text[0] != '{' {
		return "", false
	}
	if bytes.Equal(text, fields.GetRawBytes()) {
		return "", true
	}
	return string(text), true
}

func (t Trip) marshalFields(fields *metav1.FieldsV1) ([]byte, error) {
	if t == JSON {
		return json.Marshal(fields)
	}
	if text, ok := sortKeys(fields.GetRawBytes()); ok {
		return text, nil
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
		if last := previous[depth]; sorted && last.end > 0 && compareKeys(raw[last.start:last.end], raw[start:end]) >= 0 {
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

// compareKeys compares two keys by their unescaped values. keyEnd must accept them.
func compareKeys(a, b []byte) int {
	for len(a) > 0 && len(b) > 0 {
		if a[0] == '\\' {
			a = a[1:]
		}
		if b[0] == '\\' {
			b = b[1:]
		}
		if a[0] != b[0] {
			return cmp.Compare(a[0], b[0])
		}
		a, b = a[1:], b[1:]
	}
	return cmp.Compare(len(a), len(b))
}

// sortKeys returns fields with the keys of all objects in order, without decoding them. A server sorts the keys of list elements
// by value, so that port 80 comes before port 443. ok is false if anything but the order is not normalized.
func sortKeys(raw []byte) (sorted []byte, ok bool) {
	if !isNormalized(raw, false) {
		return nil, false
	}
	s := sorter{text: bytes.Clone(raw), members: make([]member, 0, 64)}
	s.object(0)
	return s.text, !s.hasDuplicates
}

// sorter sorts in place, as that changes the length of no object.
type sorter struct {
	text []byte
	// members is a stack with those of the objects that are being read.
	members       []member
	hasDuplicates bool
}

// member has the positions of a key's opening quote, of its closing quote, and after its value.
type member struct{ start, keyEnd, end int }

// object sorts the object that begins at start, and returns its end. isNormalized has bounded the recursion.
func (s *sorter) object(start int) int {
	outer, end := len(s.members), start+1
	for s.text[end] != '}' {
		if s.text[end] == ',' {
			end++
		}
		m := member{start: end, keyEnd: keyEnd(s.text, end+1)}
		m.end = s.object(m.keyEnd + 2)
		s.members, end = append(s.members, m), m.end
	}
	members := s.members[outer:]
	s.members = s.members[:outer]
	compare := func(a, b member) int {
		order := compareKeys(s.text[a.start+1:a.keyEnd], s.text[b.start+1:b.keyEnd])
		s.hasDuplicates = s.hasDuplicates || order == 0 && a != b
		return order
	}
	if !slices.IsSortedFunc(members, compare) {
		slices.SortFunc(members, compare)
		sorted := make([]byte, 0, end-start)
		for _, m := range members {
			sorted = append(append(sorted, s.text[m.start:m.end]...), ',')
		}
		copy(s.text[start+1:end], sorted)
	}
	return end + 1
}
