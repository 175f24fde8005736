package apiserver

import (
	"fmt"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
)

// objects holds all objects of the server in the registry's form: internal types, and unstructured custom resources.
type objects struct {
	lock sync.RWMutex
	// tables is keyed by the resource's etcd prefix. Equivalent resources share a table.
	tables  map[string]*table
	version uint64
	// undo belongs to the innermost checkpoint, or is nil.
	undo *undoLog
}

// undoLog has the objects that have changed since a checkpoint, as they were then.
type undoLog struct {
	changed []objectRef
	before  map[objectRef]runtime.Object
}

// table holds the objects of a resource, keyed by namespace/name, or by name if they are cluster-scoped.
type table struct {
	all    *objects
	prefix string
	// byKey holds the objects, which must not be modified.
	byKey map[string]runtime.Object
	// watchers are called sequentially for each change. old is nil for an addition, and new for a deletion.
	watchers []func(old, new runtime.Object)
	// informers are the informers that serve this table.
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
			other.table(prefix).restore(key, object)
		}
	}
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
	t.all.remember(objectRef{t, key}, old)
	watchers := t.watchers
	t.all.lock.Unlock()
	for _, watcher := range watchers {
		watcher(old, object)
	}
	return nil
}

// restore sets an object that was stored before, or removes it if it is nil.
func (t *table) restore(key string, object runtime.Object) {
	if object == nil {
		t.remove(key)
	} else if err := t.put(key, object); err != nil {
		panic(err) // it was stored before
	}
}

// checkpoint returns a function that reverts all later changes. Checkpoints nest.
func (o *objects) checkpoint() (rollback func()) {
	outer := o.undo
	log := &undoLog{before: map[objectRef]runtime.Object{}}
	o.undo = log
	return func() {
		for _, ref := range slices.Backward(log.changed) {
			ref.table.restore(ref.key, log.before[ref])
		}
		o.undo = outer
	}
}

func (o *objects) remember(ref objectRef, old runtime.Object) {
	if o.undo == nil {
		return
	}
	if _, hasChanged := o.undo.before[ref]; !hasChanged {
		o.undo.changed = append(o.undo.changed, ref)
		o.undo.before[ref] = old
	}
}

func (t *table) remove(key string) {
	t.all.lock.Lock()
	old := t.byKey[key]
	delete(t.byKey, key)
	t.all.remember(objectRef{t, key}, old)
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

// override replaces the object under key in all informers, or hides it if object is nil, until restore is called.
func (t *table) override(key string, object runtime.Object) (restore func()) {
	t.all.lock.RLock()
	defer t.all.lock.RUnlock()
	var restores []func()
	for _, informer := range t.informers {
		restores = append(restores, informer.override(key, object))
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
