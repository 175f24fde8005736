package jsonpatch

import (
	"reflect"
	"strconv"
)

type stepKind uint8

const (
	inStruct stepKind = iota
	inMap
	inList
)

// atEnd is the index of "-".
const atEnd = -1

// step leads from a struct, map or slice to one of its members.
type step struct {
	kind stepKind
	// exists is set if an earlier operation traversed this member, so that it exists even if it is empty now.
	exists bool
	// hasCustomJSON caches hasCustomJSON(typ).
	hasCustomJSON bool
	// typ is the member's type.
	typ   reflect.Type
	field *field
	name  string
	key   reflect.Value
	index int
	// appended is how many elements earlier operations may have appended to the list.
	appended int
}

// resolve resolves the operation's path against a struct type. Maps are supported only in the last step.
func (o *operation) resolve(t reflect.Type) bool {
	o.steps = make([]step, len(o.tokens))
	for i, token := range o.tokens {
		if i > 0 && t.Kind() == reflect.Pointer {
			t = t.Elem()
		}
		if hasCustomJSON(t) {
			return false
		}
		last := i == len(o.tokens)-1
		s := &o.steps[i]
		switch t.Kind() {
		case reflect.Struct:
			if s.field = fieldsOf(t)[token]; s.field == nil {
				return false
			}
			s.typ = s.field.typ
		case reflect.Map:
			if !last || t.Key().Kind() != reflect.String || hasCustomJSON(t.Key()) {
				return false
			}
			s.kind, s.typ, s.name, s.key = inMap, t.Elem(), token, reflect.ValueOf(token).Convert(t.Key())
		case reflect.Slice:
			if t.Elem().Kind() == reflect.Uint8 {
				return false
			}
			s.kind, s.typ = inList, t.Elem()
			if token == "-" {
				if !last || o.action != add {
					return false
				}
				s.index = atEnd
				break
			}
			var err error
			if s.index, err = strconv.Atoi(token); err != nil || s.index < 0 {
				return false
			}
		default:
			return false
		}
		t = s.typ
	}
	s := o.last()
	s.hasCustomJSON = hasCustomJSON(s.typ)
	return true
}

func (o *operation) last() *step { return &o.steps[len(o.steps)-1] }

// find returns the struct, map or slice that holds the operation's target.
func (o *operation) find(v reflect.Value) (reflect.Value, bool) {
	for i := range o.steps[:len(o.steps)-1] {
		s := &o.steps[i]
		if s.kind == inStruct {
			var present bool
			if v, present = s.field.of(v); !present && !s.exists {
				return v, false
			}
		} else {
			if s.index >= v.Len()-s.appended {
				return v, false
			}
			v = v.Index(s.index)
		}
		// A nil is null in JSON, which has no members.
		switch v.Kind() {
		case reflect.Pointer:
			if v.IsNil() {
				return v, false
			}
			v = v.Elem()
		case reflect.Map, reflect.Slice:
			if v.IsNil() {
				return v, false
			}
		}
	}
	return v, true
}
