package lint

import (
	"encoding/json"
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// maxDepth limits the depth of samples for CRDs whose schema is as large as a pod's, or larger.
const maxDepth = 8

// schemasOf returns the schemas of the versions that are served.
func schemasOf(definition *apiextensionsv1.CustomResourceDefinition) map[schema.GroupVersionKind]*apiextensionsv1.JSONSchemaProps {
	schemas := map[schema.GroupVersionKind]*apiextensionsv1.JSONSchemaProps{}
	for _, version := range definition.Spec.Versions {
		if version.Served && version.Schema != nil && version.Schema.OpenAPIV3Schema != nil {
			kind := schema.GroupVersionKind{Group: definition.Spec.Group, Version: version.Name, Kind: definition.Spec.Names.Kind}
			schemas[kind] = version.Schema.OpenAPIV3Schema
		}
	}
	return schemas
}

// servedVersions returns the names of the versions that are served.
func servedVersions(definition *apiextensionsv1.CustomResourceDefinition) []string {
	var names []string
	for _, version := range definition.Spec.Versions {
		if version.Served {
			names = append(names, version.Name)
		}
	}
	return names
}

// isOtherName reports whether name is an alias of a CRD that rules do not accept, such as the singular.
func isOtherName(definition *apiextensionsv1.CustomResourceDefinition, name string) bool {
	names := definition.Spec.Names
	return name == names.Singular || name == strings.ToLower(names.Kind) || slices.Contains(names.ShortNames, name)
}

// sampleOf returns an object with all nested objects of a schema, and otherwise only the required fields. The nested
// objects are included because most CRDs do not even require spec, yet no policy expects it to be missing.
func sampleOf(kind schema.GroupVersionKind, props *apiextensionsv1.JSONSchemaProps) map[string]any {
	object, _ := valueOf(props, maxDepth).(map[string]any)
	if object == nil {
		object = map[string]any{}
	}
	object["apiVersion"] = kind.GroupVersion().String()
	object["kind"] = kind.Kind
	delete(object, "metadata")
	delete(object, "status")
	return object
}

// valueOf returns a value for a schema. It need not be valid: samples that the server rejects are skipped.
func valueOf(props *apiextensionsv1.JSONSchemaProps, depth int) any {
	if props.Default != nil {
		return decoded(props.Default.Raw)
	}
	if len(props.Enum) > 0 {
		return decoded(props.Enum[0].Raw)
	}
	switch props.Type {
	case "object":
		object := map[string]any{}
		for name, property := range props.Properties {
			isNested := property.Type == "object" && len(property.Properties) > 0
			if slices.Contains(props.Required, name) || depth > 0 && isNested {
				object[name] = valueOf(&property, depth-1)
			}
		}
		return object
	case "array":
		list := []any{}
		for props.MinItems != nil && int64(len(list)) < min(*props.MinItems, 10) && props.Items != nil && props.Items.Schema != nil {
			list = append(list, valueOf(props.Items.Schema, depth-1))
		}
		return list
	case "string":
		length := int64(1)
		if props.MinLength != nil {
			length = min(max(length, *props.MinLength), 1000)
		}
		return strings.Repeat("a", int(length))
	case "boolean":
		return false
	default:
		if props.Minimum != nil {
			return int64(*props.Minimum) + 1
		}
		return int64(1)
	}
}

func decoded(raw []byte) any {
	var value any
	if json.Unmarshal(raw, &value) != nil {
		return nil
	}
	return value
}
