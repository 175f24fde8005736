package verifying

import (
	"context"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"
	"k8s.io/apiserver/pkg/admission/plugin/policy/matching"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	corelisters "k8s.io/client-go/listers/core/v1"
	"k8s.io/client-go/tools/cache"

	"github.com/celgate/celgate/go/internal/policies"
)

// upstreamEngine has the parts of upstream's plugin for one kind of policies. P is the API type of a policy, B that of a
// binding, and E the compiled policy.
//
// Upstream's NewPlugin hides which policies and params decide a request. So the plugin is put together here from the same source
// and the same dispatcher, with a recorder between them.
type upstreamEngine[P, B policies.Object, E any] struct {
	informers       func(informers.SharedInformerFactory) (policies, bindings cache.SharedIndexInformer)
	policyAccessor  func(P) generic.PolicyAccessor
	bindingAccessor func(B) generic.BindingAccessor
	compile         func(P) E
	newDispatcher   func(authorizer.UnconditionalAuthorizer, *matching.Matcher, kubernetes.Interface) generic.Dispatcher[generic.PolicyHook[P, B, E]]
	// sort returns hooks in celgate's order.
	sort func([]generic.PolicyHook[P, B, E]) []generic.PolicyHook[P, B, E]
}

// newPlugin makes the plugin. manifests is the directory of static policies, "" if there are none.
func (e *upstreamEngine[P, B, E]) newPlugin(operations *admission.Handler, manifests string) *generic.Plugin[generic.PolicyHook[P, B, E]] {
	r := &recorder[P, B, E]{engine: e}
	plugin := generic.NewPlugin(operations,
		func(
			factory informers.SharedInformerFactory, _ kubernetes.Interface, client dynamic.Interface, mapper meta.RESTMapper,
		) generic.Source[generic.PolicyHook[P, B, E]] {
			r.namespaces = factory.Core().V1().Namespaces().Lister()
			policies, bindings := e.informers(factory)
			shared := &sharedFactory{SharedInformerFactory: factory}
			return source[generic.PolicyHook[P, B, E]]{
				generic.NewPolicySource(policies, bindings, e.policyAccessor, e.bindingAccessor, e.compile, shared, client, mapper), shared,
			}
		},
		func(authz authorizer.UnconditionalAuthorizer, matcher *matching.Matcher, client kubernetes.Interface) generic.Dispatcher[generic.PolicyHook[P, B, E]] {
			r.Dispatcher, r.matcher = e.newDispatcher(authz, matcher, client), generic.NewPolicyMatcher(matcher)
			return r
		})
	plugin.SetStaticManifestsDir(manifests)
	return plugin
}

// sharedFactory keeps the informers of params running as long as the source, as upstream does from Kubernetes 1.38 on. Before,
// it stops them with the last binding of their kind (kubernetes/kubernetes#130887), and celgate's engine uses them, too.
type sharedFactory struct {
	informers.SharedInformerFactory
	stop <-chan struct{}
}

// Start implements informers.SharedInformerFactory.
func (f *sharedFactory) Start(<-chan struct{}) { f.SharedInformerFactory.Start(f.stop) }

// source is upstream's source with a sharedFactory.
type source[H any] struct {
	generic.Source[H]
	factory *sharedFactory
}

// Run implements generic.Source.
func (s source[H]) Run(ctx context.Context) error {
	s.factory.stop = ctx.Done()
	return s.Source.Run(ctx)
}

// recorder is upstream's dispatcher. It leaves a recording in each request that is observed.
type recorder[P, B policies.Object, E any] struct {
	generic.Dispatcher[generic.PolicyHook[P, B, E]]
	engine     *upstreamEngine[P, B, E]
	matcher    generic.PolicyMatcher
	namespaces corelisters.NamespaceLister
}

// Dispatch implements generic.Dispatcher.
func (r *recorder[P, B, E]) Dispatch(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces, hooks []generic.PolicyHook[P, B, E]) error {
	request, ok := a.(interface{ keep(recording) })
	if !ok {
		return r.Dispatcher.Dispatch(ctx, a, o, hooks)
	}
	inputs := &upstreamInputs[P, B, E]{recorder: r, namespace: r.namespaceVersion(a), params: map[schema.GroupVersionKind]*paramReads{}}
	inputs.hooks = inputs.recordingParams(hooks)
	request.keep(inputs)
	return r.Dispatcher.Dispatch(ctx, a, o, inputs.hooks)
}

// namespaceVersion returns the resourceVersion of the request's namespace, "" if it is unknown.
func (r *recorder[P, B, E]) namespaceVersion(a admission.Attributes) string {
	if namespace, err := r.namespaces.Get(a.GetNamespace()); err == nil {
		return namespace.ResourceVersion
	}
	return ""
}
