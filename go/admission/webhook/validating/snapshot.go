package validating

import (
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/webhook"

	"github.com/celgate/celgate/go/internal/cabi"
	"github.com/celgate/celgate/go/internal/dispatch"
)

// snapshot has the webhooks in force at one moment. Only its cache of plans and its metrics change.
type snapshot struct {
	// static and api are the sources' slices. A source returns another slice after each change.
	static, api []webhook.WebhookAccessor
	// hooks are both, in upstream's order. The engine uses their indexes.
	hooks []webhook.WebhookAccessor
	// engine has all webhooks, staticEngine only the static ones. Their indexes are the same in both.
	engine, staticEngine *cabi.Engine
	plans                dispatch.Plans
	metrics              dispatch.ConditionMetrics
}

// conditionsType is the type that upstream's metrics have for these webhooks.
const conditionsType = "validating"

// snapshots has the snapshot in force.
type snapshots struct {
	current atomic.Pointer[snapshot]

	lock sync.Mutex
	// compiled are the webhooks of the last snapshot. Sources keep the accessors of unchanged webhooks.
	compiled map[webhook.WebhookAccessor]*cabi.Webhook
}

// snapshot returns the snapshot of the sources' current webhooks. The first request after a change makes it, as
// upstream's sources make their lists then.
func (p *Plugin) snapshot() (*snapshot, error) {
	if s := p.snapshots.current.Load(); s != nil {
		if static, api := p.webhooks(); s.isOf(static, api) {
			return s, nil
		}
	}
	p.snapshots.lock.Lock()
	defer p.snapshots.lock.Unlock()
	static, api := p.webhooks()
	if s := p.snapshots.current.Load(); s != nil && s.isOf(static, api) {
		return s, nil
	}
	s, err := p.snapshots.build(static, api)
	if err != nil {
		return nil, err
	}
	if previous := p.snapshots.current.Swap(s); previous != nil {
		previous.plans.Retire()
	}
	return s, nil
}

// webhooks returns the sources' current webhooks.
func (p *Plugin) webhooks() (static, api []webhook.WebhookAccessor) {
	if p.static != nil {
		static = p.static.Webhooks()
	}
	return static, p.api.Webhooks()
}

func (s *snapshot) isOf(static, api []webhook.WebhookAccessor) bool {
	return dispatch.SameSlice(s.static, static) && dispatch.SameSlice(s.api, api)
}

// of makes a snapshot without putting it in force.
func (c *snapshots) of(static, api []webhook.WebhookAccessor) (*snapshot, error) {
	c.lock.Lock()
	defer c.lock.Unlock()
	return c.build(static, api)
}

// build makes a snapshot. The caller holds the lock.
func (c *snapshots) build(static, api []webhook.WebhookAccessor) (*snapshot, error) {
	s := &snapshot{static: static, api: api, hooks: slices.Concat(static, api)}
	compiled := make(map[webhook.WebhookAccessor]*cabi.Webhook, len(s.hooks))
	handles := make([]*cabi.Webhook, len(s.hooks))
	s.metrics.Labels = make([]dispatch.ConditionLabels, len(s.hooks))
	for i, hook := range s.hooks {
		handle := c.compiled[hook]
		if handle == nil {
			var err error
			if handle, err = compile(hook); err != nil {
				return nil, fmt.Errorf("celgate: failed to read webhook %q of %q: %w", hook.GetName(), hook.GetConfigurationName(), err)
			}
		}
		compiled[hook], handles[i] = handle, handle
		s.metrics.Labels[i] = dispatch.ConditionLabels{Name: hook.GetName(), Kind: "webhook", Type: conditionsType, ExclusionType: hook.GetType()}
	}
	var err error
	if s.engine, err = newEngine(handles); err != nil {
		return nil, err
	}
	if s.staticEngine, err = newEngine(handles[:len(static)]); err != nil {
		return nil, err
	}
	c.compiled = compiled
	return s, nil
}

// newEngine returns nil if there are no webhooks.
func newEngine(handles []*cabi.Webhook) (*cabi.Engine, error) {
	if len(handles) == 0 {
		return nil, nil
	}
	return cabi.NewWebhookEngine(handles)
}

// compile compiles the part of a webhook that decides whether it is called.
func compile(hook webhook.WebhookAccessor) (*cabi.Webhook, error) {
	data, err := json.Marshal(&v1.ValidatingWebhook{
		Name:              hook.GetName(),
		Rules:             hook.GetRules(),
		FailurePolicy:     hook.GetFailurePolicy(),
		MatchPolicy:       hook.GetMatchPolicy(),
		NamespaceSelector: hook.GetNamespaceSelector(),
		ObjectSelector:    hook.GetObjectSelector(),
		MatchConditions:   hook.GetMatchConditions(),
	})
	if err != nil {
		return nil, err
	}
	return cabi.NewWebhook(data)
}

// plan returns the plan for a request.
func (p *Plugin) plan(s *snapshot, a admission.Attributes, o admission.ObjectInterfaces) (*dispatch.Plan, error) {
	return s.plans.For(a, o, p.plainMode, func() *cabi.Engine {
		switch p.exemption(a) {
		case exemptFromAll:
			return nil
		case exemptFromAPI:
			return s.staticEngine
		default:
			return s.engine
		}
	})
}
