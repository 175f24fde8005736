package sides

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/worker"
)

// Pair is this process, which answers as the old version, and a worker for the new one. A process has only one version.
type Pair struct {
	from   side
	to     kubeversion.Minor
	limits worker.Limits
	// workers has one worker, which keeps its cluster between calls. It is nil before the first.
	workers *worker.Pool
}

// limitFactor scales the limits of a build to those of a side, which holds a whole cluster and all plain files.
const limitFactor = 8

// NewPair returns a pair, which must be closed. loaded gets each existing object that the old side loads.
func NewPair(to kubeversion.Minor, limits worker.Limits, loaded func(*manifests.Document)) *Pair {
	return &Pair{from: side{loaded: loaded}, to: to, limits: worker.Limits{Memory: limits.Memory * limitFactor, Time: limits.Time * limitFactor}}
}

type versionedCall struct {
	Version kubeversion.Minor
	Call    json.RawMessage
}

// newSide is the state of the worker.
var newSide side

var sideTask = worker.Register("the process for the new version", func(ctx context.Context, c *versionedCall) (*Reply, error) {
	if !kubeversion.IsSelected() {
		if err := kubeversion.Select(c.Version); err != nil {
			return nil, fmt.Errorf("selecting Kubernetes %s: %w", c.Version, err)
		}
	}
	return newSide.answer(ctx, c.Call), nil
})

// InputError is a problem with the input. The sides can answer further calls.
type InputError struct{ Text string }

func (e *InputError) Error() string { return e.Text }

// Do runs a call on both sides at once. The first call must have a cluster.
func (s *Pair) Do(ctx context.Context, c *Call) (before, after *Reply, err error) {
	message, err := json.Marshal(c)
	if err != nil {
		return nil, nil, fmt.Errorf("encoding the objects: %w", err)
	}
	if c.Cluster != nil && (s.workers == nil || c.Cluster.IsLive && !s.limits.Network) {
		s.Close()
		s.limits.Network = c.Cluster.IsLive
		s.workers = worker.NewPool(1, s.limits)
	}
	var running sync.WaitGroup
	running.Go(func() { before = s.from.answer(ctx, message) })
	after, err = sideTask.Run(ctx, s.workers, &versionedCall{s.to, message})
	running.Wait()
	switch {
	case err != nil:
		return nil, nil, err
	case before.Error != "":
		return nil, nil, &InputError{before.Error}
	case after.Error != "":
		return nil, nil, &InputError{fmt.Sprintf("with Kubernetes %s: %s", s.to, after.Error)}
	}
	return before, after, nil
}

// Cluster returns the cluster of the old side.
func (s *Pair) Cluster() *cluster.Cluster { return s.from.cluster }

// Close frees both sides.
func (s *Pair) Close() {
	s.from.close()
	if s.workers != nil {
		s.workers.Close()
	}
}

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
