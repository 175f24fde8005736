package jsonpatch

import (
	"reflect"
	"sync"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// unshare copies all memory that a value refers to. It reports false for types that it does not know, among them those
// of raw JSON, whose text depends on the whole round trip.
func unshare(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map, reflect.Interface:
		if v.IsNil() {
			return true
		}
	}
	l := layoutOf(v.Type())
	switch l.sharing {
	case nothing:
		return true
	case unknown:
		return v.IsZero()
	case quantity:
		q := v.Addr().Interface().(*resource.Quantity)
		*q = q.DeepCopy()
		return true
	}
	switch v.Kind() {
	case reflect.Pointer:
		c := reflect.New(v.Type().Elem())
		c.Elem().Set(v.Elem())
		v.Set(c)
		return unshare(c.Elem())
	case reflect.Slice:
		return unshareList(v)
	case reflect.Map:
		return unshareMap(v)
	}
	for _, i := range l.fields {
		if !unshare(v.Field(i)) {
			return false
		}
	}
	return true
}

func unshareList(v reflect.Value) bool {
	c := reflect.MakeSlice(v.Type(), v.Len(), v.Len())
	reflect.Copy(c, v)
	v.Set(c)
	if layoutOf(v.Type().Elem()).sharing == nothing {
		return true
	}
	for i := range c.Len() {
		if !unshare(c.Index(i)) {
			return false
		}
	}
	return true
}

func unshareMap(v reflect.Value) bool {
	c := reflect.MakeMapWithSize(v.Type(), v.Len())
	member := reflect.New(v.Type().Elem()).Elem()
	for i := v.MapRange(); i.Next(); {
		member.SetIterValue(i)
		if !unshare(member) {
			return false
		}
		c.SetMapIndex(i.Key(), member)
	}
	v.Set(c)
	return true
}

// sharing says what a copy of a value shares with it.
type sharing uint8

const (
	nothing sharing = iota
	// members are what a pointer, slice, map or struct refers to.
	members
	quantity
	// unknown types convert themselves to JSON, or hide what they have.
	unknown
)

type layout struct {
	sharing sharing
	// fields of a struct that may share memory.
	fields []int
}

var (
	// layouts has *layout by reflect.Type.
	layouts sync.Map
	// knownLayouts are those of types that convert themselves to JSON.
	knownLayouts = map[reflect.Type]*layout{
		reflect.TypeFor[resource.Quantity]():  {sharing: quantity},
		reflect.TypeFor[metav1.Time]():        {},
		reflect.TypeFor[metav1.MicroTime]():   {},
		reflect.TypeFor[metav1.Duration]():    {},
		reflect.TypeFor[intstr.IntOrString](): {},
	}
)

func layoutOf(t reflect.Type) *layout {
	if known, ok := layouts.Load(t); ok {
		return known.(*layout)
	}
	l := newLayout(t)
	layouts.Store(t, l)
	return l
}

func newLayout(t reflect.Type) *layout {
	if known, ok := knownLayouts[t]; ok {
		return known
	}
	// A pointer's conversion is its element's.
	if t.Kind() != reflect.Pointer && convertsItself(t) {
		return &layout{sharing: unknown}
	}
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map:
		return &layout{sharing: members}
	case reflect.Struct:
		l := &layout{}
		for i := range t.NumField() {
			f := t.Field(i)
			if layoutOf(f.Type).sharing == nothing {
				continue
			}
			if !f.IsExported() {
				return &layout{sharing: unknown}
			}
			l.sharing, l.fields = members, append(l.fields, i)
		}
		return l
	case reflect.Array, reflect.Interface, reflect.Chan, reflect.Func, reflect.UnsafePointer:
		return &layout{sharing: unknown}
	}
	return &layout{}
}
