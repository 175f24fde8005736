package diagnosis

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/api/resource"
	kjson "sigs.k8s.io/json"
)

// Limits for one object. A field below maxDepth is reported as its ancestor at that depth.
const (
	MaxUndecodable = 100
	maxDepth       = 64
)

// Undecodable returns the fields of an object that do not fit the Go type whose empty values newTarget returns.
//
// The server's decoder stops at the first wrong value, and may not name its field. So it gets each part of the object by
// itself, and the smallest parts that it rejects are the findings.
func Undecodable(object map[string]any, newTarget func() any) []Finding {
	s := &search{object: object, newTarget: newTarget}
	s.visit(nil, object)
	return s.found
}

type search struct {
	object    map[string]any
	newTarget func() any
	found     []Finding
}

// errUnknown stands for the decoder's errors about unknown fields.
var errUnknown = errors.New("unknown field")

// decode decodes an object that has nothing but one value.
func (s *search) decode(path Path, value any) error {
	for _, step := range slices.Backward(path) {
		if key, isKey := step.(string); isKey {
			value = map[string]any{key: value}
		} else {
			value = []any{value}
		}
	}
	encoded, _ := json.Marshal(value) // it was decoded from JSON
	unknown, err := kjson.UnmarshalStrict(encoded, s.newTarget())
	if err == nil && len(unknown) > 0 {
		return errUnknown
	}
	return err
}

func (s *search) visit(path Path, value any) {
	if len(s.found) == MaxUndecodable {
		return
	}
	err := s.decode(path, value)
	if err == nil {
		return
	}
	before := len(s.found)
	switch value := value.(type) {
	case map[string]any:
		if len(path) < maxDepth && s.decode(path, map[string]any{}) == nil {
			for _, key := range slices.Sorted(maps.Keys(value)) {
				s.visit(append(slices.Clip(path), key), value[key])
			}
		}
	case []any:
		if len(path) < maxDepth && s.decode(path, []any{}) == nil {
			for i, element := range value {
				s.visit(append(slices.Clip(path), i), element)
			}
		}
	}
	if len(s.found) == before {
		s.found = append(s.found, describe(s.object, path, err))
	}
}

func describe(object map[string]any, path Path, err error) Finding {
	if errors.Is(err, errUnknown) {
		return Unknown(object, path)
	}
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return wrongType(object, path, wantedType(wrong.Type))
	}
	f := withValue(object, path, Malformed)
	_, isBase64 := errors.AsType[base64.CorruptInputError](err)
	switch {
	case isBase64:
		f.Value = nil
		f.Message = f.Field + " is not valid base64"
	case errors.Is(err, resource.ErrFormatWrong), errors.Is(err, resource.ErrSuffix), errors.Is(err, resource.ErrNumeric):
		written := typeOf(path.In(object))
		if text, isString := f.Value.(string); isString {
			written = strconv.Quote(text)
		}
		f.Message = fmt.Sprintf("%s is %s, but quantities look like 250m, 512Mi or 1G", f.Field, written)
	default:
		f.Message = f.Field + ": " + err.Error()
	}
	return f
}

// Unknown returns the finding on a field that the schema lacks. Its value is not shown, as a misplaced one may be secret.
func Unknown(object map[string]any, path Path) Finding {
	f := at(object, path, "", UnknownField, Scalar(path.In(object)))
	f.Message = fmt.Sprintf("unknown field %q", f.Field)
	return f
}

// withValue returns a finding on the value of a field.
func withValue(object map[string]any, path Path, rule string) Finding {
	value := Scalar(path.In(object))
	f := at(object, path, "", rule, value)
	if !mayBeSecret(path) {
		f.Value = value
	}
	return f
}

// mayBeSecret reports whether a field holds data for a program, which the server's message may not quote either.
func mayBeSecret(path Path) bool {
	return path.LastKey() == "value" || len(path) > 0 && slices.Contains([]any{"data", "stringData", "binaryData"}, path[0])
}

func wrongType(object map[string]any, path Path, wanted string) Finding {
	f := withValue(object, path, WrongType)
	f.Message = fmt.Sprintf("%s is %s, but must be %s", f.Field, typeOf(path.In(object)), wanted)
	if Scalar(path.In(object)) != nil && wanted == "a string" {
		f.Message += ". Put the value in quotes"
	}
	return f
}

// kindNames has the types of JSON, except for numbers.
var kindNames = map[reflect.Kind]string{
	reflect.Struct: "a map", reflect.Map: "a map", reflect.Slice: "a list", reflect.Bool: "a boolean", reflect.String: "a string",
	reflect.Invalid: "null",
}

func typeOf(value any) string { return cmp.Or(kindNames[reflect.ValueOf(value).Kind()], "a number") }

func wantedType(t reflect.Type) string {
	switch kind := t.Kind(); {
	case kind == reflect.Slice && t.Elem().Kind() == reflect.Uint8:
		return "a string in base64"
	case kind == reflect.Int32 || kind == reflect.Int64:
		return fmt.Sprintf("an integer of %d bits", t.Bits())
	}
	return cmp.Or(kindNames[t.Kind()], "a number")
}
