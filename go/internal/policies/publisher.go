package policies

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	utilruntime "k8s.io/apimachinery/pkg/util/runtime"

	"github.com/celgate/celgate/go/internal/dispatch"
)

// Publisher builds and publishes snapshots. A request only loads a pointer.
type Publisher[P, B Object] struct {
	// Exempt are the resources that the policies must not intercept.
	Exempt Exemptions

	kind      *Kind[P, B]
	plainMode bool
	// statics returns the hooks of the static policies, in a new slice after each change. It is nil if there are no
	// manifests.
	statics func() []Hook[P, B]

	current atomic.Pointer[Snapshot[P, B]]
	// static is published before current. It serves requests that only static policies may intercept.
	static atomic.Pointer[Snapshot[P, B]]

	lock           sync.Mutex
	api            []Hook[P, B]
	synced         bool
	bindings       bindingCache[B]
	staticBindings bindingCache[B]
	// refused are static hooks that the engine did not accept. The older ones stay in force.
	refused []Hook[P, B]

	// other is the last snapshot of hooks that the publisher did not publish.
	other         *Snapshot[P, B]
	otherBindings bindingCache[B]
	otherLock     sync.Mutex
}

// NewPublisher makes a publisher. Nothing is in force yet.
func NewPublisher[P, B Object](kind *Kind[P, B]) *Publisher[P, B] {
	registerMetrics()
	return &Publisher[P, B]{Exempt: newExemptions(), kind: kind}
}

// Publish replaces the API's hooks.
func (p *Publisher[P, B]) Publish(hooks []Hook[P, B]) error {
	p.lock.Lock()
	defer p.lock.Unlock()
	previous, wasSynced := p.api, p.synced
	p.api, p.synced = hooks, true
	if err := p.rebuild(); err != nil {
		p.api, p.synced = previous, wasSynced
		return err
	}
	return nil
}

// Load returns the snapshot in force, nil if there is none yet.
func (p *Publisher[P, B]) Load() *Snapshot[P, B] {
	s := p.current.Load()
	if p.statics == nil || s == nil || dispatch.SameSlice(p.statics(), s.static.Hooks) {
		return s
	}
	p.refreshStatic()
	return p.current.Load()
}

// LoadStatic returns the snapshot of the static policies alone, nil if there are no manifests.
func (p *Publisher[P, B]) LoadStatic() *Snapshot[P, B] {
	if p.statics == nil {
		return nil
	}
	if s := p.static.Load(); s != nil && dispatch.SameSlice(p.statics(), s.Hooks) {
		return s
	}
	p.refreshStatic()
	return p.static.Load()
}

// refreshStatic publishes changed static policies.
func (p *Publisher[P, B]) refreshStatic() {
	p.lock.Lock()
	defer p.lock.Unlock()
	if err := p.rebuild(); err != nil {
		utilruntime.HandleError(fmt.Errorf("failed to load static policies: %w", err))
	}
}

// rebuild publishes a snapshot if something has changed. The caller holds the lock.
func (p *Publisher[P, B]) rebuild() error {
	start := time.Now()
	static, err := p.currentStatic()
	if err != nil {
		return err
	}
	if !p.synced {
		p.static.Store(static)
		return nil
	}
	if current := p.current.Load(); current != nil && current.static == static && dispatch.SameSlice(current.api, p.api) {
		return nil
	}
	all := p.api
	if len(static.Hooks) > 0 {
		all = slices.Concat(static.Hooks, p.api)
	}
	next, err := p.newSnapshot(all, &p.bindings)
	if err != nil {
		return err
	}
	p.bindings.sweep()
	next.api, next.static = p.api, static
	previous := p.current.Load()
	if previous != nil && !p.plainMode {
		if err := next.takeOverPlans(previous); err != nil {
			utilruntime.HandleError(fmt.Errorf("plans will be built on demand: %w", err))
		}
	}
	p.static.Store(static)
	p.current.Store(next)
	if previous != nil {
		previous.retirePlans(next)
	}
	snapshotSeconds.Observe(time.Since(start).Seconds())
	times.follow(p.kind.Name, next.timedPolicies())
	if p.kind.Published != nil {
		p.kind.Published(next)
	}
	return nil
}

// currentStatic returns the snapshot of the current static policies. If the engine does not accept them, the previous
// ones stay in force, as with manifests that do not compile.
func (p *Publisher[P, B]) currentStatic() (*Snapshot[P, B], error) {
	known := p.static.Load()
	if p.statics == nil {
		if known != nil {
			return known, nil
		}
		return p.newSnapshot(nil, &p.staticBindings)
	}
	hooks := p.statics()
	if known != nil && (dispatch.SameSlice(hooks, known.Hooks) || p.refused != nil && dispatch.SameSlice(hooks, p.refused)) {
		return known, nil
	}
	next, err := p.newSnapshot(hooks, &p.staticBindings)
	if err == nil {
		p.staticBindings.sweep()
		return next, nil
	}
	if known == nil {
		return nil, err
	}
	p.refused = hooks
	utilruntime.HandleError(fmt.Errorf("static policies cannot be used, those loaded before stay in force: %w", err))
	return known, nil
}

// SnapshotOf returns the snapshot of hooks that the publisher did not publish. It does not come into force.
func (p *Publisher[P, B]) SnapshotOf(hooks []Hook[P, B]) (*Snapshot[P, B], error) {
	p.otherLock.Lock()
	defer p.otherLock.Unlock()
	if p.other != nil && dispatch.SameSlice(p.other.Hooks, hooks) {
		return p.other, nil
	}
	s, err := p.newSnapshot(hooks, &p.otherBindings)
	if err != nil {
		return nil, err
	}
	p.otherBindings.sweep()
	p.other = s
	return s, nil
}
