package policies

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/dynamic/dynamicinformer"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/tools/cache"
	"k8s.io/klog/v2"
)

// paramResync is the resync period of param informers of custom resources, as upstream's.
const paramResync = 10 * time.Minute

// paramRegistry has the param sets of the kinds that bound policies name. As upstream, it resolves a kind's resource and
// scope when the first such policy appears, and keeps them until the last one is gone, whatever happens to the CRD.
type paramRegistry struct {
	factory    informers.SharedInformerFactory
	client     dynamic.Interface
	restMapper meta.RESTMapper
	// bare is Kind.BareParams.
	bare bool

	lock sync.Mutex
	sets map[schema.GroupVersionKind]*paramSet
	// lookedFor is the number of refreshes in which a kind was unknown, up to maxLooks.
	lookedFor map[schema.GroupVersionKind]int
	// used are the kinds that this refresh has asked for.
	used map[schema.GroupVersionKind]bool
	// missing are the errors of the kinds that are unknown in this refresh. rediscovered says that this refresh has
	// reset discovery.
	missing      map[schema.GroupVersionKind]error
	rediscovered bool
}

// maxLooks bounds the refreshes that reset discovery for a kind. There is one a second, and the server resets discovery
// every 30 seconds.
const maxLooks = 30

func newParamRegistry(factory informers.SharedInformerFactory, client dynamic.Interface, restMapper meta.RESTMapper, bare bool) *paramRegistry {
	return &paramRegistry{
		factory: factory, client: client, restMapper: restMapper, bare: bare, sets: map[schema.GroupVersionKind]*paramSet{},
		lookedFor: map[schema.GroupVersionKind]int{}, used: map[schema.GroupVersionKind]bool{}, missing: map[schema.GroupVersionKind]error{},
	}
}

// beginRefresh forgets which kinds are used, and allows one more reset of discovery.
func (r *paramRegistry) beginRefresh() {
	r.lock.Lock()
	defer r.lock.Unlock()
	clear(r.used)
	clear(r.missing)
	r.rediscovered = false
}

// mapping finds the resource of a kind. An unknown kind may be newer than the last discovery, so discovery is reset.
// Otherwise a policy that is created together with its paramKind would deny until another reset
// (kubernetes/kubernetes#124237). Discovery reads all groups of the server, so one reset a refresh serves all policies.
func (r *paramRegistry) mapping(kind schema.GroupVersionKind) (*meta.RESTMapping, error) {
	if err := r.missing[kind]; err != nil {
		return nil, err
	}
	mapping, err := r.restMapper.RESTMapping(kind.GroupKind(), kind.Version)
	if meta.IsNoMatchError(err) && r.lookedFor[kind] < maxLooks {
		r.lookedFor[kind]++
		if !r.rediscovered {
			r.rediscovered = true
			meta.MaybeResetRESTMapper(r.restMapper)
			mapping, err = r.restMapper.RESTMapping(kind.GroupKind(), kind.Version)
		}
	}
	switch {
	case err == nil:
		delete(r.lookedFor, kind)
	case meta.IsNoMatchError(err):
		r.missing[kind] = err
	}
	return mapping, err
}

// get returns the set of a kind, and starts its informer if there is none. ctx is the process's: informers end with it.
func (r *paramRegistry) get(ctx context.Context, kind schema.GroupVersionKind) (*paramSet, error) {
	r.lock.Lock()
	defer r.lock.Unlock()
	r.used[kind] = true
	if set, ok := r.sets[kind]; ok {
		return set, nil
	}
	mapping, err := r.mapping(kind)
	if err != nil {
		return nil, fmt.Errorf("failed to find resource referenced by paramKind: '%v'", kind)
	}
	setContext, cancel := context.WithCancel(ctx)
	set := &paramSet{
		kind:       kind,
		scope:      mapping.Scope,
		client:     r.client,
		restMapper: r.restMapper,
		bare:       r.bare,
		started:    time.Now(),
		cancel:     cancel,
		ready:      make(chan struct{}),
		wake:       make(chan struct{}, 1),
	}
	if shared, err := r.factory.ForResource(mapping.Resource); err == nil {
		set.GenericInformer = shared
		// It runs as long as the process. The factory would not start it again, nor any other informer that it starts
		// here (kubernetes/kubernetes#130887).
		r.factory.Start(ctx.Done())
	} else {
		set.GenericInformer = dynamicinformer.NewFilteredDynamicInformer(r.client, mapping.Resource, corev1.NamespaceAll, paramResync,
			cache.Indexers{cache.NamespaceIndex: cache.MetaNamespaceIndexFunc}, nil)
		go set.Informer().RunWithContext(setContext)
	}
	if err := set.start(setContext); err != nil {
		cancel()
		return nil, fmt.Errorf("failed to watch params of '%v': %w", kind, err)
	}
	klog.Infof("informer started for %v", kind)
	r.sets[kind] = set
	return set, nil
}

// endRefresh drops the kinds that the refresh has not asked for.
func (r *paramRegistry) endRefresh() {
	r.lock.Lock()
	defer r.lock.Unlock()
	for kind, set := range r.sets {
		if !r.used[kind] {
			set.stop()
			delete(r.sets, kind)
		}
	}
	for kind := range r.lookedFor {
		if !r.used[kind] {
			delete(r.lookedFor, kind)
		}
	}
}

// flush publishes the changes of all sets at once.
func (r *paramRegistry) flush() {
	r.lock.Lock()
	sets := slices.Collect(maps.Values(r.sets))
	r.lock.Unlock()
	for _, set := range sets {
		set.flush()
	}
}
