package verifying

import (
	"context"
	"io"

	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/initializer"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"
	"k8s.io/apiserver/pkg/admission/plugin/policy/matching"
	upstream "k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"

	"github.com/celgate/celgate/go/admission/policy/validating"
	"github.com/celgate/celgate/go/internal/ordered"
	"github.com/celgate/celgate/go/internal/reference"
)

// PluginName is the name of Plugin. It replaces upstream's plugin of the same name.
const PluginName = upstream.PluginName

// Register registers the plugins for both kinds of policies.
func Register(plugins *admission.Plugins) {
	plugins.Register(PluginName, func(config io.Reader) (admission.Interface, error) { return NewPlugin(config) })
	plugins.Register(MutatingPluginName, func(config io.Reader) (admission.Interface, error) { return NewMutatingPlugin(config) })
}

// decide is a plugin's Validate or Admit.
type decide func(context.Context, admission.Attributes, admission.ObjectInterfaces) error

// Plugin is upstream's plugin for ValidatingAdmissionPolicies, which decides, and celgate's beside it.
type Plugin struct {
	*upstream.Plugin
	engines
	comparisons
	celgate *validating.Plugin
	// decide is celgate's answer.
	decide decide
}

var (
	_ admission.ValidationInterface               = &Plugin{}
	_ admission.InitializationValidator           = &Plugin{}
	_ initializer.WantsExcludedAdmissionResources = &Plugin{}
	_ initializer.WantsManifestLoaders            = &Plugin{}
)

var validatingEngine = &upstreamEngine[*upstream.Policy, *upstream.PolicyBinding, upstream.Validator]{
	informers: func(factory informers.SharedInformerFactory) (policies, bindings cache.SharedIndexInformer) {
		api := factory.Admissionregistration().V1()
		return api.ValidatingAdmissionPolicies().Informer(), api.ValidatingAdmissionPolicyBindings().Informer()
	},
	policyAccessor:  upstream.NewValidatingAdmissionPolicyAccessor,
	bindingAccessor: upstream.NewValidatingAdmissionPolicyBindingAccessor,
	compile: func(policy *upstream.Policy) upstream.Validator {
		return reference.CompileValidatingMatched(policy, newConditions)
	},
	newDispatcher: func(authz authorizer.UnconditionalAuthorizer, matcher *matching.Matcher, _ kubernetes.Interface) generic.Dispatcher[upstream.PolicyHook] {
		return upstream.NewDispatcher(authz, generic.NewPolicyMatcher(matcher))
	},
	sort: func(hooks []upstream.PolicyHook) []upstream.PolicyHook { return ordered.Hooks(hooks, nil) },
}

// NewPlugin makes the plugin from its configuration, which may be nil and applies to both engines. It fails if the
// binary does not contain celgate's engine.
func NewPlugin(configFile io.Reader) (*Plugin, error) {
	celgate, err := validating.NewPlugin(configFile)
	if err != nil {
		return nil, err
	}
	operations := admission.NewHandler(admission.Connect, admission.Create, admission.Delete, admission.Update)
	decides := &upstream.Plugin{Plugin: validatingEngine.newPlugin(operations, celgate.GetStaticManifestsDir())}
	decides.SetEnabled(true)
	return &Plugin{
		Plugin: decides, engines: engines{decides, celgate}, comparisons: newComparisons(validations), celgate: celgate,
		decide: celgate.Validate,
	}, nil
}

// SetManifestLoaders sets the functions that read static policies.
func (p *Plugin) SetManifestLoaders(loaders *initializer.ManifestLoaders) {
	p.engines.SetManifestLoaders(loaders)
}

// Validate returns upstream's answer. celgate's answer is compared with it later.
func (p *Plugin) Validate(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	theirs := observeFor(ctx, a)
	err := theirs.ask(ctx, func(ctx context.Context) error { return p.Plugin.Validate(ctx, theirs, o) })
	if !p.reserve(ctx) {
		return err
	}
	celgate := func(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
		return p.decide(ctx, witness{a.(*pass).observed}, o)
	}
	p.start(ctx, &comparison{passes: passes{{copyOf(a), theirs.recording}}, interfaces: o, theirs: theirs, celgate: celgate})
	return err
}
