package growth

import (
	"context"
	"fmt"
	"runtime/debug"
	"syscall"
	"time"

	"github.com/celgate/celgate/go/testing/differential"
)

const (
	// patience is how long upstream may take for an evaluation that the core must finish.
	patience = time.Second
	// sampling is how long upstream repeats a call to estimate its speed.
	sampling = 10 * time.Millisecond
)

// CheckLimits repeats a call as often as upstream can in a second or within the budget, at the largest size at which upstream
// finishes it. It does so once more and keeps the results. It fails if one of the core's own limits ends that, or if only one engine
// has an error at this size. A slow machine repeats calls less often, and so can only miss a fault.
func (e *Engines) CheckLimits(call Call) error {
	n, err := e.repeatInTime(call, call.repeated())
	if err == nil {
		err = e.checkSameFailure(call.inlined(), n)
	}
	if err != nil || !call.grows() || !call.HasSize || call.Fails {
		return err
	}
	// Gigabytes of upstream's results must not add up with those of the next call.
	defer debug.FreeOSMemory()
	if _, err := e.repeatInTime(call, call.collected()); err != nil {
		return fmt.Errorf("keeping the results: %w", err)
	}
	return nil
}

// repeatInTime runs one form of a call, and returns the size.
func (e *Engines) repeatInTime(call Call, source string) (n int, _ error) {
	ours, free, err := e.compileOurs(source)
	if err != nil {
		return 0, err
	}
	defer free()
	upstream, err := e.compileUpstream(source, budget)
	if err != nil {
		return 0, err
	}
	n, first := largestSize(call, ours, upstream)
	rounds := roundsInTime(upstream, n, first)
	if r := ours(n, rounds)(context.Background()); r.isOwnLimit() {
		return n, e.confirm(source, n, rounds, r)
	}
	return n, nil
}

// checkSameFailure keeps an error that the core has for large inputs from passing as little work.
func (e *Engines) checkSameFailure(source string, n int) error {
	ours, upstream, err := e.evaluateOnce(source, n, 1)
	if err == nil && (ours.failure == "") != (upstream.failure == "") {
		return fmt.Errorf("n=%d: celgate has the error %.200q, and upstream %.200q", n, ours.failure, upstream.failure)
	}
	return err
}

// largestSize returns the size, and upstream's time for the arguments and one call.
func largestSize(call Call, ours, upstream program) (n int, took time.Duration) {
	n = Sizes[0]
	took, _ = timed(upstream(n, 1))
	growth := 1.0
	for _, next := range Sizes[1:] {
		// Upstream does the work before it charges for it, and a single call cannot be interrupted.
		if !call.grows() || took.Seconds()*growth > patience.Seconds() || ours(next, 1)(context.Background()).cost > differential.CostLimit {
			break
		}
		longer, _ := timed(upstream(next, 1))
		if longer >= patience {
			break
		}
		growth = longer.Seconds() / took.Seconds()
		n, took = next, longer
	}
	return n, took
}

// roundsInTime estimates how many rounds upstream finishes in time. first is the time with one round.
func roundsInTime(upstream program, n int, first time.Duration) int {
	for rounds := 2; ; rounds *= 4 {
		took, r := timed(upstream(n, rounds))
		if r.cost > budget {
			return rounds
		}
		if more := took - first; more > max(sampling, first/2) {
			return 1 + int(float64(rounds-1)*max(0, patience-first).Seconds()/more.Seconds())
		}
	}
}

// confirm runs upstream to the cost at which the core has stopped, and fails if it gets there in time.
func (e *Engines) confirm(source string, n, rounds int, stopped result) error {
	upstream, err := e.compileUpstream(source, stopped.cost)
	if err != nil {
		return err
	}
	if took, _ := timed(upstream(n, rounds)); took < patience {
		return fmt.Errorf("n=%d, %d rounds: celgate stops at the cost %d (%s), which upstream reaches in %v",
			n, rounds, stopped.cost, stopped.failure, took.Round(time.Millisecond))
	}
	return nil
}

// timed returns about the time that an evaluation would take on an idle machine.
func timed(run evaluation) (time.Duration, result) {
	ctx, cancel := context.WithTimeout(context.Background(), 4*patience)
	defer cancel()
	began, before := time.Now(), cpuTime()
	r := run(ctx)
	if ctx.Err() != nil {
		return time.Since(began), r
	}
	// CPU time leaves out other processes, but includes the garbage collector's threads.
	return max(time.Microsecond, min(time.Since(began), cpuTime()-before)), r
}

func cpuTime() time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		panic(err) // impossible with these arguments
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
