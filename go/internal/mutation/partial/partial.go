// Package partial cuts an object down to the fields that a patch names. Upstream's libraries can then apply any patch, or
// produce its error, without serializing the whole object.
package partial

import (
	"reflect"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/structured-merge-diff/v6/value"

	"github.com/celgate/celgate/go/internal/mutation/jsonpatch"
	"github.com/celgate/celgate/go/internal/mutation/roundtrip"
)

// Selection is a tree of JSON field names. A field with a nil Selection is selected as a whole.
//
// Only structs are cut. Lists, maps and pointers are kept whole, as is each top-level field of a custom resource.
type Selection map[string]Selection

// OfConfiguration selects the fields of an apply configuration.
func OfConfiguration(configuration map[string]any) Selection {
	s := make(Selection, len(configuration))
	for name, member := range configuration {
		s[name] = nil
		if members, ok := member.(map[string]any); ok {
			s[name] = OfConfiguration(members)
		}
	}
	return s
}

// maxDepth is more than the nesting of structs in any kind. Selecting a field as a whole is always correct.
const maxDepth = 16

// AddPointer selects the target of a JSON pointer. It reports false for the whole object, and for its kind and apiVersion,
// which determine its type.
func (s Selection) AddPointer(pointer string) bool {
	// Like json-patch, ignore anything before the first slash.
	tokens := strings.SplitN(pointer, "/", maxDepth+2)[1:]
	if len(tokens) == 0 || roundtrip.IsTypeField(tokens[0]) {
		return false
	}
	tokens = tokens[:min(len(tokens), maxDepth)]
	for i, token := range tokens {
		name := jsonpatch.Unescape(token)
		inner, known := s[name]
		switch {
		case i == len(tokens)-1, known && inner == nil:
			s[name] = nil
			return true
		case !known:
			s[name] = Selection{}
		}
		s = s[name]
	}
	return true
}

// Extract returns an object of the same kind that has only the selected fields. It shares them with the given object, which
// package roundtrip must support.
func (s Selection) Extract(object runtime.Object) runtime.Object {
	var part runtime.Object = &unstructured.Unstructured{Object: map[string]any{}}
	if _, custom := object.(*unstructured.Unstructured); !custom {
		part = reflect.New(reflect.TypeOf(object).Elem()).Interface().(runtime.Object)
	}
	Selection{"apiVersion": nil, "kind": nil}.Copy(part, object)
	s.Copy(part, object)
	return part
}

// Copy sets the selected fields of an object to those of another one of the same type.
func (s Selection) Copy(to, from runtime.Object) {
	custom, ok := to.(*unstructured.Unstructured)
	if !ok {
		s.copyFields(reflect.ValueOf(to).Elem(), reflect.ValueOf(from).Elem())
		return
	}
	for name := range s {
		if member, present := from.(*unstructured.Unstructured).Object[name]; present {
			custom.Object[name] = member
		} else {
			delete(custom.Object, name)
		}
	}
}

func (s Selection) copyFields(to, from reflect.Value) {
	fields := value.TypeReflectEntryOf(to.Type()).Fields()
	for name, inner := range s {
		field, known := fields[name]
		if !known {
			continue
		}
		target, source := field.GetFrom(to), field.GetFrom(from)
		// A struct that JSON omits when it is zero must not vanish with the fields that are not selected.
		if inner != nil && target.Kind() == reflect.Struct && !roundtrip.HasOwnJSON(target.Type()) && !field.CanOmit(reflect.Zero(target.Type())) {
			inner.copyFields(target, source)
		} else {
			target.Set(source)
		}
	}
}
