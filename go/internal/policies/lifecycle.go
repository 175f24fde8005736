package policies

import (
	"context"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"
	"k8s.io/apiserver/pkg/admission/plugin/policy/manifest/source"
	"k8s.io/apiserver/pkg/admission/plugin/policy/matching"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	corelisters "k8s.io/client-go/listers/core/v1"

	"github.com/celgate/celgate/go/internal/dispatch"
	"github.com/celgate/celgate/go/internal/plainmode"
	"github.com/celgate/celgate/go/internal/processmetrics"
)

// Lifecycle is what the plugins of all kinds of policies embed. It has the initializers and the life cycle of upstream's
// generic plugin, but not its path for requests.
type Lifecycle[P, B Object] struct {
	*generic.Plugin[Hook[P, B]]

	enabled bool
	gate    *Gate[P, B]
	source  *Source[P, B]
}

// DispatcherFactory makes what decides requests, with the server's authorizer, namespaces and matcher.
type DispatcherFactory[P, B Object] func(dispatch.Evaluator, generic.PolicyMatcher, *Publisher[P, B]) generic.Dispatcher[Hook[P, B]]

// NewLifecycle makes the common part of a plugin that reads static policies from the directory manifests, which may be "".
// newDispatcher is called once the server's initializers are through.
func NewLifecycle[P, B Object](
	kind *Kind[P, B], operations *admission.Handler, manifests string, newDispatcher DispatcherFactory[P, B],
) (*Lifecycle[P, B], error) {
	plainMode, err := plainmode.Enabled()
	if err != nil {
		return nil, err
	}
	processmetrics.RegisterPlugin(plainMode)
	publisher := NewPublisher(kind)
	publisher.plainMode = plainMode
	l := &Lifecycle[P, B]{}
	var namespaces corelisters.NamespaceLister
	l.Plugin = generic.NewPlugin(operations,
		func(factory informers.SharedInformerFactory, _ kubernetes.Interface, client dynamic.Interface, mapper meta.RESTMapper) generic.Source[Hook[P, B]] {
			namespaces = factory.Core().V1().Namespaces().Lister()
			l.source = NewSource(kind, factory, client, mapper, publisher.Publish)
			return l.source
		},
		func(authz authorizer.UnconditionalAuthorizer, matcher *matching.Matcher, client kubernetes.Interface) generic.Dispatcher[Hook[P, B]] {
			evaluator := dispatch.Evaluator{Authorizer: authz, Namespaces: dispatch.Namespaces{Lister: namespaces, Client: client}}
			return newDispatcher(evaluator, generic.NewPolicyMatcher(matcher), publisher)
		},
	)
	l.gate = NewGate(publisher, l.WaitForReady)
	l.SetStaticManifestsDir(manifests)
	return l, nil
}

// SetEnabled switches the plugin on or off.
func (l *Lifecycle[P, B]) SetEnabled(enabled bool) {
	l.enabled = enabled
	l.Plugin.SetEnabled(enabled)
}

// SetExcludedAdmissionResources sets the resources that no policy may intercept.
func (l *Lifecycle[P, B]) SetExcludedAdmissionResources(resources []schema.GroupResource) {
	l.gate.Exempt(resources)
	l.Plugin.SetExcludedAdmissionResources(resources)
}

// SetManifestLoader sets the function that reads static policies with the API's defaulting and validation. It is not a
// method, as plugins export the methods of what they embed.
func SetManifestLoader[P, B Object](l *Lifecycle[P, B], load source.PolicyLoadFunc[P, B]) {
	l.SetStaticSourceFactory(func(dir string) (generic.ReloadableSource[Hook[P, B]], error) {
		return l.gate.UseManifests(dir, l.GetAPIServerID(), load)
	})
}

// Refresh applies at once what the informers know, instead of within the next second. It is for tests and tools that
// change policies or params. Informers that it starts end with ctx.
func (l *Lifecycle[P, B]) Refresh(ctx context.Context) { l.source.Refresh(ctx) }

// Decide has a request decided by the snapshot in force. If another one replaces it meanwhile, that one decides.
func Decide[P, B Object](l *Lifecycle[P, B], a admission.Attributes, decide func(*Snapshot[P, B]) error) error {
	if !l.enabled {
		return nil
	}
	for {
		s, err := l.gate.Snapshot(a)
		if s == nil {
			return err
		}
		recordHooks(a, s)
		if len(s.Hooks) == 0 {
			return nil
		}
		if err := decide(s); err != dispatch.ErrReplaced {
			return err
		}
	}
}
