package objectdiff

import (
	"fmt"
	"maps"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
)

// Of returns the changes that turn one object into another of the same version. It omits what the server would add
// anyway, such as the defaults of a new container.
func Of(before, after runtime.Object, o admission.ObjectInterfaces) ([]Change, error) {
	old, err := content(before)
	if err != nil {
		return nil, fmt.Errorf("converting the original object: %w", err)
	}
	changed, err := content(after)
	if err != nil {
		return nil, fmt.Errorf("converting the changed object: %w", err)
	}
	found := Compare(old, changed)
	if !slices.ContainsFunc(found, func(c Change) bool { return c.Op == Add }) {
		return found, nil
	}
	d := &defaults{object: changed, example: after, defaulter: o.GetObjectDefaulter()}
	if d.whole, err = d.complete(); err != nil {
		return nil, fmt.Errorf("applying defaults: %w", err)
	}
	for _, change := range found {
		if change.Op == Add {
			d.removeAt(change.Path)
		}
	}
	return Compare(old, changed), nil
}

// content returns an unstructured copy of an object.
func content(object runtime.Object) (map[string]any, error) {
	if custom, ok := object.(*unstructured.Unstructured); ok {
		return runtime.DeepCopyJSON(custom.Object), nil
	}
	return runtime.DefaultUnstructuredConverter.ToUnstructured(object)
}

// defaults removes the fields from an object that defaulting would restore.
type defaults struct {
	object    map[string]any
	example   runtime.Object
	defaulter runtime.ObjectDefaulter
	// whole is the object with its defaults.
	whole map[string]any
}

// complete returns the object with its defaults.
func (d *defaults) complete() (map[string]any, error) {
	copied := runtime.DeepCopyJSON(d.object)
	if _, custom := d.example.(*unstructured.Unstructured); custom {
		object := &unstructured.Unstructured{Object: copied}
		d.defaulter.Default(object)
		return object.Object, nil
	}
	object := reflect.New(reflect.TypeOf(d.example).Elem()).Interface().(runtime.Object)
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(copied, object); err != nil {
		return nil, err
	}
	d.defaulter.Default(object)
	return content(object)
}

// removeAt removes the defaults in the value at a path.
func (d *defaults) removeAt(path []any) {
	var value any = d.object
	for _, step := range path[:len(path)-1] {
		switch at := step.(type) {
		case string:
			value = value.(map[string]any)[at]
		case int:
			value = value.([]any)[at]
		}
	}
	switch at := path[len(path)-1].(type) {
	case string:
		d.removeField(value.(map[string]any), at)
	case int:
		d.removeIn(value.([]any)[at])
	}
}

// removeField removes a field if it is a default, and otherwise the defaults in it.
func (d *defaults) removeField(fields map[string]any, name string) {
	value := fields[name]
	delete(fields, name)
	if object, err := d.complete(); err == nil && reflect.DeepEqual(object, d.whole) {
		return
	}
	fields[name] = value
	d.removeIn(value)
}

func (d *defaults) removeIn(value any) {
	switch value := value.(type) {
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(value)) {
			d.removeField(value, name)
		}
	case []any:
		for _, element := range value {
			d.removeIn(element)
		}
	}
}
