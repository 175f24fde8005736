package soak

import (
	"context"
	"errors"

	"k8s.io/apiserver/pkg/admission"

	"github.com/celgate/celgate/go/internal/answer"
	"github.com/celgate/celgate/go/testing/harness"
)

// engines are the plugins of celgate, or upstream's dispatchers.
type engines struct {
	validating harness.Engine
	mutating   harness.MutatingEngine
}

// request goes to one of the plugins.
type request struct {
	*harness.Request
	mutating bool
}

// ask returns the outcome of a request. A request that may be changed makes one pass only, as the cluster may change before
// a second one.
func (e *engines) ask(ctx context.Context, r *request, objects admission.ObjectInterfaces) harness.Outcome {
	if r.mutating {
		outcome := harness.Mutate(ctx, e.mutating, r.Copy(), objects)
		outcome.Status = answer.WithoutFieldLists(outcome.Status)
		return outcome
	}
	return harness.Observe(ctx, e.validating, r.Copy(), objects)
}

// refresh makes both see all changes.
func (e *engines) refresh(ctx context.Context) error {
	return errors.Join(e.validating.Refresh(ctx), e.mutating.Refresh(ctx))
}
