package apiserver

import (
	"fmt"
	"maps"
	"time"

	"github.com/google/uuid"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/cache"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
	"k8s.io/kubernetes/pkg/apis/admissionregistration"
	api "k8s.io/kubernetes/pkg/apis/core"
	"k8s.io/utils/lru"
)

// Add stores an existing object, given as a client would read it, without admission or validation. Server-populated
// fields may be missing.
func (s *Server) Add(object *unstructured.Unstructured) error {
	mapping, err := s.FindStored(object)
	if err != nil {
		return err
	}
	stored, err := s.complete(object, mapping)
	if err != nil {
		return err
	}
	if object.GetKind() == "Namespace" {
		delete(s.assumedNamespaces, object.GetName())
	}
	s.table(mapping.Resource.GroupResource()).set(cache.MetaObjectToName(object).String(), stored)
	return nil
}

// decodedDefinitions caches the CRDs of AddDefinition for all servers.
var decodedDefinitions = lru.New(8)

// AddDefinition is Add for a CRD that many deployments need. It does not change the object, nor may the caller afterwards.
func (s *Server) AddDefinition(object *unstructured.Unstructured) error {
	decoded, ok := decodedDefinitions.Get(object)
	if !ok {
		mapping, err := s.Find(object.GroupVersionKind())
		if err != nil {
			return err
		}
		own := object.DeepCopy()
		own.SetNamespace("")
		if decoded, err = s.complete(own, mapping); err != nil {
			return err
		}
		decodedDefinitions.Add(object, decoded)
	}
	stored := *decoded.(*apiextensions.CustomResourceDefinition) // the table sets its resourceVersion
	s.table(definitions.GroupResource()).set(stored.Name, &stored)
	return nil
}

// complete fills in the server-populated fields and returns the object in the registry's internal form.
func (s *Server) complete(object *unstructured.Unstructured, mapping *meta.RESTMapping) (runtime.Object, error) {
	if mapping.Scope.Name() == meta.RESTScopeNameNamespace && object.GetNamespace() == "" {
		object.SetNamespace(metav1.NamespaceDefault)
	}
	if object.GetUID() == "" {
		// Charts can look it up, so it is the same in each run.
		object.SetUID(types.UID(uuid.NewSHA1(uuid.Nil, fmt.Appendln(nil, mapping.Resource.GroupResource(), cache.MetaObjectToName(object))).String()))
	}
	if created := object.GetCreationTimestamp(); created.IsZero() {
		object.SetCreationTimestamp(metav1.NewTime(time.Now()))
	}
	return s.decode(object, mapping.Resource.GroupResource())
}

// Remove removes an object without a request. Key is "namespace/name" or "name".
func (s *Server) Remove(resource schema.GroupResource, key string) { s.table(resource).set(key, nil) }

// Checkpoint returns a function that removes all objects that are added from now on, and restores those that they replace.
// Checkpoints nest. Changes to policies and params need Refresh.
func (s *Server) Checkpoint() (rollback func()) {
	undo := s.objects.checkpoint()
	namespaces := maps.Clone(s.assumedNamespaces)
	return func() {
		undo()
		s.assumedNamespaces = namespaces
	}
}

// Find returns the resource of a kind. The error is a meta.NoMatchError if the server does not know the kind.
func (s *Server) Find(kind schema.GroupVersionKind) (*meta.RESTMapping, error) {
	return s.mapper.RESTMapping(kind.GroupKind(), kind.Version)
}

// KindFor returns the kind of a resource.
func (s *Server) KindFor(resource schema.GroupVersionResource) (schema.GroupVersionKind, error) {
	return s.mapper.KindFor(resource)
}

// FindStored is like Find, for an existing object. A policy read from a cluster may have a version that this server
// does not serve.
func (s *Server) FindStored(object *unstructured.Unstructured) (*meta.RESTMapping, error) {
	kind := object.GroupVersionKind()
	mapping, err := s.Find(kind)
	if meta.IsNoMatchError(err) && object.GetUID() != "" && kind.Group == admissionregistration.GroupName && legacyscheme.Scheme.Recognizes(kind) {
		resource, _ := meta.UnsafeGuessKindToResource(kind)
		return &meta.RESTMapping{Resource: resource, GroupVersionKind: kind, Scope: meta.RESTScopeRoot}, nil
	}
	return mapping, err
}

// Has reports whether an object exists. Key is "namespace/name" or "name".
func (s *Server) Has(resource schema.GroupResource, key string) bool {
	return s.table(resource).get(key) != nil
}

// HasNamespace reports whether a namespace exists.
func (s *Server) HasNamespace(name string) bool { return s.Has(api.Resource("namespaces"), name) }

// Get returns an object as a client would read it, or nil.
func (s *Server) Get(mapping *meta.RESTMapping, key string) (*unstructured.Unstructured, error) {
	stored := s.table(mapping.Resource.GroupResource()).get(key)
	if stored == nil {
		return nil, nil
	}
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(inVersion(stored, mapping.GroupVersionKind))
	if err != nil {
		return nil, err
	}
	object := &unstructured.Unstructured{Object: content}
	object.SetGroupVersionKind(mapping.GroupVersionKind)
	return object, nil
}

// list returns the objects of a resource that requests see.
func (s *Server) list(resource schema.GroupResource) []runtime.Object {
	return s.session.Load().list(s.table(resource), "")
}

// decode returns the defaulted object in the registry's internal form.
func (s *Server) decode(object *unstructured.Unstructured, resource schema.GroupResource) (runtime.Object, error) {
	data, err := object.MarshalJSON()
	if err != nil {
		return nil, err
	}
	if !IsBuiltIn(resource.Group) {
		if err := object.UnmarshalJSON(data); err != nil { // storage turns 3.0 into 3
			return nil, err
		}
		return object, s.setDefaults(object, resource)
	}
	internal := schema.GroupVersion{Group: resource.Group, Version: runtime.APIVersionInternal}
	decoded, err := runtime.Decode(typesOf(resource.Group).codecs.UniversalDecoder(internal), data)
	if definition, ok := decoded.(*apiextensions.CustomResourceDefinition); ok {
		establish(definition)
	}
	return decoded, err
}
