package validating

import (
	"context"
	"sync"
	"time"

	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"

	"github.com/celgate/celgate/go/internal/dispatch"
	"github.com/celgate/celgate/go/internal/policies"
)

// epoch is an arbitrary moment. time.Since(epoch) takes half as long as time.Now().
var epoch = time.Now()

// dispatcher decides requests by the policies of a snapshot.
type dispatcher struct {
	evaluator dispatch.Evaluator
	matcher   generic.PolicyMatcher
	publisher *publisher
	works     sync.Pool
}

var _ generic.Dispatcher[PolicyHook] = &dispatcher{}

func newDispatcher(evaluator dispatch.Evaluator, matcher generic.PolicyMatcher, publisher *publisher) *dispatcher {
	d := &dispatcher{evaluator: evaluator, matcher: matcher, publisher: publisher}
	d.works.New = func() any { return policies.NewWork() }
	return d
}

// release gives w back for another request.
func (d *dispatcher) release(w *policies.Work) {
	w.Reset()
	d.works.Put(w)
}

// Start does nothing: the dispatcher works only in requests.
func (d *dispatcher) Start(context.Context) error { return nil }

// Dispatch decides a request by the given hooks. Plugin.Validate does not call it, as it has a snapshot.
func (d *dispatcher) Dispatch(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces, hooks []PolicyHook) error {
	s, err := d.publisher.SnapshotOf(hooks)
	if err != nil {
		return admission.NewForbidden(a, err)
	}
	return d.decide(ctx, a, o, s)
}

// decide decides a request by a snapshot. It returns dispatch.ErrReplaced if the snapshot is no longer in force.
func (d *dispatcher) decide(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces, s *snapshot) error {
	p, err := s.Plan(a, o)
	if err != nil {
		return d.applyFailurePolicy(a, o, s, err)
	}
	if p.Empty {
		return nil
	}
	w := d.works.Get().(*policies.Work)
	defer d.release(w)
	if err := w.Begin(&p.Plan); err != nil {
		return err
	}
	request := dispatch.NewRequest(a, o)
	defer request.Release()
	request.Encode(&p.Plan, &d.evaluator.Namespaces, nil)
	err = d.evaluate(ctx, &request, p, w)
	p.RecordParams(w, a)
	return err
}

// evaluate has the core decide a request, and turns its report into the outcome.
func (d *dispatcher) evaluate(ctx context.Context, request *dispatch.Request, p *plan, w *policies.Work) error {
	a, o := request.Attributes, request.Interfaces
	start := time.Since(epoch) // upstream's metrics get the average per evaluated policy, unless the request is profiled
	p.LoadParams(w)
	w.BeginProfile(&p.Plan)
	report, evaluations, err := d.evaluator.Evaluate(ctx, &w.Work, &p.Plan, request, w)
	elapsed := time.Since(epoch) - start
	p.Observe(w, a, elapsed)
	if err != nil {
		return d.applyFailurePolicy(a, o, p.View, err)
	}
	if len(report) == 0 {
		return nil
	}
	elapsed /= time.Duration(max(evaluations, 1))
	if !isUncounted(a) && !p.PlainMode && p.Conditions.IsExcluded(report) {
		observer := p.Conditions.Observer(ctx, &w.Work, a.GetOperation(), elapsed)
		observer.ExcludeAll(report)
		return nil
	}
	return d.replay(ctx, a, o, p, w, report, elapsed)
}
