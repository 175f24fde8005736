package charts

import (
	"bytes"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"helm.sh/helm/v4/pkg/chart/common/util"
	chart "helm.sh/helm/v4/pkg/chart/v2"
	"k8s.io/utils/lru"
)

// schemas caches compiled schemas by their texts. Helm compiles one for each release, which can take longer than rendering.
var schemas = lru.New(8)

// Validate checks values against the schemas of a chart whose dependencies are processed. Helm decides unless they are valid.
func Validate(c *chart.Chart, values map[string]any) error {
	merged, err := util.CoalesceValues(c, values)
	if err != nil || isValid(c, merged) {
		return err
	}
	return util.ValidateAgainstSchema(c, merged)
}

// IsRemoteSchemaError reports whether Helm has refused a schema that refers to a URL. Helm has this error only as text.
func IsRemoteSchemaError(message string) bool {
	return strings.Contains(message, "external schema $ref")
}

// isValid mirrors Helm's ValidateAgainstSchema.
func isValid(c *chart.Chart, values map[string]any) bool {
	if c.Schema != nil {
		if schema, err := compileSchema(c.Schema); err != nil || schema.Validate(values) != nil {
			return false
		}
	}
	for _, subchart := range c.Dependencies() {
		if inner, isMap := values[subchart.Name()].(map[string]any); !isMap || !isValid(subchart, inner) {
			return false
		}
	}
	return true
}

func compileSchema(text []byte) (*jsonschema.Schema, error) {
	const address = "file:///values.schema.json"
	if cached, ok := schemas.Get(string(text)); ok {
		return cached.(*jsonschema.Schema), nil
	}
	document, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err != nil {
		return nil, err
	}
	compiler := jsonschema.NewCompiler()
	compiler.UseLoader(jsonschema.SchemeURLLoader{}) // the default reads files
	if err := compiler.AddResource(address, document); err != nil {
		return nil, err
	}
	schema, err := compiler.Compile(address)
	if err == nil {
		schemas.Add(string(text), schema)
	}
	return schema, err
}
