package harness

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"
	"k8s.io/apiserver/pkg/admission/plugin/policy/matching"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	corelisters "k8s.io/client-go/listers/core/v1"
	"k8s.io/client-go/tools/cache"

	"github.com/celgate/celgate/go/internal/ordered"
)

// State is a cluster that changes only through Apply, and everything that a plugin sees of it: informers, clients and
// discovery. When Apply returns, all informers have seen the change, so nothing depends on time. Only one goroutine at
// a time may change it. Requests may run meanwhile.
type State struct {
	spec *ClusterSpec
	// lock guards stored, mapper and objects.
	lock sync.RWMutex
	// stored has the API server's objects, by resource and namespace/name.
	stored map[schema.GroupVersionResource]map[string]runtime.Object
	// informers are made on first use. Sources may ask for one at any time.
	informers     map[schema.GroupVersionResource]*manualInformer
	informersLock sync.Mutex
	// kinds has all custom kinds that were ever served, not only those of now.
	kinds []Kind
	// mapper knows the kinds that are served now.
	mapper meta.RESTMapper
	// objects knows the equivalent resources of now.
	objects admission.ObjectInterfaces
	version int
	// static has the manifests that were last accepted, nil if none are configured. manifests is the plugin's loader.
	static    *Static
	manifests *manifests
	// reading, if set, is called for each object that a request reads from the API server.
	reading func()
	// log is nil unless a request is being recorded.
	log atomic.Pointer[callLog]
}

// Change is a change of a State.
type Change struct {
	// Apply is created or replaced, Delete is deleted: a policy, binding, webhook configuration, namespace or param.
	Apply, Delete runtime.Object
	// Unseen changes happen in the API server, but informers do not hear of them.
	Unseen bool
	// Kinds replaces the custom kinds that are served, unless it is nil.
	Kinds []Kind
	// Static replaces the manifests, unless it is nil. The cluster must have begun with manifests.
	Static *Static
}

// NewState returns the state of a new cluster.
func NewState(spec *ClusterSpec) (*State, error) {
	s := &State{spec: spec, stored: map[schema.GroupVersionResource]map[string]runtime.Object{}, informers: map[schema.GroupVersionResource]*manualInformer{}}
	if spec.Static != nil {
		s.static, s.manifests = spec.Static, newManifests(spec.Static)
	}
	return s, s.fill(spec)
}

// Apply makes a change.
func (s *State) Apply(change Change) error {
	if change.Static != nil {
		if err := s.manifests.set(change.Static); err != nil {
			return err
		}
		if !change.Static.Broken {
			s.static = change.Static
		}
	}
	for _, single := range []Change{{Kinds: change.Kinds}, {Apply: change.Apply, Unseen: change.Unseen}, {Delete: change.Delete, Unseen: change.Unseen}} {
		for _, part := range s.Parts(single) {
			if err := part.Apply(); err != nil {
				return err
			}
		}
	}
	return nil
}

// Become makes the state that of another cluster. Plugins that run in it see the changes.
func (s *State) Become(spec *ClusterSpec) error {
	s.informersLock.Lock()
	informers := slices.Collect(maps.Values(s.informers))
	s.informersLock.Unlock()
	for _, informer := range informers {
		for _, key := range informer.store.ListKeys() {
			if err := informer.remove(key); err != nil {
				return err
			}
		}
	}
	s.lock.Lock()
	clear(s.stored)
	s.kinds = nil
	s.lock.Unlock()
	return s.fill(spec)
}

// fill creates everything that a cluster has.
func (s *State) fill(spec *ClusterSpec) error {
	s.setServedKinds(spec.Kinds)
	s.setEquivalentResources(spec.Kinds)
	typed, custom := spec.objects()
	for _, object := range slices.Concat(typed, custom) {
		if err := s.Apply(Change{Apply: object}); err != nil {
			return err
		}
	}
	return nil
}

// setServedKinds replaces the custom kinds in discovery. The objects of a kind exist in its new versions, too.
func (s *State) setServedKinds(kinds []Kind) {
	for _, kind := range kinds {
		if slices.Contains(s.kinds, kind) {
			continue
		}
		for _, known := range s.kinds {
			if known.Kind.GroupKind() != kind.Kind.GroupKind() {
				continue
			}
			for key, object := range s.stored[known.Resource] {
				copied := object.(*unstructured.Unstructured).DeepCopy()
				copied.SetGroupVersionKind(kind.Kind)
				s.store(kind.Resource, key, copied)
				_ = s.informer(kind.Resource).put(copied) // no error, as the informer has accepted the object before
			}
			break
		}
		s.kinds = append(s.kinds, kind)
	}
	s.lock.Lock()
	defer s.lock.Unlock()
	s.mapper = (&ClusterSpec{Kinds: kinds}).mapper()
}

// setEquivalentResources makes the served versions of Widgets equivalent resources.
func (s *State) setEquivalentResources(kinds []Kind) {
	var widgets []string
	for _, kind := range kinds {
		if kind.Kind.Kind == WidgetKind {
			widgets = append(widgets, kind.Kind.Version)
		}
	}
	s.lock.Lock()
	defer s.lock.Unlock()
	s.objects = Objects(widgets...)
}

