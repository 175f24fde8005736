package validating

import (
	"context"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/webhook"
	"k8s.io/apiserver/pkg/admission/plugin/webhook/generic"
	"k8s.io/klog/v2"

	"github.com/celgate/celgate/go/internal/dispatch"
	"github.com/celgate/celgate/go/internal/wire"
)

// decide calls the webhooks of a snapshot that the request matches. It returns dispatch.ErrReplaced if the snapshot is
// no longer in force.
func (p *Plugin) decide(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces, s *snapshot) error {
	plan, err := p.plan(s, a, o)
	if err == nil && plan.Empty {
		return nil
	}
	m := matching{ctx: ctx, request: dispatch.NewRequest(a, o), hooks: s.hooks, metrics: &s.metrics}
	if err == nil {
		err = p.match(&m, plan)
	}
	if failure := (*coreError)(nil); errors.As(err, &failure) {
		// A bug must not decide, so upstream's own matching does.
		klog.ErrorS(failure, "celgate could not match webhooks, upstream's matching decides",
			"resource", a.GetResource(), "subresource", a.GetSubresource(), "operation", a.GetOperation())
		coreFailures.Inc()
		err = p.matchAsUpstream(&m, s)
	}
	if err != nil || len(m.calls) == 0 {
		return err
	}
	return p.call(ctx, &m)
}

// matching is a request with the result of its matching.
type matching struct {
	ctx     context.Context
	request dispatch.Request
	hooks   []webhook.WebhookAccessor
	metrics *dispatch.ConditionMetrics
	// calls are the webhooks to call, in order. The versions that they need have been converted.
	calls []*generic.WebhookInvocation
}

// coreError is a failure of the core, not of the request.
type coreError struct{ error }

func internalError(format string, args ...any) error {
	return &coreError{fmt.Errorf("celgate: internal error: "+format, args...)}
}

// match has the core find out which webhooks the request calls. The error is what the request is refused with, or a
// coreError.
func (p *Plugin) match(m *matching, plan *dispatch.Plan) error {
	start := time.Now()
	w := p.works.Get().(*dispatch.Work)
	defer func() { w.Reset(); p.works.Put(w) }()
	if err := w.Begin(plan); err != nil {
		return err
	}
	defer m.request.Release()
	m.request.Encode(plan, &p.evaluator.Namespaces, nil)
	report, evaluations, err := p.evaluator.Evaluate(m.ctx, w, plan, &m.request, nil)
	if err != nil {
		return &coreError{err}
	}
	if len(w.Incidents) > 0 && w.ReportIncidents(m.request.Attributes, PluginName, m.metrics.Labels) > 0 {
		return internalError("match conditions panicked")
	}
	elapsed := time.Since(start)
	matchingSeconds.Observe(elapsed.Seconds())
	return m.replay(report, plan, w, elapsed/time.Duration(max(evaluations, 1)))
}

// replay turns the core's report into calls and metrics, in upstream's order. elapsed is the time per evaluated
// webhook.
func (m *matching) replay(report []byte, plan *dispatch.Plan, w *dispatch.Work, elapsed time.Duration) error {
	a := m.request.Attributes
	observer := m.metrics.Observer(m.ctx, w, a.GetOperation(), elapsed)
	defer func() {
		if observer.Excluded > 0 {
			skipped.Add(float64(observer.Excluded))
		}
	}()
	reader := wire.NewReport(report)
	var entry wire.Entry
	for reader.Next(&entry) {
		if uint64(entry.Hook) >= uint64(len(m.hooks)) {
			return internalError("report about webhook %d", entry.Hook)
		}
		hook := m.hooks[entry.Hook]
		switch entry.Kind {
		case wire.EntryMatchConditions:
			observer.Observe(&entry)
		case wire.EntryDecision:
			klog.Warningf("Match conditions of webhook %q failed, failing closed: %s", hook.GetName(), entry.Text)
			return apierrors.NewForbidden(a.GetResource().GroupResource(), a.GetName(), errors.New(entry.Text))
		case wire.EntryConfigurationError:
			return apierrors.NewInternalError(errors.New(entry.Text))
		case wire.EntryNamespaceError:
			if err := dispatch.LabelsError(a, w.NamespaceError); err != nil {
				return err
			}
			return internalError("the namespace's labels are missing, but were not looked up")
		case wire.EntryCall, wire.EntryNotConverted:
			if uint64(entry.Match) >= uint64(len(plan.Matches)) {
				return internalError("report about match %d", entry.Match)
			}
			match := plan.Matches[entry.Match]
			if entry.Kind == wire.EntryNotConverted && w.ConversionError != nil {
				return apierrors.NewInternalError(w.ConversionError)
			}
			if _, err := m.request.VersionedAttribute(match.Kind); err != nil {
				return apierrors.NewInternalError(err)
			}
			if entry.Kind == wire.EntryNotConverted {
				return internalError("the objects could not be converted to %v, but can be", match.Kind)
			}
			m.calls = append(m.calls, &generic.WebhookInvocation{Webhook: hook, Resource: match.Resource, Subresource: a.GetSubresource(), Kind: match.Kind})
		default:
			return internalError("report entry of kind %d", entry.Kind)
		}
	}
	if err := reader.Err(); err != nil {
		return &coreError{err}
	}
	return nil
}

// matchAsUpstream matches the webhooks with upstream's code.
func (p *Plugin) matchAsUpstream(m *matching, s *snapshot) error {
	a := m.request.Attributes
	m.calls = nil
	hooks := s.hooks
	switch p.exemption(a) {
	case exemptFromAll:
		return nil
	case exemptFromAPI:
		hooks = s.static
	}
	for _, hook := range hooks {
		call, refused := p.ShouldCallHook(m.ctx, hook, a, m.request.Interfaces, &m.request.Versions)
		switch {
		case refused != nil:
			return refused
		case call == nil:
			continue
		}
		if _, err := m.request.VersionedAttribute(call.Kind); err != nil {
			return apierrors.NewInternalError(err)
		}
		m.calls = append(m.calls, call)
	}
	return nil
}
