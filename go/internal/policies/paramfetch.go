package policies

import (
	"context"
	"fmt"
	"time"

	v1 "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"

	"github.com/celgate/celgate/go/internal/serverversion"
)

// firstSyncTime is how long named params are read from the API server in place of an informer that has not synced
// (kubernetes/kubernetes#141367). An informer may never sync, for instance if its resource is gone. Requests then get
// upstream's error, so that parameterNotFoundAction: Allow does not hide the fault.
const firstSyncTime = 30 * time.Second

// find returns a named param from a version of the set or from the API server. version is nil if the set has not synced.
func (s *paramSet) find(version *paramVersion, namespace, name string) (runtime.Object, error) {
	if version == nil {
		if time.Since(s.started) > firstSyncTime {
			kind := &v1.ParamKind{APIVersion: s.kind.GroupVersion().String(), Kind: s.kind.Kind}
			return nil, fmt.Errorf("paramKind kind `%v` not yet synced to use for admission", kind)
		}
		return s.fetch(namespace, name)
	}
	if found, ok := version.objects.Get(paramChange{namespace: namespace, name: name}); ok {
		return found.object, nil
	}
	// Until Kubernetes 1.36, an informer that has synced has the last word.
	if !serverversion.FetchesParams() {
		return nil, s.notFound(name)
	}
	return s.fetch(namespace, name)
}

// fetch reads a param from the API server and returns it as its informer would. An unknown kind has no params.
func (s *paramSet) fetch(namespace, name string) (runtime.Object, error) {
	mapping, err := s.restMapper.RESTMapping(s.kind.GroupKind(), s.kind.Version)
	if meta.IsNoMatchError(err) {
		return nil, s.notFound(name)
	}
	if err != nil {
		return nil, fmt.Errorf("failed to find REST mapping for %v: %w", s.kind, err)
	}
	// Upstream does not end this with the request, either.
	ctx, cancel := context.WithTimeout(context.Background(), inputTimeout)
	defer cancel()
	var params dynamic.ResourceInterface = s.client.Resource(mapping.Resource)
	if s.namespaced() && namespace != "" {
		params = s.client.Resource(mapping.Resource).Namespace(namespace)
	}
	param, err := params.Get(ctx, name, metav1.GetOptions{})
	if err != nil {
		return nil, err
	}
	return asInformed(s.kind, param)
}

func (s *paramSet) notFound(name string) error {
	return apierrors.NewNotFound(schema.GroupResource{Group: s.kind.Group, Resource: s.kind.Kind}, name)
}

// asInformed converts a fetched param to what its informer returns: a typed object without apiVersion and kind if
// client-go has the type.
func asInformed(kind schema.GroupVersionKind, param *unstructured.Unstructured) (runtime.Object, error) {
	typed, err := clientgoscheme.Scheme.New(kind)
	if err != nil {
		return param, nil
	}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(param.UnstructuredContent(), typed); err != nil {
		return nil, fmt.Errorf("failed to convert param %v to typed object: %w", kind, err)
	}
	typed.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
	return typed, nil
}
