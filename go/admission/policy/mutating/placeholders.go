package mutating

import (
	"strings"

	"google.golang.org/protobuf/types/known/structpb"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// placeholderKey marks an object in an apply configuration that stands for a Go value that is not JSON (docs/reference/abi.md).
const placeholderKey = "$go"

// opaqueStruct stands for a Go struct of the request's object. Every way of printing it shows its name.
type opaqueStruct string

const opaqueStructName = "opaqueStruct"

// rejection returns upstream's error for an apply configuration with placeholders. It returns nil if the error is not certain,
// because it would print a struct.
func rejection(text string, o *object) error {
	parsed, ok := parseConfiguration(text)
	if !ok {
		return nil
	}
	// Upstream validates the configuration before it reads the object.
	empty := &unstructured.Unstructured{}
	empty.SetGroupVersionKind(o.VersionedObject.Object().GetObjectKind().GroupVersionKind())
	_, err := parsed.patch(o, empty)
	if err == nil || !strings.Contains(err.Error(), "failed to convert patch object") || strings.Contains(err.Error(), opaqueStructName) {
		return nil
	}
	return err
}

// goValue returns what upstream has for a leaf of the core's apply configuration.
func goValue(leaf any) any {
	switch leaf := leaf.(type) {
	case []any:
		return []any(nil)
	case map[string]any:
		switch leaf[placeholderKey] {
		case "null":
			return structpb.NullValue_NULL_VALUE
		case "struct":
			return opaqueStruct(opaqueStructName)
		}
	}
	return leaf
}

// mapLeaves copies a JSON value, with its scalars, empty lists and placeholders converted.
func mapLeaves(value any, convert func(any) any) any {
	switch value := value.(type) {
	case []any:
		if len(value) == 0 {
			break
		}
		copied := make([]any, len(value))
		for i, element := range value {
			copied[i] = mapLeaves(element, convert)
		}
		return copied
	case map[string]any:
		if value[placeholderKey] != nil {
			break
		}
		copied := make(map[string]any, len(value))
		for key, member := range value {
			copied[key] = mapLeaves(member, convert)
		}
		return copied
	}
	return convert(value)
}
