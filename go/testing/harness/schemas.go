package harness

import (
	"encoding/json"
	"errors"
	"maps"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/openapi"
	"k8s.io/kube-openapi/pkg/spec3"
	"k8s.io/kube-openapi/pkg/validation/spec"
)

// Schemas are those of the kinds in one group version, as an API server publishes them.
type Schemas struct {
	// Definitions are by the names that references have.
	Definitions map[string]*spec.Schema
	text        []byte
	converter   managedfields.TypeConverter
}

// AllSchemas returns the schemas of all built-in kinds and of Widgets.
var AllSchemas = sync.OnceValue(func() map[schema.GroupVersion]*Schemas {
	definitions := builtinDefinitions()
	for _, version := range []string{"v1", "v2"} {
		definitions[schema.GroupVersion{Group: "example.com", Version: version}] = widgetDefinitions(definitions[schema.GroupVersion{Version: "v1"}], version)
	}
	all := map[schema.GroupVersion]*Schemas{}
	for version := range definitions {
		var err error
		if all[version], err = newSchemas(definitions[version]); err != nil {
			panic(err) // the definitions do not depend on any input
		}
	}
	return all
})

func newSchemas(definitions map[string]jsonSchema) (*Schemas, error) {
	text, err := json.Marshal(map[string]any{"openapi": "3.0.0", "components": map[string]any{"schemas": definitions}})
	if err != nil {
		return nil, err
	}
	var parsed spec3.OpenAPI
	if err := json.Unmarshal(text, &parsed); err != nil {
		return nil, err
	}
	converter, err := managedfields.NewTypeConverter(parsed.Components.Schemas, false)
	return &Schemas{Definitions: parsed.Components.Schemas, text: text, converter: converter}, err
}

// widgetDefinitions returns the schemas of a version of Widgets. It takes the schema of metadata from core kinds.
func widgetDefinitions(core map[string]jsonSchema, version string) map[string]jsonSchema {
	definitions := maps.Clone(core)
	maps.DeleteFunc(definitions, func(name string, _ jsonSchema) bool { return !strings.HasPrefix(name, "io.k8s.apimachinery.") })
	var widget jsonSchema
	if err := json.Unmarshal([]byte(strings.ReplaceAll(widgetSchema, "VERSION", version)), &widget); err != nil {
		panic(err) // the text is a constant
	}
	definitions["com.example."+version+"."+WidgetKind] = widget
	return definitions
}

// widgetSchema has each kind of list and map, and fields without a type.
const widgetSchema = `{
	"type": "object",
	"x-kubernetes-group-version-kind": [{"group": "example.com", "version": "VERSION", "kind": "Widget"}],
	"properties": {
		"apiVersion": {"type": "string"},
		"kind": {"type": "string"},
		"metadata": {"allOf": [{"$ref": "#/components/schemas/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta"}]},
		"spec": {"type": "object", "properties": {
			"replicas": {"type": "integer"},
			"ratio": {"type": "number"},
			"paused": {"type": "boolean"},
			"convertedTo": {"type": "string"},
			"port": {"x-kubernetes-int-or-string": true},
			"containers": {"type": "array", "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["name"], "items": {"type": "object",
			"required": ["name"], "properties": {
				"name": {"type": "string"},
				"image": {"type": "string"},
				"args": {"type": "array", "items": {"type": "string"}, "x-kubernetes-list-type": "atomic"},
				"resources": {"type": "object", "properties": {"limits": {"type": "object", "additionalProperties": {"x-kubernetes-int-or-string": true}}}}
			}}},
			"ports": {"type": "array", "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["port", "protocol"], "items": {"type": "object",
			"required": ["port", "protocol"], "properties": {
				"port": {"type": "integer"},
				"protocol": {"type": "string"},
				"name": {"type": "string"}
			}}},
			"tags": {"type": "array", "x-kubernetes-list-type": "set", "items": {"type": "string"}},
			"steps": {"type": "array", "items": {"type": "object", "properties": {"name": {"type": "string"}, "count": {"type": "integer"}}}},
			"extra": {"type": "object", "additionalProperties": {"type": "string"}},
			"selector": {"type": "object", "x-kubernetes-map-type": "atomic", "additionalProperties": {"type": "string"}},
			"nullable": {"type": "string", "nullable": true},
			"anything": {"type": "object", "x-kubernetes-preserve-unknown-fields": true}
		}},
		"status": {"type": "object", "properties": {"phase": {"type": "string"}}}
	}
}`

// schemaDiscovery publishes all schemas.
type schemaDiscovery struct{ discovery.DiscoveryInterfaces }

// OpenAPIV3 implements discovery.OpenAPIV3SchemaInterface.
func (schemaDiscovery) OpenAPIV3() openapi.Client { return schemaClient{} }

type schemaClient struct{}

// Paths implements openapi.Client.
func (schemaClient) Paths() (map[string]openapi.GroupVersion, error) {
	paths := map[string]openapi.GroupVersion{}
	for version, schemas := range AllSchemas() {
		path := "apis/" + version.String()
		if version.Group == "" {
			path = "api/" + version.Version
		}
		paths[path] = publishedSchemas{path, schemas.text}
	}
	return paths, nil
}

type publishedSchemas struct {
	path string
	text []byte
}

// Schema implements openapi.GroupVersion.
func (p publishedSchemas) Schema(contentType string) ([]byte, error) {
	if contentType != "application/json" {
		return nil, errors.New("schemas are JSON")
	}
	return p.text, nil
}

// ServerRelativeURL implements openapi.GroupVersion.
func (p publishedSchemas) ServerRelativeURL() string { return p.path }
