// Package secrets keeps the values of Secrets out of the output. The server, kubectl, kustomize and policies all quote
// values in their messages.
package secrets

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	api "k8s.io/kubernetes/pkg/apis/core"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/jsontree"
)

// Hidden is printed in place of a value.
const Hidden = "(not shown)"

// Values is a set of secret values, each in all the forms in which a message may quote it. The zero value is empty.
type Values struct {
	forms map[string]bool
	// byPrefix is nil for few forms. It has them by their first bytes, so that Hide need not try each.
	byPrefix map[string][]string
	// keys are the keys of Secrets that may be parts of values. They are in forms, too.
	keys map[string]bool
}

// Of returns the set of some values.
func Of(values []string) *Values {
	v := &Values{}
	for _, value := range values {
		v.Add(value)
	}
	return v
}

// IsEmpty reports whether there is nothing to hide.
func (v *Values) IsEmpty() bool { return len(v.forms) == 0 }

// IsSecret reports whether a manifest is a Secret, even one with a wrong apiVersion, or with its kind in lower case.
func IsSecret(manifest map[string]any) bool {
	kind, _ := manifest["kind"].(string)
	return strings.EqualFold(kind, "Secret")
}

// HoldsValues reports whether a map is a Secret or a patch of Secrets, and a field of it may hold values.
// A reference to a Secret has no metadata.
func HoldsValues(manifest map[string]any, field string) bool {
	if target, ok := manifest["target"].(map[string]any); ok && field == "patch" {
		return IsSecret(target)
	}
	return IsSecret(manifest) && manifest["metadata"] != nil && !slices.Contains(publicFields, field)
}

var publicFields = []string{"apiVersion", "kind", "metadata", "type", "immutable", "sops"}

// AddObject adds the values of a Secret. It ignores nil and objects of other kinds.
func (v *Values) AddObject(object runtime.Object) {
	switch object := object.(type) {
	case *corev1.Secret:
		v.addStored(object.Data, object.Annotations)
	case *api.Secret:
		v.addStored(object.Data, object.Annotations)
	case *unstructured.Unstructured:
		if object != nil && IsSecret(object.Object) {
			v.addManifest(object.Object)
			v.addStored(nil, object.GetAnnotations())
		}
	}
}

func (v *Values) addStored(data map[string][]byte, annotations map[string]string) {
	texts := map[string]any{}
	for key, value := range data {
		v.Add(string(value))
		texts[key] = string(value)
	}
	v.addStrayKeys(texts)
	// Kubectl and other tools keep the last manifest in an annotation. It may have earlier values.
	for _, annotation := range annotations {
		var manifest map[string]any
		if utiljson.Unmarshal([]byte(annotation), &manifest) == nil && IsSecret(manifest) {
			v.addManifest(manifest)
		}
	}
}

var metadataFields = metav1.ObjectMeta{}.SwaggerDoc()

// addManifest adds all fields that may hold values, which includes a stringData that is misspelt or indented too far.
func (v *Values) addManifest(manifest map[string]any) {
	metadata, _ := manifest["metadata"].(map[string]any)
	for name, value := range metadata {
		if _, isKnown := metadataFields[name]; !isKnown && !slices.Contains(publicFields, name) {
			v.AddTree(value)
		}
	}
	for name, value := range manifest {
		if !slices.Contains(publicFields, name) {
			v.AddTree(value)
			data, _ := value.(map[string]any)
			v.addStrayKeys(data)
		}
	}
}

// AddTree adds the scalars of a decoded JSON value. Those in base64 are also added decoded.
func (v *Values) AddTree(tree any) {
	jsontree.Walk(tree, func(value any) {
		switch value.(type) {
		case nil, map[string]any, []any:
			return
		}
		text := fmt.Sprint(value)
		v.Add(text)
		if decoded, err := base64.StdEncoding.DecodeString(text); err == nil && utf8.Valid(decoded) {
			v.Add(string(decoded))
		}
	})
}

// AddAll adds the values of another set, which may be nil.
func (v *Values) AddAll(other *Values) {
	if other == nil {
		return
	}
	for key := range other.keys {
		v.addKey(key)
	}
	for form := range other.forms {
		v.addForm(form)
	}
}

