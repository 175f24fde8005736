package harness

import (
	"context"
	"fmt"
	"io"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/initializer"
	webhookinitializer "k8s.io/apiserver/pkg/admission/plugin/webhook/initializer"
	webhooktesting "k8s.io/apiserver/pkg/admission/plugin/webhook/testing"
	upstream "k8s.io/apiserver/pkg/admission/plugin/webhook/validating"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/client-go/informers"
	"sigs.k8s.io/yaml"

	celgate "github.com/celgate/celgate/go/admission/webhook/validating"
)

// webhookPlugin has the interfaces that the harness needs from a webhook plugin.
type webhookPlugin interface {
	admission.ValidationInterface
	admission.InitializationValidator
	initializer.WantsExternalKubeInformerFactory
	initializer.WantsExternalKubeClientSet
	initializer.WantsUnconditionalAuthorizer
	initializer.WantsManifestLoaders
	initializer.WantsDrainedNotification
	webhookinitializer.WantsServiceResolver
}

// WebhookPair is upstream's webhook plugin and celgate's in the same cluster, with one webhook server.
type WebhookPair struct {
	Upstream, Celgate Validator
	Server            *WebhookServer
	State             *State
	// manifests is nil if there are none.
	manifests *WebhookManifests
}

// NewWebhookPair returns both plugins.
func NewWebhookPair(state *State, server *WebhookServer) (*WebhookPair, error) {
	return newWebhookPair(state, server, "", func(int, webhookPlugin) {})
}

// NewManifestWebhookPair returns both plugins with manifests until ctx ends. They watch dir, which may be empty.
func NewManifestWebhookPair(ctx context.Context, state *State, server *WebhookServer, manifests *WebhookManifests, dir string) (*WebhookPair, error) {
	quickWebhookReloads()
	pair, err := newWebhookPair(state, server, staticConfiguration(dir), func(number int, plugin webhookPlugin) {
		plugin.SetManifestLoaders(&initializer.ManifestLoaders{LoadValidatingWebhookManifests: manifests.load(number)})
		plugin.SetDrainedNotification(ctx.Done())
	})
	if err == nil {
		pair.manifests, manifests.dir = manifests, dir
	}
	return pair, err
}

// NewStaticWebhookPair returns both plugins in a cluster, with the manifests of a directory, until ctx ends.
func NewStaticWebhookPair(ctx context.Context, spec *ClusterSpec, server *WebhookServer, dir string) (*WebhookPair, error) {
	state, err := NewState(spec)
	if err != nil {
		return nil, err
	}
	return newWebhookPair(state, server, staticConfiguration(dir), func(_ int, plugin webhookPlugin) {
		plugin.SetManifestLoaders(&initializer.ManifestLoaders{LoadValidatingWebhookManifests: loadWebhooks})
		plugin.SetDrainedNotification(ctx.Done())
	})
}

// staticConfiguration returns a plugin's configuration file.
func staticConfiguration(dir string) string {
	return fmt.Sprintf("apiVersion: apiserver.config.k8s.io/v1\nkind: WebhookAdmissionConfiguration\nstaticManifestsDir: %s\n", dir)
}

func newWebhookPair(state *State, server *WebhookServer, config string, prepare func(number int, plugin webhookPlugin)) (*WebhookPair, error) {
	file := func() io.Reader {
		if config == "" {
			return nil
		}
		return strings.NewReader(config)
	}
	theirs, err := upstream.NewValidatingAdmissionWebhook(file())
	if err != nil {
		return nil, err
	}
	ours, err := celgate.NewValidatingAdmissionWebhook(file())
	if err != nil {
		return nil, err
	}
	for number, plugin := range []webhookPlugin{theirs, ours} {
		prepare(number, plugin)
		if err := state.attachWebhooks(state.factory(), plugin, server); err != nil {
			return nil, err
		}
	}
	return &WebhookPair{Upstream: theirs, Celgate: ours, Server: server, State: state}, nil
}

// loadWebhooks reads webhooks.yaml, which must have all defaults.
func loadWebhooks(dir string) ([]*v1.ValidatingWebhookConfiguration, string, error) {
	data, err := os.ReadFile(filepath.Join(dir, "webhooks.yaml"))
	if err != nil {
		return nil, "", err
	}
	configuration := &v1.ValidatingWebhookConfiguration{}
	if err := yaml.Unmarshal(data, configuration); err != nil {
		return nil, "", err
	}
	return []*v1.ValidatingWebhookConfiguration{configuration}, string(data), nil
}

func (s *State) attachWebhooks(factory informers.SharedInformerFactory, plugin webhookPlugin, server *WebhookServer) error {
	base, err := url.Parse(server.server.URL)
	if err != nil {
		return err
	}
	plugin.SetExternalKubeInformerFactory(factory)
	plugin.SetExternalKubeClientSet(s.client())
	plugin.SetUnconditionalAuthorizer(s.authorizer())
	plugin.SetServiceResolver(webhooktesting.NewServiceResolver(*base))
	// Upstream's plugin has neither method in Kubernetes 1.36.
	if wants, ok := plugin.(initializer.WantsExcludedAdmissionResources); ok {
		wants.SetExcludedAdmissionResources(excluded)
	}
	if wants, ok := plugin.(initializer.WantsFeatures); ok {
		wants.InspectFeatureGates(utilfeature.DefaultFeatureGate)
	}
	return plugin.ValidateInitialization()
}

