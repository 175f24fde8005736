// Package mutating is the admission plugin MutatingAdmissionWebhook. It is upstream's, but is not asked while there are no
// webhooks. Upstream's plugin copies and compares the whole object of each request that policies have changed, to find out
// whether webhooks must be called again.
package mutating

import (
	"bytes"
	"context"
	"io"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/initializer"
	"k8s.io/apiserver/pkg/admission/plugin/webhook/config"
	upstream "k8s.io/apiserver/pkg/admission/plugin/webhook/mutating"
	"k8s.io/client-go/informers"
	admissionlisters "k8s.io/client-go/listers/admissionregistration/v1"

	"github.com/celgate/celgate/go/internal/plainmode"
)

// PluginName is the plugin's name. It replaces upstream's plugin of the same name.
const PluginName = upstream.PluginName

// Register registers the plugin.
func Register(plugins *admission.Plugins) {
	plugins.Register(PluginName, func(configFile io.Reader) (admission.Interface, error) {
		return NewMutatingWebhook(configFile)
	})
}

// Plugin changes requests by webhooks.
type Plugin struct {
	*upstream.Plugin
	configurations admissionlisters.MutatingWebhookConfigurationLister
	// hasSynced does not wait, unlike WaitForReady. Upstream admits reviews at once, even before it is ready.
	hasSynced func() bool
	// hasManifests says that there may be webhooks besides the API's.
	hasManifests bool
	plainMode    bool
}

var (
	_ admission.MutationInterface                  = &Plugin{}
	_ admission.InitializationValidator            = &Plugin{}
	_ initializer.WantsExternalKubeInformerFactory = &Plugin{}
	_ initializer.WantsManifestLoaders             = &Plugin{}
)

// NewMutatingWebhook makes the plugin from its configuration, which may be nil.
func NewMutatingWebhook(configFile io.Reader) (*Plugin, error) {
	plainMode, err := plainmode.Enabled()
	if err != nil {
		return nil, err
	}
	p := &Plugin{plainMode: plainMode}
	if configFile != nil {
		content, err := io.ReadAll(configFile)
		if err != nil {
			return nil, err
		}
		known, err := config.LoadConfig(bytes.NewReader(content))
		if err != nil {
			return nil, err
		}
		p.hasManifests = known.StaticManifestsDir != ""
		configFile = bytes.NewReader(content)
	}
	p.Plugin, err = upstream.NewMutatingWebhook(configFile)
	return p, err
}

// SetExternalKubeInformerFactory implements initializer.WantsExternalKubeInformerFactory.
func (p *Plugin) SetExternalKubeInformerFactory(factory informers.SharedInformerFactory) {
	api := factory.Admissionregistration().V1().MutatingWebhookConfigurations()
	configurations, namespaces := api.Informer(), factory.Core().V1().Namespaces().Informer()
	p.configurations = api.Lister()
	var synced atomic.Bool
	p.hasSynced = func() bool {
		if !synced.Load() && configurations.HasSynced() && namespaces.HasSynced() {
			synced.Store(true)
		}
		return synced.Load()
	}
	p.Plugin.SetExternalKubeInformerFactory(factory)
}

// Admit changes a request by the webhooks that match it.
func (p *Plugin) Admit(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	if !p.plainMode && !p.hasManifests && p.hasSynced() {
		if all, err := p.configurations.List(labels.Everything()); err == nil && len(all) == 0 {
			return nil
		}
	}
	return p.Plugin.Admit(ctx, a, o)
}
