package applyconfiguration

import (
	"bytes"
	"encoding/base64"
	"math"
	"reflect"

	"sigs.k8s.io/structured-merge-diff/v6/schema"
	"sigs.k8s.io/structured-merge-diff/v6/value"
)

// isScalar reports whether a type is a scalar in JSON; bytes are a string there.
func isScalar(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.String, reflect.Bool, reflect.Float64, reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		return true
	case reflect.Slice:
		return t.Elem().Kind() == reflect.Uint8
	}
	return false
}

// isKey reports whether scalars of the type may identify an element of a list.
func isKey(t reflect.Type) bool {
	return isScalar(t) && t.Kind() != reflect.Slice && t.Kind() != reflect.Float64
}

// scalarMatches mirrors structured-merge-diff's validateScalar.
func scalarMatches(t reflect.Type, s schema.Scalar) bool {
	switch t.Kind() {
	case reflect.String, reflect.Slice:
		return s == schema.String || s == schema.Untyped
	case reflect.Bool:
		return s == schema.Boolean || s == schema.Untyped
	}
	return s == schema.Numeric || s == schema.Untyped
}

// convertedMatches is scalarMatches for scalarConverters. All except IntOrString are strings.
func convertedMatches(t reflect.Type, s schema.Scalar) bool {
	return s == schema.Untyped || s == schema.String && t != intOrStringType
}

// scalarOf converts a value of a configuration. It reports false if upstream cannot convert the value or would truncate it.
func scalarOf(t reflect.Type, from any) (reflect.Value, bool) {
	to := reflect.New(t).Elem()
	if scalarConverters[t] {
		// The conversion goes through JSON, which also accepts values that the schema rejects: a nil list becomes null.
		switch from.(type) {
		case string, int64, float64:
			return to, value.TypeReflectEntryOf(t).FromUnstructured(reflect.ValueOf(from), to) == nil
		}
		return to, false
	}
	switch from := from.(type) {
	case nil:
		return to, true
	case string:
		if t.Kind() == reflect.String {
			to.SetString(from)
			return to, true
		}
		if t.Kind() == reflect.Slice {
			data, err := base64.StdEncoding.DecodeString(from)
			to.SetBytes(data)
			return to, err == nil
		}
	case bool:
		if t.Kind() == reflect.Bool {
			to.SetBool(from)
			return to, true
		}
	case int64:
		if to.CanInt() && !to.OverflowInt(from) {
			to.SetInt(from)
			return to, true
		}
	case float64:
		if t.Kind() == reflect.Float64 {
			to.SetFloat(from)
			return to, true
		}
	}
	return to, false
}

// equal reports whether two scalars of the same type are the same Go value. Quantities with the same text can differ.
func equal(a, b reflect.Value) bool {
	switch a.Kind() {
	case reflect.Slice:
		return a.IsNil() == b.IsNil() && bytes.Equal(a.Bytes(), b.Bytes())
	case reflect.Struct:
		return a.Equal(b) || reflect.DeepEqual(a.Interface(), b.Interface())
	case reflect.Float64:
		return sameFloat(a.Float(), b.Float())
	}
	return a.Equal(b)
}

// sameFloat tells 0 from -0, as expressions can.
func sameFloat(a, b float64) bool { return math.Float64bits(a) == math.Float64bits(b) }

// as returns v as a T. It does not allocate if v is addressable.
func as[T any](v reflect.Value) T {
	if v.CanAddr() {
		return *v.Addr().Interface().(*T)
	}
	return v.Interface().(T)
}
