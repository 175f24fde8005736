package policies

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	v1 "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/tools/cache"
	"k8s.io/klog/v2"
)

// RefreshInterval is the interval between refreshes of new sources, as upstream's.
var RefreshInterval = time.Second

// Source makes hooks of the API's policies and bindings, and publishes them. Timing, errors and retries are those
// of upstream's generic.Source. Hooks are sorted by policy, and their bindings by name.
type Source[P, B Object] struct {
	kind            *Kind[P, B]
	policyInformer  cache.SharedIndexInformer
	bindingInformer cache.SharedIndexInformer
	policyLister    Lister[P]
	bindingLister   Lister[B]
	params          *paramRegistry
	dynamicClient   dynamic.Interface
	restMapper      meta.RESTMapper

	// publish puts hooks in force.
	publish  func(hooks []Hook[P, B]) error
	interval time.Duration

	running atomic.Bool
	dirty   atomic.Bool
	// refreshing is held while hooks are made and published.
	refreshing sync.Mutex
	hooks      atomic.Pointer[[]Hook[P, B]]
	compiled   compiled[P, *Evaluator]
}

var _ generic.Source[Hook[*v1.ValidatingAdmissionPolicy, *v1.ValidatingAdmissionPolicyBinding]] = &Source[
	*v1.ValidatingAdmissionPolicy, *v1.ValidatingAdmissionPolicyBinding,
]{}

// NewSource makes a source that gives its hooks to publish. If publish fails, the source tries again.
func NewSource[P, B Object](
	kind *Kind[P, B], factory informers.SharedInformerFactory, client dynamic.Interface, restMapper meta.RESTMapper,
	publish func([]Hook[P, B]) error,
) *Source[P, B] {
	s := &Source[P, B]{
		kind:          kind,
		params:        newParamRegistry(factory, client, restMapper, kind.BareParams),
		dynamicClient: client,
		restMapper:    restMapper,
		publish:       publish,
		interval:      RefreshInterval,
	}
	s.policyInformer, s.policyLister = kind.Policies(factory)
	s.bindingInformer, s.bindingLister = kind.Bindings(factory)
	return s
}

// Hooks are the last published hooks, nil before the first time.
func (s *Source[P, B]) Hooks() []Hook[P, B] {
	if hooks := s.hooks.Load(); hooks != nil {
		return *hooks
	}
	return nil
}

// HasSynced reports whether hooks have been published.
func (s *Source[P, B]) HasSynced() bool { return s.hooks.Load() != nil }

func (s *Source[P, B]) upstreamHasSynced() bool {
	return s.policyInformer.HasSynced() && s.bindingInformer.HasSynced()
}

// Run keeps the hooks up to date until ctx ends.
func (s *Source[P, B]) Run(ctx context.Context) error {
	if s.running.Swap(true) {
		return errors.New("policy source already running")
	}
	if !cache.WaitForNamedCacheSyncWithContext(ctx, s.upstreamHasSynced) {
		if err := ctx.Err(); err != nil {
			return err
		}
		return fmt.Errorf("initial cache sync for %T failed", s)
	}
	s.notify()
	s.refresh(ctx)
	for name, informer := range map[string]cache.SharedIndexInformer{"policy": s.policyInformer, "binding": s.bindingInformer} {
		handle, err := informer.AddEventHandler(cache.ResourceEventHandlerFuncs{
			AddFunc:    func(any) { s.notify() },
			UpdateFunc: func(any, any) { s.notify() },
			DeleteFunc: func(any) { s.notify() },
		})
		if err != nil {
			return err
		}
		defer func() {
			if err := informer.RemoveEventHandler(handle); err != nil {
				utilruntime.HandleError(fmt.Errorf("failed to remove %s event handler: %w", name, err))
			}
		}()
	}
	wait.Until(func() { s.refresh(ctx) }, s.interval, ctx.Done())
	return nil
}

// Refresh applies at once what the informers know. Informers that it starts end with ctx.
func (s *Source[P, B]) Refresh(ctx context.Context) {
	s.notify()
	s.refresh(ctx)
	s.params.flush()
}

func (s *Source[P, B]) notify() { s.dirty.Store(true) }

