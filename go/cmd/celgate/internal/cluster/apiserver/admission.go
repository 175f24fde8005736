package apiserver

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"sync"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/initializer"
	"k8s.io/apiserver/pkg/admission/plugin/namespace/lifecycle"
	"k8s.io/apiserver/pkg/admission/plugin/resourcequota"
	webhookinitializer "k8s.io/apiserver/pkg/admission/plugin/webhook/initializer"
	mutatingwebhook "k8s.io/apiserver/pkg/admission/plugin/webhook/mutating"
	validatingwebhook "k8s.io/apiserver/pkg/admission/plugin/webhook/validating"
	quotav1 "k8s.io/apiserver/pkg/quota/v1"
	"k8s.io/apiserver/pkg/quota/v1/generic"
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

// newAdmission builds the chain of plugins that kube-apiserver enables by default.
func (s *Server) newAdmission() (admission.Interface, error) {
	quota, err := quotainstall.NewQuotaConfigurationForAdmission(s.informers, s.enabled)
	if err != nil {
		return nil, err
	}
	s.initializers = func(stop <-chan struct{}) admission.PluginInitializers {
		return admission.PluginInitializers{
			initializer.New(s.client, s.dynamic, s.informers, s.authorizer, utilfeature.DefaultFeatureGate, kubeversion.Effective(), stop, s.mapper),
			controlplaneadmission.NewPluginInitializer(quota, exclusion.Excluded()),
			webhookinitializer.NewPluginInitializer(webhookAnswers{s}.wrap, webhookAnswers{s}),
		}
	}
	if err := errors.Join(s.startMutating(), s.startValidating()); err != nil {
		return nil, fmt.Errorf("admission plugins: %w", err)
	}
	plugins, names := s.plugins(quotaPlugin{admission.NewHandler(admission.Create, admission.Update), s, quota})
	config, err := admission.ReadAdmissionConfiguration(names, "", nil)
	if err != nil {
		return nil, err
	}
	all, err := plugins.NewFromPlugins(names, config, s.initializers(s.ctx.Done()), s)
	if err != nil {
		return nil, fmt.Errorf("admission plugins: %w", err)
	}
	return chain{all, s}, nil
}

// plugins returns the registry of all admission plugins, and the names of those to run.
func (s *Server) plugins(quota quotaPlugin) (plugins *admission.Plugins, names []string) {
	if s.Upstream {
		// The default registry has celgate's plugins if k8s.io/apiserver is patched.
		plugins = admission.NewPlugins()
		lifecycle.Register(plugins)
		mutatingwebhook.Register(plugins)
		validatingwebhook.Register(plugins)
	} else {
		plugins = celgate.NewPlugins()
	}
	kubeoptions.RegisterAllAdmissionPlugins(plugins)
	wrappers := map[string]admission.Interface{
		mutatingpolicy.PluginName:    tracingMutations{s.mutating, s},
		validatingpolicy.PluginName:  tracingValidations{s.validating, s},
		mutatingwebhook.PluginName:   s.newLazyWebhooks(plugins, mutatingwebhook.PluginName),
		validatingwebhook.PluginName: s.newLazyWebhooks(plugins, validatingwebhook.PluginName),
		resourcequota.PluginName:     quota,
	}
	off := kubeoptions.DefaultOffAdmissionPlugins()
	for _, name := range kubeoptions.AllOrderedPlugins {
		switch wrapper := wrappers[name]; {
		case wrapper != nil: // a name can be registered only once
			plugins.Register("Wrapped"+name, func(io.Reader) (admission.Interface, error) { return wrapper, nil })
			names = append(names, "Wrapped"+name)
		case !off.Has(name):
			names = append(names, name)
		}
	}
	return plugins, names
}

func (s *Server) startValidating() (err error) {
	if s.Upstream {
		s.validating = upstream.NewValidating()
	} else if s.validating, err = validatingpolicy.NewPlugin(nil); err != nil {
		return err
	}
	s.initializers(s.ctx.Done()).Initialize(s.validating)
	return admission.ValidateInitialization(s.validating)
}

// startMutating starts or replaces the mutating plugin, which looks for new CRDs' schemas only every five seconds.
func (s *Server) startMutating() (err error) {
	if s.stopMutating != nil {
		s.stopMutating()
	}
	if s.Upstream {
		s.mutating = upstream.NewMutating()
	} else if s.mutating, err = mutatingpolicy.NewPlugin(nil); err != nil {
		return err
	}
	ctx, stop := context.WithCancel(s.ctx)
	s.stopMutating = stop
	s.schemasVersion = s.table(definitions.GroupResource()).version
	s.initializers(ctx.Done()).Initialize(s.mutating)
	// If the feature gate is off, the server only has mutating policies from a cluster that has enabled them.
	s.mutating.SetEnabled(true)
	return admission.ValidateInitialization(s.mutating)
}

// chain wraps kube-apiserver's admission chain.
type chain struct {
	admission.Interface
	server *Server
}

var (
	_ admission.MutationInterface   = chain{}
	_ admission.ValidationInterface = chain{}
	_ admission.ValidationInterface = quotaPlugin{}
)

// Admit implements admission.MutationInterface.
func (c chain) Admit(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	if err := c.server.assumeReferences(a); err != nil {
		return err
	}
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

// quotaPlugin runs the check of upstream's plugin ResourceQuota, but records no usage. So no answer depends on earlier requests.
type quotaPlugin struct {
	*admission.Handler
	server *Server
	config quotav1.Configuration
}

// Validate implements admission.ValidationInterface. It mirrors QuotaAdmission.Validate and quotaEvaluator.Evaluate.
func (p quotaPlugin) Validate(_ context.Context, a admission.Attributes, _ admission.ObjectInterfaces) error {
	requested := a.GetResource().GroupResource()
	quotas := p.server.quotasIn(a.GetNamespace())
	if _, isIgnored := p.config.IgnoredResources()[requested]; isIgnored || len(quotas) == 0 || requested == corev1.Resource("namespaces") {
		return nil
	}
	evaluator := generic.NewRegistry(p.config.Evaluators()).Get(requested)
	if evaluator == nil {
		evaluator = generic.NewObjectCountEvaluator(requested, nil, "")
	}
	_, err := resourcequota.CheckRequest(quotas, a, evaluator, nil)
	return err
}

// quotasIn returns the quotas of a namespace with the status that their controller sets if nothing is used. In a complete
// cluster, a quota that was exported keeps its usage.
func (s *Server) quotasIn(namespace string) (quotas []corev1.ResourceQuota) {
	for _, stored := range s.session.Load().list(s.table(corev1.Resource("resourcequotas")), namespace+"/") {
		q := inVersion(stored, corev1.SchemeGroupVersion.WithKind("ResourceQuota")).(*corev1.ResourceQuota)
		used := corev1.ResourceList{}
		for name := range q.Spec.Hard {
			used[name] = resource.Quantity{}
		}
		if s.Complete {
			maps.Copy(used, q.Status.Used)
		}
		q.Status = corev1.ResourceQuotaStatus{Hard: q.Spec.Hard, Used: used}
		quotas = append(quotas, *q)
	}
	return quotas
}
