package lint

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

//go:embed samples.yaml
var samplesText []byte

// sample returns an object with the server's defaults, or nil if the server rejects it. It asks the server on its first
// call, because the server is slow to set up each group.
type sample func() (*unstructured.Unstructured, error)

// templates are the workload kinds, each with a function that wraps a pod template in its spec.
var templates = []struct {
	apiVersion, kind string
	wrap             func(template map[string]any) map[string]any
}{
	{"apps/v1", "Deployment", withSelector},
	{"apps/v1", "ReplicaSet", withSelector},
	{"apps/v1", "StatefulSet", withSelector},
	{"apps/v1", "DaemonSet", withSelector},
	{"v1", "ReplicationController", func(template map[string]any) map[string]any { return map[string]any{"template": template} }},
	{"batch/v1", "Job", jobOf},
	{"batch/v1", "CronJob", func(template map[string]any) map[string]any {
		return map[string]any{"schedule": "* * * * *", "jobTemplate": map[string]any{"spec": jobOf(template)}}
	}},
}

func withSelector(template map[string]any) map[string]any {
	return map[string]any{"selector": map[string]any{"matchLabels": map[string]any{"app": "example"}}, "template": template}
}

func jobOf(template map[string]any) map[string]any {
	spec := runtime.DeepCopyJSON(template["spec"].(map[string]any))
	spec["restartPolicy"] = "Never"
	return map[string]any{"template": map[string]any{"spec": spec}}
}

// addSamples adds the objects from samples.yaml, those generated from CRDs, and the custom resources in the input.
func (l *linter) addSamples() error {
	var read struct {
		Pods []struct {
			Finalizers []any          `json:"finalizers"`
			Spec       map[string]any `json:"spec"`
		} `json:"pods"`
		Objects []map[string]any `json:"objects"`
	}
	if err := yaml.Unmarshal(samplesText, &read); err != nil {
		return err
	}
	l.samples = map[schema.GroupVersionKind][]sample{}
	for _, pod := range read.Pods {
		object := map[string]any{"apiVersion": "v1", "kind": "Pod", "spec": pod.Spec}
		if pod.Finalizers != nil {
			object["metadata"] = map[string]any{"finalizers": pod.Finalizers}
		}
		l.addSample(object)
		for _, kind := range templates {
			template := map[string]any{"metadata": map[string]any{"labels": map[string]any{"app": "example"}}, "spec": pod.Spec}
			l.addSample(map[string]any{"apiVersion": kind.apiVersion, "kind": kind.kind, "spec": kind.wrap(template)})
		}
	}
	for _, object := range read.Objects {
		l.addSample(object)
	}
	for _, definition := range l.definitions {
		schemas := schemasOf(definition)
		for _, kind := range slices.SortedFunc(maps.Keys(schemas), func(a, b schema.GroupVersionKind) int { return strings.Compare(a.Version, b.Version) }) {
			l.addSample(sampleOf(kind, schemas[kind]))
		}
	}
	for _, other := range l.others {
		kind := other.Object.GroupVersionKind()
		if _, err := l.server.Find(kind); err == nil && isCustom(kind.Group) {
			object := other.Object.DeepCopy()
			object.SetNamespace("")
			l.addSample(object.Object)
		}
	}
	return nil
}

func (l *linter) addSample(content map[string]any) {
	object := (&unstructured.Unstructured{Object: content}).DeepCopy()
	if object.GetName() == "" {
		object.SetName("example")
	}
	kind := object.GroupVersionKind()
	l.sampleKinds = lists.AppendNew(l.sampleKinds, kind)
	accept := func() (*unstructured.Unstructured, error) { return l.accept(object) }
	l.samples[kind] = append(l.samples[kind], sync.OnceValues(accept))
}

// samplesOf returns the defaulted samples of a kind. It skips those that the server rejects, because custom resources in
// the input may be invalid.
func (l *linter) samplesOf(kind schema.GroupVersionKind) (objects []*unstructured.Unstructured, err error) {
	for _, get := range l.samples[kind] {
		accepted, err := get()
		if err != nil {
			return nil, err
		}
		if accepted != nil {
			objects = append(objects, accepted)
		}
	}
	return objects, nil
}

func (l *linter) accept(object *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	mapping, err := l.server.Find(object.GroupVersionKind())
	if err != nil {
		return nil, err
	}
	request := &apiserver.Request{Method: http.MethodPost, Resource: mapping.Resource, Absent: object.GetName()}
	if mapping.Scope.Name() == "namespace" {
		object.SetNamespace(namespaceOf(object))
		request.Namespace = object.GetNamespace()
		request.Absent = object.GetNamespace() + "/" + object.GetName()
	}
	if request.Body, err = json.Marshal(object); err != nil {
		return nil, err
	}
	answer, err := l.server.Check(l.ctx, request)
	if err != nil {
		return nil, err
	}
	if answer.Status != nil {
		if !isCustom(mapping.Resource.Group) {
			return nil, fmt.Errorf("samples.yaml: %s", answer.Status.Message)
		}
		return nil, nil
	}
	accepted := &unstructured.Unstructured{}
	return accepted, accepted.UnmarshalJSON(answer.Object)
}

// maxDepth limits the depth of samples for CRDs whose schema is as large as a pod's, or larger.
const maxDepth = 8

// sampleOf returns an object with all nested objects of a schema, and otherwise only the required fields. The nested
// objects are included because most CRDs do not even require spec, yet no policy expects it to be missing.
func sampleOf(kind schema.GroupVersionKind, props *apiextensionsv1.JSONSchemaProps) map[string]any {
	object, _ := valueOf(props, maxDepth).(map[string]any)
	if object == nil {
		object = map[string]any{}
	}
	object["apiVersion"] = kind.GroupVersion().String()
	object["kind"] = kind.Kind
	delete(object, "metadata")
	delete(object, "status")
	return object
}

// valueOf returns a value for a schema. It need not be valid: samples that the server rejects are skipped.
func valueOf(props *apiextensionsv1.JSONSchemaProps, depth int) any {
	if props.Default != nil {
		return decoded(props.Default.Raw)
	}
	if len(props.Enum) > 0 {
		return decoded(props.Enum[0].Raw)
	}
	switch props.Type {
	case "object":
		object := map[string]any{}
		for name, property := range props.Properties {
			isNested := property.Type == "object" && len(property.Properties) > 0
			if slices.Contains(props.Required, name) || depth > 0 && isNested {
				object[name] = valueOf(&property, depth-1)
			}
		}
		return object
	case "array":
		list := []any{}
		for int64(len(list)) < min(ptr.Deref(props.MinItems, 0), 10) && props.Items != nil && props.Items.Schema != nil {
			list = append(list, valueOf(props.Items.Schema, depth-1))
		}
		return list
	case "string":
		length := max(ptr.Deref(props.MinLength, 0), 1)
		return strings.Repeat("a", int(min(length, 1000)))
	case "boolean":
		return false
	default:
		return int64(ptr.Deref(props.Minimum, 0)) + 1
	}
}

func decoded(raw []byte) any {
	var value any
	_ = json.Unmarshal(raw, &value) // it was encoded from a value
	return value
}
