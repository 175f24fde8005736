package dispatch

import (
	"runtime"
	"slices"
	"time"

	"github.com/celgate/celgate/go/internal/cabi"
	"github.com/celgate/celgate/go/internal/wire"
)

// profile has the CPU time that one request spends on each policy. CPU time leaves out waits for a processor, which a sample's
// weight would multiply.
type profile struct {
	// weight is the number of requests that this one stands for. It is 0 unless the request is profiled.
	weight int64
	laps   []cabi.Lap
	// evaluation are the laps of the core's last report.
	evaluation []cabi.Lap
	// measured counts the laps of Measure, which reads the clock twice for each.
	measured int
	// waited is how long the request has waited for answers to the core's questions, whether it is profiled or not.
	waited time.Duration
}

const (
	// setupLaps is the overhead of beginning and ending a profile, in readings of the clock.
	setupLaps = 4
	// minReading is assumed for a reading of the clock if that is too coarse to show it.
	minReading = 100 * time.Nanosecond
)

func (p *profile) reset() { *p = profile{laps: p.laps[:0]} }

// BeginProfile profiles the request if the plan's sampler chooses it. It must precede the first evaluation.
func (w *Work) BeginProfile(plan *Plan) {
	if w.profile.weight = plan.Sampler.draw(); w.profile.weight > 0 {
		w.Scratch.Profile()
	}
}

// takeLaps adds the laps of a finished report.
func (w *Work) takeLaps() {
	if p := &w.profile; p.weight > 0 {
		before := len(p.laps)
		p.laps = w.Scratch.AppendLaps(p.laps)
		p.evaluation = p.laps[before:]
	}
}

// Measure runs work that Go does for a policy, and adds its time to the profile if there is one.
func (w *Work) Measure(hook uint32, work func()) {
	if w.profile.weight == 0 {
		work()
		return
	}
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	w.profile.measured++
	start := cabi.ThreadTime()
	work()
	w.profile.laps = append(w.profile.laps, cabi.Lap{Hook: hook, Time: cabi.ThreadTime() - start})
}

// TimeOf returns the time of a policy in the last report, for upstream's metrics. It returns mean unless the request is profiled,
// which most are if a policy is costly. A profile does not tell which policy has waited, so it returns mean then, too.
func (w *Work) TimeOf(hook uint32, mean time.Duration) time.Duration {
	if w.profile.weight == 0 || w.profile.waited > 0 {
		return mean
	}
	var sum time.Duration
	for _, lap := range w.profile.evaluation {
		if lap.Hook == hook {
			sum += lap.Time
		}
	}
	return sum
}

// EndProfile notes how long a request has taken. If it was profiled, add gets the time of each lap, times the request's weight.
//
// An outlier can be too rare for the sample. So its costly evaluations always count, and stand only for themselves. Without a
// profile, they share the time of their request.
func (w *Work) EndProfile(plan *Plan, elapsed time.Duration, add func(hook uint32, time time.Duration)) {
	p := &w.profile
	worked := max(elapsed-p.waited, 0)
	var costly []uint32
	if plan.Sampler.isOutlier(worked) {
		costly = w.costlyHooks()
	}
	plan.Sampler.observe(worked)
	if len(p.laps) == 0 {
		for _, hook := range costly {
			add(hook, worked/time.Duration(len(costly)))
		}
		return
	}
	reading := p.laps[0].Time
	for _, lap := range p.laps {
		reading = min(reading, lap.Time)
	}
	plan.Sampler.observeOverhead(max(reading, minReading) * time.Duration(len(p.laps)+p.measured+setupLaps))
	for _, lap := range p.laps {
		if slices.Contains(costly, lap.Hook) {
			add(lap.Hook, lap.Time-reading)
		} else if lap.Hook != cabi.None {
			add(lap.Hook, (lap.Time-reading)*time.Duration(p.weight))
		}
	}
}

// costlyHooks returns the policy of each costly evaluation.
func (w *Work) costlyHooks() (hooks []uint32) {
	for _, incident := range w.Incidents {
		if incident.Cause == wire.WasCostly {
			hooks = append(hooks, incident.Hook)
		}
	}
	return hooks
}
