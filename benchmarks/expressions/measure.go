package main

import (
	"fmt"
	"math"
	"os"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"github.com/celgate/celgate/go/testing/measurement"
)

// result is the result of one engine for one case.
type result struct {
	Engine string `json:"engine"`
	// Skipped is the reason why the engine has no figure, or empty.
	Skipped string `json:"skipped,omitempty"`
	// NsPerOp is the CPU time of the engine's whole process for one evaluation. It includes garbage collection.
	NsPerOp measurement.Figure `json:"ns_per_op"`
}

// line is a case with the results of all engines.
type line struct {
	Group      string   `json:"group"`
	Name       string   `json:"name"`
	Expression string   `json:"expression"`
	Cost       uint64   `json:"cost"`
	Value      string   `json:"value"`
	Results    []result `json:"results"`
	// costs are the costs that cel-go has counted.
	costs []uint64
}

// cpuTime returns the CPU time that a process has used, in nanoseconds.
func cpuTime(pid int) (float64, error) {
	clock := int32(unix.CLOCK_PROCESS_CPUTIME_ID)
	if pid != os.Getpid() {
		// The ID that clock_getcpuclockid(3) returns for the CPU-time clock of a process.
		clock = int32(^pid<<3 | 2)
	}
	var ts unix.Timespec
	if err := unix.ClockGettime(clock, &ts); err != nil {
		return 0, fmt.Errorf("CPU time of process %d: %w", pid, err)
	}
	return float64(ts.Nano()), nil
}

func pidOf(e engine) int {
	if r, ok := e.(*remote); ok {
		return r.command.Process.Pid
	}
	return os.Getpid()
}

// timeEvaluation evaluates a case count times, and returns the CPU time of one evaluation in nanoseconds.
func timeEvaluation(e engine, c *testCase, count int) (float64, error) {
	pid := pidOf(e)
	before, err := cpuTime(pid)
	if err != nil {
		return 0, err
	}
	if err := e.run(c, count); err != nil {
		return 0, err
	}
	after, err := cpuTime(pid)
	return (after - before) / float64(count), err
}

// calibrate returns how many evaluations take about roundTime. It uses the shortest of several times. If the machine is
// busy for a moment, the number would otherwise be too small, and a round would mostly measure the call into the
// engine.
func calibrate(e engine, c *testCase, roundTime time.Duration) (int, error) {
	for n := 1; ; n *= 4 {
		took := math.Inf(1)
		for range 3 {
			once, err := timeEvaluation(e, c, n)
			if err != nil {
				return 0, err
			}
			took = min(took, once)
		}
		if total := took * float64(n); total > float64(roundTime)/10 || n >= 1<<24 {
			return max(int(float64(roundTime)/max(took, 1)), 1), nil
		}
	}
}

// measure compares the results of all engines for a case. It then measures the engines whose result is right, in
// interleaved rounds.
func measure(engines []engine, c *testCase, rounds int, roundTime time.Duration) (*line, error) {
	l := &line{Group: c.group, Name: c.name, Expression: c.expression}
	counts := make([]int, len(engines))
	samples := make([][]float64, len(engines))
	for i, e := range engines {
		l.Results = append(l.Results, result{Engine: e.name()})
		a, err := e.evaluate(c)
		if err != nil {
			return nil, err
		}
		if i == 0 {
			if !a.runs {
				return nil, fmt.Errorf("%s cannot compile %s: %s", e.name(), c.expression, a.reason)
			}
			l.Value, l.costs = a.value, a.costs
		}
		if l.Results[i].Skipped, err = skipReason(e, a, l); err != nil {
			return nil, fmt.Errorf("%s %s: %s: %w", c.group, c.name, c.expression, err)
		}
		if l.Results[i].Skipped == "" {
			if counts[i], err = calibrate(e, c, roundTime); err != nil {
				return nil, err
			}
		}
	}
	for range rounds {
		for i, e := range engines {
			if counts[i] == 0 {
				continue
			}
			took, err := timeEvaluation(e, c, counts[i])
			if err != nil {
				return nil, err
			}
			if r, ok := e.(*remote); ok && r.baseline != nil {
				baseline, err := timeEvaluation(e, r.baseline, counts[i])
				if err != nil {
					return nil, err
				}
				took -= baseline
			}
			samples[i] = append(samples[i], took)
		}
	}
	for i := range engines {
		if counts[i] == 0 {
			continue
		}
		if l.Results[i].NsPerOp = measurement.FigureOf(samples[i]); l.Results[i].NsPerOp.Median < 1 {
			l.Results[i] = result{Engine: l.Results[i].Engine, Skipped: "takes no longer than a call without an evaluation"}
		}
	}
	return l, nil
}

// skipReason returns why an engine cannot be compared on a case, or an empty text. For celgate and cel-go, a different
// value or cost is an error.
func skipReason(e engine, a answer, l *line) (string, error) {
	agrees := a.runs && a.value == l.Value
	_, isCelGo := e.(*celGo)
	if e.name() == celgate && agrees {
		l.Cost = a.costs[0]
		agrees = slices.Contains(l.costs, l.Cost)
	}
	switch {
	case !agrees && (isCelGo || e.name() == celgate):
		return "", fmt.Errorf("%s returns %q with cost %d, want %q with cost %d (%s)", e.name(), a.value, a.costs, l.Value, l.costs, a.reason)
	case !a.runs:
		return "does not compile: " + a.reason, nil
	case !agrees && a.reason != "":
		return "fails: " + a.reason, nil
	case !agrees:
		return "returns another result", nil
	}
	return "", nil
}
