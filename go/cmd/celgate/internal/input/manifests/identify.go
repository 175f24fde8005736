package manifests

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// foreignError reports a document that is meant for another program, such as a Helm chart's values.
type foreignError struct{ error }

var (
	errNotMapping = foreignError{errors.New("not a Kubernetes object: the document is not a mapping")}
	errEncrypted  = foreignError{errors.New("SOPS has encrypted the whole file. Encrypt only the data, with --encrypted-regex '^(data|stringData)$'")}
)

func isForeign(err error) bool {
	_, ok := errors.AsType[foreignError](err)
	return ok
}

// identify fails unless a JSON value has an apiVersion and a kind. The error is a foreignError if nothing suggests that the
// value was meant to be a Kubernetes object.
func identify(value []byte) error {
	var fields map[string]json.RawMessage
	if json.Unmarshal(value, &fields) != nil {
		return errNotMapping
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
		return foreignError{errors.New("this is a kustomization, and not an object. `celgate check` builds it if you name its directory")}
	}
	if len(problems) == 0 {
		if strings.HasPrefix(version, Encrypted) {
			return errEncrypted
		}
		parsed, err := schema.ParseGroupVersion(version)
		if err == nil && isConfiguration(parsed.WithKind(kind), fields) {
			return foreignError{fmt.Errorf("%s of %s configures a tool, and is not sent to a server", kind, version)}
		}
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

// Encrypted begins each value that SOPS has encrypted.
const Encrypted = "ENC[AES256_GCM,"

// toolGroups matches the apiVersions of well-known files that look like objects, but that no API server serves.
var toolGroups = regexp.MustCompile(`^(builtin|(skaffold|backstage\.io|k3d\.io|eksctl\.io|kpt\.dev|fn\.kpt\.dev|kuttl\.dev|ctlptl\.dev|kind\.x-k8s\.io|` +
	`kubeadm\.k8s\.io|audit\.k8s\.io|apiserver\.k8s\.io|krew\.googlecontainertools\.github\.com|(cli|chainsaw)\.kyverno\.io|test\.gatekeeper\.sh|` +
	`[a-z.-]+\.config\.k8s\.io|[a-z.-]+\.plugin\.fluxcd\.io)/.*)$`)

// isConfiguration reports whether a document with an apiVersion and a kind is meant for a tool. Objects have metadata or a
// spec, except for lists and for the bodies of some subresources.
func isConfiguration(kind schema.GroupVersionKind, fields map[string]json.RawMessage) bool {
	return toolGroups.MatchString(kind.GroupVersion().String()) && fields["items"] == nil ||
		similarKey(fields, "metadata")+similarKey(fields, "spec")+similarKey(fields, "items") == "" && !scheme.Scheme.Recognizes(kind)
}

var keyInText = regexp.MustCompile(`(\w{3,11})["']?[ \t\x{a0}]*:`)

// textResemblesObject is like resemblesObject, for a text that cannot be parsed.
func textResemblesObject(text []byte) bool {
	fields := map[string]json.RawMessage{}
	for _, match := range keyInText.FindAllSubmatch(text, 1000) {
		fields[string(match[1])] = json.RawMessage("null")
	}
	return resemblesObject(fields)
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
	return lists.Find(slices.Sorted(maps.Keys(fields)), func(key string) bool { return IsMisspelling(key, name) })
}

// IsMisspelling reports whether word differs from name only in case and at most one typo: a substituted, missing or
// extra letter, or a transposition.
func IsMisspelling(word, name string) bool {
	word = strings.ToLower(word)
	name = strings.ToLower(name)
	for word != "" && name != "" && word[0] == name[0] {
		word = word[1:]
		name = name[1:]
	}
	for word != "" && name != "" && word[len(word)-1] == name[len(name)-1] {
		word = word[:len(word)-1]
		name = name[:len(name)-1]
	}
	return len(word) <= 1 && len(name) <= 1 || len(word) == 2 && len(name) == 2 && word[0] == name[1] && word[1] == name[0]
}
