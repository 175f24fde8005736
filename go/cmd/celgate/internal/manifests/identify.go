package manifests

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// foreignError reports a document that is meant for another program, such as a Helm chart's values.
type foreignError struct{ error }

func isForeign(err error) bool {
	_, ok := errors.AsType[foreignError](err)
	return ok
}

// identify fails unless a JSON value has an apiVersion and a kind. The error is a foreignError if nothing suggests that the
// value was meant to be a Kubernetes object.
func identify(value []byte) error {
	var fields map[string]json.RawMessage
	if json.Unmarshal(value, &fields) != nil {
		return foreignError{errors.New("not a Kubernetes object: the document is not a mapping")}
	}
	var version, kind string
	var problems []string
	for name, into := range map[string]*string{"apiVersion": &version, "kind": &kind} {
		if err := json.Unmarshal(fields[name], into); err != nil && fields[name] != nil {
			problems = append(problems, name+" is not a string")
		} else if similar := similarKey(fields, name); *into == "" && similar != "" && similar != name {
			problems = append(problems, fmt.Sprintf("%s is not set (is %q a typo?)", name, similar))
		} else if *into == "" {
			problems = append(problems, name+" is not set")
		}
	}
	if strings.HasPrefix(version, "kustomize.config.k8s.io/") || version == "" && kind == "Kustomization" {
		return foreignError{errors.New("this is a kustomization. Check the objects that `kustomize build` prints")}
	}
	if len(problems) == 0 {
		_, err := schema.ParseGroupVersion(version)
		return err
	}
	if fields["Pulled"] != nil && fields["Digest"] != nil {
		return errors.New("the lines Pulled: and Digest: are Helm's log output, which kubectl rejects. " +
			"Run `helm pull` first, or remove them with `sed '/^Pulled:/d;/^Digest:/d'`")
	}
	slices.Sort(problems)
	err := errors.New("not a Kubernetes object: " + strings.Join(problems, ", and "))
	if !resemblesObject(fields) {
		return foreignError{err}
	}
	return err
}

// resemblesObject reports whether a document has two of the top-level fields of an object, however they are spelt, or
// metadata with a name. Chart.yaml has only an apiVersion, and Helm values may have a kind.
func resemblesObject(fields map[string]json.RawMessage) bool {
	found := 0
	for _, name := range []string{"apiVersion", "kind", "metadata", "spec"} {
		if similarKey(fields, name) != "" {
			found++
		}
	}
	var metadata struct{ Name, GenerateName string }
	return found >= 2 || json.Unmarshal(fields["metadata"], &metadata) == nil && metadata.Name+metadata.GenerateName != ""
}

// similarKey returns the key that is a name or a misspelling of it, or "".
func similarKey(fields map[string]json.RawMessage, name string) string {
	if fields[name] != nil {
		return name
	}
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		if IsMisspelling(key, name) {
			return key
		}
	}
	return ""
}

// IsMisspelling reports whether word differs from name only in case and at most one typo: a substituted, missing or
// extra letter, or a transposition.
func IsMisspelling(word, name string) bool {
	word, name = strings.ToLower(word), strings.ToLower(name)
	for word != "" && name != "" && word[0] == name[0] {
		word, name = word[1:], name[1:]
	}
	for word != "" && name != "" && word[len(word)-1] == name[len(name)-1] {
		word, name = word[:len(word)-1], name[:len(name)-1]
	}
	return len(word) <= 1 && len(name) <= 1 || len(word) == 2 && len(name) == 2 && word[0] == name[1] && word[1] == name[0]
}
