// Package objecttest makes and compares objects for tests, with all that their Go values have and their JSON lacks.
package objecttest

import (
	"fmt"
	"reflect"
	"time"
)

// Diff describes the first place where two values differ, and returns "" if they are deeply equal. Unlike equality.Semantic,
// it tells nil from empty, and compares the representations of times and quantities.
func Diff(got, want any) string {
	if reflect.DeepEqual(got, want) {
		return ""
	}
	return diff("", reflect.ValueOf(got), reflect.ValueOf(want))
}

// diff descends into the first part that differs. The values are known to differ.
func diff(path string, got, want reflect.Value) string {
	differ := func(a, b reflect.Value) bool {
		return !a.IsValid() || !b.IsValid() || a.CanInterface() && !reflect.DeepEqual(a.Interface(), b.Interface())
	}
	if !got.IsValid() || !want.IsValid() || got.Type() != want.Type() {
		return fmt.Sprintf("%s: got %s, want %s", path, describe(got), describe(want))
	}
	switch got.Kind() {
	case reflect.Pointer, reflect.Interface:
		return diff(path, got.Elem(), want.Elem())
	case reflect.Struct:
		for i := range got.NumField() {
			if differ(got.Field(i), want.Field(i)) {
				return diff(path+"."+got.Type().Field(i).Name, got.Field(i), want.Field(i))
			}
		}
	case reflect.Slice:
		for i := 0; got.Len() == want.Len() && i < got.Len(); i++ {
			if differ(got.Index(i), want.Index(i)) {
				return diff(fmt.Sprintf("%s[%d]", path, i), got.Index(i), want.Index(i))
			}
		}
	case reflect.Map:
		for _, key := range append(sortedKeys(got), sortedKeys(want)...) {
			if differ(got.MapIndex(key), want.MapIndex(key)) {
				return diff(fmt.Sprintf("%s[%q]", path, key), got.MapIndex(key), want.MapIndex(key))
			}
		}
	}
	return fmt.Sprintf("%s: got %s, want %s", path, describe(got), describe(want))
}

func describe(v reflect.Value) string {
	if !v.IsValid() {
		return "nothing"
	}
	if t, ok := v.Interface().(time.Time); ok {
		return fmt.Sprintf("%s in %s", t, t.Location())
	}
	return fmt.Sprintf("%#v", v.Interface())
}
