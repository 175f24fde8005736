package findings

import (
	"fmt"
	"io"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// WriteStored prints an admitted object as the server would store it, as a YAML document without the values of Secrets.
func WriteStored(out io.Writer, v *assessment.Verdict) error {
	object, err := v.StoredObject()
	if object == nil {
		return err
	}
	if secrets.IsSecret(object) || len(v.Evaluated.Changes) > 0 || hasInherited(v) {
		object = withoutSecrets(object, v)
	}
	text, err := yaml.Marshal(object)
	if err != nil {
		return fmt.Errorf("encoding %s: %w", v.Object(), err)
	}
	// A line of a string could be a workflow command. JSON is YAML, too, and can escape it without changing the value.
	if display.Lines(string(text)) != strings.TrimRight(string(text), "\n") {
		line, err := display.JSON(object)
		if err != nil {
			return err
		}
		text = append(line, '\n')
	}
	_, err = fmt.Fprintf(out, "---\n%s", text)
	return err
}

// hasInherited reports whether a chart may have copied secret values into any field.
func hasInherited(v *assessment.Verdict) bool {
	return v.Evaluated.Inherited != nil && !v.Evaluated.Inherited.IsEmpty()
}

// withoutSecrets keeps what identifies the object, even if a value such as a user name equals it.
func withoutSecrets(object map[string]any, v *assessment.Verdict) map[string]any {
	original := unstructured.Unstructured{Object: object}
	shown := unstructured.Unstructured{Object: v.Secrets.HideTree(object).(map[string]any)}
	if hasInherited(v) {
		for _, field := range shown.Object {
			v.Evaluated.Inherited.HideKeys(field)
		}
	}
	shown.SetGroupVersionKind(original.GroupVersionKind())
	shown.SetNamespace(original.GetNamespace())
	shown.SetName(original.GetName())
	if strings.Contains(v.Object(), secrets.Hidden) { // see cluster.Response.HideInNames
		shown.SetNamespace(v.Namespace)
		shown.SetName(v.Name)
	}
	if len(v.Evaluated.Changes) == 0 && !hasInherited(v) {
		shown.SetLabels(original.GetLabels())
	}
	if data, ok := shown.Object["data"].(map[string]any); ok && secrets.IsSecret(object) {
		for key := range data {
			data[key] = secrets.Hidden
		}
	}
	return shown.Object
}
