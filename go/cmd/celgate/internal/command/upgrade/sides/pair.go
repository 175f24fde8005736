package sides

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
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
