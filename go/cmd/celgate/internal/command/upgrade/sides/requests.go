package sides

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

// Request is a request with what both versions do with it.
type Request struct {
	// Place is empty for Admissions.
	Place manifests.Place
	// Title describes the request in the report. Kind and Name are those of its object.
	Title, Name   string
	Kind          schema.GroupVersionKind
	Before, After *Observation
	// Again is the old version's second answer, or nil. What differs from Before comes from a UID, a time or a generated name.
	Again *Observation
	// Delivery is that of the old version, for an entry of a deployment.
	Delivery *deployer.Delivery
}

// Send returns what both versions do with the requests of a call. Deployers send in the same order on both sides.
func (s *Pair) Send(ctx context.Context, call *Call) ([]Request, error) {
	before, after, err := s.Do(ctx, call)
	if err != nil {
		return nil, err
	}
	var again *Reply
	for i := range before.requests {
		r := &before.requests[i]
		r.Before = before.Observations[i]
		r.After = after.Observations[i]
		if len(call.Admissions) > 0 || sameOutcomes(r.Before, r.After) {
			continue
		}
		if again == nil {
			if again, err = s.from.repeat(ctx, *call); err != nil {
				return nil, fmt.Errorf("sending %s again: %w", r.Title, err)
			}
		}
		r.Again = again.Observations[i]
	}
	return before.requests, nil
}
