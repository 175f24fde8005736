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

// dispatcher changes requests by the policies of a snapshot.
type dispatcher struct {
	evaluator  dispatch.Evaluator
	matcher    generic.PolicyMatcher
	converters patch.TypeConverterManager
	publisher  *publisher
	works      sync.Pool
}

var _ generic.Dispatcher[PolicyHook] = &dispatcher{}

func newDispatcher(evaluator dispatch.Evaluator, matcher generic.PolicyMatcher, publisher *publisher) *dispatcher {
	d := &dispatcher{
		evaluator:  evaluator,
		matcher:    matcher,
		converters: patch.NewTypeConverterManager(nil, evaluator.Namespaces.Client.Discovery().OpenAPIV3()),
		publisher:  publisher,
	}
	d.works.New = func() any { return &work{Work: policies.NewWork()} }
	return d
}

// work is what one request needs. It is reused.
type work struct {
	*policies.Work
	outcome outcome
}

// Start keeps the schemas of objects up to date until ctx ends.
func (d *dispatcher) Start(ctx context.Context) error {
	go d.converters.Run(ctx)
	return nil
}

// Dispatch changes a request by the given hooks. Plugin.Admit does not call it, as it has a snapshot.
func (d *dispatcher) Dispatch(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces, hooks []PolicyHook) error {
	s, err := d.publisher.SnapshotOf(hooks)
	if err != nil {
		return admission.NewForbidden(a, err)
	}
	return d.admit(ctx, a, o, s)
}

// admit changes a request by a snapshot. It returns dispatch.ErrReplaced if the snapshot is no longer in force.
func (d *dispatcher) admit(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces, s *snapshot) error {
	plan, err := s.Plan(a, o)
	if err != nil {
		return d.refuse(a, o, s, err)
	}
	if plan.Empty || isOver(a, plan) {
		return nil
	}
	w := d.works.Get().(*work)
	defer func() { w.Reset(); w.outcome.reset(); d.works.Put(w) }()
	if err := w.Begin(&plan.Plan); err != nil {
		return err
	}
	plan.LoadParams(w.Work)
	defer plan.RecordParams(w.Work, a)
	p := pass{dispatcher: d, plan: plan, work: w, ctx: ctx, objects: objects{attributes: a, interfaces: o}, evaluator: d.evaluator}
	p.trace = trace.Of(a)
	p.evaluator.Namespaces.Seen = &p.namespace
	p.record = p.encode()
	defer func() { p.record.Put() }()
	if p.outcome = p.recall(); p.outcome != nil {
		return p.run()
	}
	if err := p.evaluate(); err != nil {
		return d.refuse(a, o, plan.View, err)
	}
	if p.isExcluded() {
		return nil
	}
	p.outcome = &w.outcome
	if err := p.outcome.read(p.report, plan); err != nil {
		return d.refuse(a, o, plan.View, err)
	}
	p.remember()
	return p.run()
}
