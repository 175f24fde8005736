package validating

import (
	"strings"
	"testing"

	"k8s.io/kube-openapi/pkg/validation/spec"

	"github.com/celgate/celgate/go/internal/bounded/boundedtest"
)

func TestWrittenSchemasHaveNoCliff(t *testing.T) {
	const capacity = 50
	// Braces in a text count like properties, and take less time to encode.
	description := strings.Repeat("{", maxSchemaBytes/capacity/propertyBytes)
	var written writtenSchemas
	var schemas [2 * capacity]spec.Schema
	var texts [2 * capacity]*byte
	boundedtest.CheckNoCliff(t, capacity, func(key int) bool {
		schemas[key].Description = description
		text, err := written.json(&schemas[key])
		if err != nil {
			t.Fatal(err)
		}
		before := texts[key]
		texts[key] = &text[0]
		return texts[key] == before
	})
}
