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
func unshare(v reflect.Value) bool { return layoutOf(v.Type()).unshare(v) }

func (l *layout) unshare(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map, reflect.Interface:
		if v.IsNil() {
			return true
		}
	}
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
		return l.elem().unshare(c.Elem())
	case reflect.Slice:
		return unshareList(v, l.elem())
	case reflect.Map:
		return unshareMap(v, l.elem())
	}
	for _, f := range l.fields {
		if !f.unshare(v.Field(f.index)) {
			return false
		}
	}
	return true
}

func unshareList(v reflect.Value, elem *layout) bool {
	c := reflect.MakeSlice(v.Type(), v.Len(), v.Len())
	reflect.Copy(c, v)
	v.Set(c)
	if elem.sharing == sharesNothing {
		return true
	}
	for i := range c.Len() {
		if !elem.unshare(c.Index(i)) {
			return false
		}
	}
	return true
}

func unshareMap(v reflect.Value, elem *layout) bool {
	c := reflect.MakeMapWithSize(v.Type(), v.Len())
	member := reflect.New(v.Type().Elem()).Elem()
	for i := v.MapRange(); i.Next(); {
		member.SetIterValue(i)
		if !elem.unshare(member) {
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
	fields []fieldLayout
	// elem returns the layout of what a pointer, slice or map refers to. It is lazy, because types can be recursive.
	elem func() *layout
}

type fieldLayout struct {
	index int
	*layout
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
		return &layout{sharing: sharesMembers, elem: sync.OnceValue(func() *layout { return layoutOf(t.Elem()) })}
	case reflect.Struct:
		l := &layout{}
		for i := range t.NumField() {
			f := t.Field(i)
			inner := layoutOf(f.Type)
			if inner.sharing == sharesNothing {
				continue
			}
			if !f.IsExported() {
				return &layout{sharing: sharesUnknown}
			}
			l.sharing = sharesMembers
			l.fields = append(l.fields, fieldLayout{i, inner})
		}
		return l
	case reflect.Array, reflect.Interface, reflect.Chan, reflect.Func, reflect.UnsafePointer:
		return &layout{sharing: sharesUnknown}
	}
	return &layout{}
}
