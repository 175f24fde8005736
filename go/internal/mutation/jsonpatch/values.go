package jsonpatch

import (
	"encoding/json"
	"reflect"

	kjson "sigs.k8s.io/json"
)

// decode decodes the operation's value into the type of its target, as strictly as upstream decodes the whole object.
func (o *operation) decode() bool {
	if o.action != add && o.action != replace {
		return true
	}
	s := o.last()
	if text, ok := o.value.(string); ok && s.typ.Kind() == reflect.String && !s.hasCustomJSON {
		o.template, o.scalar = reflect.ValueOf(text).Convert(s.typ), true
		return true
	}
	data, err := json.Marshal(o.value)
	if err != nil {
		return false
	}
	v := reflect.New(s.typ)
	if strict, err := kjson.UnmarshalStrict(data, v.Interface()); err != nil || len(strict) > 0 {
		return false
	}
	o.template = v.Elem()
	switch s.typ.Kind() {
	case reflect.Bool, reflect.Int, reflect.Int32, reflect.Int64, reflect.String:
		o.scalar = true
		return true
	}
	o.layout = layoutOf(s.typ)
	return o.layout.unshare(o.template)
}

// newValue returns a value that shares no memory with any other object.
func (o *operation) newValue() reflect.Value {
	if o.scalar {
		return o.template
	}
	v := reflect.New(o.template.Type()).Elem()
	v.Set(o.template)
	o.layout.unshare(v)
	return v
}
