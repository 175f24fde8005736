package wire

import (
	"reflect"

	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/structured-merge-diff/v6/value"
)

// EncodeParam appends the record of a param, with the value that upstream's validating dispatcher gives it. apiVersion and kind
// are those of the policy's paramKind.
//
// Typed informers deliver built-in objects without their kind. Such an object is converted to unstructured and given apiVersion
// and kind, so its value is plain. Other objects are as in EncodeBareParam.
func EncodeParam(dst []byte, obj runtime.Object, apiVersion, kind string) ([]byte, error) {
	if isNil(obj) || !obj.GetObjectKind().GroupVersionKind().Empty() {
		return EncodeBareParam(dst, obj), nil
	}
	e := Get(1)
	defer e.Put()
	e.setWrappedParam(obj, apiVersion, kind)
	return append(dst, e.Bytes()...), nil
}

// EncodeBareParam appends the record of a param, with the value that upstream's mutating dispatcher gives it.
//
//   - A typed object is a typed value, like an admitted object. It gets no apiVersion and kind.
//   - An unstructured object goes through JSON and back, so whole doubles become ints. Its value is plain.
//
// Until Kubernetes 1.36 both are plain, and doubles stay doubles.
func EncodeBareParam(dst []byte, obj runtime.Object) []byte {
	e := Get(1)
	defer e.Put()
	if isNil(obj) {
		e.SetNull(0)
	} else {
		e.setRoot(0, e.param(obj))
	}
	return append(dst, e.Bytes()...)
}

func isNil(obj runtime.Object) bool {
	return obj == nil || reflect.ValueOf(obj).Kind() == reflect.Pointer && reflect.ValueOf(obj).IsNil()
}

// setWrappedParam follows upstream's wrappedParam.ToUnstructured: what cannot be converted is null.
func (e *Encoder) setWrappedParam(obj runtime.Object, apiVersion, kind string) {
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(obj)
	if err != nil {
		e.SetNull(0)
		return
	}
	// The content may be the object's own.
	full := make(map[string]any, len(content)+2)
	for k, v := range content {
		full[k] = v
	}
	if apiVersion != "" {
		full["apiVersion"] = apiVersion
	}
	if kind != "" {
		full["kind"] = kind
	}
	e.setRoot(0, e.plain(full, 1, 1))
}

func (e *Encoder) param(obj runtime.Object) cell {
	custom, ok := obj.(runtime.Unstructured)
	if !ok {
		return e.dynamic(obj, 1, 1, e.typed)
	}
	if e.typed == 0 {
		return e.plain(custom.UnstructuredContent(), 1, 1)
	}
	v := reflect.ValueOf(obj)
	content, err := value.TypeReflectEntryOf(v.Type()).ToUnstructured(v)
	if err != nil {
		return e.errorCell("failed to convert to unstructured: " + err.Error())
	}
	return e.plain(content, 1, 1)
}
