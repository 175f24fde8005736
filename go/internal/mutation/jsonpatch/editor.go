package jsonpatch

import (
	"maps"
	"reflect"
	"slices"
)

// editor modifies an object copy-on-write: everything on the path to a changed value is copied first.
type editor struct {
	// root is the original struct, or its copy once copied is set.
	root   reflect.Value
	copied bool
	// owned holds the addresses of the most recent copies. Older ones would be copied again.
	owned  [8]uintptr
	copies int
}

// write applies an operation whose target is known to exist.
func (e *editor) write(o *operation) {
	if !e.copied {
		c := reflect.New(e.root.Type()).Elem()
		c.Set(e.root)
		e.root, e.copied = c, true
	}
	v := e.root
	for i := range o.steps[:len(o.steps)-1] {
		s := &o.steps[i]
		if s.kind == inStruct {
			v, _ = s.field.of(v)
		} else {
			e.ownList(v)
			v = v.Index(s.index)
		}
		if v.Kind() == reflect.Pointer {
			e.ownPointer(v)
			v = v.Elem()
		}
	}
	switch s := o.last(); s.kind {
	case inStruct:
		member, _ := s.field.of(v)
		if o.action == remove {
			member.SetZero()
		} else {
			member.Set(o.newValue())
		}
	case inMap:
		e.writeEntry(v, s, o)
	case inList:
		e.writeElement(v, s, o)
	}
}

func (e *editor) writeEntry(v reflect.Value, s *step, o *operation) {
	if labels, ok := v.Addr().Interface().(*map[string]string); ok {
		if !e.owns(v) {
			*labels = maps.Clone(*labels)
			e.own(v)
		}
		if o.action == remove {
			delete(*labels, s.name)
		} else {
			(*labels)[s.name] = o.template.String()
		}
		return
	}
	if !e.owns(v) {
		c := reflect.MakeMapWithSize(v.Type(), v.Len()+1)
		for i := v.MapRange(); i.Next(); {
			c.SetMapIndex(i.Key(), i.Value())
		}
		v.Set(c)
		e.own(v)
	}
	if o.action == remove {
		v.SetMapIndex(s.key, reflect.Value{})
	} else {
		v.SetMapIndex(s.key, o.newValue())
	}
}

func (e *editor) writeElement(v reflect.Value, s *step, o *operation) {
	if o.action == replace {
		e.ownList(v)
		v.Index(s.index).Set(o.newValue())
		return
	}
	n, at := v.Len(), s.index
	if at == atEnd {
		at = n
	}
	var c reflect.Value
	if o.action == add {
		c = reflect.MakeSlice(v.Type(), n+1, n+1)
		reflect.Copy(c, v.Slice(0, at))
		c.Index(at).Set(o.newValue())
		reflect.Copy(c.Slice(at+1, n+1), v.Slice(at, n))
	} else {
		c = reflect.MakeSlice(v.Type(), n-1, n-1)
		reflect.Copy(c, v.Slice(0, at))
		reflect.Copy(c.Slice(at, n-1), v.Slice(at+1, n))
	}
	v.Set(c)
	e.own(v)
}

func (e *editor) ownList(v reflect.Value) {
	if e.owns(v) {
		return
	}
	c := reflect.MakeSlice(v.Type(), v.Len(), v.Len())
	reflect.Copy(c, v)
	v.Set(c)
	e.own(v)
}

func (e *editor) ownPointer(v reflect.Value) {
	if e.owns(v) {
		return
	}
	c := reflect.New(v.Type().Elem())
	c.Elem().Set(v.Elem())
	v.Set(c)
	e.own(v)
}

func (e *editor) owns(v reflect.Value) bool { return slices.Contains(e.owned[:], v.Pointer()) }

func (e *editor) own(v reflect.Value) {
	e.owned[e.copies%len(e.owned)] = v.Pointer()
	e.copies++
}
