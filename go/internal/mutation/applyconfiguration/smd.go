package applyconfiguration

import (
	"reflect"

	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/structured-merge-diff/v6/schema"
	"sigs.k8s.io/structured-merge-diff/v6/typed"
)

// Kubernetes 1.37 has structured-merge-diff v6 in the signatures of a TypeConverter, and 1.38 has v7. This package must compile
// with both, so it uses v6 throughout, and whatever it exchanges with a converter passes through this file. The schemas of
// both versions have the same fields and meaning.

// toV6 returns a value of package schema, in any major version, as the type of the same name in v6.
func toV6[T *schema.Schema | schema.TypeRef](from any) T {
	to, ok := from.(T)
	if !ok {
		copyFields(reflect.ValueOf(&to).Elem(), reflect.ValueOf(from))
	}
	return to
}

// copyFields copies between types with the same exported fields. Schemas are trees, as types refer to each other by name.
func copyFields(to, from reflect.Value) {
	switch to.Kind() {
	case reflect.Pointer:
		if from.IsNil() {
			return
		}
		to.Set(reflect.New(to.Type().Elem()))
		copyFields(to.Elem(), from.Elem())
	case reflect.Slice:
		to.Grow(from.Len())
		to.SetLen(from.Len())
		for i := range from.Len() {
			copyFields(to.Index(i), from.Index(i))
		}
	case reflect.Struct:
		for field, value := range to.Fields() {
			if field.IsExported() {
				copyFields(value, from.FieldByName(field.Name))
			}
		}
	default:
		to.Set(from.Convert(to.Type()))
	}
}

// validate checks an object as upstream does before it merges, with a converter's ObjectToTyped.
func validate[Option ~int, Value any](toTyped func(runtime.Object, ...Option) (Value, error), object runtime.Object) error {
	_, err := toTyped(object, Option(typed.AllowDuplicates))
	return err
}
