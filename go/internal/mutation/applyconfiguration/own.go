package applyconfiguration

import (
	"reflect"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
)

// ApplyTo is Apply for an object that belongs to the caller, with all memory that it refers to. It changes this object, and
// copies less.
func (c *Change) ApplyTo(object runtime.Object) (changed, fits bool) {
	if custom, ok := object.(*unstructured.Unstructured); ok {
		result, changed, fits := c.Apply(custom)
		if changed {
			custom.Object = result.(*unstructured.Unstructured).Object
		}
		return changed, fits
	}
	if !c.isFor(object) {
		return false, false
	}
	v := reflect.ValueOf(object).Elem()
	switch c.root.effect(v) {
	case unfit:
		return false, false
	case none:
		return false, true
	}
	applyOwn(c.root, v)
	return true, true
}

// ownChange is a change that copies less if the value and all memory that it refers to belong to the caller.
type ownChange interface{ applyOwn(v reflect.Value) }

func applyOwn(c change, v reflect.Value) {
	if own, ok := c.(ownChange); ok {
		own.applyOwn(v)
		return
	}
	c.apply(v)
}

func (c structChange) applyOwn(v reflect.Value) {
	for i := range c {
		applyOwn(c[i].change, v.FieldByIndex(c[i].index))
	}
}

func (c labelsChange) applyOwn(v reflect.Value) {
	labels := v.Interface().(map[string]string)
	if labels == nil {
		c.apply(v)
		return
	}
	for i := range c {
		labels[c[i].key] = c[i].value
	}
}