// refresh publishes new hooks if something has changed.
func (s *Source[P, B]) refresh(ctx context.Context) {
	s.refreshing.Lock()
	defer s.refreshing.Unlock()
	if !s.upstreamHasSynced() || !s.dirty.Swap(false) {
		return
	}
	klog.V(4).Infof("refreshing policies")
	hooks, err := s.calculate(ctx)
	// Policies with a configuration error are among the hooks, so an error does not keep the hooks from being
	// published. Only hooks that the engine does not accept are not published: some policies would be missing.
	if published := s.hooks.Load(); hooks != nil && (published == nil || !slices.EqualFunc(*published, hooks, sameHook[P, B])) {
		if publishErr := s.publish(hooks); publishErr != nil {
			err = errors.Join(err, publishErr)
		} else {
			s.hooks.Store(&hooks)
		}
	}
	if err != nil {
		utilruntime.HandleError(fmt.Errorf("encountered error syncing policies: %w. Rescheduling policy sync", err))
		s.notify()
	}
}

// boundPolicy is a policy with its bindings, by name.
type boundPolicy[P, B Object] struct {
	policy   P
	bindings []B
}

// bound lists the policies that have a binding, by name. It omits policies that do not exist.
func (s *Source[P, B]) bound() (found []boundPolicy[P, B], errs []error) {
	bindings, err := s.bindingLister.List(labels.Everything())
	if err != nil {
		return nil, []error{&unusableError{err}}
	}
	bindings = slices.Clone(bindings)
	policyName := func(binding B) string { return s.kind.NewBindingAccessor(binding).GetPolicyName().Name }
	slices.SortFunc(bindings, func(a, b B) int {
		return cmp.Or(cmp.Compare(policyName(a), policyName(b)), cmp.Compare(a.GetName(), b.GetName()))
	})
	for start := 0; start < len(bindings); {
		name := policyName(bindings[start])
		end := start + 1
		for end < len(bindings) && policyName(bindings[end]) == name {
			end++
		}
		policy, err := s.policyLister.Get(name)
		switch {
		case err == nil:
			found = append(found, boundPolicy[P, B]{policy: policy, bindings: bindings[start:end:end]})
		case !apierrors.IsNotFound(err):
			errs = append(errs, err)
		}
		start = end
	}
	if s.kind.IsFirst != nil {
		slices.SortStableFunc(found, func(a, b boundPolicy[P, B]) int {
			rank := func(policy P) int {
				if s.kind.IsFirst(policy) {
					return 0
				}
				return 1
			}
			return cmp.Compare(rank(a.policy), rank(b.policy))
		})
	}
	return found, errs
}

// calculate returns the hooks of all policies that have a binding. They are complete even with an error, unless they
// are nil.
func (s *Source[P, B]) calculate(ctx context.Context) ([]Hook[P, B], error) {
	found, errs := s.bound()
	policies := make([]P, len(found))
	for i := range found {
		policies[i] = found[i].policy
	}
	s.compiled.fill(policies, s.kind.Compile)
	s.params.beginRefresh()
	hooks := make([]Hook[P, B], 0, len(found))
	for i := range found {
		hook, usable, err := s.hook(ctx, found[i])
		if err != nil {
			errs = append(errs, err)
		}
		if usable {
			hooks = append(hooks, hook)
		}
	}
	err := errors.Join(errs...)
	if unusable := (*unusableError)(nil); errors.As(err, &unusable) {
		return nil, err
	}
	s.compiled.sweep()
	s.params.endRefresh()
	return hooks, err
}

// unusableError means that the hooks would be incomplete. The previous ones stay in force.
type unusableError struct{ error }

// hook makes the hook of one policy. As upstream, it is not usable if paramKind cannot be parsed.
func (s *Source[P, B]) hook(ctx context.Context, bound boundPolicy[P, B]) (hook Hook[P, B], usable bool, err error) {
	policy := bound.policy
	hook = Hook[P, B]{Policy: policy, Bindings: bound.bindings, DynamicClient: s.dynamicClient, RESTMapper: s.restMapper}
	if paramKind := s.kind.NewPolicyAccessor(policy).GetParamKind(); paramKind != nil {
		kind, err := parseParamKind(paramKind)
		if err != nil {
			return hook, false, err
		}
		set, err := s.params.get(ctx, kind)
		if err != nil {
			hook.ConfigurationError = err
		} else {
			hook.ParamInformer, hook.ParamScope = set, set.scope
		}
	}
	hook.Evaluator, err = s.compiled.get(policy, s.kind.Compile)
	if err != nil {
		return hook, false, &unusableError{err}
	}
	return hook, true, hook.ConfigurationError
}

func parseParamKind(paramKind *v1.ParamKind) (schema.GroupVersionKind, error) {
	version, err := schema.ParseGroupVersion(paramKind.APIVersion)
	if err != nil {
		return schema.GroupVersionKind{}, fmt.Errorf("failed to parse paramKind APIVersion: %w", err)
	}
	return version.WithKind(paramKind.Kind), nil
}
