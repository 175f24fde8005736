package soak

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"
)

// Report has the results of a run.
type Report struct {
	lock  sync.Mutex
	start time.Time
	// took is the duration of the whole run.
	took   time.Duration
	counts counts
	// parts counts the parts of changes. effective counts those that changed an answer of upstream's.
	parts, effective int
	episodes         int
	asked            int
	quiet, changing  latencies
	samples          []sample
	// handles and goroutines count those that are left after the end.
	handles    int64
	goroutines int
	violations []string
}

// shownViolations is the number of wrong answers that are printed.
const shownViolations = 5

// take adds a worker's results, and resets them.
func (r *Report) take(w *worker) {
	r.lock.Lock()
	defer r.lock.Unlock()
	r.counts.requests += w.counts.requests
	r.counts.refused += w.counts.refused
	r.counts.oldAnswers += w.counts.oldAnswers
	r.counts.newAnswers += w.counts.newAnswers
	r.quiet.merge(&w.quiet)
	r.changing.merge(&w.changing)
	r.violations = append(r.violations, w.violations...)
	w.counts, w.quiet, w.changing, w.violations = counts{}, latencies{}, latencies{}, nil
}

// part counts a part of a change.
func (r *Report) part(e *episode, from, to int) {
	r.lock.Lock()
	defer r.lock.Unlock()
	r.parts++
	for k := range e.requests {
		if !e.answers[from][k].Equal(&e.answers[to][k]) {
			r.effective++
			return
		}
	}
}

// replayed counts an episode.
func (r *Report) replayed(e *episode) {
	r.lock.Lock()
	defer r.lock.Unlock()
	r.episodes++
	r.asked += len(e.answers) * len(e.requests)
}

func (r *Report) add(s sample) {
	r.lock.Lock()
	defer r.lock.Unlock()
	r.samples = append(r.samples, s)
}

// answered returns the number of answers so far, celgate's and upstream's.
func (r *Report) answered() int {
	r.lock.Lock()
	defer r.lock.Unlock()
	return r.counts.requests + r.asked
}

// wrong reports whether there was a wrong answer so far.
func (r *Report) wrong() bool {
	r.lock.Lock()
	defer r.lock.Unlock()
	return len(r.violations) > 0
}

func (r *Report) summary() string {
	r.lock.Lock()
	defer r.lock.Unlock()
	var text strings.Builder
	elapsed := time.Since(r.start)
	if r.took > 0 {
		elapsed = r.took
	}
	fmt.Fprintf(&text, "%s: %d requests checked, %d denied, %d while their answer changed (%d got the old answer, %d the new one); "+
		"%d changes, of which %d changed answers; %d requests to upstream",
		elapsed.Round(time.Second), r.counts.requests, r.counts.refused, r.counts.oldAnswers+r.counts.newAnswers,
		r.counts.oldAnswers, r.counts.newAnswers, r.parts, r.effective, r.asked)
	if n := len(r.samples); n > 0 {
		s := &r.samples[n-1]
		fmt.Fprintf(&text, "; heap %.1f MiB, core %.1f MiB, resident %.1f MiB, %d handles", s.heap/(1<<20), s.core/(1<<20), s.resident/(1<<20), s.handles)
	}
	fmt.Fprintf(&text, "; %d wrong answers", len(r.violations))
	return text.String()
}

// judged returns the samples of the last two thirds of the run.
func (r *Report) judged() []sample {
	for i := range r.samples {
		if r.samples[i].at >= r.took/3 {
			return r.samples[i:]
		}
	}
	return nil
}

// measure is one way to measure memory.
type measure struct {
	name string
	of   func(*sample) float64
	// limit is by how many bytes it may grow in growthTime.
	limit float64
	// always means that the measure is also valid in builds with instruments.
	always bool
}

var measures = []measure{
	{"Go's heap", func(s *sample) float64 { return s.heap }, maxGrowth, true},
	{"the core's memory", func(s *sample) float64 { return s.core }, maxGrowth, false},
	{"resident memory", func(s *sample) float64 { return s.resident }, maxResidentGrowth, false},
}

