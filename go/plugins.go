// Package celgate puts celgate into an apiserver: Kubernetes' admission policies, evaluated in Rust.
//
// An apiserver's options have registered upstream's plugins already. Replace them before the options add their flags,
// and register plugins of your own afterwards:
//
//	options := genericoptions.NewRecommendedOptions(prefix, codec)
//	options.Admission.Plugins = celgate.NewPlugins()
//
// With CELGATE_MODE=plain in the server's environment, the plugins switch their optimizations off. This is a way around a suspected bug.
//
// The module's releases contain the Rust library for Linux on amd64 and arm64. Programs need cgo.
package celgate

import (
	"io"
	"slices"

	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/namespace/lifecycle"
	upstreammutatingwebhook "k8s.io/apiserver/pkg/admission/plugin/webhook/mutating"
	upstreamwebhook "k8s.io/apiserver/pkg/admission/plugin/webhook/validating"
	"k8s.io/apiserver/pkg/server"

	mutatingadmissionpolicy "github.com/celgate/celgate/go/admission/policy/mutating"
	validatingadmissionpolicy "github.com/celgate/celgate/go/admission/policy/validating"
	"github.com/celgate/celgate/go/admission/policy/verifying"
	mutatingwebhook "github.com/celgate/celgate/go/admission/webhook/mutating"
	validatingwebhook "github.com/celgate/celgate/go/admission/webhook/validating"
)

// NewPlugins returns the admission plugins that every apiserver has, under upstream's names. Those for policies and webhooks
// are celgate's, and the others upstream's.
func NewPlugins() *admission.Plugins {
	return withOthers(validatingadmissionpolicy.Register, mutatingadmissionpolicy.Register, validatingwebhook.Register, mutatingwebhook.Register)
}

// NewVerifyingPlugins returns the same plugins for a server on which upstream's engine decides. celgate also evaluates
// the policies of both kinds, and metrics and the log say whether its answers were the same.
func NewVerifyingPlugins() *admission.Plugins {
	return withOthers(verifying.Register, upstreamwebhook.Register, upstreammutatingwebhook.Register)
}

func withOthers(policiesAndWebhooks ...func(*admission.Plugins)) *admission.Plugins {
	plugins := admission.NewPlugins()
	for _, register := range append(policiesAndWebhooks, lifecycle.Register) {
		register(plugins)
	}
	registerNewer(plugins)
	return plugins
}

// registerNewer registers upstream's plugins that are missing: those that Kubernetes has had since 1.38, such as
// AuthorizationConditionsEnforcer. Kubernetes 1.37 does not have their packages, so they cannot be imported.
func registerNewer(plugins *admission.Plugins) {
	upstream := admission.NewPlugins()
	server.RegisterAllAdmissionPlugins(upstream)
	registered := plugins.Registered()
	for _, name := range upstream.Registered() {
		if !slices.Contains(registered, name) {
			plugins.Register(name, func(config io.Reader) (admission.Interface, error) { return newPlugin(upstream, name, config) })
		}
	}
}

// newPlugin makes a plugin of a set. The set's only function that does so also initializes the plugin and checks the
// result. This one leaves both to the caller, so the check's error has no meaning.
func newPlugin(set *admission.Plugins, name string, config io.Reader) (admission.Interface, error) {
	var captured keeper
	if _, err := set.InitPlugin(name, config, &captured); captured.plugin == nil {
		return nil, err
	}
	return captured.plugin, nil
}

// keeper keeps a plugin instead of initializing it.
type keeper struct{ plugin admission.Interface }

func (k *keeper) Initialize(plugin admission.Interface) { k.plugin = plugin }
