package validating

import (
	"bytes"
	"context"
	"errors"
	"io"
	"sync"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/configuration"
	"k8s.io/apiserver/pkg/admission/initializer"
	"k8s.io/apiserver/pkg/admission/plugin/webhook"
	"k8s.io/apiserver/pkg/admission/plugin/webhook/generic"
	"k8s.io/apiserver/pkg/admission/plugin/webhook/manifest/source"
	"k8s.io/apiserver/pkg/admission/plugin/webhook/predicates/rules"
	upstream "k8s.io/apiserver/pkg/admission/plugin/webhook/validating"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/features"
	webhookutil "k8s.io/apiserver/pkg/util/webhook"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/component-base/featuregate"

	"github.com/celgate/celgate/go/internal/cabi"
	"github.com/celgate/celgate/go/internal/dispatch"
	"github.com/celgate/celgate/go/internal/plainmode"
	"github.com/celgate/celgate/go/internal/processmetrics"
)

// PluginName is the plugin's name. It replaces upstream's plugin of the same name.
const PluginName = "ValidatingAdmissionWebhook"

// Register registers the plugin.
func Register(plugins *admission.Plugins) {
	plugins.Register(PluginName, func(configFile io.Reader) (admission.Interface, error) {
		return NewValidatingAdmissionWebhook(configFile)
	})
}

// Plugin calls the validating webhooks that a request matches. It uses the initializers, sources and life cycle of
// upstream's generic plugin, but not its path for requests.
type Plugin struct {
	*generic.Webhook

	clients   *webhookutil.ClientManager
	evaluator dispatch.Evaluator
	plainMode bool
	// api and static are the sources of webhooks. static is nil if there are no manifests.
	api, static generic.Source

	// excluded are the resources that no webhook may intercept if excludeEnabled is set.
	excluded       sets.Set[schema.GroupResource]
	excludeEnabled bool
	snapshots      snapshots
	works          sync.Pool
	ready          atomic.Bool
}

var (
	_ admission.ValidationInterface                = &Plugin{}
	_ admission.InitializationValidator            = &Plugin{}
	_ initializer.WantsExternalKubeClientSet       = &Plugin{}
	_ initializer.WantsExternalKubeInformerFactory = &Plugin{}
	_ initializer.WantsExcludedAdmissionResources  = &Plugin{}
	_ initializer.WantsFeatures                    = &Plugin{}
	_ initializer.WantsManifestLoaders             = &Plugin{}
)

// errNotReady denies requests until the webhooks are known.
var errNotReady = errors.New("not yet ready to handle request")

// NewValidatingAdmissionWebhook makes the plugin from its configuration, which may be nil. It fails if the binary does
// not contain the engine.
func NewValidatingAdmissionWebhook(configFile io.Reader) (*Plugin, error) {
	if err := cabi.Available(); err != nil {
		return nil, err
	}
	if configFile != nil {
		content, err := io.ReadAll(configFile)
		if err != nil {
			return nil, err
		}
		// Upstream's plugin refuses what its version does not support, such as a staticOrder since Kubernetes 1.38.
		if _, err := upstream.NewValidatingAdmissionWebhook(bytes.NewReader(content)); err != nil {
			return nil, err
		}
		configFile = bytes.NewReader(content)
	}
	plainMode, err := plainmode.Enabled()
	if err != nil {
		return nil, err
	}
	registerMetrics()
	processmetrics.RegisterPlugin(plainMode)
	p := &Plugin{
		evaluator: dispatch.Evaluator{Namespaces: dispatch.Namespaces{Detached: true}},
		plainMode: plainMode,
		excluded:  sets.New[schema.GroupResource](),
	}
	p.works.New = func() any { work := dispatch.NewWork(); return &work }
	p.Webhook, err = generic.NewWebhook(
		admission.NewHandler(admission.Connect, admission.Create, admission.Delete, admission.Update),
		configFile,
		func(factory informers.SharedInformerFactory, excluded sets.Set[schema.GroupResource]) generic.Source {
			p.api = configuration.NewValidatingWebhookConfigurationManager(factory, excluded)
			return p.api
		},
		func(clients *webhookutil.ClientManager) generic.Dispatcher {
			p.clients = clients
			return (*dispatcher)(p)
		},
	)
	if err != nil {
		return nil, err
	}
	return p, nil
}

