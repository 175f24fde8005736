package apiserver

import (
	"context"
	"fmt"
	"reflect"
	"sync"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/informers/admissionregistration"
	"k8s.io/client-go/informers/core"
	"k8s.io/client-go/informers/flowcontrol"
	"k8s.io/client-go/informers/internalinterfaces"
	"k8s.io/client-go/informers/networking"
	"k8s.io/client-go/informers/node"
	"k8s.io/client-go/informers/rbac"
	"k8s.io/client-go/informers/resource"
	"k8s.io/client-go/informers/scheduling"
	"k8s.io/client-go/informers/storage"
	"k8s.io/client-go/tools/cache"
	"k8s.io/kubernetes/pkg/api/legacyscheme"
)

// informerFactory provides informers that see each change to the server's objects synchronously, without a watch. It
// supports the groups that admission plugins use.
type informerFactory struct {
	informers.SharedInformerFactory // nil: methods that are not overridden must not be called

	server *Server
	lock   sync.Mutex
	byKind map[schema.GroupVersionKind]*informer
}

// InformerFor implements informers.SharedInformerFactory.
func (f *informerFactory) InformerFor(object runtime.Object, _ internalinterfaces.NewInformerFunc) cache.SharedIndexInformer {
	kinds, _, err := legacyscheme.Scheme.ObjectKinds(object)
	utilruntime.Must(err)
	resource, _ := meta.UnsafeGuessKindToResource(kinds[0])
	return f.informer(kinds[0], resource.GroupResource())
}

func (f *informerFactory) informer(kind schema.GroupVersionKind, resource schema.GroupResource) *informer {
	f.lock.Lock()
	defer f.lock.Unlock()
	shared := f.byKind[kind]
	if shared == nil {
		shared = newInformer(f.server.table(resource), kind)
		f.byKind[kind] = shared
	}
	return shared
}

// ForResource implements informers.SharedInformerFactory. Unlike upstream's, it supports custom resources.
func (f *informerFactory) ForResource(resource schema.GroupVersionResource) (informers.GenericInformer, error) {
	kind, err := f.server.mapper.KindFor(resource)
	if err != nil {
		return nil, err
	}
	shared := f.informer(kind, resource.GroupResource())
	return genericInformer{shared, cache.NewGenericLister(shared.GetIndexer(), resource.GroupResource())}, nil
}

type genericInformer struct {
	informer *informer
	lister   cache.GenericLister
}

// Informer implements informers.GenericInformer.
func (g genericInformer) Informer() cache.SharedIndexInformer { return g.informer }

// Lister implements informers.GenericInformer.
func (g genericInformer) Lister() cache.GenericLister { return g.lister }

// Start implements informers.SharedInformerFactory. All informers run from the start.
func (*informerFactory) Start(<-chan struct{}) {}

// StartWithContext implements informers.SharedInformerFactory.
func (*informerFactory) StartWithContext(context.Context) {}

// InformerName implements informers.SharedInformerFactory.
func (*informerFactory) InformerName() *cache.InformerName { return nil }

// WaitForCacheSync implements informers.SharedInformerFactory.
func (*informerFactory) WaitForCacheSync(<-chan struct{}) map[reflect.Type]bool { return nil }

// Admissionregistration implements informers.SharedInformerFactory.
func (f *informerFactory) Admissionregistration() admissionregistration.Interface {
	return admissionregistration.New(f, "", nil)
}

// Core implements informers.SharedInformerFactory.
func (f *informerFactory) Core() core.Interface { return core.New(f, "", nil) }

// Flowcontrol implements informers.SharedInformerFactory.
func (f *informerFactory) Flowcontrol() flowcontrol.Interface { return flowcontrol.New(f, "", nil) }

// Networking implements informers.SharedInformerFactory.
func (f *informerFactory) Networking() networking.Interface { return networking.New(f, "", nil) }

// Node implements informers.SharedInformerFactory.
func (f *informerFactory) Node() node.Interface { return node.New(f, "", nil) }

// Rbac implements informers.SharedInformerFactory.
func (f *informerFactory) Rbac() rbac.Interface { return rbac.New(f, "", nil) }

// Resource implements informers.SharedInformerFactory.
func (f *informerFactory) Resource() resource.Interface { return resource.New(f, "", nil) }

// Scheduling implements informers.SharedInformerFactory.
func (f *informerFactory) Scheduling() scheduling.Interface { return scheduling.New(f, "", nil) }

// Storage implements informers.SharedInformerFactory.
func (f *informerFactory) Storage() storage.Interface { return storage.New(f, "", nil) }

// informer serves the objects of a table in one version. By the time a write returns, the indexer is updated and all
// handlers have run.
type informer struct {
	cache.SharedIndexInformer // nil: methods that are not overridden must not be called

	kind     schema.GroupVersionKind
	indexer  cache.Indexer
	lock     sync.Mutex
	handlers []cache.ResourceEventHandler
}

