package apiserver

import (
	"context"
	"fmt"
	"io"
	"slices"
	"sync"

	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/initializer"
	"k8s.io/apiserver/pkg/admission/plugin/namespace/lifecycle"
	"k8s.io/apiserver/pkg/admission/plugin/resourcequota"
	webhookinitializer "k8s.io/apiserver/pkg/admission/plugin/webhook/initializer"
	mutatingwebhook "k8s.io/apiserver/pkg/admission/plugin/webhook/mutating"
	validatingwebhook "k8s.io/apiserver/pkg/admission/plugin/webhook/validating"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	controlplaneadmission "k8s.io/kubernetes/pkg/controlplane/apiserver/admission"
	"k8s.io/kubernetes/pkg/kubeapiserver/admission/exclusion"
	kubeoptions "k8s.io/kubernetes/pkg/kubeapiserver/options"
	quotainstall "k8s.io/kubernetes/pkg/quota/v1/install"

	celgate "github.com/celgate/celgate/go"
	mutatingpolicy "github.com/celgate/celgate/go/admission/policy/mutating"
	validatingpolicy "github.com/celgate/celgate/go/admission/policy/validating"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/upstream"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
)

// Engine returns the name of the policy engine: "celgate", or "upstream" in a build without the core.
var Engine = sync.OnceValue(func() string {
	if _, err := validatingpolicy.NewPlugin(nil); err != nil {
		return "upstream"
	}
	return "celgate"
})

// The names under which the server registers its own instances of the policy plugins.
const (
	tracingMutatingName   = "TracingMutatingAdmissionPolicy"
	tracingValidatingName = "TracingValidatingAdmissionPolicy"
)

// plugins returns the registry of all admission plugins.
func (s *Server) plugins() (plugins *admission.Plugins, err error) {
	if s.Upstream {
		// The default registry has celgate's plugins if k8s.io/apiserver is patched.
		plugins = admission.NewPlugins()
		lifecycle.Register(plugins)
		mutatingwebhook.Register(plugins)
		validatingwebhook.Register(plugins)
		s.validating = upstream.NewValidating()
	} else {
		plugins = celgate.NewPlugins()
		if s.validating, err = validatingpolicy.NewPlugin(nil); err != nil {
			return nil, err
		}
	}
	if s.mutating, err = s.newMutating(); err != nil {
		return nil, err
	}
	kubeoptions.RegisterAllAdmissionPlugins(plugins)
	for _, name := range webhookPlugins {
		plugins.Register(lazyPrefix+name, func(io.Reader) (admission.Interface, error) { return s.newLazyWebhooks(plugins, name), nil })
	}
	plugins.Register(tracingMutatingName, func(io.Reader) (admission.Interface, error) { return s.mutating, nil })
	plugins.Register(tracingValidatingName, func(io.Reader) (admission.Interface, error) { return s.validating, nil })
	return plugins, nil
}

func (s *Server) newMutating() (policyPlugin, error) {
	if s.Upstream {
		return upstream.NewMutating(), nil
	}
	return mutatingpolicy.NewPlugin(nil)
}

// restartMutating replaces the mutating plugin, which looks for the schemas of new CRDs only every five seconds.
func (s *Server) restartMutating() (err error) {
	if s.stopMutating != nil {
		s.stopMutating()
	}
	if s.mutating, err = s.newMutating(); err != nil {
		return err
	}
	ctx, stop := context.WithCancel(s.ctx)
	s.stopMutating = stop
	s.schemasOutdated = false
	s.initializers(ctx.Done()).Initialize(s.mutating)
	if err := admission.ValidateInitialization(s.mutating); err != nil {
		return fmt.Errorf("restarting the mutating plugin: %w", err)
	}
	s.mutating.Refresh(ctx)
	return nil
}

// newAdmission builds the chain of plugins that kube-apiserver enables by default.
func (s *Server) newAdmission() (admission.Interface, error) {
	off := kubeoptions.DefaultOffAdmissionPlugins()
	var names []string
	for _, name := range kubeoptions.AllOrderedPlugins {
		switch {
		case name == mutatingpolicy.PluginName:
			names = append(names, tracingMutatingName)
		case name == validatingpolicy.PluginName:
			names = append(names, tracingValidatingName)
		case name == resourcequota.PluginName && !s.Complete: // quota decisions depend on the cluster's current usage
		case slices.Contains(webhookPlugins, name):
			names = append(names, lazyPrefix+name)
		case !off.Has(name):
			names = append(names, name)
		}
	}
	quota, err := quotainstall.NewQuotaConfigurationForAdmission(s.informers, s.enabled)
	if err != nil {
		return nil, err
	}
	s.initializers = func(stop <-chan struct{}) admission.PluginInitializers {
		return admission.PluginInitializers{
			initializer.New(s.client, s.dynamic, s.informers, s.authorizer, utilfeature.DefaultFeatureGate, kubeversion.Effective(), stop, s.mapper),
			controlplaneadmission.NewPluginInitializer(quota, exclusion.Excluded()),
			webhookinitializer.NewPluginInitializer(webhookAnswers{s}.wrap, webhookAnswers{s}),
			enableMutating{s},
		}
	}
	config, err := admission.ReadAdmissionConfiguration(names, "", nil)
	if err != nil {
		return nil, err
	}
	plugins, err := s.plugins()
	if err != nil {
		return nil, err
	}
	all, err := plugins.NewFromPlugins(names, config, s.initializers(s.ctx.Done()), s)
	if err != nil {
		return nil, fmt.Errorf("admission plugins: %w", err)
	}
	return admission.NewChainHandler(references{s}, chain{all, s}), nil
}

// enableMutating enables the MutatingAdmissionPolicy plugin regardless of an older version's feature gates. In such a
// version the server only has mutating policies if they come from a cluster that has enabled them.
type enableMutating struct{ server *Server }

// Initialize implements admission.PluginInitializer.
func (e enableMutating) Initialize(plugin admission.Interface) {
	if plugin == admission.Interface(e.server.mutating) {
		e.server.mutating.SetEnabled(true)
	}
}

// chain wraps kube-apiserver's admission chain.
type chain struct {
	admission.Interface
	server *Server
}

var (
	_ admission.MutationInterface   = chain{}
	_ admission.ValidationInterface = chain{}
)

// Admit implements admission.MutationInterface.
func (c chain) Admit(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	return c.Interface.(admission.MutationInterface).Admit(ctx, a, o)
}

// Validate implements admission.ValidationInterface. It skips requests that create an object's old version.
func (c chain) Validate(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	current := c.server.current.Load()
	if current != nil && current.preparing {
		return nil
	}
	if err := validateExpressions(a); err != nil {
		return err
	}
	err := c.Interface.(admission.ValidationInterface).Validate(ctx, a, o)
	if err != nil && current != nil && !current.answer.Validated {
		c.server.validateDenied(ctx, current, a, o)
	}
	return err
}