// Objects returns the object interfaces for a request that comes now.
func (s *State) Objects() admission.ObjectInterfaces {
	s.lock.RLock()
	defer s.lock.RUnlock()
	return s.objects
}

func (s *State) informer(resource schema.GroupVersionResource) *manualInformer {
	s.informersLock.Lock()
	defer s.informersLock.Unlock()
	if s.informers[resource] == nil {
		s.informers[resource] = newManualInformer()
	}
	return s.informers[resource]
}

// list returns the objects that the informer of a resource knows, in random order.
func list[T runtime.Object](s *State, resource schema.GroupVersionResource) (objects []T) {
	for _, object := range s.informer(resource).store.List() {
		objects = append(objects, object.(T))
	}
	return objects
}

var (
	policiesResource         = v1.SchemeGroupVersion.WithResource("validatingadmissionpolicies")
	bindingsResource         = v1.SchemeGroupVersion.WithResource("validatingadmissionpolicybindings")
	mutatingResource         = v1.SchemeGroupVersion.WithResource("mutatingadmissionpolicies")
	mutatingBindingsResource = v1.SchemeGroupVersion.WithResource("mutatingadmissionpolicybindings")
	webhooksResource         = v1.SchemeGroupVersion.WithResource("validatingwebhookconfigurations")
	namespacesResource       = corev1.SchemeGroupVersion.WithResource("namespaces")
)

// RESTMapping implements meta.RESTMapper with the kinds that are served now.
func (m stateMapper) RESTMapping(kind schema.GroupKind, versions ...string) (*meta.RESTMapping, error) {
	m.state.lock.RLock()
	defer m.state.lock.RUnlock()
	return m.state.mapper.RESTMapping(kind, versions...)
}

type stateMapper struct {
	meta.RESTMapper // nil: only RESTMapping is called
	state           *State
}

func (s *State) client() kubernetes.Interface     { return stateClient{state: s} }
func (s *State) dynamicClient() dynamic.Interface { return stateDynamic{s} }
func (s *State) restMapper() meta.RESTMapper      { return stateMapper{state: s} }

// matcher returns upstream's matcher of policies and bindings.
func (s *State) matcher() generic.PolicyMatcher { return generic.NewPolicyMatcher(s.objectMatcher()) }

func (s *State) objectMatcher() *matching.Matcher {
	return matching.NewMatcher(corelisters.NewNamespaceLister(s.informer(namespacesResource).store), s.client())
}

// factory returns the state's informers.
func (s *State) factory() informers.SharedInformerFactory {
	return s.factoryWith(s.informer(webhooksResource))
}

// factoryWith returns the state's informers, but with another one for webhook configurations.
func (s *State) factoryWith(webhooks *manualInformer) informers.SharedInformerFactory {
	factory := informers.NewSharedInformerFactory(s.client(), 0)
	for resource, object := range map[schema.GroupVersionResource]runtime.Object{
		policiesResource: &v1.ValidatingAdmissionPolicy{}, bindingsResource: &v1.ValidatingAdmissionPolicyBinding{}, namespacesResource: &corev1.Namespace{},
		mutatingResource: &v1.MutatingAdmissionPolicy{}, mutatingBindingsResource: &v1.MutatingAdmissionPolicyBinding{},
		webhooksResource: &v1.ValidatingWebhookConfiguration{},
	} {
		informer := s.informer(resource)
		if resource == webhooksResource {
			informer = webhooks
		}
		factory.InformerFor(object, func(kubernetes.Interface, time.Duration) cache.SharedIndexInformer { return informer })
	}
	return stateFactory{SharedInformerFactory: factory, params: s.params}
}

// mapFactory returns only informers of params. They list params in the random order of Go maps.
func (s *State) mapFactory() informers.SharedInformerFactory {
	return stateFactory{params: func(resource schema.GroupVersionResource) informers.GenericInformer { return s.unsorted(resource) }}
}

type stateFactory struct {
	informers.SharedInformerFactory
	params func(schema.GroupVersionResource) informers.GenericInformer
}

// Start implements informers.SharedInformerFactory.
func (stateFactory) Start(<-chan struct{}) {}

// ForResource implements informers.SharedInformerFactory.
func (f stateFactory) ForResource(resource schema.GroupVersionResource) (informers.GenericInformer, error) {
	return f.params(resource), nil
}

// params returns the informer of a kind of params. It lists them sorted by name.
func (s *State) params(resource schema.GroupVersionResource) informers.GenericInformer {
	params := s.unsorted(resource)
	params.lister = ordered.Lister{GenericLister: params.lister}
	return params
}

// unsorted returns the same with the random order of Go maps.
func (s *State) unsorted(resource schema.GroupVersionResource) manualLister {
	informer := s.informer(asParams(resource))
	return manualLister{manualInformer: informer, lister: cache.NewGenericLister(informer.store, resource.GroupResource())}
}
