package harness

import (
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/tools/cache"
)

// Part is the effect of a change in one place: in an informer, in discovery or in the table of equivalent resources.
type Part struct {
	Apply func() error
	// Refresh means that engines see the part only after a refresh.
	Refresh bool
	// Discovery means that the part changes discovery. A request may use discovery several times, so one that runs
	// meanwhile may see both the old and the new kinds.
	Discovery bool
}

// Parts returns the parts of a change that changes only one thing. They must be applied in order, and before any other
// change of the state.
func (s *State) Parts(change Change) []Part {
	var parts []Part
	if change.Kinds != nil {
		parts = append(parts,
			Part{Refresh: true, Discovery: true, Apply: func() error { s.setServedKinds(change.Kinds); return nil }},
			Part{Apply: func() error { s.setEquivalentResources(change.Kinds); return nil }})
	}
	if change.Apply != nil {
		s.version++
		for _, view := range s.views(change.Apply, fmt.Sprint(s.version), change.Unseen) {
			parts = append(parts, s.putParts(view, change.Unseen)...)
		}
	}
	if change.Delete != nil {
		for _, view := range s.views(change.Delete, "", change.Unseen) {
			parts = append(parts, Part{Refresh: !change.Unseen, Apply: func() error {
				s.store(view.resource, view.key, nil)
				if change.Unseen {
					return nil
				}
				return view.informer.remove(view.key)
			}})
		}
	}
	return parts
}

// putParts returns the parts of creating or replacing an object. The API server has a new object before its informer
// does. Requests may see both, as they read params by name and list them by label.
func (s *State) putParts(view view, unseen bool) []Part {
	store := func() error { s.store(view.resource, view.key, view.object); return nil }
	inform := func() error { return view.informer.put(view.object) }
	if unseen {
		return []Part{{Apply: store}}
	}
	if _, known, _ := view.informer.store.GetByKey(view.key); known { // a store in memory has no errors
		return []Part{{Refresh: true, Apply: func() error { _ = store(); return inform() }}}
	}
	return []Part{{Apply: store}, {Refresh: true, Apply: inform}}
}

// view is an object as one informer has it.
type view struct {
	resource schema.GroupVersionResource
	key      string
	object   runtime.Object
	informer *manualInformer
}

// views returns an object as each informer has it. A custom object exists in all versions of its kind. Namespaces have
// one informer for requests and another one as params. An object without metadata has no views.
func (s *State) views(object runtime.Object, version string, unseen bool) (all []view) {
	object = object.DeepCopyObject()
	accessor, err := meta.Accessor(object)
	if err != nil {
		return nil
	}
	accessor.SetResourceVersion(version)
	key := accessor.GetName()
	if accessor.GetNamespace() != "" {
		key = accessor.GetNamespace() + "/" + key
	}
	kind := paramKind(object)
	custom, ok := object.(*unstructured.Unstructured)
	if !ok {
		resource, _ := meta.UnsafeGuessKindToResource(kind)
		copied := informed(object)
		all = append(all, view{resource, key, copied, s.informer(resource)})
		if params := asParams(resource); params != resource && !unseen {
			all = append(all, view{resource, key, copied, s.informer(params)})
		}
		return all
	}
	for _, known := range s.kinds {
		if known.Kind.GroupKind() != kind.GroupKind() {
			continue
		}
		copied := custom.DeepCopy()
		copied.SetGroupVersionKind(known.Kind)
		all = append(all, view{known.Resource, key, copied, s.informer(known.Resource)})
	}
	return all
}

// asParams returns the resource under which the State keeps params of a kind. For namespaces it differs, because a
// real informer updates its store before it calls the handlers.
func asParams(resource schema.GroupVersionResource) schema.GroupVersionResource {
	if resource == namespacesResource {
		resource.Resource = "namespaces as params"
	}
	return resource
}

// store stores an object in the API server, or deletes it if it is nil.
func (s *State) store(resource schema.GroupVersionResource, key string, object runtime.Object) {
	s.lock.Lock()
	defer s.lock.Unlock()
	if object == nil {
		delete(s.stored[resource], key)
		return
	}
	if s.stored[resource] == nil {
		s.stored[resource] = map[string]runtime.Object{}
	}
	s.stored[resource][key] = object
}

// get returns an object of the API server, nil if there is none.
func (s *State) get(resource schema.GroupVersionResource, key string) runtime.Object {
	s.lock.RLock()
	defer s.lock.RUnlock()
	return s.stored[resource][key]
}

// Informed reports whether an informer knows an object of this kind and name.
func (s *State) Informed(object runtime.Object) bool {
	key, err := cache.MetaNamespaceKeyFunc(object)
	if err != nil {
		return false
	}
	kind := paramKind(object)
	resource, _ := meta.UnsafeGuessKindToResource(kind)
	resources := []schema.GroupVersionResource{resource}
	for _, known := range s.kinds {
		if known.Kind.GroupKind() == kind.GroupKind() {
			resources = append(resources, known.Resource)
		}
	}
	for _, resource := range resources {
		if _, found, err := s.informer(resource).store.GetByKey(key); err != nil || found {
			return true
		}
	}
	return false
}
