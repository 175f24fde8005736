package mutating

import (
	"context"
	"sync"

	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"
	"k8s.io/apiserver/pkg/admission/plugin/policy/mutating/patch"

	"github.com/celgate/celgate/go/internal/dispatch"
	"github.com/celgate/celgate/go/internal/policies"
	"github.com/celgate/celgate/go/internal/trace"
)

// dispatcher applies the policies of a snapshot to requests.
type dispatcher struct {
	evaluator  dispatch.Evaluator
	matcher    generic.PolicyMatcher
	converters patch.TypeConverterManager
	publisher  *publisher
	statePool  sync.Pool
}

var _ generic.Dispatcher[PolicyHook] = &dispatcher{}

func newDispatcher(evaluator dispatch.Evaluator, matcher generic.PolicyMatcher, publisher *publisher) *dispatcher {
	d := &dispatcher{
		evaluator:  evaluator,
		matcher:    matcher,
		converters: patch.NewTypeConverterManager(nil, evaluator.Namespaces.Client.Discovery().OpenAPIV3()),
		publisher:  publisher,
	}
	d.statePool.New = func() any { return &requestState{work: policies.NewWork()} }
	return d
}

// requestState holds the buffers of one request. It is pooled.
type requestState struct {
	work   *policies.Work
	parsed parsedReport
}

// Start keeps the schemas of objects up to date until ctx ends.
func (d *dispatcher) Start(ctx context.Context) error {
	go d.converters.Run(ctx)
	return nil
}

// Dispatch applies the given hooks to a request. Plugin.Admit does not call it, because it already has a snapshot.
func (d *dispatcher) Dispatch(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces, hooks []PolicyHook) error {
	s, err := d.publisher.SnapshotOf(hooks)
	if err != nil {
		return admission.NewForbidden(a, err)
	}
	return d.admit(ctx, a, o, s)
}

// admit applies a snapshot's policies to a request. It returns dispatch.ErrReplaced if the snapshot is no longer active.
func (d *dispatcher) admit(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces, s *snapshot) error {
	plan, err := planOfPass(s, a, o)
	if err != nil {
		return d.applyFailurePolicy(a, o, s, err)
	}
	if plan.Empty {
		return nil
	}
	state := d.statePool.Get().(*requestState)
	w := state.work
	defer func() { w.Reset(); state.parsed.reset(); d.statePool.Put(state) }()
	if err := w.Begin(&plan.Plan); err != nil {
		return err
	}
	plan.LoadParams(w)
	defer plan.RecordParams(w, a)
	p := pass{dispatcher: d, plan: plan, work: w, ctx: ctx, objects: objects{Request: dispatch.NewRequest(a, o)}, evaluator: d.evaluator}
	p.trace, p.parsed = trace.Of(a), &state.parsed
	_, p.uncounted = a.(policies.InputRecorder)
	p.evaluator.Namespaces.Seen = &p.namespace
	defer p.objects.Release()
	p.encode()
	w.BeginProfile(&plan.Plan)
	defer func() { plan.Observe(w, a, p.spent) }()
	if err := p.evaluate(); err != nil {
		return d.applyFailurePolicy(a, o, plan.View, err)
	}
	if !plan.PlainMode && p.isExcluded() {
		return nil
	}
	if err := p.parsed.read(p.report, plan); err != nil {
		return d.applyFailurePolicy(a, o, plan.View, err)
	}
	return p.run(s)
}
