package clustergen

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/celgate/celgate/go/testing/harness"
)

// WebhookGenerator generates random clusters of webhooks with requests and changes.
type WebhookGenerator struct {
	*Generator
	server         *harness.WebhookServer
	configurations map[string]*v1.ValidatingWebhookConfiguration
	// static means that the cluster has manifests.
	static bool
}

// NewWebhookGenerator returns a generator of clusters whose webhooks are on the given server.
func NewWebhookGenerator(seed, stream uint64, prefix string, server *harness.WebhookServer) *WebhookGenerator {
	return &WebhookGenerator{
		Generator: NewGenerator(seed, stream, prefix, nil), server: server, configurations: map[string]*v1.ValidatingWebhookConfiguration{},
	}
}

// Cluster returns a cluster with webhooks and without policies.
func (g *WebhookGenerator) Cluster() *harness.ClusterSpec {
	g.kinds, g.converting = g.someKinds(), g.oneIn(convertingOneIn)
	cluster := &harness.ClusterSpec{Kinds: g.kinds, Authorize: harness.AuthorizeByVerb}
	for _, name := range []string{"prod", "dev", "plain"} {
		cluster.Namespaces = append(cluster.Namespaces, namespace(name, namespaces[name]))
	}
	for i := range 1 + g.random.IntN(3) {
		cluster.Webhooks = append(cluster.Webhooks, g.configuration(fmt.Sprintf("%sconfiguration-%d", g.prefix, i)))
	}
	return cluster
}

// Request returns a request. Some requests are about webhook configurations themselves.
func (g *WebhookGenerator) Request() *harness.Request {
	r := g.Generator.Request()
	own := 30
	if g.static {
		own = 6
	}
	if g.oneIn(own) {
		target := pick(g.Generator, webhookTargets...)
		target.about(g.Generator, r)
		r.Object, r.OldObject = nil, nil
		g.objectsOf(r, target)
		g.options(r)
	}
	return r
}

// webhookTargets are resources that the API's webhooks cannot intercept.
var webhookTargets = []*target{
	{
		group: v1.GroupName, version: "v1", kind: "ValidatingWebhookConfiguration",
		resource: "validatingwebhookconfigurations", cluster: true, operations: usual, build: configurationObject,
	},
	{
		group: v1.GroupName, version: "v1", kind: "MutatingWebhookConfiguration",
		resource: "mutatingwebhookconfigurations", cluster: true, operations: usual, build: mutatingObject,
	},
}

func configurationObject(g *Generator, r *harness.Request) runtime.Object {
	return &v1.ValidatingWebhookConfiguration{ObjectMeta: g.meta(r)}
}

func mutatingObject(g *Generator, r *harness.Request) runtime.Object {
	return &v1.MutatingWebhookConfiguration{ObjectMeta: g.meta(r)}
}

// Change returns a random change that the API server would accept.
func (g *WebhookGenerator) Change() harness.Change {
	names := slices.Sorted(maps.Keys(g.configurations))
	switch g.random.IntN(8) {
	case 0, 1:
		return g.changeNamespace()
	case 2:
		g.kinds = g.someKinds()
		return harness.Change{Kinds: g.kinds}
	case 3:
		if len(names) > 0 {
			name := pick(g.Generator, names...)
			deleted := g.configurations[name]
			delete(g.configurations, name)
			return harness.Change{Delete: deleted}
		}
	case 4, 5:
		if len(names) > 0 {
			changed := g.configurations[pick(g.Generator, names...)].DeepCopy()
			webhook := &changed.Webhooks[g.random.IntN(len(changed.Webhooks))]
			*webhook = g.webhook(webhook.Name)
			g.configurations[changed.Name] = changed
			return harness.Change{Apply: changed}
		}
	}
	return harness.Change{Apply: g.configuration(fmt.Sprintf("%sconfiguration-%d", g.prefix, g.random.IntN(4)))}
}

func (g *WebhookGenerator) configuration(name string) *v1.ValidatingWebhookConfiguration {
	configuration := g.newConfiguration(name)
	g.configurations[name] = configuration
	return configuration
}

func (g *WebhookGenerator) newConfiguration(name string) *v1.ValidatingWebhookConfiguration {
	configuration := &v1.ValidatingWebhookConfiguration{ObjectMeta: metav1.ObjectMeta{Name: name}}
	for i := range 1 + g.random.IntN(3) {
		// Names are unique in one configuration, but may occur in several.
		configuration.Webhooks = append(configuration.Webhooks, g.webhook(fmt.Sprintf("%swebhook-%d.example.com", name, i)))
	}
	if len(configuration.Webhooks) > 1 && g.oneIn(15) {
		configuration.Webhooks[1].Name = configuration.Webhooks[0].Name // as an older API server may have stored it
	}
	return configuration
}

