package policies

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/tools/cache"
	"k8s.io/utils/third_party/forked/golang/btree"

	"github.com/celgate/celgate/go/internal/cabi"
	"github.com/celgate/celgate/go/internal/wire"
)

// paramSet has the params of one paramKind: its informer and the engine's copy. It is the hooks' ParamInformer.
type paramSet struct {
	informers.GenericInformer
	kind       schema.GroupVersionKind
	scope      meta.RESTScope
	client     dynamic.Interface
	restMapper meta.RESTMapper
	// bare is Kind.BareParams.
	bare    bool
	started time.Time

	// current is what evaluations use. It is nil until the set has synced.
	current atomic.Pointer[paramVersion]
	// ready is closed when current has been published for the first time.
	ready chan struct{}

	cancel       context.CancelFunc
	registration cache.ResourceEventHandlerRegistration

	lock    sync.Mutex
	pending []paramChange
	wake    chan struct{}

	// publishing is held while changes are applied and published.
	publishing sync.Mutex
	// broken is why the engine does not have the params. Only publish uses it.
	broken error
}

// paramVersion is one version of the params.
type paramVersion struct {
	params *cabi.Params
	// objects are the same params for upstream's expressions and for verify mode. The informer has them, too.
	objects *btree.BTree[paramChange]
}

// paramChange is one event. object is nil if the param was deleted.
type paramChange struct {
	namespace, name string
	object          runtime.Object
}

func (c paramChange) before(other paramChange) bool {
	return cmp.Or(cmp.Compare(c.namespace, other.namespace), cmp.Compare(c.name, other.name)) < 0
}

// wait returns the params once they have synced. It returns nil after the timeout, or if the engine does not accept
// them.
func (s *paramSet) wait(timeout time.Duration) *paramVersion {
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	select {
	case <-s.ready:
	case <-timer.C:
	}
	return s.current.Load()
}

// flush publishes changes at once.
func (s *paramSet) flush() {
	if s.wait(inputTimeout) != nil {
		s.publish()
	}
}

// namespaced reports whether the params are namespaced.
func (s *paramSet) namespaced() bool { return s.scope.Name() == meta.RESTScopeNameNamespace }

// start applies the informer's events until ctx ends.
func (s *paramSet) start(ctx context.Context) error {
	registration, err := s.Informer().AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc: func(object any) { s.changed(object, false) },
		UpdateFunc: func(old, object any) {
			if old != object { // a resync gives the same object
				s.changed(object, false)
			}
		},
		DeleteFunc: func(object any) {
			if tombstone, ok := object.(cache.DeletedFinalStateUnknown); ok {
				object = tombstone.Obj
			}
			s.changed(object, true)
		},
	})
	if err != nil {
		return err
	}
	s.registration = registration
	go s.run(ctx)
	return nil
}

// stop ends that. A shared informer keeps running; the set's own informer ends.
func (s *paramSet) stop() {
	s.cancel()
	if err := s.Informer().RemoveEventHandler(s.registration); err != nil {
		utilruntime.HandleError(fmt.Errorf("failed to remove param event handler: %w", err))
	}
}

// changeOf returns the change that puts an informer's object into the set.
func (s *paramSet) changeOf(object any) (paramChange, error) {
	param, ok := object.(runtime.Object)
	if !ok {
		return paramChange{}, fmt.Errorf("param of %v is a %T", s.kind, object)
	}
	accessor, err := meta.Accessor(param)
	if err != nil {
		return paramChange{}, fmt.Errorf("param of %v: %w", s.kind, err)
	}
	change := s.keyOf(types.NamespacedName{Namespace: accessor.GetNamespace(), Name: accessor.GetName()})
	change.object = param
	return change, nil
}

// keyOf returns the key under which the set has a param.
func (s *paramSet) keyOf(param types.NamespacedName) paramChange {
	if s.namespaced() {
		return paramChange{namespace: param.Namespace, name: param.Name}
	}
	// The CRD may have been created again as namespaced. Upstream's selectors then see the params of all namespaces, and
	// names find none, as its store has the keys "namespace/name".
	return paramChange{name: cache.NamespacedNameAsObjectName(param).String()}
}

func (s *paramSet) changed(object any, deleted bool) {
	change, err := s.changeOf(object)
	if err != nil {
		utilruntime.HandleError(err)
		return
	}
	if deleted {
		change.object = nil
	}
	s.lock.Lock()
	s.pending = append(s.pending, change)
	s.lock.Unlock()
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// run publishes the initial list in one batch, and then events as they come. Events that are pending together form one
// batch.
func (s *paramSet) run(ctx context.Context) {
	select {
	case <-s.registration.HasSyncedChecker().Done():
	case <-ctx.Done():
		return
	}
	s.publish()
	close(s.ready)
	for {
		select {
		case <-s.wake:
			s.publish()
		case <-ctx.Done():
			return
		}
	}
}

// publish applies the pending changes. If the engine does not accept them, the older params must not be used. The set
// is then built again from the informer's store, and counts as not synced while that fails, too.
func (s *paramSet) publish() {
	s.publishing.Lock()
	defer s.publishing.Unlock()
	s.lock.Lock()
	changes := s.pending
	s.pending = nil
	s.lock.Unlock()

	previous := s.current.Load()
	if previous != nil && len(changes) == 0 {
		return
	}
	var version *paramVersion
	err := s.broken
	if err == nil {
		version, err = s.apply(previous, changes)
	}
	if err != nil {
		version, err = s.apply(nil, s.stored())
	}
	if err != nil {
		utilruntime.HandleError(fmt.Errorf("params of %v: %w", s.kind, err))
		version = nil
	}
	s.broken = err
	s.current.Store(version)
	if previous != nil {
		cabi.Retire(previous.params)
	}
}

// apply makes the next version. Without a previous one, it begins with no params.
func (s *paramSet) apply(previous *paramVersion, changes []paramChange) (*paramVersion, error) {
	var before *cabi.Params
	if previous != nil {
		before = previous.params
	}
	var batch wire.Batch
	var record []byte
	for _, change := range changes {
		if change.object == nil {
			batch.Delete(change.namespace, change.name)
			continue
		}
		var err error
		if record, err = s.encode(record[:0], change.object); err != nil {
			return nil, fmt.Errorf("%s/%s: %w", change.namespace, change.name, err)
		}
		batch.Put(change.namespace, change.name, record)
	}
	params, err := cabi.NewParams(before, batch.Bytes())
	return &paramVersion{params: params, objects: objectsAfter(previous, changes)}, err
}

// objectsAfter returns the objects of the version that follows previous, which may be nil.
func objectsAfter(previous *paramVersion, changes []paramChange) *btree.BTree[paramChange] {
	var objects *btree.BTree[paramChange]
	if previous == nil {
		objects = btree.New(8, paramChange.before)
	} else {
		objects = previous.objects.Clone()
	}
	for _, change := range changes {
		if change.object == nil {
			objects.Delete(change)
		} else {
			objects.ReplaceOrInsert(change)
		}
	}
	return objects
}

// stored are all params as changes of an empty set.
func (s *paramSet) stored() []paramChange {
	var changes []paramChange
	for _, object := range s.Informer().GetStore().List() {
		if change, err := s.changeOf(object); err == nil {
			changes = append(changes, change)
		}
	}
	return changes
}

// encode appends a param's record to dst.
func (s *paramSet) encode(dst []byte, param runtime.Object) ([]byte, error) {
	if s.bare {
		return wire.EncodeBareParam(dst, param), nil
	}
	return wire.EncodeParam(dst, param, s.kind.GroupVersion().String(), s.kind.Kind)
}