// SetManifestLoaders sets the functions that read webhooks from manifests, with the API's defaulting and validation.
func (p *Plugin) SetManifestLoaders(loaders *initializer.ManifestLoaders) {
	if loaders == nil || loaders.LoadValidatingWebhookManifests == nil {
		return
	}
	load := source.ValidatingWebhookLoadFunc(loaders.LoadValidatingWebhookManifests)
	p.SetStaticSourceFactory(func(dir string) (generic.ReloadableSource, error) {
		static := source.NewValidatingSource(dir, p.GetAPIServerID(), load)
		if err := static.LoadInitial(); err != nil {
			return nil, err
		}
		p.static = static
		return static, nil
	})
}

// SetExternalKubeClientSet sets the client that looks up namespaces.
func (p *Plugin) SetExternalKubeClientSet(client kubernetes.Interface) {
	p.evaluator.Namespaces.Client = client
	p.Webhook.SetExternalKubeClientSet(client)
}

// SetExternalKubeInformerFactory sets the informers of webhooks and namespaces.
func (p *Plugin) SetExternalKubeInformerFactory(factory informers.SharedInformerFactory) {
	p.evaluator.Namespaces.Lister = factory.Core().V1().Namespaces().Lister()
	p.Webhook.SetExternalKubeInformerFactory(factory)
}

// SetUnconditionalAuthorizer sets the authorizer for match conditions.
func (p *Plugin) SetUnconditionalAuthorizer(authz authorizer.UnconditionalAuthorizer) {
	p.evaluator.Authorizer = authz
	p.Webhook.SetUnconditionalAuthorizer(authz)
}

// SetExcludedAdmissionResources sets the resources that no webhook may intercept, if the feature is enabled.
func (p *Plugin) SetExcludedAdmissionResources(resources []schema.GroupResource) {
	p.excluded.Insert(resources...)
	p.Webhook.SetExcludedAdmissionResources(resources)
}

// InspectFeatureGates reads whether virtual resources are excluded.
func (p *Plugin) InspectFeatureGates(gates featuregate.FeatureGate) {
	p.excludeEnabled = gates.Enabled(features.ExcludeAdmissionWebhookVirtualResources)
	p.Webhook.InspectFeatureGates(gates)
}

// Validate calls the webhooks that the request matches.
func (p *Plugin) Validate(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	if !p.ready.Load() {
		if refused, judged := p.unready(a); judged {
			return refused
		}
	}
	for {
		s, err := p.snapshot()
		if err != nil {
			return admission.NewForbidden(a, err)
		}
		if len(s.hooks) == 0 {
			return nil
		}
		if err := p.decide(ctx, a, o, s); err != dispatch.ErrReplaced {
			return err
		}
	}
}

// Dispatch is Validate. Callers of upstream's generic plugin get the same snapshot.
func (p *Plugin) Dispatch(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	return p.Validate(ctx, a, o)
}

// unready handles a request that may be older than the webhooks. judged says that refused is the answer. Resources that
// no API webhook may intercept do not wait.
func (p *Plugin) unready(a admission.Attributes) (refused error, judged bool) {
	switch p.exemption(a) {
	case exemptFromAll:
		return nil, true
	case exemptFromAPI:
		if p.static == nil {
			return nil, true
		}
		if !p.static.HasSynced() {
			return admission.NewForbidden(a, errNotReady), true
		}
		return nil, false
	}
	if !p.WaitForReady() {
		return admission.NewForbidden(a, errNotReady), true
	}
	p.ready.Store(true)
	return nil, false
}

// exemption says which webhooks may not intercept a request. It depends only on the request's kind.
type exemption int

const (
	exemptFromNone exemption = iota
	// exemptFromAPI is for the resources of the admission configuration. Webhooks of the API could otherwise block
	// their own repair.
	exemptFromAPI
	// exemptFromAll is for the reviews of authentication and authorization.
	exemptFromAll
)

func (p *Plugin) exemption(a admission.Attributes) exemption {
	switch {
	case p.excludeEnabled && p.excluded.Has(a.GetResource().GroupResource()):
		return exemptFromAll
	case rules.IsExemptAdmissionConfigurationResource(a):
		return exemptFromAPI
	}
	return exemptFromNone
}

// dispatcher decides by webhooks that are passed to it. Upstream's generic plugin needs one.
type dispatcher Plugin

// Dispatch calls those of the given webhooks that the request matches.
func (d *dispatcher) Dispatch(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces, hooks []webhook.WebhookAccessor) error {
	p := (*Plugin)(d)
	s, err := p.snapshots.of(nil, hooks)
	if err != nil {
		return admission.NewForbidden(a, err)
	}
	return p.decide(ctx, a, o, s)
}