// Print writes the report.
func (r *Report) Print(out io.Writer) {
	for i, violation := range r.violations {
		if i == shownViolations {
			fmt.Fprintf(out, "and %d more\n", len(r.violations)-i)
			break
		}
		fmt.Fprintf(out, "wrong answer: %s\n", violation)
	}
	fmt.Fprintln(out, r.summary())
	judged := r.judged()
	if len(judged) > 0 {
		fmt.Fprintf(out, "memory growth over %d samples in %s:", len(judged), (judged[len(judged)-1].at - judged[0].at).Round(time.Second))
		for _, m := range measures {
			growth, _ := grows(judged, m.of, m.limit)
			fmt.Fprintf(out, " %s %+.2f MiB per 10 minutes (lowest ", m.name, growth/(1<<20))
			var lows []string
			for _, low := range floor(judged, m.of) {
				lows = append(lows, fmt.Sprintf("%.1f", m.of(&low)/(1<<20)))
			}
			fmt.Fprintf(out, "%s);", strings.Join(lows, ", "))
		}
		fmt.Fprintf(out, " handles: %d at first, %d at last, %d after the end; goroutines after the end: %d\n",
			judged[0].handles, judged[len(judged)-1].handles, r.handles, r.goroutines)
	}
	for _, q := range []float64{0.5, 0.99, 0.999} {
		fmt.Fprintf(out, "p%g: %s without changes, %s with changes, ratio %.2f\n", q*100, r.quiet.quantile(q), r.changing.quantile(q), r.ratio(q))
	}
	fmt.Fprintf(out, "(%d timed requests without changes, %d with changes)\n", r.quiet.count, r.changing.count)
}

// ratio returns a quantile with changes, divided by the one without.
func (r *Report) ratio(q float64) float64 {
	return float64(r.changing.quantile(q)) / float64(max(r.quiet.quantile(q), 1))
}

const (
	// maxSlowdown is the highest ratio of p99.9 with changes to p99.9 without.
	maxSlowdown = 2
	// minTimed is the number of timed requests, with and without changes each, that p99.9 needs.
	minTimed = 50_000
	// minEffective is the share of changes that must change an answer. With fewer, the run tests too little.
	minEffective = 0.02
	// manyOverlapping is the number of requests with a changing answer from which on some must have got the new
	// answer. Few do, as the time between a change's effect and the end of the refresh is short.
	manyOverlapping = 1000
)

// Err returns everything that is wrong, nil if nothing is.
func (r *Report) Err() error {
	var errs []error
	if n := len(r.violations); n > 0 {
		errs = append(errs, fmt.Errorf("%d wrong answers", n))
	}
	for _, m := range measures {
		if growth, tooMuch := grows(r.judged(), m.of, m.limit); tooMuch && (plain || m.always) {
			errs = append(errs, fmt.Errorf("%s grows by %.2f MiB in 10 minutes", m.name, growth/(1<<20)))
		}
	}
	if r.handles > 0 {
		errs = append(errs, fmt.Errorf("%d handles of the core are not released", r.handles))
	}
	if r.goroutines > 0 {
		errs = append(errs, fmt.Errorf("%d goroutines do not end", r.goroutines))
	}
	if plain && min(r.quiet.count, r.changing.count) >= minTimed && r.ratio(0.999) > maxSlowdown {
		errs = append(errs, fmt.Errorf("p99.9 with changes is %.2f times that without", r.ratio(0.999)))
	}
	if float64(r.effective) < minEffective*float64(r.parts) || r.effective == 0 {
		errs = append(errs, fmt.Errorf("only %d of %d changes changed an answer", r.effective, r.parts))
	}
	if r.counts.oldAnswers == 0 || r.counts.newAnswers == 0 && r.counts.oldAnswers >= manyOverlapping {
		errs = append(errs, fmt.Errorf("of the requests whose answer changed meanwhile, %d got the old answer and %d the new one; both must occur",
			r.counts.oldAnswers, r.counts.newAnswers))
	}
	if refused := r.counts.refused; refused == 0 || refused == r.counts.requests {
		errs = append(errs, fmt.Errorf("%d of %d requests were denied; some must be denied and some allowed", refused, r.counts.requests))
	}
	return errors.Join(errs...)
}
