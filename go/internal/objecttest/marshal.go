package objecttest

import (
	"encoding/json"
	"math"
	"reflect"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/celgate/celgate/go/internal/mutation/roundtrip"
)

// Marshal returns an object as JSON that keeps what json.Marshal loses and decoding accepts: empty lists and maps, the
// nanoseconds of a metav1.Time, the scale of a decimal quantity, and the difference between 2.0 and 2.
func Marshal(object runtime.Object) ([]byte, error) {
	if custom, ok := object.(runtime.Unstructured); ok {
		return json.Marshal(content(reflect.ValueOf(custom.UnstructuredContent())))
	}
	return json.Marshal(content(reflect.ValueOf(object)))
}

func content(v reflect.Value) any {
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface, reflect.Slice, reflect.Map:
		if v.IsNil() {
			return nil
		}
	}
	if t, ok := v.Interface().(metav1.Time); ok && !t.IsZero() {
		return t.UTC().Format(time.RFC3339Nano)
	}
	if q, ok := v.Interface().(resource.Quantity); ok && q.Format == resource.DecimalSI {
		return q.AsDec().String()
	}
	switch kind := v.Kind(); {
	case kind == reflect.Pointer || kind == reflect.Interface:
		return content(v.Elem())
	case roundtrip.HasOwnJSON(v.Type()):
	case kind == reflect.Float64 && v.Float() == math.Trunc(v.Float()) && math.Abs(v.Float()) < 1e15:
		return json.Number(strconv.FormatFloat(v.Float(), 'f', 1, 64))
	case kind == reflect.Struct:
		return addFields(map[string]any{}, v)
	case kind == reflect.Map:
		entries := map[string]any{}
		for key, value := range v.Seq2() {
			entries[key.String()] = content(value)
		}
		return entries
	case kind == reflect.Slice && v.Type().Elem().Kind() != reflect.Uint8:
		elements := make([]any, v.Len())
		for i := range elements {
			elements[i] = content(v.Index(i))
		}
		return elements
	}
	return v.Interface()
}

func addFields(fields map[string]any, v reflect.Value) map[string]any {
	for field, value := range v.Fields() {
		name, options, _ := strings.Cut(field.Tag.Get("json"), ",")
		switch {
		case field.Anonymous && name == "":
			addFields(fields, value)
		case name != "-" && !(value.IsZero() && strings.Contains(options, "omit")):
			fields[name] = content(value)
		}
	}
	return fields
}
