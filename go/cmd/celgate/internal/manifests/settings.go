package manifests

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"reflect"

	yamlv3 "go.yaml.in/yaml/v3"
	kjson "sigs.k8s.io/json"
	"sigs.k8s.io/yaml"
)

// DecodeSettings converts the text of one of celgate's own files to JSON. The text must be normalized.
func DecodeSettings(text []byte) (json.RawMessage, error) {
	if err := CheckSyntax("", text); err != nil {
		return nil, fmt.Errorf("line %d: %w", err.Line, err.Err)
	}
	if err := checkSingleDocument(text); err != nil {
		return nil, err
	}
	return yaml.YAMLToJSONStrict(text)
}

// ReadSettings decodes one of celgate's own files strictly. Errors do not name the file.
func ReadSettings(path string, into any) error {
	text, err := os.ReadFile(path)
	if pathErr, ok := errors.AsType[*fs.PathError](err); ok {
		return pathErr.Err
	}
	if text, err = Normalize(text); err != nil {
		return err
	}
	value, err := DecodeSettings(text)
	if err != nil {
		return err
	}
	return DecodeStrict(value, into)
}

// checkSingleDocument fails if more follows the first YAML document, as the parser would ignore it.
func checkSingleDocument(text []byte) error {
	decoder := yamlv3.NewDecoder(bytes.NewReader(text))
	for first := true; ; first = false {
		var document yamlv3.Node
		switch err := decoder.Decode(&document); {
		case errors.Is(err, io.EOF), err != nil && first: // the parser reports the error
			return nil
		case err != nil:
			return err
		case !first && len(document.Content) > 0 && document.Content[0].Tag != "!!null":
			return fmt.Errorf("line %d begins a second YAML document, but this file may have only one. Merge them, or move the second to another directory",
				document.Line)
		}
	}
}

// DecodeStrict decodes strictly. For a type error, it names the field and the expected type.
func DecodeStrict(value []byte, into any) error {
	unknown, err := kjson.UnmarshalStrict(value, into)
	if wrong := (*json.UnmarshalTypeError)(nil); errors.As(err, &wrong) {
		wanted := map[reflect.Kind]string{
			reflect.Struct: "a mapping", reflect.Map: "a mapping",
			reflect.Slice: "a list", reflect.Bool: "true or false",
		}[wrong.Type.Kind()]
		if wanted == "" {
			wanted = "a " + wrong.Type.Kind().String()
		}
		return fmt.Errorf("%s is a %s, but must be %s", cmp.Or(wrong.Field, "it"), wrong.Value, wanted)
	}
	if err != nil {
		return err
	}
	return errors.Join(unknown...)
}
