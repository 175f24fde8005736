package apiserver

import (
	"fmt"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// objects holds all objects of the server in the registry's form: internal types, and unstructured custom resources.
type objects struct {
	lock sync.RWMutex
	// tables is keyed by the resource's etcd prefix. Equivalent resources share a table.
	tables  map[string]*table
	version uint64
	// undo has the objects that have changed since the innermost checkpoint, as they were then. It is nil without one.
	undo map[objectRef]runtime.Object
}

// table holds the objects of a resource, keyed by namespace/name, or by name if they are cluster-scoped.
type table struct {
	all    *objects
	prefix string
	// byKey holds the objects, which must not be modified.
	byKey map[string]runtime.Object
	// version is that of all objects after the table's last change.
	version uint64
	// informers are the informers that serve this table.
	informers []*informer
}

func (o *objects) table(prefix string) *table {
	o.lock.Lock()
	defer o.lock.Unlock()
	t := o.tables[prefix]
	if t == nil {
		t = &table{all: o, prefix: prefix, byKey: map[string]runtime.Object{}}
		o.tables[prefix] = t
	}
	return t
}

// copyTo adds all objects to another server's. They are shared, as they are never modified.
func (o *objects) copyTo(other *objects) {
	o.lock.RLock()
	defer o.lock.RUnlock()
	other.version = o.version
	for prefix, t := range o.tables {
		for key, object := range t.byKey {
			other.table(prefix).set(key, object)
		}
	}
}

// get returns nil if there is no such object.
func (t *table) get(key string) runtime.Object {
	t.all.lock.RLock()
	defer t.all.lock.RUnlock()
	return t.byKey[key]
}

func (t *table) size() int {
	t.all.lock.RLock()
	defer t.all.lock.RUnlock()
	return len(t.byKey)
}

// set adds or replaces an object, or removes it if it is nil. It gets the next resourceVersion unless it has one.
func (t *table) set(key string, object runtime.Object) {
	t.all.lock.Lock()
	t.all.version++
	t.version = t.all.version
	if _, hasChanged := t.all.undo[objectRef{t, key}]; !hasChanged && t.all.undo != nil {
		t.all.undo[objectRef{t, key}] = t.byKey[key]
	}
	if object == nil {
		delete(t.byKey, key)
	} else {
		metadata := object.(metav1.Object)
		if metadata.GetResourceVersion() == "" {
			metadata.SetResourceVersion(fmt.Sprint(t.version))
		}
		t.byKey[key] = object
	}
	informers := t.informers
	t.all.lock.Unlock()
	for _, informer := range informers {
		informer.set(key, informer.view(object))
	}
}

// checkpoint returns a function that reverts all later changes. Checkpoints nest.
func (o *objects) checkpoint() (rollback func()) {
	outer := o.undo
	undo := map[objectRef]runtime.Object{}
	o.undo = undo
	return func() {
		for ref, before := range undo {
			ref.table.set(ref.key, before)
		}
		o.undo = outer
	}
}

// override replaces the object under key in all informers, or hides it if object is nil, until restore is called.
func (t *table) override(key string, object runtime.Object) (restore func()) {
	t.all.lock.RLock()
	defer t.all.lock.RUnlock()
	before := map[*informer]runtime.Object{}
	for _, informer := range t.informers {
		before[informer] = informer.set(key, informer.view(object))
	}
	return func() {
		for informer, shown := range before {
			informer.set(key, shown)
		}
	}
}
