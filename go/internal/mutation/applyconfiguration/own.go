package applyconfiguration

import (
	"reflect"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
)

// ApplyTo is like Apply but modifies the object in place, which copies less. The caller must own the object and all memory
// reachable from it.
func (c *Change) ApplyTo(object runtime.Object) (changed, supported bool) {
	if custom, ok := object.(*unstructured.Unstructured); ok {
		result, changed, supported := c.Apply(custom)
		if changed {
			custom.Object = result.(*unstructured.Unstructured).Object
		}
		return changed, supported
	}
	if !c.isFor(object) {
		return false, false
	}
	v := reflect.ValueOf(object).Elem()
	switch c.root.effect(v) {
	case needsFallback:
		return false, false
	case noChange:
		return false, true
	}
	applyInPlace(c.root, v)
	return true, true
}

// inPlaceChange is a change that copies less if the caller owns the value and all memory reachable from it.
type inPlaceChange interface{ applyInPlace(v reflect.Value) }

func applyInPlace(c change, v reflect.Value) {
	if own, ok := c.(inPlaceChange); ok {
		own.applyInPlace(v)
		return
	}
	c.apply(v)
}

func (c structChange) applyInPlace(v reflect.Value) {
	for i := range c {
		applyInPlace(c[i].change, v.FieldByIndex(c[i].index))
	}
}

func (c labelsChange) applyInPlace(v reflect.Value) {
	labels := v.Interface().(map[string]string)
	if labels == nil {
		c.apply(v)
		return
	}
	for i := range c {
		labels[c[i].key] = c[i].value
	}
}
