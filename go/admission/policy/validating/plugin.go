package validating

import (
	"context"
	"io"

	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/initializer"
	"k8s.io/apiserver/pkg/admission/plugin/policy/config"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"
	"k8s.io/apiserver/pkg/admission/plugin/policy/manifest/source"

	"github.com/celgate/celgate/go/internal/cabi"
	"github.com/celgate/celgate/go/internal/dispatch"
	"github.com/celgate/celgate/go/internal/policies"
)

// PluginName is the plugin's name. It replaces upstream's plugin of the same name.
const PluginName = "ValidatingAdmissionPolicy"

// Register registers the plugin.
func Register(plugins *admission.Plugins) {
	plugins.Register(PluginName, func(configFile io.Reader) (admission.Interface, error) {
		return NewPlugin(configFile)
	})
}

// lifecycle is the part that the plugins of all kinds of policies share.
type lifecycle = policies.Lifecycle[*Policy, *PolicyBinding]

// Plugin validates requests by ValidatingAdmissionPolicies.
type Plugin struct {
	*lifecycle
	dispatcher *dispatcher
}

var (
	_ admission.Interface                         = &Plugin{}
	_ admission.ValidationInterface               = &Plugin{}
	_ admission.InitializationValidator           = &Plugin{}
	_ initializer.WantsExcludedAdmissionResources = &Plugin{}
	_ initializer.WantsManifestLoaders            = &Plugin{}
)

// NewPlugin makes the plugin from its configuration, which may be nil. It fails if the binary does not contain the
// engine.
func NewPlugin(configFile io.Reader) (*Plugin, error) {
	if err := cabi.Available(); err != nil {
		return nil, err
	}
	cfg, err := config.LoadValidatingConfig(configFile)
	if err != nil {
		return nil, err
	}
	registerMetrics()
	p := &Plugin{}
	operations := admission.NewHandler(admission.Connect, admission.Create, admission.Delete, admission.Update)
	p.lifecycle, err = policies.NewLifecycle(policyKind, operations, cfg.StaticManifestsDir,
		func(evaluator dispatch.Evaluator, matcher generic.PolicyMatcher, publisher *publisher) generic.Dispatcher[PolicyHook] {
			p.dispatcher = newDispatcher(evaluator, matcher, publisher)
			return p.dispatcher
		})
	if err != nil {
		return nil, err
	}
	p.SetEnabled(true)
	return p, nil
}

// SetManifestLoaders sets the functions that read static policies from manifests.
func (p *Plugin) SetManifestLoaders(loaders *initializer.ManifestLoaders) {
	if loaders != nil && loaders.LoadValidatingPolicyManifests != nil {
		policies.SetManifestLoader(p.lifecycle, source.PolicyLoadFunc[*Policy, *PolicyBinding](loaders.LoadValidatingPolicyManifests))
	}
}

// Validate validates a request by the last published policies.
func (p *Plugin) Validate(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	return policies.Decide(p.lifecycle, a, func(s *snapshot) error { return p.dispatcher.decide(ctx, a, o, s) })
}

// Dispatch is Validate. Callers of upstream's generic plugin get the same snapshot.
func (p *Plugin) Dispatch(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	return p.Validate(ctx, a, o)
}
