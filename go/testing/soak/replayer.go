package soak

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"

	"github.com/celgate/celgate/go/testing/harness"
)

// replayer applies the changes of episodes to a cluster with celgate's plugins, while workers send requests.
type replayer struct {
	options *Options
	state   *harness.State
	engines engines
	report  *Report
	random  *rand.Rand

	// span packs the first and last state that the cluster may be in. They differ while a part of a change is applied.
	span atomic.Uint64
	// changing reports whether the episode's changes are in progress, for measured requests.
	changing atomic.Bool
	// discoveryLock is held for writing while discovery changes, and for reading by requests.
	discoveryLock sync.RWMutex

	workers []*worker
	// answered counts requests since the last part. Once it reaches enough, each further answer signals wake.
	answered, enough atomic.Int64
	wake             chan struct{}
}

// newReplayer starts celgate's plugins in a cluster. They end with ctx.
func newReplayer(ctx context.Context, options *Options, spec *harness.ClusterSpec, report *Report) (*replayer, error) {
	state, err := harness.NewState(spec)
	if err != nil {
		return nil, err
	}
	var plugins engines
	if plugins.validating, err = harness.NewCelgateOf(ctx, state); err != nil {
		return nil, err
	}
	if plugins.mutating, err = harness.NewMutatingCelgateOf(ctx, state); err != nil {
		return nil, err
	}
	if options.wrap != nil {
		plugins.validating = options.wrap(plugins.validating)
	}
	r := &replayer{
		options: options, state: state, engines: plugins, report: report, random: rand.New(rand.NewPCG(options.Seed, 1)), wake: make(chan struct{}, 1),
	}
	for i := range options.Workers {
		r.workers = append(r.workers, &worker{replayer: r, random: rand.New(rand.NewPCG(options.Seed, uint64(2+i)))})
	}
	return r, nil
}

func packed(from, to int) uint64 { return uint64(from)<<32 | uint64(to) }

func unpacked(span uint64) (from, to int) { return int(span >> 32), int(uint32(span)) }

// replay replays an episode. Its error is a fault of the harness. Wrong answers of the plugin go to the report.
func (r *replayer) replay(ctx context.Context, e *episode) error {
	r.span.Store(packed(0, 0))
	r.changing.Store(false)
	workers := r.workers
	if e.measured {
		// One processor is left to the changes. Otherwise requests would wait for a processor, and not for the plugin.
		workers = workers[:max(1, len(workers)-1)]
	}
	var stopped atomic.Bool
	var working sync.WaitGroup
	r.answered.Store(0)
	for _, w := range workers {
		w.begin(e)
		working.Go(func() {
			for !stopped.Load() {
				w.request(ctx)
			}
		})
	}
	err := r.change(ctx, e, workers)
	stopped.Store(true)
	working.Wait()
	for _, w := range workers {
		r.report.take(w)
		w.episode = nil
	}
	return err
}

// change applies the changes of an episode.
func (r *replayer) change(ctx context.Context, e *episode, workers []*worker) error {
	pace := r.options.Pace
	if e.measured {
		pace *= measuredPace
	}
	quiet := pace * len(e.changes) / 2
	if e.measured {
		r.wait(workers, 0, quiet)
	}
	r.changing.Store(true)
	state := 0
	for i := range e.changes {
		for _, part := range r.state.Parts(e.changes[i]) {
			r.wait(workers, state, 1+r.random.IntN(2*pace))
			next := state + 1
			if part.Discovery {
				next++
			}
			if next >= len(e.answers) {
				return fmt.Errorf("episode %d: celgate's state has more parts than upstream's", e.number)
			}
			r.span.Store(packed(state, next))
			if err := r.apply(ctx, part); err != nil {
				return err
			}
			r.span.Store(packed(next, next))
			r.report.part(e, state, next)
			state = next
		}
	}
	r.wait(workers, state, pace)
	r.changing.Store(false)
	if e.measured {
		r.wait(workers, state, quiet)
	}
	if state != len(e.answers)-1 {
		return fmt.Errorf("episode %d: celgate's state has fewer parts than upstream's", e.number)
	}
	return nil
}

func (r *replayer) apply(ctx context.Context, part harness.Part) error {
	if part.Discovery {
		r.discoveryLock.Lock()
	}
	err := part.Apply()
	if part.Discovery {
		r.discoveryLock.Unlock()
	}
	if err == nil && part.Refresh {
		err = r.engines.refresh(ctx)
	}
	return err
}

// wait returns when this many requests were answered since the last part, and no request is left that began before the
// state was reached.
func (r *replayer) wait(workers []*worker, state, requests int) {
	r.enough.Store(int64(requests))
	r.answered.Store(0)
	for {
		<-r.wake
		if r.answered.Load() < int64(requests) {
			continue
		}
		settled := true
		for _, w := range workers {
			settled = settled && w.settled(state)
		}
		if settled {
			return
		}
	}
}

// ended counts an answered request.
func (r *replayer) ended() {
	if r.answered.Add(1) >= r.enough.Load() {
		select {
		case r.wake <- struct{}{}:
		default:
		}
	}
}
