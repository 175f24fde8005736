package harness

import (
	"context"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/cache"
)

// manualInformer is an informer that changes only through put and remove. When they return, the store has the change
// and all handlers have run. It has synced from the start.
type manualInformer struct {
	cache.SharedIndexInformer // nil: what is not overridden must not be called

	store    cache.Indexer
	lock     sync.Mutex
	handlers []*manualRegistration
}

func newManualInformer() *manualInformer {
	return &manualInformer{store: cache.NewIndexer(cache.MetaNamespaceKeyFunc, cache.Indexers{cache.NamespaceIndex: cache.MetaNamespaceIndexFunc})}
}

type manualRegistration struct{ handler cache.ResourceEventHandler }

// HasSynced implements cache.ResourceEventHandlerRegistration.
func (*manualRegistration) HasSynced() bool { return true }

// HasSyncedChecker implements cache.ResourceEventHandlerRegistration.
func (*manualRegistration) HasSyncedChecker() cache.DoneChecker { return alreadyDone{} }

type alreadyDone struct{}

var closed = func() chan struct{} { c := make(chan struct{}); close(c); return c }()

// Name implements cache.DoneChecker.
func (alreadyDone) Name() string { return "manual informer" }

// Done implements cache.DoneChecker.
func (alreadyDone) Done() <-chan struct{} { return closed }

// AddEventHandler implements cache.SharedInformer.
func (i *manualInformer) AddEventHandler(handler cache.ResourceEventHandler) (cache.ResourceEventHandlerRegistration, error) {
	i.lock.Lock()
	defer i.lock.Unlock()
	registration := &manualRegistration{handler}
	i.handlers = append(i.handlers, registration)
	for _, object := range i.store.List() {
		handler.OnAdd(object, true)
	}
	return registration, nil
}

// RemoveEventHandler implements cache.SharedInformer.
func (i *manualInformer) RemoveEventHandler(handle cache.ResourceEventHandlerRegistration) error {
	i.lock.Lock()
	defer i.lock.Unlock()
	i.handlers = slices.DeleteFunc(i.handlers, func(known *manualRegistration) bool { return known == handle })
	return nil
}

// GetStore implements cache.SharedInformer.
func (i *manualInformer) GetStore() cache.Store { return i.store }

// GetIndexer implements cache.SharedIndexInformer.
func (i *manualInformer) GetIndexer() cache.Indexer { return i.store }

// HasSynced implements cache.SharedInformer.
func (*manualInformer) HasSynced() bool { return true }

// Run implements cache.SharedInformer.
func (*manualInformer) Run(<-chan struct{}) {}

// RunWithContext implements cache.SharedInformer.
func (*manualInformer) RunWithContext(context.Context) {}

// put adds or replaces an object.
func (i *manualInformer) put(object runtime.Object) error {
	i.lock.Lock()
	defer i.lock.Unlock()
	old, found, err := i.store.Get(object)
	if err != nil {
		return err
	}
	if err := i.store.Add(object); err != nil {
		return err
	}
	for _, registration := range i.handlers {
		if found {
			registration.handler.OnUpdate(old, object)
		} else {
			registration.handler.OnAdd(object, false)
		}
	}
	return nil
}

// remove deletes an object if it exists.
func (i *manualInformer) remove(key string) error {
	i.lock.Lock()
	defer i.lock.Unlock()
	old, found, err := i.store.GetByKey(key)
	if err != nil || !found {
		return err
	}
	if err := i.store.Delete(old); err != nil {
		return err
	}
	for _, registration := range i.handlers {
		registration.handler.OnDelete(old)
	}
	return nil
}

// touch calls the handlers without a change.
func (i *manualInformer) touch() {
	i.lock.Lock()
	defer i.lock.Unlock()
	for _, registration := range i.handlers {
		registration.handler.OnUpdate(nil, nil)
	}
}

// manualLister is a manualInformer of params with a lister.
type manualLister struct {
	*manualInformer
	lister cache.GenericLister
}

// Informer implements informers.GenericInformer.
func (l manualLister) Informer() cache.SharedIndexInformer { return l.manualInformer }

// Lister implements informers.GenericInformer.
func (l manualLister) Lister() cache.GenericLister { return l.lister }
