package cluster

import (
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apiserver/pkg/storage/names"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/jsontree"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

const zeroUID = "00000000-0000-0000-0000-000000000000"

var tokenVolume = regexp.MustCompile(`"kube-api-access-[a-z0-9]{5}"`)

// bookkeeping matches the values that the server chooses, in JSON that may be quoted.
var bookkeeping = regexp.MustCompile(`(\b(?:uid|resourceVersion|creationTimestamp|time)\\*":\\*")(?:[0-9a-f-]{36}|[\dT:-]{19}Z|\d+)(\\*")`)

// Stable returns a text about the object as it is in each run: without the values that the server chooses, and with the
// errors of server-side apply in order. The server quotes a Job's immutable template, and the result of an invalid
// patch.
func (v *Response) Stable(text string) string {
	text = v.WithoutRandomName(text)
	if !bookkeeping.MatchString(text) && !strings.Contains(text, "errors:"+diagnosis.ApplySeparator) {
		return text
	}
	parts := strings.Split(v.Secrets.Hide(text), diagnosis.ApplySeparator) // a secret would not be recognized afterwards
	slices.Sort(parts[1:])
	return bookkeeping.ReplaceAllString(strings.Join(parts, diagnosis.ApplySeparator), "${1}…$2")
}

// randomSuffix replaces the end of a generated name.
const randomSuffix = "xxxxx"

// WithoutRandomName replaces the end of the object's name in a text, if the server has generated it.
func (v *Response) WithoutRandomName(text string) string {
	if v.generatedName == "" {
		return text
	}
	return withoutRandomName(text, v.Entry.Document.Object.GetGenerateName(), v.generatedName)
}

// withoutRandomName replaces a name if the server has generated it from a prefix.
func withoutRandomName(text, prefix, name string) string {
	prefix = prefix[:min(len(prefix), names.MaxGeneratedNameLength)]
	if prefix == "" || !strings.HasPrefix(name, prefix) || len(name) != len(prefix+randomSuffix) {
		return text
	}
	return strings.ReplaceAll(text, name, prefix+randomSuffix)
}

// StoredObject returns the object as it would be stored, or nil. It is the same in each run: the server's bookkeeping is
// left out, and random texts are replaced.
func (v *Response) StoredObject() (map[string]any, error) {
	var stored unstructured.Unstructured
	if v.Decision != Admitted || stored.UnmarshalJSON(v.Stored) != nil || stored.GetKind() == "Status" {
		return nil, nil
	}
	text := tokenVolume.ReplaceAllString(string(v.Stored), `"kube-api-access-xxxxx"`)
	for _, m := range append([]metav1.Object{&stored}, v.owners...) {
		if m.GetUID() != "" {
			text = strings.ReplaceAll(text, string(m.GetUID()), zeroUID)
		}
		text = withoutRandomName(text, m.GetGenerateName(), m.GetName())
	}
	var object map[string]any
	if err := utiljson.Unmarshal([]byte(text), &object); err != nil {
		return nil, err
	}
	for _, field := range []string{"uid", "resourceVersion", "creationTimestamp", "managedFields"} {
		unstructured.RemoveNestedField(object, "metadata", field)
	}
	unstructured.RemoveNestedField(object, "metadata", "annotations", corev1.LastAppliedConfigAnnotation)
	if annotations, _, _ := unstructured.NestedMap(object, "metadata", "annotations"); len(annotations) == 0 {
		unstructured.RemoveNestedField(object, "metadata", "annotations")
	}
	jsontree.Walk(object["status"], removeTimes)
	if v.APIVersion == "v1" && v.Kind == "Secret" {
		v.hideForeignData(object)
	}
	return object, nil
}

func removeTimes(value any) {
	fields, _ := value.(map[string]any)
	maps.DeleteFunc(fields, func(name string, _ any) bool {
		return strings.HasPrefix(name, "last") && strings.HasSuffix(name, "Time")
	})
}

// hideForeignData hides the values of a Secret that its manifest does not have in plain text.
func (v *Response) hideForeignData(secret map[string]any) {
	data, _ := secret["data"].(map[string]any)
	for key := range data {
		encoded, inData, _ := unstructured.NestedString(v.Entry.Document.Object.Object, "data", key)
		plain, inStringData, _ := unstructured.NestedString(v.Entry.Document.Object.Object, "stringData", key)
		if !inData && !inStringData || strings.HasPrefix(encoded+plain, "ENC[") {
			data[key] = secrets.Hidden
		}
	}
}

// WriteStored writes StoredObject as a YAML document, if there is one. It is for files, and has the values of a Secret's manifest.
func (v *Response) WriteStored(out io.Writer) error {
	object, err := v.StoredObject()
	if object == nil {
		return err
	}
	text, err := yaml.Marshal(object)
	if err == nil {
		_, err = fmt.Fprintf(out, "---\n%s", text)
	}
	return err
}
