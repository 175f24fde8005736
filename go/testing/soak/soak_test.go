package soak

import (
	"context"
	"errors"
	"io"
	"math"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/apiserver/pkg/admission"

	"github.com/celgate/celgate/go/internal/cabi"
	"github.com/celgate/celgate/go/testing/harness"
)

func TestMain(m *testing.M) {
	harness.Quiet()
	os.Exit(m.Run())
}

// short returns options for a run of a few seconds.
func short(wrap func(harness.Engine) harness.Engine) Options {
	return Options{
		Duration: 2 * time.Second, Interval: 500 * time.Millisecond, Rounds: 1, End: time.Second,
		Seed: 1, Workers: 2, Pace: 5, Requests: 8, Changes: 20, Progress: io.Discard, wrap: wrap,
	}
}

func TestSoak(t *testing.T) {
	options := short(nil)
	options.Duration, options.End = 5*time.Second, 20*time.Second
	if plain {
		options.Requests, options.Pace, options.Rounds = 16, 20, 5
	}
	report, err := Run(context.Background(), options)
	if err != nil {
		t.Fatal(err)
	}
	report.Print(t.Output())
	if err := report.Err(); err != nil {
		t.Error(err)
	}
}

// held has the counters of a faulty plugin, and what it leaks.
type held struct {
	lock      sync.Mutex
	refreshes int
	requests  int
	kept      []any
}

// faulty is a plugin with an added fault.
type faulty struct {
	harness.Engine
	*held
	validate func(*faulty, context.Context, admission.Attributes, admission.ObjectInterfaces) error
	refresh  func(*faulty, context.Context) error
}

func (f *faulty) Validate(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
	f.lock.Lock()
	f.requests++
	f.lock.Unlock()
	if f.validate == nil {
		return f.Engine.Validate(ctx, a, o)
	}
	return f.validate(f, ctx, a, o)
}

func (f *faulty) Refresh(ctx context.Context) error {
	f.lock.Lock()
	f.refreshes++
	f.lock.Unlock()
	if f.refresh == nil {
		return f.Engine.Refresh(ctx)
	}
	return f.refresh(f, ctx)
}

