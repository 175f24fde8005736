package harness

import (
	"slices"
	"sync"

	v1 "k8s.io/api/admissionregistration/v1"
	webhooksource "k8s.io/apiserver/pkg/admission/plugin/webhook/manifest/source"
)

// WebhookManifests has the webhook configurations of manifests, with a loader for each plugin of a pair.
type WebhookManifests struct {
	loaders [2]loader[staticWebhooks]
	// set has all configurations that were ever set, the latest first. Earlier ones are in force while later ones are
	// broken.
	set []*v1.ValidatingWebhookConfiguration
	// dir is the directory that plugins watch for changes.
	dir string
}

// staticWebhooks is what a loader returns. If broken is set, loading fails and the previous configurations stay in
// force.
type staticWebhooks struct {
	configurations []*v1.ValidatingWebhookConfiguration
	broken         bool
}

// NewWebhookManifests returns manifests with these configurations, which must have their defaults.
func NewWebhookManifests(configurations []*v1.ValidatingWebhookConfiguration) *WebhookManifests {
	m := &WebhookManifests{set: configurations}
	for i := range m.loaders {
		m.loaders[i].current.configurations = configurations
	}
	return m
}

// Set changes the manifests, and waits until they are in force in both plugins.
func (m *WebhookManifests) Set(configurations []*v1.ValidatingWebhookConfiguration, broken bool) error {
	m.set = slices.Concat(configurations, m.set)
	for i := range m.loaders {
		if err := m.loaders[i].set(staticWebhooks{configurations, broken}); err != nil {
			return err
		}
	}
	return nil
}

// load returns the loader of one of the plugins.
func (m *WebhookManifests) load(plugin int) func(string) ([]*v1.ValidatingWebhookConfiguration, string, error) {
	l := &m.loaders[plugin]
	l.attached = true
	return func(string) ([]*v1.ValidatingWebhookConfiguration, string, error) {
		found, version := l.next()
		if found.broken {
			return nil, version, errBroken
		}
		var copied []*v1.ValidatingWebhookConfiguration
		for _, configuration := range found.configurations {
			copied = append(copied, configuration.DeepCopy())
		}
		return copied, version, nil
	}
}

var quickWebhookReloads = sync.OnceFunc(func() { webhooksource.SetReloadIntervalForTests(reloadInterval) })
