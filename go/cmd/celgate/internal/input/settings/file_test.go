package settings

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"github.com/xeipuuv/gojsonschema"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
)

func readSchema(t *testing.T) []byte {
	text, err := os.ReadFile("../../../../../../docs/celgate.schema.json")
	if err != nil {
		t.Fatal(err)
	}
	return text
}

type schemaNode struct {
	Properties map[string]schemaNode
	Items      *schemaNode
}

func TestSchemaHasAllFields(t *testing.T) {
	var root schemaNode
	if err := json.Unmarshal(readSchema(t), &root); err != nil {
		t.Fatal(err)
	}
	var compare func(node schemaNode, goType reflect.Type)
	compare = func(node schemaNode, goType reflect.Type) {
		var names []string
		for field := range goType.Fields() {
			if name := field.Tag.Get("json"); name != "" && name != "-" {
				names = append(names, name)
				if items := node.Properties[name].Items; items != nil && items.Properties != nil {
					element := field.Type.Elem()
					if element.Kind() == reflect.Pointer {
						element = element.Elem()
					}
					compare(*items, element)
				}
			}
		}
		if slices.Sort(names); !slices.Equal(names, slices.Sorted(maps.Keys(node.Properties))) {
			t.Errorf("%s has %v, but the schema has %v", goType, names, slices.Sorted(maps.Keys(node.Properties)))
		}
	}
	compare(root, reflect.TypeFor[file]())
	if keys := slices.Sorted(slices.Values(KeysExcept())); !slices.Equal(keys, slices.Sorted(maps.Keys(root.Properties))) {
		t.Errorf("only these keys take effect: %v", keys)
	}
}

// format1 has every field of the first format. It must stay valid.
const format1 = `{kubernetes: "1.36", policies: [p], with: [w], snapshot: s, complete: true, namespace: shop, serverSide: true, forceConflicts: true,
pods: true, failOn: warn, skipUnknown: true, skipKinds: [Probe], exclude: [/e], loadRestrictor: none, variables: {A: a, B: 1, C: true},
charts: [{path: ., release: r, namespace: shop, values: [Chart.yaml]}], exceptions: [{reason: r, policy: p, kind: k, namespace: shop, name: web, path: p}]}`

func TestSchemaAgreesWithRead(t *testing.T) {
	for text, valid := range map[string]bool{
		format1: true, "strict: true": true, "variables: {A: 1.5}": true, "exceptions: [{cause: no-crd, reason: r}]": true, "kubernetes: 1.36": true,
		"pod: true": false, "pods: 1": false, "failOn: error": false, "variables: {A: null}": false, "variables: {a-b: c}": false, "charts: [{}]": false,
		"exceptions: [{cause: none, reason: r}]": false, "exceptions: [{cause: no-crd, policy: p, reason: r}]": false,
		"exceptions: [{name: '', reason: r}]": false,
		"exceptions: [{name: web}]":           false, "exceptions: [{reason: all}]": false, "exceptions: [{reason: ' ', name: web}]": false,
	} {
		dir := t.TempDir()
		for _, name := range []string{FileName, "Chart.yaml"} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := readFile(files.New(dir), &file{name: filepath.Join(dir, FileName), scope: dir}); (err == nil) != valid {
			t.Errorf("%s: Read gives %v", text, err)
		}
		value, err := yaml.YAMLToJSON([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		result, err := gojsonschema.Validate(gojsonschema.NewBytesLoader(readSchema(t)), gojsonschema.NewBytesLoader(value))
		if err != nil || result.Valid() != valid {
			t.Errorf("%s: the schema gives %v, %v", text, result, err)
		}
	}
}
