package argocd

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	kubeyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/kustomize/kyaml/openapi"
	kyaml "sigs.k8s.io/kustomize/kyaml/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

// origin is where objects come from.
type origin struct {
	manifests.Document
	isDownloaded bool
}

func (r *renderer) originAt(name string, line int) origin {
	local := r.tree.Local(name)
	return origin{manifests.Document{Place: manifests.Place{File: local, Line: line}}, local == ""}
}

// addObjects adds the objects of a YAML document or of JSON values. It mirrors Argo CD's SplitYAML, which asks only for a kind.
func (r *renderer) addObjects(text []byte, from origin) error {
	decoder := kubeyaml.NewYAMLOrJSONDecoder(bytes.NewReader(text), 4096)
	for {
		var encoded json.RawMessage
		var content map[string]any
		err := decoder.Decode(&encoded)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil || len(encoded) > 0 && utiljson.Unmarshal(encoded, &content) != nil {
			return explain(text)
		}
		if content == nil {
			continue
		}
		if !r.addItems(content, from) {
			return explain(text)
		}
	}
}

// explain says why a text is no object, without quoting it as the decoders do.
func explain(text []byte) error {
	for _, err := range manifests.Read("", bytes.NewReader(text), nil) {
		if unreadable, ok := errors.AsType[*manifests.Error](err); ok {
			return &deployment.Failure{Place: unreadable.Place, Cause: cause.Unreadable, Text: unreadable.Err.Error()}
		}
	}
	return errors.New("not a Kubernetes object")
}

// addItems adds an object, or the items of a list. It returns false if one of them has no kind.
func (r *renderer) addItems(content map[string]any, from origin) bool {
	if kind, _ := content["kind"].(string); kind == "" {
		return false
	}
	found, hasItems := content["items"]
	items, isList := found.([]any)
	if isEmptyList := hasItems && found == nil && content["spec"] == nil && content["status"] == nil; !isList && !isEmptyList {
		r.add(&unstructured.Unstructured{Object: content}, from)
	}
	from.Rendered = true // the lines of the items are not known
	for _, item := range items {
		if inner, _ := item.(map[string]any); !r.addItems(inner, from) {
			return false
		}
	}
	return true
}

// add sets the namespace and marks the object. The sync corrects both for the cluster-scoped kinds that only the server knows.
func (r *renderer) add(object *unstructured.Unstructured, from origin) {
	// Argo CD marks a CRD only when it removes its namespace.
	isTracked := object.GetKind() != deployment.DefinitionKind || object.GetNamespace() != ""
	if isClusterScoped(object) {
		object.SetNamespace("")
	} else if object.GetNamespace() == "" {
		object.SetNamespace(r.Tracking.Namespace)
	}
	var err error
	if isTracked {
		err = r.Tracking.mark(object)
	}
	if object.GroupVersionKind().Group == "kustomize.config.k8s.io" {
		err = errors.New("it is sent to the cluster instead of being built. Remove `directory` from the source, or exclude the file there")
	}
	if err != nil {
		r.fail(&deployment.Failure{Place: from.Place, Cause: cause.BuildFailed, Text: strings.TrimSpace(object.GetKind()+" "+object.GetName()) + ": " + err.Error()})
		return
	}
	from.Object = object
	t := newTask(&from.Document)
	t.IsDownloaded = from.isDownloaded
	r.Tasks = append(r.Tasks, t)
}

func isClusterScoped(object *unstructured.Unstructured) bool {
	return cluster.IsPolicyOrBinding(object) || openapi.IsCertainlyClusterScoped(kyaml.TypeMeta{APIVersion: object.GetAPIVersion(), Kind: object.GetKind()})
}