func newInformer(t *table, kind schema.GroupVersionKind) *informer {
	i := &informer{kind: kind, indexer: cache.NewIndexer(cache.MetaNamespaceKeyFunc, cache.Indexers{cache.NamespaceIndex: cache.MetaNamespaceIndexFunc})}
	t.all.lock.Lock()
	defer t.all.lock.Unlock()
	for key, object := range t.byKey {
		i.set(key, i.view(object))
	}
	t.informers = append(t.informers, i)
	return i
}

// view returns the plugins' copy of a stored object, or nil for nil.
func (i *informer) view(stored runtime.Object) runtime.Object {
	if stored == nil {
		return nil
	}
	shown := inVersion(stored, i.kind)
	nameWebhooks(shown)
	return shown
}

// inVersion converts an internal object to a version. Like kube-apiserver's informers, it drops managedFields.
func inVersion(object runtime.Object, kind schema.GroupVersionKind) runtime.Object {
	var converted runtime.Object
	if custom, ok := object.(*unstructured.Unstructured); ok {
		copied := custom.DeepCopy()
		copied.SetGroupVersionKind(kind)
		converted = copied
	} else {
		convert := schemeOf(kind.Group).ConvertToVersion
		if kind.Group == definitions.Group { // a schema can have megabytes, and nothing changes it
			convert = schemeOf(kind.Group).UnsafeConvertToVersion
		}
		var err error
		converted, err = convert(object, kind.GroupVersion())
		if err != nil {
			panic(fmt.Sprintf("%T has no version %s: %v", object, kind.GroupVersion(), err))
		}
		converted.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
	}
	converted.(metav1.Object).SetManagedFields(nil)
	return converted
}

// set replaces the object under key, or removes it if object is nil. It returns the previous one, or nil.
func (i *informer) set(key string, object runtime.Object) (old runtime.Object) {
	i.lock.Lock()
	defer i.lock.Unlock()
	shown, _, _ := i.indexer.GetByKey(key)
	old, _ = shown.(runtime.Object)
	if object != nil {
		utilruntime.Must(i.indexer.Update(object))
	} else if old != nil {
		utilruntime.Must(i.indexer.Delete(old))
	}
	for _, handler := range i.handlers {
		switch {
		case object != nil && old != nil:
			handler.OnUpdate(old, object)
		case object != nil:
			handler.OnAdd(object, false)
		case old != nil:
			handler.OnDelete(old)
		}
	}
	return old
}

// AddEventHandler implements cache.SharedInformer.
func (i *informer) AddEventHandler(handler cache.ResourceEventHandler) (cache.ResourceEventHandlerRegistration, error) {
	i.lock.Lock()
	defer i.lock.Unlock()
	i.handlers = append(i.handlers, handler)
	for _, object := range i.indexer.List() {
		handler.OnAdd(object, true)
	}
	return synced{}, nil
}

// AddEventHandlerWithOptions implements cache.SharedInformer.
func (i *informer) AddEventHandlerWithOptions(handler cache.ResourceEventHandler, _ cache.HandlerOptions) (cache.ResourceEventHandlerRegistration, error) {
	return i.AddEventHandler(handler)
}

// RemoveEventHandler implements cache.SharedInformer. Handlers live as long as the process.
func (*informer) RemoveEventHandler(cache.ResourceEventHandlerRegistration) error { return nil }

// GetStore implements cache.SharedInformer.
func (i *informer) GetStore() cache.Store { return i.indexer }

// GetIndexer implements cache.SharedIndexInformer.
func (i *informer) GetIndexer() cache.Indexer { return i.indexer }

// AddIndexers implements cache.SharedIndexInformer.
func (i *informer) AddIndexers(indexers cache.Indexers) error { return i.indexer.AddIndexers(indexers) }

// HasSynced implements cache.SharedInformer.
func (*informer) HasSynced() bool { return true }

// HasSyncedChecker implements cache.SharedInformer.
func (*informer) HasSyncedChecker() cache.DoneChecker { return synced{} }

// Run implements cache.SharedInformer.
func (*informer) Run(<-chan struct{}) {}

// RunWithContext implements cache.SharedInformer.
func (*informer) RunWithContext(context.Context) {}

// synced is a handler registration that has always synced.
type synced struct{}

var closed = func() chan struct{} { c := make(chan struct{}); close(c); return c }()

// HasSynced implements cache.ResourceEventHandlerRegistration.
func (synced) HasSynced() bool { return true }

// HasSyncedChecker implements cache.ResourceEventHandlerRegistration.
func (synced) HasSyncedChecker() cache.DoneChecker { return synced{} }

// Name implements cache.DoneChecker.
func (synced) Name() string { return "objects in memory" }

// Done implements cache.DoneChecker.
func (synced) Done() <-chan struct{} { return closed }