// AddLines also hides each line of the values by itself, as a template may have indented them.
func (v *Values) AddLines() {
	for _, form := range slices.Collect(maps.Keys(v.forms)) {
		for line := range strings.Lines(form) {
			if line := strings.TrimSpace(line); len(line) >= shortValue {
				v.addForm(line)
			}
		}
	}
}

// Add adds a value.
func (v *Values) Add(value string) {
	v.addForm(base64.StdEncoding.EncodeToString([]byte(value)))
	// A message may quote a patch, whose annotation quotes the manifest.
	v.addQuoted(strings.TrimSpace(value), 3)
}

func (v *Values) addQuoted(value string, depth int) {
	v.addForm(value)
	if depth == 0 || !strings.ContainsFunc(value, isEscaped) {
		return
	}
	inJSON, _ := json.Marshal(value) // it cannot fail for a string
	for _, quoted := range slices.Compact([]string{strconv.Quote(value), string(inJSON)}) {
		if inner := quoted[1 : len(quoted)-1]; inner != value {
			v.addQuoted(inner, depth-1)
		}
	}
}

// isEscaped is false for the characters that neither Go nor JSON escapes.
func isEscaped(r rune) bool {
	return r < ' ' || r > '~' || r == '"' || r == '\\' || r == '<' || r == '>' || r == '&'
}

func (v *Values) addForm(form string) {
	if form == "" || v.forms[form] {
		return
	}
	if v.forms == nil {
		v.forms = map[string]bool{}
	}
	v.forms[form] = true
	if v.byPrefix != nil {
		v.index(form)
	} else if len(v.forms) > fewForms {
		v.byPrefix = map[string][]string{}
		for known := range v.forms {
			v.index(known)
		}
	}
}

// shortValue is the length below which a value is hidden only as a whole word. "a" would otherwise garble every message.
const shortValue = 6

// cutValue is the length from which the beginning of a value is hidden, too. The server truncates long warnings.
const cutValue = 16

// Hide returns a text with Hidden in place of each value.
func (v *Values) Hide(text string) string {
	if v.IsEmpty() || text == "" {
		return text
	}
	covered := make([]bool, len(text))
	if v.byPrefix != nil {
		v.coverByIndex(covered, text)
	} else {
		for form := range v.forms {
			cover(covered, text, form)
		}
	}
	var hidden strings.Builder
	for i := range covered {
		if !covered[i] {
			hidden.WriteByte(text[i])
		} else if i == 0 || !covered[i-1] {
			hidden.WriteString(Hidden)
		}
	}
	return hidden.String()
}

// Redact is like Hide, and also hides the credentials of URLs, and the objects that a server quotes.
func (v *Values) Redact(text string) string { return HideInURLs(v.Hide(hideQuotedObjects(text))) }

// IsPublic reports whether a text has neither one of the values nor the credentials of a URL.
func (v *Values) IsPublic(text string) bool { return v.Redact(text) == text }

// cover marks the bytes of a text that belong to an occurrence of form.
func cover(covered []bool, text, form string) {
	prefix := form[:min(len(form), cutValue)]
	for end := 0; ; {
		found := strings.Index(text[end:], prefix)
		if found < 0 {
			return
		}
		end = coverAt(covered, text, form, end+found)
	}
}

// coverAt marks as much of a form as a text has from start, and returns where that ends.
func coverAt(covered []bool, text, form string, start int) (end int) {
	end = start
	for end < len(text) && end-start < len(form) && text[end] == form[end-start] {
		end++
	}
	if len(form) >= shortValue || !isWordByte(text, start-1) && !isWordByte(text, end) {
		for i := start; i < end; i++ {
			covered[i] = true
		}
	}
	return end
}

func isWordByte(text string, i int) bool {
	return i >= 0 && i < len(text) && (unicode.IsLetter(rune(text[i])) || unicode.IsDigit(rune(text[i])))
}

// HideTree returns a copy of a decoded JSON value, with Hide applied to its strings.
func (v *Values) HideTree(value any) any {
	switch value := value.(type) {
	case string:
		return v.Hide(value)
	case map[string]any:
		hidden := make(map[string]any, len(value))
		for key, inner := range value {
			if v.HasKey(key) {
				hidden[Hidden] = Hidden
			} else {
				hidden[key] = v.HideTree(inner)
			}
		}
		return hidden
	case []any:
		hidden := make([]any, len(value))
		for i, element := range value {
			hidden[i] = v.HideTree(element)
		}
		return hidden
	}
	return value
}
