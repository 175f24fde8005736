// Package redact is the one way to a report. It searches all texts of a value for secrets, except in the fields that
// are tagged `redact:"public"`. So a new field is safe unless someone declares it public.
package redact

import (
	"cmp"
	"fmt"
	"reflect"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// Safe is a value without secrets. Only Hide can put a value into it.
type Safe[T any] struct{ value T }

// Value returns the value.
func (s Safe[T]) Value() T { return s.value }

// Hide returns a copy of a value without the credentials of URLs, and without the known secrets, which may be nil.
//
// It leaves the types that are defined as string, which are enumerations, and the fields that JSON leaves out.
func Hide[T any](value T, known *secrets.Values) Safe[T] {
	hider{cmp.Or(known, &secrets.Values{})}.visit(reflect.ValueOf(&value).Elem())
	return Safe[T]{value}
}

type hider struct{ known *secrets.Values }

// visit changes a value in place, but copies whatever it points to.
func (h hider) visit(v reflect.Value) {
	switch kind := v.Kind(); {
	case v.Type() == reflect.TypeFor[string]():
		v.SetString(h.known.Redact(v.String()))
	case kind == reflect.Struct:
		h.visitFields(v)
	case v.IsZero():
	case kind == reflect.Interface:
		v.Set(h.copyOf(v.Elem()))
	case kind == reflect.Pointer:
		v.Set(h.copyOf(v.Elem()).Addr())
	case kind == reflect.Slice:
		elements := reflect.MakeSlice(v.Type(), v.Len(), v.Len())
		reflect.Copy(elements, v)
		for i := range elements.Len() {
			h.visit(elements.Index(i))
		}
		v.Set(elements)
	case kind == reflect.Map:
		entries := reflect.MakeMap(v.Type())
		for key, inner := range v.Seq2() {
			// Several keys may collapse into one, whose value must not depend on their order.
			if v.Type() == reflect.TypeFor[map[string]any]() && h.known.HasKey(key.String()) {
				entries.SetMapIndex(h.copyOf(key), reflect.ValueOf(secrets.Hidden))
			} else {
				entries.SetMapIndex(key, h.copyOf(inner))
			}
		}
		v.Set(entries)
	}
}

func (h hider) copyOf(v reflect.Value) reflect.Value {
	own := reflect.New(v.Type()).Elem()
	own.Set(v)
	h.visit(own)
	return own
}

func (h hider) visitFields(v reflect.Value) {
	for field, value := range v.Fields() {
		isEmbedded := field.Anonymous && value.Kind() == reflect.Struct
		if !field.IsExported() && !isEmbedded || field.Tag.Get("redact") == "public" || field.Tag.Get("json") == "-" {
			continue
		}
		if value.Kind() == reflect.Interface && h.isSecretNumber(value.Interface()) {
			value.Set(reflect.ValueOf(secrets.Hidden))
		} else {
			h.visit(value)
		}
	}
}

// isSecretNumber is for a field that can have any value. A PIN is a number once YAML has read it.
func (h hider) isSecretNumber(value any) bool {
	switch value.(type) {
	case int64, float64:
		return !h.known.IsPublic(fmt.Sprint(value))
	}
	return false
}
