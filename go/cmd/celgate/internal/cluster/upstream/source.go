package upstream

import (
	"context"
	"fmt"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/internal/ordered"
)

type object interface {
	metav1.Object
	runtime.Object
}

// source compiles the policies of one kind when it is refreshed. Upstream's would do that in the background, once a second.
type source[P, B object, E any] struct {
	compile func(P) E
	isFirst func(P) bool

	informers informers.SharedInformerFactory
	dynamic   dynamic.Interface
	mapper    meta.RESTMapper
	compiled  map[runtime.Object]E
	hooks     atomic.Pointer[[]generic.PolicyHook[P, B, E]]
}

// initialize is the source's factory for upstream's generic plugin.
func (s *source[P, B, E]) initialize(
	factory informers.SharedInformerFactory, _ kubernetes.Interface, client dynamic.Interface, mapper meta.RESTMapper,
) generic.Source[generic.PolicyHook[P, B, E]] {
	s.informers = factory
	s.dynamic = client
	s.mapper = mapper
	s.Refresh(context.Background())
	return s
}

// Refresh activates the policies that the informers currently have. It is a no-op while the plugin is disabled.
func (s *source[P, B, E]) Refresh(context.Context) {
	if s.informers == nil {
		return
	}
	var hooks []generic.PolicyHook[P, B, E]
	known := s.compiled
	s.compiled = map[runtime.Object]E{}
	for _, p := range policyset.Read(s.informers).InForce() {
		policy, ok := p.Object.(P)
		if !ok {
			continue
		}
		evaluator, ok := known[policy]
		if !ok {
			evaluator = s.compile(policy)
		}
		s.compiled[policy] = evaluator
		hook := generic.PolicyHook[P, B, E]{Policy: policy, Evaluator: evaluator, DynamicClient: s.dynamic, RESTMapper: s.mapper}
		hook.Bindings = lists.Map(p.Bindings, func(b *policyset.Binding) B { return b.Object.(B) })
		if kind := p.Spec.ParamKind; kind != nil {
			hook.ParamInformer, hook.ParamScope, hook.ConfigurationError = s.params(schema.FromAPIVersionAndKind(kind.APIVersion, kind.Kind))
		}
		hooks = append(hooks, hook)
	}
	s.hooks.Store(new(ordered.Hooks(hooks, s.isFirst)))
}

func (s *source[P, B, E]) params(kind schema.GroupVersionKind) (informers.GenericInformer, meta.RESTScope, error) {
	mapping, err := s.mapper.RESTMapping(kind.GroupKind(), kind.Version)
	if err != nil {
		return nil, nil, fmt.Errorf("failed to find resource referenced by paramKind: '%v'", kind)
	}
	informer, err := s.informers.ForResource(mapping.Resource)
	return informer, mapping.Scope, err
}

// Hooks implements generic.Source.
func (s *source[P, B, E]) Hooks() []generic.PolicyHook[P, B, E] { return *s.hooks.Load() }

// HasSynced implements generic.Source.
func (*source[P, B, E]) HasSynced() bool { return true }

// Run implements generic.Source.
func (*source[P, B, E]) Run(context.Context) error { return nil }
