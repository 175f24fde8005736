package soak

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"k8s.io/apiserver/pkg/admission"

	"github.com/celgate/celgate/go/testing/harness"
)

// worker sends requests one after the other.
type worker struct {
	replayer *replayer
	random   *rand.Rand
	// startState is the state in which the running request began, -1 if none runs.
	startState atomic.Int64

	episode *episode
	// seen has, for each request, the state whose answer it got last.
	seen   []int
	counts counts
	// quiet has the times of measured requests without changes, changing those with changes.
	quiet, changing latencies
	violations      []string
}

// counts summarises a worker's requests.
type counts struct {
	requests, refused int
	// oldAnswers and newAnswers count requests that ran while their answer changed, by the answer that they got.
	oldAnswers, newAnswers int
}

// begin prepares for an episode.
func (w *worker) begin(e *episode) {
	w.episode = e
	w.seen = make([]int, len(e.requests))
	w.startState.Store(-1)
}

// settled reports that no request is running that began before the state was reached.
func (w *worker) settled(state int) bool {
	startState := w.startState.Load()
	return startState < 0 || startState >= int64(state)
}

// timed measures the time of the plugin alone.
type timed struct {
	harness.Engine
	took time.Duration
}

// Validate implements harness.Validator.
func (t *timed) Validate(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	start := time.Now()
	err := t.Engine.Validate(ctx, a, o)
	t.took = time.Since(start)
	return err
}

// request sends a request and checks the answer.
func (w *worker) request(ctx context.Context) {
	p := w.replayer
	k := w.random.IntN(len(w.episode.requests))
	changing := p.changing.Load()

	p.discoveryLock.RLock()
	began := w.announce()
	timer := timed{Engine: p.engines.validating}
	asked := engines{validating: &timer, mutating: p.engines.mutating}
	got := asked.ask(ctx, &w.episode.requests[k], p.state.Objects())
	ended := p.span.Load()
	w.startState.Store(-1)
	p.discoveryLock.RUnlock()
	p.ended()

	if w.episode.measured && changing == p.changing.Load() {
		if changing {
			w.changing.add(timer.took)
		} else {
			w.quiet.add(timer.took)
		}
	}
	from, _ := unpacked(began)
	_, to := unpacked(ended)
	w.check(k, from, to, &got)
}

// announce publishes the state in which a request begins. It repeats that if the state has changed meanwhile, so that
// the replayer never misses a request.
func (w *worker) announce() uint64 {
	for {
		span := w.replayer.span.Load()
		from, _ := unpacked(span)
		w.startState.Store(int64(from))
		if w.replayer.span.Load() == span {
			return span
		}
	}
}

// check compares the answer to request k with upstream's answers in the states between from and to.
func (w *worker) check(k, from, to int, got *harness.Outcome) {
	w.counts.requests++
	if got.Status != "" {
		w.counts.refused++
	}
	answers := w.episode.answers
	for state := max(from, w.seen[k]); state <= to; state++ {
		if !answers[state][k].Equal(got) {
			continue
		}
		w.seen[k] = state
		if from < to && !answers[from][k].Equal(&answers[to][k]) {
			if state == from {
				w.counts.oldAnswers++
			} else {
				w.counts.newAnswers++
			}
		}
		return
	}
	w.violate(k, from, to, got)
}

// maxViolations is the number of wrong answers that a worker keeps of an episode.
const maxViolations = 20

func (w *worker) violate(k, from, to int, got *harness.Outcome) {
	if len(w.violations) >= maxViolations {
		return
	}
	e, r := w.episode, w.episode.requests[k]
	text := fmt.Sprintf("episode %d, request %d (%s %s %s of %s/%s, mutating %t), states %d to %d of %d",
		e.number, k, r.Operation, r.Resource, r.Subresource, r.Namespace, r.Name, r.mutating, from, to, len(e.answers)-1)
	if w.seen[k] > from {
		text += fmt.Sprintf(", after it got the answer of state %d", w.seen[k])
	}
	for state := from; state <= to; state++ {
		text += fmt.Sprintf("\nupstream in state %d: %s", state, e.answers[state][k])
	}
	text += fmt.Sprintf("\ncelgate: %s", got)
	for state := range e.answers {
		if (state < from || state > to) && e.answers[state][k].Equal(got) {
			text += fmt.Sprintf("\nthis is upstream's answer in state %d", state)
			break
		}
	}
	w.violations = append(w.violations, text)
}