// WebhookOutcome is the outcome of a request, with the requests that webhooks received.
type WebhookOutcome struct {
	Outcome
	Calls []string
}

// Do sends a request to one of the plugins.
func (p *WebhookPair) Do(ctx context.Context, plugin Validator, request *Request) WebhookOutcome {
	p.Server.Calls()
	outcome := WebhookOutcome{Outcome: p.State.observe(ctx, plugin, request)}
	outcome.Calls = p.Server.Calls()
	outcome.Status = WithoutIDs(outcome.Status)
	// Parallel webhooks warn in random order.
	slices.Sort(outcome.Warnings)
	return outcome
}

// Refuses reports whether upstream can deny a request with this error. If several webhooks deny, any of them may be
// first. So it tries each webhook that the error names alone.
func (p *WebhookPair) Refuses(ctx context.Context, request *Request, refusal string) (bool, error) {
	for _, webhooks := range named(list[*v1.ValidatingWebhookConfiguration](p.State, webhooksResource), refusal) {
		if status, err := p.refusalOf(ctx, request, webhooks); err != nil || status == refusal {
			return err == nil, err
		}
	}
	if p.manifests == nil {
		return false, nil
	}
	for _, webhooks := range named(p.manifests.set, refusal) {
		if status, err := p.staticRefusalOf(ctx, request, webhooks); err != nil || status == refusal {
			return err == nil, err
		}
	}
	return false, nil
}

// named returns the webhooks that a text names, each in its own configuration.
func named(configurations []*v1.ValidatingWebhookConfiguration, text string) (alone []*v1.ValidatingWebhookConfiguration) {
	for _, configuration := range configurations {
		for _, webhook := range configuration.Webhooks {
			if strings.Contains(text, webhook.Name) {
				copied := configuration.DeepCopy()
				copied.Webhooks = []v1.ValidatingWebhook{webhook}
				alone = append(alone, copied)
			}
		}
	}
	return alone
}

// refusalOf returns upstream's error for a request if there are no other webhooks.
func (p *WebhookPair) refusalOf(ctx context.Context, request *Request, webhooks *v1.ValidatingWebhookConfiguration) (string, error) {
	informer := newManualInformer()
	if err := informer.put(webhooks); err != nil {
		return "", err
	}
	theirs, err := upstream.NewValidatingAdmissionWebhook(nil)
	if err != nil {
		return "", err
	}
	return p.refusalBy(ctx, request, theirs, informer)
}

// staticRefusalOf is refusalOf for webhooks of a manifest. It returns "" if they cannot be in one.
func (p *WebhookPair) staticRefusalOf(ctx context.Context, request *Request, webhooks *v1.ValidatingWebhookConfiguration) (string, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	theirs, err := upstream.NewValidatingAdmissionWebhook(strings.NewReader(staticConfiguration(p.manifests.dir)))
	if err != nil {
		return "", err
	}
	alone := NewWebhookManifests([]*v1.ValidatingWebhookConfiguration{webhooks})
	theirs.SetManifestLoaders(&initializer.ManifestLoaders{LoadValidatingWebhookManifests: alone.load(0)})
	theirs.SetDrainedNotification(ctx.Done())
	status, err := p.refusalBy(ctx, request, theirs, newManualInformer())
	if err != nil && strings.Contains(err.Error(), "failed to load static webhook manifests") {
		return "", nil
	}
	return status, err
}

func (p *WebhookPair) refusalBy(ctx context.Context, request *Request, theirs webhookPlugin, informer *manualInformer) (string, error) {
	if err := p.State.attachWebhooks(p.State.factoryWith(informer), theirs, p.Server); err != nil {
		return "", err
	}
	return p.Do(ctx, theirs, request).Status, nil
}

// uuids matches the UIDs of AdmissionReviews, which are random.
var uuids = regexp.MustCompile(`[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}`)

// WithoutIDs replaces the UIDs of AdmissionReviews in a text.
func WithoutIDs(text string) string { return uuids.ReplaceAllString(text, "UID") }

// Equal reports whether upstream's outcome and received requests are the same as celgate's, as far as upstream has an answer.
func (o *WebhookOutcome) Equal(celgate *WebhookOutcome) bool {
	return o.Outcome.Equal(&celgate.Outcome) && slices.Equal(o.Calls, celgate.Calls) || timesOutAlone(&o.Outcome, &celgate.Outcome)
}

// OnlyStatus reports whether both are denials that differ only in the error.
func (o *WebhookOutcome) OnlyStatus(other *WebhookOutcome) bool {
	return o.Status != "" && other.Status != "" && slices.Equal(o.Warnings, other.Warnings) && maps.Equal(o.Annotations, other.Annotations) &&
		slices.Equal(o.Calls, other.Calls)
}

// Text returns a readable form.
func (o *WebhookOutcome) Text() string {
	return fmt.Sprintf("%s\ncalls: %s", o.Outcome, strings.Join(o.Calls, "\n"))
}
