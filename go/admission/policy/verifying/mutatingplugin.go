package verifying

import (
	"context"
	"io"

	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/initializer"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"
	"k8s.io/apiserver/pkg/admission/plugin/policy/matching"
	upstream "k8s.io/apiserver/pkg/admission/plugin/policy/mutating"
	"k8s.io/apiserver/pkg/admission/plugin/policy/mutating/patch"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/features"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/component-base/featuregate"

	"github.com/celgate/celgate/go/admission/policy/mutating"
	"github.com/celgate/celgate/go/internal/ordered"
	"github.com/celgate/celgate/go/internal/reference"
)

// MutatingPluginName is the name of MutatingPlugin. It replaces upstream's plugin of the same name.
const MutatingPluginName = upstream.PluginName

// MutatingPlugin is upstream's plugin for MutatingAdmissionPolicies, which changes requests, and celgate's beside it.
type MutatingPlugin struct {
	*upstream.Plugin
	engines
	comparisons
	// admit is celgate's answer.
	admit decide
}

var (
	_ admission.MutationInterface                 = &MutatingPlugin{}
	_ admission.InitializationValidator           = &MutatingPlugin{}
	_ initializer.WantsFeatures                   = &MutatingPlugin{}
	_ initializer.WantsExcludedAdmissionResources = &MutatingPlugin{}
	_ initializer.WantsManifestLoaders            = &MutatingPlugin{}
)

var mutatingEngine = &upstreamEngine[*upstream.Policy, *upstream.PolicyBinding, upstream.PolicyEvaluator]{
	informers: func(factory informers.SharedInformerFactory) (policies, bindings cache.SharedIndexInformer) {
		api := factory.Admissionregistration().V1()
		return api.MutatingAdmissionPolicies().Informer(), api.MutatingAdmissionPolicyBindings().Informer()
	},
	policyAccessor:  upstream.NewMutatingAdmissionPolicyAccessor,
	bindingAccessor: upstream.NewMutatingAdmissionPolicyBindingAccessor,
	compile: func(policy *upstream.Policy) upstream.PolicyEvaluator {
		return reference.CompileMutatingMatched(policy, newConditions)
	},
	newDispatcher: func(
		authz authorizer.UnconditionalAuthorizer, matcher *matching.Matcher, client kubernetes.Interface,
	) generic.Dispatcher[upstream.PolicyHook] {
		return upstream.NewDispatcher(authz, matcher, patch.NewTypeConverterManager(nil, client.Discovery().OpenAPIV3()))
	},
	sort: func(hooks []upstream.PolicyHook) []upstream.PolicyHook { return ordered.Hooks(hooks, ordered.IsFirst) },
}

// NewMutatingPlugin makes the plugin from its configuration, which may be nil and applies to both engines. It fails if the
// binary does not contain celgate's engine.
func NewMutatingPlugin(configFile io.Reader) (*MutatingPlugin, error) {
	celgate, err := mutating.NewPlugin(configFile)
	if err != nil {
		return nil, err
	}
	operations := admission.NewHandler(admission.Create, admission.Update, admission.Connect)
	decides := &upstream.Plugin{Plugin: mutatingEngine.newPlugin(operations, celgate.GetStaticManifestsDir())}
	return &MutatingPlugin{Plugin: decides, engines: engines{decides, celgate}, comparisons: newComparisons(mutations), admit: celgate.Admit}, nil
}

// InspectFeatureGates switches both engines on if the server has the feature.
func (p *MutatingPlugin) InspectFeatureGates(gates featuregate.FeatureGate) {
	p.SetEnabled(gates.Enabled(features.MutatingAdmissionPolicy))
}

// SetManifestLoaders sets the functions that read static policies.
func (p *MutatingPlugin) SetManifestLoaders(loaders *initializer.ManifestLoaders) {
	p.engines.SetManifestLoaders(loaders)
}

// Admit changes the request as upstream does. What celgate makes of a copy is compared with it later.
func (p *MutatingPlugin) Admit(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	input := copyOf(a)
	theirs := observeFor(ctx, a)
	request := &pass{observed: theirs, context: reinvocation{ReinvocationContext: a.GetReinvocationContext()}}
	err := theirs.ask(ctx, func(ctx context.Context) error { return p.Plugin.Admit(ctx, request, o) })
	passes := addPass(a, recordedPass{input, theirs.recording})
	if !p.reserve(ctx) {
		return err
	}
	if err == nil {
		result := input.GetObject()
		if request.context.asked {
			result = copyObject(a.GetObject())
		}
		theirs.change = request.change(result)
	}
	p.start(ctx, &comparison{passes: passes, interfaces: o, theirs: theirs, celgate: p.admit, mutates: true})
	return err
}
