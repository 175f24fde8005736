package mutating

import (
	"context"
	"io"

	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/initializer"
	"k8s.io/apiserver/pkg/admission/plugin/policy/config"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"
	"k8s.io/apiserver/pkg/admission/plugin/policy/manifest/source"
	"k8s.io/apiserver/pkg/features"
	"k8s.io/component-base/featuregate"

	"github.com/celgate/celgate/go/internal/cabi"
	"github.com/celgate/celgate/go/internal/dispatch"
	"github.com/celgate/celgate/go/internal/policies"
)

// Register registers the plugin.
func Register(plugins *admission.Plugins) {
	plugins.Register(PluginName, func(configFile io.Reader) (admission.Interface, error) {
		return NewPlugin(configFile)
	})
}

// lifecycle is shared by the plugins of all policy kinds.
type lifecycle = policies.Lifecycle[*Policy, *PolicyBinding]

// Plugin applies MutatingAdmissionPolicies to requests.
type Plugin struct {
	*lifecycle
	dispatcher *dispatcher
}

var (
	_ admission.Interface                         = &Plugin{}
	_ admission.MutationInterface                 = &Plugin{}
	_ admission.InitializationValidator           = &Plugin{}
	_ initializer.WantsFeatures                   = &Plugin{}
	_ initializer.WantsExcludedAdmissionResources = &Plugin{}
	_ initializer.WantsManifestLoaders            = &Plugin{}
)

// NewPlugin creates the plugin from its configuration, which may be nil. It fails if the binary was built without the engine.
func NewPlugin(configFile io.Reader) (*Plugin, error) {
	if err := cabi.Available(); err != nil {
		return nil, err
	}
	cfg, err := config.LoadMutatingConfig(configFile)
	if err != nil {
		return nil, err
	}
	registerMetrics()
	p := &Plugin{}
	// Like upstream, skip deletions: they have no object to mutate.
	operations := admission.NewHandler(admission.Create, admission.Update, admission.Connect)
	p.lifecycle, err = policies.NewLifecycle(policyKind, operations, cfg.StaticManifestsDir,
		func(evaluator dispatch.Evaluator, matcher generic.PolicyMatcher, publisher *publisher) generic.Dispatcher[PolicyHook] {
			p.dispatcher = newDispatcher(evaluator, matcher, publisher)
			return p.dispatcher
		})
	if err != nil {
		return nil, err
	}
	return p, nil
}

// InspectFeatureGates implements initializer.WantsFeatures.
func (p *Plugin) InspectFeatureGates(gates featuregate.FeatureGate) {
	p.SetEnabled(gates.Enabled(features.MutatingAdmissionPolicy))
}

// SetManifestLoaders sets the functions that read static policies from manifests.
func (p *Plugin) SetManifestLoaders(loaders *initializer.ManifestLoaders) {
	if loaders != nil && loaders.LoadMutatingPolicyManifests != nil {
		policies.SetManifestLoader(p.lifecycle, source.PolicyLoadFunc[*Policy, *PolicyBinding](loaders.LoadMutatingPolicyManifests))
	}
}

// Admit applies the most recently published policies to a request.
func (p *Plugin) Admit(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	return policies.Decide(p.lifecycle, a, func(s *snapshot) error { return p.dispatcher.admit(ctx, a, o, s) })
}

// Dispatch calls Admit, so that callers of upstream's generic plugin use the same snapshot.
func (p *Plugin) Dispatch(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	return p.Admit(ctx, a, o)
}
