package soak

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/pprof"
	"time"

	"github.com/celgate/celgate/go/internal/cabi"
)

// Run runs a soak test. Its error is a fault of the harness. What is wrong with the plugin is in the report.
func Run(ctx context.Context, options Options) (*Report, error) {
	defer debug.SetGCPercent(debug.SetGCPercent(100)) // the limits of memory assume Go's default
	runtime.GC()
	handles, goroutines := cabi.Live(), runtime.NumGoroutine()
	report := &Report{start: time.Now()}
	if err := run(ctx, &options, report); err != nil {
		return report, err
	}
	report.took = time.Since(report.start)
	report.handles, report.goroutines = waitForRelease(handles, goroutines, options.End)
	return report, nil
}

// run does everything between the plugin's start and end.
func run(ctx context.Context, options *Options, report *Report) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	recorder, err := newRecorder(options)
	if err != nil {
		return err
	}
	replayer, err := newReplayer(ctx, options, recorder.base, report)
	if err != nil {
		return err
	}
	go watch(ctx, options, report)
	if options.Duration >= warmTime {
		if err := warmUp(ctx, recorder, replayer); err != nil {
			return err
		}
	}
	end := report.start.Add(options.Duration)
	for rounds := 0; (rounds < options.Rounds || time.Now().Before(end)) && ctx.Err() == nil; rounds++ {
		roundEnd := time.Now().Add(options.Interval)
		if roundEnd.After(end) {
			roundEnd = end
		}
		if err := round(ctx, recorder, replayer, roundEnd); errors.Is(err, errFound) {
			return nil
		} else if err != nil {
			return err
		}
		s, err := takeSample(report.start)
		if err != nil {
			return err
		}
		report.add(s)
	}
	return ctx.Err()
}

// warmUp sends objects of all kinds to the mutating plugins. Both keep the schema of each kind that they have seen, and random
// clusters would need hours to show them the last one.
func warmUp(ctx context.Context, recorder *recorder, replayer *replayer) error {
	cluster, requests := recorder.mutating.EveryKind(recorder.base)
	e, err := recorder.episode(ctx, recorder.changesTo(cluster))
	if err != nil {
		return err
	}
	if err := replay(ctx, recorder, replayer, e); err != nil {
		return err
	}
	for _, r := range requests {
		asked := &request{Request: r, mutating: true}
		want, got := recorder.oracles.ask(ctx, asked, recorder.state.Objects()), replayer.engines.ask(ctx, asked, replayer.state.Objects())
		if !got.Equal(&want) {
			return fmt.Errorf("warm-up with %s: celgate answers %s, but upstream %s", r.Kind, got, want)
		}
	}
	return nil
}

// round records and replays at the same time: the recorder is one episode ahead.
func round(ctx context.Context, recorder *recorder, replayer *replayer, end time.Time) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	episodes, written := make(chan *episode), make(chan error, 1)
	go func() {
		defer close(episodes)
		written <- recorder.round(ctx, func() bool { return time.Now().Before(end) }, episodes)
	}()
	var replayErr error
	for e := range episodes {
		if replayErr == nil {
			if replayErr = replay(ctx, recorder, replayer, e); replayErr == nil && replayer.options.First && replayer.report.wrong() {
				replayErr = errFound
			}
			cancelOn(replayErr, cancel)
		}
	}
	if replayErr != nil {
		return replayErr
	}
	return <-written
}

func cancelOn(err error, cancel func()) {
	if err != nil {
		cancel()
	}
}

// replay replays an episode. Upstream pauses while requests are timed.
func replay(ctx context.Context, recorder *recorder, replayer *replayer, e *episode) error {
	if e.measured {
		recorder.upstreamLock.Lock()
		defer recorder.upstreamLock.Unlock()
	}
	err := replayer.replay(ctx, e)
	replayer.report.replayed(e)
	return err
}

// errFound ends a run that was to find one wrong answer, and has.
var errFound = errors.New("soak: found")

// errStuck ends a run that gets no more answers.
var errStuck = errors.New("soak: no request is answered any more")

// watch prints progress. If no request is answered any more, it prints the stacks of all goroutines and ends the
// process, as a deadlock leaves no other way to report.
func watch(ctx context.Context, options *Options, report *Report) {
	ticker := time.NewTicker(progressInterval)
	defer ticker.Stop()
	answered, since := 0, time.Now()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		fmt.Fprintln(options.Progress, report.summary())
		if now := report.answered(); now != answered {
			answered, since = now, time.Now()
		} else if time.Since(since) > stuckTime {
			_ = pprof.Lookup("goroutine").WriteTo(os.Stderr, 2)
			panic(errStuck)
		}
	}
}
