package apiserver

import (
	"fmt"
	"sync"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
)

// objects are all objects of the server, in the form that its registry uses: internal types, and unstructured custom
// resources.
type objects struct {
	lock sync.RWMutex
	// tables are by the prefix that etcd would have for the resource. Resources that show the same objects share one.
	tables  map[string]*table
	version uint64
}

// table has the objects of a resource by namespace/name, or by name if they have no namespace.
type table struct {
	all *objects
	// byKey has objects that nobody may change.
	byKey map[string]runtime.Object
	// watchers are called with each change, one after another. An added object has no old one, and a deleted one no new
	// one.
	watchers []func(old, new runtime.Object)
	// informers show the table.
	informers []*informer
}

func newObjects() *objects {
	return &objects{tables: map[string]*table{}, version: 1}
}

func (o *objects) table(prefix string) *table {
	o.lock.Lock()
	defer o.lock.Unlock()
	t := o.tables[prefix]
	if t == nil {
		t = &table{all: o, byKey: map[string]runtime.Object{}}
		o.tables[prefix] = t
	}
	return t
}

// get returns nil if there is no such object.
func (t *table) get(key string) runtime.Object {
	t.all.lock.RLock()
	defer t.all.lock.RUnlock()
	return t.byKey[key]
}

// list returns the objects whose key begins with prefix.
func (t *table) list(prefix string) []runtime.Object {
	t.all.lock.RLock()
	defer t.all.lock.RUnlock()
	return sortedWithPrefix(t.byKey, prefix)
}

// put adds or replaces an object. It gets the next resourceVersion unless it has one.
func (t *table) put(key string, object runtime.Object) error {
	accessor, err := meta.Accessor(object)
	if err != nil {
		return err
	}
	t.all.lock.Lock()
	t.all.version++
	if accessor.GetResourceVersion() == "" {
		accessor.SetResourceVersion(fmt.Sprint(t.all.version))
	}
	old := t.byKey[key]
	t.byKey[key] = object
	watchers := t.watchers
	t.all.lock.Unlock()
	for _, watcher := range watchers {
		watcher(old, object)
	}
	return nil
}

func (t *table) remove(key string) {
	t.all.lock.Lock()
	old := t.byKey[key]
	delete(t.byKey, key)
	t.all.version++
	watchers := t.watchers
	t.all.lock.Unlock()
	if old == nil {
		return
	}
	for _, watcher := range watchers {
		watcher(old, nil)
	}
}

// show has informers show another object for a key, or none, until restore is called.
func (t *table) show(key string, object runtime.Object) (restore func()) {
	t.all.lock.RLock()
	defer t.all.lock.RUnlock()
	var restores []func()
	for _, informer := range t.informers {
		restores = append(restores, informer.show(key, object))
	}
	return func() {
		for _, restore := range restores {
			restore()
		}
	}
}

// watch calls watcher for each object, and for each later change.
func (t *table) watch(watcher func(old, new runtime.Object)) {
	t.all.lock.Lock()
	present := sortedWithPrefix(t.byKey, "")
	t.watchers = append(t.watchers, watcher)
	t.all.lock.Unlock()
	for _, object := range present {
		watcher(nil, object)
	}
}
