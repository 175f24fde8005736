package dispatch

import (
	"runtime"
	"time"

	"github.com/celgate/celgate/go/internal/cabi"
)

// profile has the CPU time of each step of one request. The core reads no clock, so it returns after each policy. CPU time leaves
// out waits for webhooks and for a processor, which a sample's weight would multiply.
type profile struct {
	// weight is the number of requests that this one stands for. It is 0 unless the request is profiled.
	weight int64
	// last is the thread's CPU time at the end of the last step.
	last  time.Duration
	steps []step
}

type step struct {
	// hook is the index of the policy, or cabi.None.
	hook uint32
	time time.Duration
}

// setupSteps is the overhead of beginning and ending a profile, in empty steps.
const setupSteps = 4

// BeginProfile profiles the request if the plan's sampler chooses it. It must precede the first evaluation, and EndProfile must
// follow in the same goroutine.
func (w *Work) BeginProfile(plan *Plan) {
	if weight := plan.Sampler.draw(); weight > 0 {
		runtime.LockOSThread()
		w.Scratch.BeginSteps()
		w.profile.weight = weight
		w.profile.last = cabi.ThreadTime()
	}
}

// Attribute gives the time since the last step to a policy, if the request is profiled.
func (w *Work) Attribute(hook uint32) {
	if w.profile.weight > 0 {
		w.profile.add(hook)
	}
}

// endStep gives the time since the last step to the policy that the core has just worked on.
func (w *Work) endStep() {
	if w.profile.weight > 0 {
		w.profile.add(w.Scratch.SteppedHook())
	}
}

func (p *profile) add(hook uint32) {
	now := cabi.ThreadTime()
	p.steps = append(p.steps, step{hook: hook, time: now - p.last})
	p.last = now
}

// EndProfile notes how long a request has taken. If it was profiled, add gets the time of each step, times the request's weight.
func (w *Work) EndProfile(plan *Plan, elapsed time.Duration, add func(hook uint32, time time.Duration)) {
	plan.Sampler.observe(elapsed)
	p := &w.profile
	if p.weight == 0 {
		return
	}
	defer w.stopProfile()
	if len(p.steps) == 0 {
		return
	}
	// The shortest step did next to nothing, and so shows the cost of measuring.
	empty := p.steps[0].time
	for _, step := range p.steps {
		empty = min(empty, step.time)
	}
	plan.Sampler.observeOverhead(empty * time.Duration(len(p.steps)+setupSteps))
	for _, step := range p.steps {
		if step.hook != cabi.None {
			add(step.hook, (step.time-empty)*time.Duration(p.weight))
		}
	}
}

// TimeOf returns the time of a policy's longest step so far. It returns mean unless the request is profiled, which most are if a
// policy is costly.
func (w *Work) TimeOf(hook uint32, mean time.Duration) time.Duration {
	if len(w.profile.steps) == 0 {
		return mean
	}
	var longest time.Duration
	for _, step := range w.profile.steps {
		if step.hook == hook {
			longest = max(longest, step.time)
		}
	}
	return longest
}

// stopProfile ends the measuring. The steps stay until the work is reset.
func (w *Work) stopProfile() {
	if w.profile.weight > 0 {
		w.profile.weight = 0
		runtime.UnlockOSThread()
	}
}