// manifests returns the configurations of manifests. They also apply to the API's own webhook configurations. If
// refusable is set, some are rejected because of an invalid selector.
func (g *WebhookGenerator) manifests(refusable bool) (all []*v1.ValidatingWebhookConfiguration) {
	g.static = true
	for i := range pick(g.Generator, 0, 1, 1, 2) {
		configuration := g.newConfiguration(fmt.Sprintf("%sstatic-%d%s", g.prefix, i, staticSuffix))
		for j := range configuration.Webhooks {
			webhook := &configuration.Webhooks[j]
			webhook.ClientConfig = g.server.Config(g.behaviour(), false)
			if refused := g.oneIn(10); !refused || !refusable {
				webhook.NamespaceSelector, webhook.ObjectSelector = validSelector(webhook.NamespaceSelector), validSelector(webhook.ObjectSelector)
			}
			if len(webhook.Rules) > 0 && g.oneIn(2) {
				rule := &webhook.Rules[0]
				rule.Operations, rule.Scope = []v1.OperationType{v1.OperationAll}, nil
				rule.APIGroups, rule.APIVersions = pick(g.Generator, []string{"*"}, []string{v1.GroupName}), []string{"*"}
				rule.Resources = pick(g.Generator, []string{"*"}, []string{"*/*"}, []string{"validatingwebhookconfigurations"})
			}
		}
		all = append(all, configuration)
	}
	return all
}

// webhook returns a webhook with all defaults, as the API server stores it.
func (g *WebhookGenerator) webhook(name string) v1.ValidatingWebhook {
	match := g.match()
	hook := v1.ValidatingWebhook{
		Name:              name,
		ClientConfig:      g.server.Config(g.behaviour(), g.oneIn(4)),
		FailurePolicy:     pointer(pick(g.Generator, v1.Fail, v1.Fail, v1.Ignore)),
		MatchPolicy:       match.MatchPolicy,
		NamespaceSelector: match.NamespaceSelector,
		ObjectSelector:    match.ObjectSelector,
		SideEffects: pointer(pick(g.Generator, v1.SideEffectClassNone, v1.SideEffectClassNone,
			v1.SideEffectClassNoneOnDryRun, v1.SideEffectClassSome, v1.SideEffectClassUnknown)),
		TimeoutSeconds: pointer(int32(pick(g.Generator, 1, 10, 30))),
		AdmissionReviewVersions: pick(g.Generator, []string{"v1"}, []string{"v1"}, []string{"v1", "v1beta1"},
			[]string{"v1beta1"}, []string{"v1beta1", "v1"}, []string{"v2", "v1"}, []string{"v2"}),
	}
	for _, rule := range match.ResourceRules {
		if g.oneIn(30) {
			rule.APIVersions = []string{"v0"} // a version without kinds
		}
		hook.Rules = append(hook.Rules, rule.RuleWithOperations)
	}
	condition, conditions := g.condition, pick(g.Generator, 0, 0, 0, 1, 1, 2, 3, 4)
	if g.oneIn(12) {
		condition, conditions = g.costly, pick(g.Generator, 1, 2, 3, 4, 4)
	}
	for i := range conditions {
		hook.MatchConditions = append(hook.MatchConditions, v1.MatchCondition{Name: fmt.Sprintf("c%d", i), Expression: condition()})
	}
	switch g.random.IntN(60) {
	case 0:
		hook.FailurePolicy = nil
	case 1:
		hook.MatchPolicy = nil
	case 2:
		hook.NamespaceSelector = nil
	case 3:
		hook.ObjectSelector = nil
	case 4:
		hook.TimeoutSeconds, hook.SideEffects = nil, nil
	case 5:
		hook.Rules = nil
	}
	return hook
}

// validSelector returns the selector, or one that selects everything if it is invalid.
func validSelector(selector *metav1.LabelSelector) *metav1.LabelSelector {
	if _, err := metav1.LabelSelectorAsSelector(selector); err != nil {
		return &metav1.LabelSelector{}
	}
	return selector
}

func (g *WebhookGenerator) behaviour() string {
	switch g.random.IntN(16) {
	case 0, 1, 2, 3:
		return pick(g.Generator, harness.Refusing...)
	case 4:
		return pick(g.Generator, harness.Broken...)
	case 5:
		return pick(g.Generator, "refused", "untrusted", "unresolved", "no-config")
	}
	return pick(g.Generator, harness.Agreeable...)
}

// condition returns a match condition, which is mostly true.
func (g *WebhookGenerator) condition() string {
	if g.oneIn(3) {
		return pick(g.Generator, conditionPool...)
	}
	return pick(g.Generator, harmlessPool...)
}

// costly returns a condition that costs almost the limit of one expression, or more. Three of them exceed the limit of
// all conditions.
func (g *WebhookGenerator) costly() string {
	const size = 10_000
	part := pick(g.Generator, size-500, size-100, size-20, size, size+10)
	return fmt.Sprintf("'%s'.contains('%s')", strings.Repeat("x", size), strings.Repeat(pick(g.Generator, "x", "x", "y"), part)) +
		pick(g.Generator, "", " || true")
}
