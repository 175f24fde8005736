package dispatch

import (
	"math/rand/v2"
	"sync/atomic"
	"time"
)

const (
	// timePerOverhead is how much longer a plan's requests take than the overhead of profiling some of them. That overhead
	// counts only the readings of the clock. Cold code and the metric's updates about triple it.
	timePerOverhead = 384
	// updateOneIn is the share of ordinary requests that update the mean. The others write no shared memory.
	updateOneIn = 16
	// outlierFactor times the mean is an outlier, which always updates it. So a few very slow requests suffice to have the next
	// ones profiled.
	outlierFactor = 16
	// meanOver is the number of requests that the moving mean spans.
	meanOver = 64
	// firstPeriod and firstOverhead hold until they have been measured. The overhead is that of some 30 policies.
	firstPeriod   = 4
	firstOverhead = 10 * time.Microsecond
)

// Sampler chooses the requests of a plan that are profiled: as many as keep the overhead near one percent. A plan with a costly
// policy has nearly all of them profiled, and a cheap one about one in a thousand. Concurrent updates may get lost, which only
// changes the rate: each profile has the weight with which it was chosen.
type Sampler struct {
	// mean is the time of a request, and overhead what a profile adds to it, in nanoseconds.
	mean, overhead atomic.Int64
	// period is the number of requests for each profile.
	period atomic.Int64
}

func newSampler() *Sampler {
	s := &Sampler{}
	s.overhead.Store(int64(firstOverhead))
	s.period.Store(firstPeriod)
	return s
}

// draw returns the number of requests that the next one stands for, 0 if it is not to be profiled.
func (s *Sampler) draw() int64 {
	period := s.period.Load()
	if rand.Int64N(period) != 0 {
		return 0
	}
	return period
}

func (s *Sampler) isOutlier(elapsed time.Duration) bool {
	return int64(elapsed) > outlierFactor*s.mean.Load()
}

// observe notes the time of a request.
func (s *Sampler) observe(elapsed time.Duration) {
	switch mean := s.mean.Load(); {
	case mean == 0:
		s.setMean(int64(elapsed))
	case s.isOutlier(elapsed):
		s.setMean(mean + (int64(elapsed)-mean)/meanOver)
	case rand.Uint32N(updateOneIn) == 0:
		s.setMean(mean + (int64(elapsed)-mean)*updateOneIn/meanOver)
	}
}

// observeOverhead notes what a profile has added to its request.
func (s *Sampler) observeOverhead(overhead time.Duration) {
	s.overhead.Store(int64(overhead))
	s.setMean(s.mean.Load())
}

func (s *Sampler) setMean(mean int64) {
	s.mean.Store(mean)
	s.period.Store(max(timePerOverhead*s.overhead.Load()/max(mean, 1), 1))
}
