package sides

import (
	"cmp"
	"context"
	"fmt"
	"sync"

	"github.com/celgate/celgate/go/cmd/celgate/internal/command/upgrade"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
)

// Send returns what both versions do with the Documents and Admissions of a call. Admissions get no place.
func (s *Pair) Send(ctx context.Context, call *Call) ([]upgrade.Request, error) {
	before, after, err := s.Do(ctx, call)
	if err != nil {
		return nil, err
	}
	requests := make([]upgrade.Request, len(before.Observations))
	for i, old := range before.Observations {
		requests[i] = upgrade.Request{Title: old.Object, Before: old, After: after.Observations[i]}
	}
	for i, d := range call.Documents {
		r := &requests[i]
		r.Place = d.Place
		r.Kind = d.Object.GroupVersionKind()
		r.Name = d.Object.GetName()
		if upgrade.SameOutcomes(r.Before, r.After) {
			continue
		}
		again, err := s.repeat(ctx, &Call{Existing: call.Existing, Documents: call.Documents[i : i+1], Request: call.Request})
		if err != nil {
			return nil, fmt.Errorf("sending %s again: %w", r.Title, err)
		}
		r.Again = again.Observations[0]
	}
	for i, a := range call.Admissions {
		r := &requests[len(call.Documents)+i]
		object := cmp.Or(a.Object, a.OldObject)
		r.Title = fmt.Sprintf("%s of %s", a.Operation, r.Title)
		r.Kind = object.GroupVersionKind()
		r.Name = object.GetName()
	}
	return requests, nil
}

// Deployed is an entry of a deployment: the old version's delivery, and what both versions do with it.
type Deployed struct {
	Delivery *deployer.Delivery
	Request  upgrade.Request
}

// Deploy returns what both versions do with the Deployment of a call. Deployers send in the same order on both sides.
func (s *Pair) Deploy(ctx context.Context, call *Call) ([]Deployed, error) {
	before, after, err := s.Do(ctx, call)
	if err != nil {
		return nil, err
	}
	again := sync.OnceValues(func() (*Reply, error) {
		return s.repeat(ctx, &Call{Deployment: call.Deployment, Request: call.Request})
	})
	deployed := make([]Deployed, len(before.deliveries))
	for i, v := range before.deliveries {
		r := upgrade.Request{Place: v.Place, Title: v.Object(), Kind: v.GroupVersionKind(), Name: v.Name, Before: before.Observations[i], After: after.Observations[i]}
		if !upgrade.SameOutcomes(r.Before, r.After) {
			reply, err := again()
			if err != nil {
				return nil, fmt.Errorf("deploying %s again: %w", r.Title, err)
			}
			r.Again = reply.Observations[i]
		}
		deployed[i] = Deployed{v, r}
	}
	return deployed, nil
}
