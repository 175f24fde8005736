package comparison

import (
	"encoding/base64"
	"fmt"
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/jsontree"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// objects returns the whole objects: as they are stored, or the manifests unless both the base and the update are stored.
func (o versions) objects() field {
	base := storedContent(o.base)
	update := storedContent(o.update)
	content := func(v *verdict) map[string]any {
		if stored := storedContent(v); stored != nil {
			return stored
		}
		return manifestContent(v) // it has the random values, too
	}
	if base == nil || update == nil {
		base = manifestContent(o.base)
		update = manifestContent(o.update)
		content = manifestContent
	}
	repeat := content(o.repeat)
	return field{base: base, repeat: repeat, fresh: content(o.fresh), update: update, isRepeated: repeat != nil}
}

// storedContent returns the stored object without bookkeeping, or nil.
func storedContent(v *verdict) map[string]any {
	if v == nil || v.Entry.Document == nil {
		return nil
	}
	object, _ := v.StoredObject() // the manifest is the fallback
	if object == nil {
		return nil
	}
	var whole map[string]any
	if secrets.IsSecret(object) && utiljson.Unmarshal(v.Stored, &whole) == nil { // StoredObject makes all encrypted values equal
		object["data"] = whole["data"]
	}
	if v.APIVersion == "v1" && v.Kind == "Service" {
		removeAllocated(object, v.Entry.Document.Object.Object)
	}
	normalize(object)
	return object
}

// manifestContent returns the manifest without bookkeeping, or nil.
func manifestContent(v *verdict) map[string]any {
	if v == nil || v.Entry.Document == nil {
		return nil
	}
	object := v.Entry.Document.Object.DeepCopy().Object
	if v.Kind == deployment.DefinitionKind {
		if object["spec"] == nil { // see cluster.Response.Compact
			object["spec"] = storedContent(v)["spec"]
		}
		removeDefinitionDefaults(object)
	}
	normalize(object)
	return object
}

func normalize(object map[string]any) {
	delete(object, "status")
	delete(object, "sops")
	metadata, _ := object["metadata"].(map[string]any)
	for _, name := range []string{"namespace", "generation", "uid", "resourceVersion", "creationTimestamp", "managedFields"} {
		delete(metadata, name)
	}
	if annotations, ok := metadata["annotations"].(map[string]any); ok {
		delete(annotations, corev1.LastAppliedConfigAnnotation)
		delete(annotations, appsv1.DeprecatedTemplateGeneration)
		if len(annotations) == 0 {
			delete(metadata, "annotations")
		}
	}
	if secrets.IsSecret(object) {
		decodeData(object)
	}
	if kind := (&unstructured.Unstructured{Object: object}).GroupVersionKind(); !apiserver.IsBuiltIn(kind.Group) {
		jsontree.Walk(object["spec"], markNulls)
	}
}

// null stands for a field that is written as null. In a custom resource that can differ from its absence, as in Helm's values.
type null struct{}

// MarshalJSON implements json.Marshaler.
func (null) MarshalJSON() ([]byte, error) { return []byte("null"), nil }

func markNulls(value any) {
	fields, _ := value.(map[string]any)
	for key, inner := range fields {
		if inner == nil {
			fields[key] = null{}
		}
	}
}

// decodeData puts all values of a Secret into its data as plain text, in which random parts can be found.
func decodeData(secret map[string]any) {
	data := map[string]any{}
	encoded, _ := secret["data"].(map[string]any)
	for key, value := range encoded {
		data[key] = value
		if decoded, err := base64.StdEncoding.DecodeString(fmt.Sprint(value)); err == nil {
			data[key] = string(decoded)
		}
	}
	if plain, ok := secret["stringData"].(map[string]any); ok {
		maps.Copy(data, plain)
		delete(secret, "stringData")
	}
	if len(data) > 0 {
		secret["data"] = data
	}
}

// removeAllocated removes the addresses and ports that the server has chosen for a Service.
func removeAllocated(service, manifest map[string]any) {
	spec, _ := service["spec"].(map[string]any)
	for _, name := range []string{"clusterIP", "clusterIPs", "healthCheckNodePort"} {
		if chosen := at(manifest, "spec", name); (chosen == nil || chosen == "" || chosen == int64(0)) && spec[name] != corev1.ClusterIPNone {
			delete(spec, name)
		}
	}
	ports, _ := spec["ports"].([]any)
	written, _ := at(manifest, "spec", "ports").([]any)
	for _, port := range ports {
		if !slices.ContainsFunc(written, func(other any) bool { return at(other, "nodePort") == at(port, "nodePort") }) {
			delete(port.(map[string]any), "nodePort")
		}
	}
}

// removeDefinitionDefaults undoes SetDefaults_CustomResourceDefinitionSpec, so that a stored spec can be compared with a manifest.
func removeDefinitionDefaults(crd map[string]any) {
	names, _ := at(crd, "spec", "names").(map[string]any)
	kind, _ := names["kind"].(string)
	if names["singular"] == strings.ToLower(kind) {
		delete(names, "singular")
	}
	if names["listKind"] == kind+"List" {
		delete(names, "listKind")
	}
	if at(crd, "spec", "conversion", "strategy") == "None" {
		unstructured.RemoveNestedField(crd, "spec", "conversion")
	}
}
