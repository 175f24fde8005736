package mutating

import (
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/celgate/celgate/go/internal/trace"
	"github.com/celgate/celgate/go/internal/wire"
)

// beginTrace adds the evaluation that starts at entry to the request's trace.
func (p *pass) beginTrace(entry *wire.Entry) error {
	e, err := p.plan.NewEvaluation(p.work, entry)
	if err != nil {
		return apierrors.NewInternalError(err)
	}
	e.Mutating, e.Reinvocation = true, p.objects.Attributes.GetReinvocationContext().IsReinvoke()
	p.trace.Evaluations, p.traced = append(p.trace.Evaluations, e), e
	if entry.Kind != wire.EntryEvaluation {
		return nil
	}
	object, err := p.objects.inVersion(e.Kind)
	if err != nil {
		return apierrors.NewInternalError(err)
	}
	if current := object.VersionedObject.Object(); object.snapshot == nil && current != nil {
		object.snapshot = current.DeepCopyObject()
	}
	e.Object = object.snapshot
	return nil
}

// traceMutation records a mutation that has just been applied or has failed.
func (p *pass) traceMutation(step *wire.Entry, object *object, err error) {
	before := object.snapshot
	if err == nil {
		object.snapshot = object.VersionedObject.Object().DeepCopyObject()
	}
	mutation := trace.Mutation{Before: before, After: object.snapshot, Plain: step.Plain, Fallback: p.fallback}
	p.traced.AddMutation(mutation, err, p.plan.Policies[step.Hook].Spec.FailurePolicy)
}
