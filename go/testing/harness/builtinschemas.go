package harness

import (
	"reflect"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	runtimeschema "k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/client-go/applyconfigurations"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/structured-merge-diff/v6/schema"
)

// jsonSchema is an OpenAPI v3 schema.
type jsonSchema = map[string]any

// builtinDefinitions returns the OpenAPI definitions of all kinds of client-go, by group version and name. Only
// k8s.io/kubernetes has the published ones, so they are rebuilt from the Go types and from client-go's schema for merging.
func builtinDefinitions() map[runtimeschema.GroupVersion]map[string]jsonSchema {
	converter := applyconfigurations.NewTypeConverter(clientgoscheme.Scheme)
	all := map[runtimeschema.GroupVersion]map[string]jsonSchema{}
	for kind, typ := range clientgoscheme.Scheme.AllKnownTypes() {
		bare := &unstructured.Unstructured{}
		bare.SetGroupVersionKind(kind)
		typed, err := converter.ObjectToTyped(bare)
		if _, hasMetadata := typ.FieldByName("ObjectMeta"); err != nil || !hasMetadata {
			continue
		}
		version := kind.GroupVersion()
		if all[version] == nil {
			all[version] = map[string]jsonSchema{}
		}
		definer{typed.Schema(), all[version]}.of(typ, typed.TypeRef())
		all[version][*typed.TypeRef().NamedType]["x-kubernetes-group-version-kind"] = []any{
			jsonSchema{"group": kind.Group, "version": kind.Version, "kind": kind.Kind},
		}
	}
	return all
}

// leafSchemas are those of the types with their own JSON form.
var leafSchemas = map[reflect.Type]jsonSchema{
	reflect.TypeFor[resource.Quantity]():    {"oneOf": []any{jsonSchema{"type": "string"}, jsonSchema{"type": "number"}}},
	reflect.TypeFor[intstr.IntOrString]():   {"format": "int-or-string", "oneOf": []any{jsonSchema{"type": "integer"}, jsonSchema{"type": "string"}}},
	reflect.TypeFor[metav1.Time]():          {"type": "string", "format": "date-time"},
	reflect.TypeFor[metav1.MicroTime]():     {"type": "string", "format": "date-time"},
	reflect.TypeFor[metav1.Duration]():      {"type": "string", "format": "duration"},
	reflect.TypeFor[metav1.FieldsV1]():      {"type": "object"},
	reflect.TypeFor[runtime.RawExtension](): {"type": "object"},
}

// definer adds the definitions of the structs that it meets.
type definer struct {
	merging     *schema.Schema
	definitions map[string]jsonSchema
}

func (d definer) of(t reflect.Type, ref schema.TypeRef) jsonSchema {
	atom, _ := d.merging.Resolve(ref)
	var s jsonSchema
	switch kind := t.Kind(); {
	case kind == reflect.Pointer:
		return d.of(t.Elem(), ref)
	case kind == reflect.Struct:
		name := d.define(t, ref)
		s = jsonSchema{"allOf": []any{jsonSchema{"$ref": "#/components/schemas/" + name}}}
	case kind == reflect.Map:
		s = jsonSchema{"type": "object", "additionalProperties": d.of(t.Elem(), atom.Map.ElementType)}
	case kind == reflect.Slice && t.Elem().Kind() == reflect.Uint8:
		return jsonSchema{"type": "string", "format": "byte"}
	case kind == reflect.Slice:
		return d.ofList(t, atom.List)
	case kind == reflect.String:
		return jsonSchema{"type": "string"}
	case kind == reflect.Bool:
		return jsonSchema{"type": "boolean"}
	default:
		return jsonSchema{"type": "integer"}
	}
	if atom.Map != nil && atom.Map.ElementRelationship == schema.Atomic && leafSchemas[t] == nil {
		s["x-kubernetes-map-type"] = "atomic"
	}
	return s
}

func (d definer) ofList(t reflect.Type, list *schema.List) jsonSchema {
	s := jsonSchema{"type": "array", "items": d.of(t.Elem(), list.ElementType), "x-kubernetes-list-type": "atomic"}
	if len(list.Keys) > 0 {
		s["x-kubernetes-list-type"], s["x-kubernetes-list-map-keys"] = "map", list.Keys
	} else if list.ElementRelationship == schema.Associative {
		s["x-kubernetes-list-type"] = "set"
	}
	return s
}

// define returns the name of a struct's definition.
func (d definer) define(t reflect.Type, ref schema.TypeRef) string {
	name := *ref.NamedType
	if leaf := leafSchemas[t]; leaf != nil {
		d.definitions[name] = leaf
	} else if d.definitions[name] == nil {
		d.definitions[name] = jsonSchema{"type": "object", "properties": jsonSchema{}, "required": []string{}}
		atom, _ := d.merging.Resolve(ref)
		d.addFields(d.definitions[name], t, atom.Map)
	}
	return name
}

func (d definer) addFields(definition jsonSchema, t reflect.Type, fields *schema.Map) {
	for f := range t.Fields() {
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		if f.Anonymous && name == "" {
			d.addFields(definition, f.Type, fields)
		}
		declared, ok := fields.FindField(name)
		if !ok {
			continue
		}
		property := d.of(f.Type, declared.Type)
		switch declared.Default.(type) {
		case string, int, bool:
			property["default"] = declared.Default
		}
		definition["properties"].(jsonSchema)[name] = property
		if !strings.Contains(options, "omit") {
			definition["required"] = append(definition["required"].([]string), name)
		}
	}
}