func TestFaultsAreFound(t *testing.T) {
	if testing.Short() {
		t.Skip("this tests the soak test itself, for 25 seconds")
	}
	for name, c := range map[string]struct {
		fault faulty
		want  string
	}{
		"every fourth refresh is skipped": {
			faulty{refresh: func(f *faulty, ctx context.Context) error {
				if f.refreshes%4 == 0 {
					return nil
				}
				return f.Engine.Refresh(ctx)
			}}, "wrong answers",
		},
		"one request in a thousand is allowed": {
			faulty{validate: func(f *faulty, ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
				if f.count()%1000 == 0 {
					return nil
				}
				return f.Engine.Validate(ctx, a, o)
			}}, "wrong answers",
		},
		"one denial in a hundred has another message": {
			faulty{validate: func(f *faulty, ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
				err := f.Engine.Validate(ctx, a, o)
				if err != nil && f.count()%100 == 0 {
					return errors.New("no")
				}
				return err
			}}, "wrong answers",
		},
		"policies leak": {
			faulty{refresh: func(f *faulty, ctx context.Context) error {
				policy, err := cabi.NewPolicy([]byte(`{"metadata":{"name":"kept"},"spec":{}}`))
				if err != nil {
					return err
				}
				kept = append(kept, policy)
				return f.Engine.Refresh(ctx)
			}}, "handles of the core",
		},
		"requests leak": {
			faulty{validate: func(f *faulty, ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error {
				f.lock.Lock()
				f.kept = append(f.kept, make([]byte, 64<<10))
				f.lock.Unlock()
				return f.Engine.Validate(ctx, a, o)
			}}, "Go's heap grows",
		},
		"goroutines leak": {
			faulty{refresh: func(f *faulty, ctx context.Context) error {
				go func() { <-released }()
				return f.Engine.Refresh(ctx)
			}}, "goroutines do not end",
		},
	} {
		t.Run(name, func(t *testing.T) {
			released = make(chan struct{})
			defer func() { close(released); kept = nil }()
			options := short(func(e harness.Engine) harness.Engine {
				fault := c.fault
				fault.Engine, fault.held = e, &held{}
				return &fault
			})
			switch c.want {
			case "Go's heap grows":
				options.Rounds = 5
			case "wrong answers":
				// A fault shows only if a request meets it, and how many do in a second depends on the machine.
				options.First, options.Duration, options.Rounds = true, 0, 100
			}
			report, err := Run(context.Background(), options)
			if err != nil {
				t.Fatal(err)
			}
			if err := report.Err(); err == nil || !strings.Contains(err.Error(), c.want) {
				report.Print(t.Output())
				t.Errorf("found: %v", err)
			}
		})
	}
}

// kept and released are what faults leak.
var (
	kept     []*cabi.Policy
	released chan struct{}
)

func (f *faulty) count() int {
	f.lock.Lock()
	defer f.lock.Unlock()
	return f.requests
}

// An answer is right if it is that of a state between the request's begin and end, and not older than one that the
// worker has seen.
func TestCheck(t *testing.T) {
	outcomes := func(texts ...string) (all [][]harness.Outcome) {
		for _, text := range texts {
			all = append(all, []harness.Outcome{{Status: text}})
		}
		return all
	}
	for _, c := range []struct {
		answers  [][]harness.Outcome
		from, to int
		got      []string
		wrong    int
	}{
		{outcomes("a", "b", "c"), 0, 0, []string{"a"}, 0},
		{outcomes("a", "b", "c"), 0, 0, []string{"b"}, 1},
		{outcomes("a", "b", "c"), 0, 1, []string{"a", "a", "b", "b"}, 0},
		{outcomes("a", "b", "c"), 0, 1, []string{"a", "b", "a"}, 1},
		{outcomes("a", "b", "c"), 0, 1, []string{"c"}, 1},
		{outcomes("a", "a", "b"), 0, 2, []string{"a", "b", "a", "b"}, 1},
	} {
		w := &worker{episode: &episode{requests: []request{{Request: &harness.Request{}}}, answers: c.answers}}
		w.seen = make([]int, 1)
		for _, got := range c.got {
			w.check(0, c.from, c.to, &harness.Outcome{Status: got})
		}
		if len(w.violations) != c.wrong {
			t.Errorf("%v: %d wrong: %v", c, len(w.violations), w.violations)
		}
	}
}

// A quantile is right within a bucket.
func TestLatencies(t *testing.T) {
	var l latencies
	for n := 1; n <= 1_000_000; n += 7 {
		l.add(time.Duration(n))
	}
	for _, q := range []float64{0.001, 0.5, 0.99, 0.999, 1} {
		if got, want := float64(l.quantile(q)), q*1e6; math.Abs(got-want) > want*0.07 {
			t.Errorf("p%g is %g", q*100, got)
		}
	}
	if (&latencies{}).quantile(0.5) != 0 {
		t.Error("an empty histogram has a median")
	}
}

// Slow growth is found in spite of noise.
func TestGrowth(t *testing.T) {
	samples := func(minutes int, perMinute, noise float64) (all []sample) {
		for i := range minutes * 3 {
			all = append(all, sample{at: time.Duration(i) * 20 * time.Second, heap: 50<<20 + float64(i)/3*perMinute + noise*float64(i*7919%13)/13})
		}
		return all
	}
	heap := func(s *sample) float64 { return s.heap }
	for _, c := range []struct {
		minutes          int
		perMinute, noise float64
		tooMuch          bool
	}{
		{20, 0, 1 << 20, false},
		{20, 90 << 10, 256 << 10, false},
		{20, 120 << 10, 256 << 10, true},
		{1, 2 << 20, 0, false},
		{1, 60 << 20, 0, true},
	} {
		if growth, tooMuch := grows(samples(c.minutes, c.perMinute, c.noise), heap, maxGrowth); tooMuch != c.tooMuch {
			t.Errorf("%+v: %g per 10 minutes, too much: %v", c, growth, tooMuch)
		}
	}
}

// A run that tests nothing fails, as does one with slow requests.
func TestErr(t *testing.T) {
	good := func() *Report {
		r := &Report{parts: 100, effective: 50, counts: counts{requests: 100, refused: 50, oldAnswers: 3, newAnswers: 3}}
		for range minTimed {
			r.quiet.add(time.Millisecond)
			r.changing.add(time.Millisecond)
		}
		return r
	}
	if err := good().Err(); err != nil {
		t.Error(err)
	}
	for name, spoil := range map[string]func(*Report){
		"changes changed":     func(r *Report) { r.effective = 1 },
		"both must occur":     func(r *Report) { r.counts.oldAnswers, r.counts.newAnswers = manyOverlapping, 0 },
		"requests were":       func(r *Report) { r.counts.refused = 0 },
		"100 requests were":   func(r *Report) { r.counts.refused = 100 },
		"wrong answers":       func(r *Report) { r.violations = []string{"x"} },
		"goroutines":          func(r *Report) { r.goroutines = 1 },
		"p99.9 with changes ": func(r *Report) { r.changing.merge(&slow) },
	} {
		if strings.HasPrefix(name, "p99.9") && !plain {
			continue
		}
		r := good()
		spoil(r)
		if err := r.Err(); err == nil || !strings.Contains(err.Error(), strings.TrimPrefix(name, "100 ")) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

var slow = func() (l latencies) {
	for range minTimed {
		l.add(3 * time.Millisecond)
	}
	return l
}()
