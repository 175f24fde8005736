package lint

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"net/http"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
)

//go:embed samples.yaml
var samplesText []byte

// samples builds the sample objects of a resource lazily, because the server is slow to set up each group.
type samples struct {
	l *linter
	// written holds the objects from samples.yaml, those generated from CRDs, and the custom resources in the input.
	// defaulted caches those that the server accepts, with its defaults.
	written   map[schema.GroupVersionKind][]*unstructured.Unstructured
	defaulted map[schema.GroupVersionKind][]*unstructured.Unstructured
	kinds     []schema.GroupVersionKind
}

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

func newSamples(l *linter) (*samples, error) {
	var read struct {
		Pods []struct {
			Finalizers []any          `json:"finalizers"`
			Spec       map[string]any `json:"spec"`
		} `json:"pods"`
		Objects []map[string]any `json:"objects"`
	}
	if err := yaml.Unmarshal(samplesText, &read); err != nil {
		return nil, err
	}
	s := &samples{
		l: l, written: map[schema.GroupVersionKind][]*unstructured.Unstructured{},
		defaulted: map[schema.GroupVersionKind][]*unstructured.Unstructured{},
	}
	for _, pod := range read.Pods {
		object := map[string]any{"apiVersion": "v1", "kind": "Pod", "spec": pod.Spec}
		if pod.Finalizers != nil {
			object["metadata"] = map[string]any{"finalizers": pod.Finalizers}
		}
		s.write(object)
		for _, kind := range templates {
			template := map[string]any{"metadata": map[string]any{"labels": map[string]any{"app": "example"}}, "spec": pod.Spec}
			s.write(map[string]any{"apiVersion": kind.apiVersion, "kind": kind.kind, "spec": kind.wrap(template)})
		}
	}
	for _, object := range read.Objects {
		s.write(object)
	}
	for _, definition := range l.definitions {
		for kind, props := range schemasOf(definition) {
			s.write(sampleOf(kind, props))
		}
	}
	for _, other := range l.others {
		kind := other.Object.GroupVersionKind()
		if _, err := l.server.Find(kind); err == nil && isCustom(kind.Group) {
			object := other.Object.DeepCopy()
			object.SetNamespace("")
			s.write(object.Object)
		}
	}
	return s, nil
}

func (s *samples) write(content map[string]any) {
	object := (&unstructured.Unstructured{Object: content}).DeepCopy()
	if object.GetName() == "" {
		object.SetName("example")
	}
	kind := object.GroupVersionKind()
	if s.written[kind] == nil {
		s.kinds = append(s.kinds, kind)
	}
	s.written[kind] = append(s.written[kind], object)
}

// of returns the defaulted samples of a kind. It skips those that the server rejects, because custom resources in the
// input may be invalid.
func (s *samples) of(kind schema.GroupVersionKind) ([]*unstructured.Unstructured, error) {
	if objects, ok := s.defaulted[kind]; ok {
		return objects, nil
	}
	var objects []*unstructured.Unstructured
	for _, object := range s.written[kind] {
		accepted, err := s.accept(object)
		if err != nil {
			return nil, err
		}
		if accepted != nil {
			objects = append(objects, accepted)
		}
	}
	s.defaulted[kind] = objects
	return objects, nil
}

func (s *samples) accept(object *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	mapping, err := s.l.server.Find(object.GroupVersionKind())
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
	answer, err := s.l.server.Check(s.l.ctx, request)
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
