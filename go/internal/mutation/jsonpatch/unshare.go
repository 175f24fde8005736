package jsonpatch

import (
	"reflect"
	"sync"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// unshare deep-copies all memory that a value refers to, in place. It reports false for unsupported types, including raw JSON,
// whose text depends on the whole round trip.
func unshare(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map, reflect.Interface:
		if v.IsNil() {
			return true
		}
	}
	l := layoutOf(v.Type())
	switch l.sharing {
	case sharesNothing:
		return true
	case sharesUnknown:
		return v.IsZero()
	case sharesQuantity:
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
	if layoutOf(v.Type().Elem()).sharing == sharesNothing {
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

// sharing describes what a shallow copy of a value shares with the original.
type sharing uint8

const (
	sharesNothing sharing = iota
	// sharesMembers is for pointers, slices, maps and structs, which share what they refer to.
	sharesMembers
	sharesQuantity
	// sharesUnknown is for types with a custom JSON encoding or with contents that cannot be inspected.
	sharesUnknown
)

type layout struct {
	sharing sharing
	// fields of a struct that may share memory.
	fields []int
}

var (
	// layouts caches a *layout per reflect.Type.
	layouts sync.Map
	// knownLayouts are the layouts of the supported types with a custom JSON encoding.
	knownLayouts = map[reflect.Type]*layout{
		reflect.TypeFor[resource.Quantity]():  {sharing: sharesQuantity},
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
	// A pointer is encoded like its element.
	if t.Kind() != reflect.Pointer && hasCustomJSON(t) {
		return &layout{sharing: sharesUnknown}
	}
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map:
		return &layout{sharing: sharesMembers}
	case reflect.Struct:
		l := &layout{}
		for i := range t.NumField() {
			f := t.Field(i)
			if layoutOf(f.Type).sharing == sharesNothing {
				continue
			}
			if !f.IsExported() {
				return &layout{sharing: sharesUnknown}
			}
			l.sharing, l.fields = sharesMembers, append(l.fields, i)
		}
		return l
	case reflect.Array, reflect.Interface, reflect.Chan, reflect.Func, reflect.UnsafePointer:
		return &layout{sharing: sharesUnknown}
	}
	return &layout{}
}
