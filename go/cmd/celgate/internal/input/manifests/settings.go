package manifests

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"

	yamlv3 "go.yaml.in/yaml/v3"
	kjson "sigs.k8s.io/json"
	"sigs.k8s.io/yaml"
)

// maxSettings is the size in bytes of the largest celgate.yaml or suite. They are parsed as a whole.
const maxSettings = 16 << 20

// DecodeSettings converts the text of one of celgate's own files to JSON. The text must be normalized.
func DecodeSettings(text []byte) (json.RawMessage, error) {
	if len(text) > maxSettings {
		return nil, fmt.Errorf("it is larger than %d MiB, which is the limit", maxSettings>>20)
	}
	value, wrong := toJSON(Place{Line: 1}, text, &AliasLimit{})
	if wrong != nil {
		return nil, fmt.Errorf("line %d: %w", wrong.Line, wrong.Err)
	}
	root, err := singleDocument(text)
	if err != nil {
		return nil, err
	}
	if err := checkUniqueKeys(root); err != nil {
		return nil, err
	}
	if !mergeFirst(root) {
		return value, nil
	}
	reordered, err := yamlv3.Marshal(root)
	if err != nil {
		return nil, fmt.Errorf("resolving merge keys: %w", err)
	}
	return yaml.YAMLToJSON(reordered)
}

// singleDocument fails if more follows the first YAML document, as the parser would ignore it.
func singleDocument(text []byte) (*yamlv3.Node, error) {
	decoder := yamlv3.NewDecoder(bytes.NewReader(text))
	first := &yamlv3.Node{}
	for document := first; ; document = (&yamlv3.Node{}) {
		switch err := decoder.Decode(document); {
		case errors.Is(err, io.EOF):
			return first, nil
		case err != nil:
			return nil, err
		case document != first && len(document.Content) > 0 && document.Content[0].Tag != "!!null":
			return nil, fmt.Errorf("line %d begins a second YAML document, but this file may have only one. Merge them, or move the second to another directory",
				document.Line)
		}
	}
}

// checkUniqueKeys fails if a mapping has a key twice. The parser's strict mode would also reject overriding a merged key.
func checkUniqueKeys(node *yamlv3.Node) error {
	seen := map[string]bool{}
	for i, child := range node.Content {
		if node.Kind == yamlv3.MappingNode && i%2 == 0 && child.Tag != "!!merge" {
			if seen[child.Value] {
				return fmt.Errorf("line %d: key %q already set in map", child.Line, child.Value)
			}
			seen[child.Value] = true
		}
		if err := checkUniqueKeys(child); err != nil {
			return err
		}
	}
	return nil
}

// mergeFirst moves merge keys (<<) to the front of their mappings, and reports whether it has moved any. Kubernetes' parser
// lets them override the keys before them, which YAML does not.
func mergeFirst(node *yamlv3.Node) (moved bool) {
	if node.Style&(yamlv3.FoldedStyle|yamlv3.LiteralStyle) != 0 {
		node.Style = yamlv3.DoubleQuotedStyle // the encoder does not keep all block scalars exactly
	}
	for i := 2; node.Kind == yamlv3.MappingNode && i < len(node.Content); i += 2 {
		if node.Content[i].Tag == "!!merge" {
			node.Content = slices.Concat(node.Content[i:i+2], node.Content[:i], node.Content[i+2:])
			moved = true
		}
	}
	for _, child := range node.Content {
		moved = mergeFirst(child) || moved
	}
	return moved
}

// DecodeStrict decodes strictly. For a type error, it names the field and the expected type.
func DecodeStrict(value []byte, into any) error {
	unknown, err := kjson.UnmarshalStrict(value, into)
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		wanted := map[reflect.Kind]string{
			reflect.Struct: "a mapping", reflect.Map: "a mapping",
			reflect.Slice: "a list", reflect.Bool: "true or false",
		}[wrong.Type.Kind()]
		wanted = cmp.Or(wanted, "a "+wrong.Type.Kind().String())
		return fmt.Errorf("%s is a %s, but must be %s", cmp.Or(wrong.Field, "it"), wrong.Value, wanted)
	}
	if err != nil {
		return err
	}
	return errors.Join(unknown...)
}
