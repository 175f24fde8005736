package harness

import (
	"cmp"
	"context"
	"errors"
	"slices"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apiserver/pkg/admission"

	"github.com/celgate/celgate/go/internal/plainmode"
	"github.com/celgate/celgate/go/internal/trace"
)

// MutatingPair is upstream's dispatcher and celgate's plugin for MutatingAdmissionPolicies over the same objects. It has one
// cluster after the other, as the plugin reads the schemas of all kinds when it starts.
type MutatingPair struct {
	State    *State
	Upstream *MutatingOracle
	Celgate  *MutatingCelgate
}

// NewMutatingPair returns both in a cluster without policies. They end with ctx.
func NewMutatingPair(ctx context.Context) (*MutatingPair, error) {
	state, err := NewState(&ClusterSpec{Authorize: AuthorizeByVerb, Static: &Static{}})
	if err != nil {
		return nil, err
	}
	pair := &MutatingPair{State: state}
	if pair.Upstream, err = NewMutatingOracleOf(state); err != nil {
		return nil, err
	}
	pair.Celgate, err = NewMutatingCelgateOf(ctx, state)
	return pair, err
}

// Mutated is what happened to a request that both may change.
type Mutated struct {
	// Outcome is upstream's.
	Outcome Outcome
	// Changed says that upstream has changed the object.
	Changed bool
	// Trace is celgate's.
	Trace *trace.Trace
}

// Compare plays a script with both, and returns the first difference, nil if there is none. The names of all policies must
// begin with prefix. seen, which may be nil, gets all requests.
func (p *MutatingPair) Compare(ctx context.Context, script *Script, prefix string, seen func(*Mutated)) (*Difference, error) {
	if err := p.State.Become(script.Cluster); err != nil {
		return nil, err
	}
	if err := p.State.Apply(Change{Static: cmp.Or(script.Cluster.Static, &Static{})}); err != nil {
		return nil, err
	}
	if err := p.refresh(ctx); err != nil {
		return nil, err
	}
	for first := 0; first < len(script.Steps); {
		for _, change := range script.Steps[first].Changes {
			if err := p.State.Apply(change); err != nil {
				return nil, err
			}
		}
		if len(script.Steps[first].Changes) > 0 {
			if err := p.refresh(ctx); err != nil {
				return nil, err
			}
		}
		end := first + 1
		for end < len(script.Steps) && len(script.Steps[end].Changes) == 0 {
			end++
		}
		if difference, err := p.compare(ctx, script.Steps[first:end], prefix, seen); difference != nil || err != nil {
			if difference != nil {
				difference.Step += first
			}
			return difference, err
		}
		first = end
	}
	return nil, nil
}

func (p *MutatingPair) refresh(ctx context.Context) error {
	return errors.Join(p.Upstream.Refresh(ctx), p.Celgate.Refresh(ctx))
}

// compare sends requests between which nothing changes.
func (p *MutatingPair) compare(ctx context.Context, steps []Step, prefix string, seen func(*Mutated)) (*Difference, error) {
	requests := make([]*Request, len(steps))
	for i := range steps {
		requests[i] = steps[i].Request
	}
	upstream := func(request *Request) Outcome { return p.mutate(ctx, p.Upstream, request) }
	celgate := func(request *Request) Outcome { return p.mutate(ctx, p.Celgate, request) }
	theirs, ours, metrics, err := InTurn(prefix, requests, upstream, celgate)
	if err != nil {
		return nil, err
	}
	for i, request := range requests {
		if seen != nil {
			same := Mutate(ctx, nobody{}, request.Copy(), p.State.Objects())
			traced := tracing{p.Celgate, &trace.Trace{}}
			Mutate(ctx, traced, request.Copy(), p.State.Objects())
			seen(&Mutated{
				Outcome: theirs[i], Changed: theirs[i].Status == "" && !equality.Semantic.DeepEqual(theirs[i].Object, same.Object), Trace: traced.trace,
			})
		}
		if theirs[i].Status != ours[i].Status && theirs[i].Status != "" && ours[i].Status != "" &&
			canDeny(ours[i].Status, func() string { return upstream(request).Status }) {
			theirs[i].Status = ours[i].Status
		}
	}
	if difference := Compare(&Played{Outcomes: theirs}, &Played{Outcomes: ours}); difference != nil {
		return difference, nil
	}
	if anyTimedOut(theirs, ours) {
		return nil, nil
	}
	return metrics, nil
}

// mutate is Mutate with the request's calls and its outage.
func (p *MutatingPair) mutate(ctx context.Context, mutator Mutator, request *Request) Outcome {
	return p.State.Record(ctx, request, func(ctx context.Context, request *Request, objects admission.ObjectInterfaces) Outcome {
		return Mutate(ctx, checkingAhead{mutator, p.State}, request, objects)
	})
}

// checkingAhead is a Mutator that marks the passes in which celgate may make more authorization checks than upstream
// (docs/reference/differences.md).
type checkingAhead struct {
	Mutator
	state *State
}

// Admit implements Mutator.
func (c checkingAhead) Admit(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	isPlain, _ := plainmode.Enabled() // the plugin has started, so the setting is valid
	log := c.state.log.Load()
	hasNoConditions := func(policy *v1.MutatingAdmissionPolicy) bool { return len(policy.Spec.MatchConditions) == 0 }
	log.checksAhead = isPlain || slices.ContainsFunc(c.state.static.Mutating, hasNoConditions) || a.GetReinvocationContext().IsReinvoke()
	err := c.Mutator.Admit(ctx, a, o)
	if err != nil && !apierrors.IsForbidden(err) && !apierrors.IsInvalid(err) {
		// The error has ended the pass before later mutations.
		for i := range log.calls {
			log.calls[i].mayBeExtra = log.calls[i].Service == Authorizer
		}
	}
	return err
}

// tracing is a Mutator that has another one record a trace.
type tracing struct {
	Mutator
	trace *trace.Trace
}

// Admit implements Mutator.
func (t tracing) Admit(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	return t.Mutator.Admit(ctx, tracedAttributes{a, t.trace}, o)
}

type tracedAttributes struct {
	admission.Attributes
	trace *trace.Trace
}

// Trace implements trace.Recorder.
func (a tracedAttributes) Trace() *trace.Trace { return a.trace }

// nobody is a Mutator that changes nothing.
type nobody struct{}

// Admit implements Mutator.
func (nobody) Admit(context.Context, admission.Attributes, admission.ObjectInterfaces) error {
	return nil
}
