package dispatch

import (
	"math"
	"testing"
	"time"
)

// Whatever requests take, the weights of the profiled ones add up to all requests, and profiles add less than one percent.
func TestSamplerIsUnbiasedAndCheap(t *testing.T) {
	const requests, overhead = 2_000_000, 20 * time.Microsecond
	for name, timeOf := range map[string]func(int) time.Duration{
		"cheap":  func(int) time.Duration { return 5 * time.Microsecond },
		"costly": func(int) time.Duration { return 10 * time.Millisecond },
		"outliers": func(i int) time.Duration {
			return []time.Duration{time.Millisecond, 5 * time.Microsecond}[min(i%500, 1)]
		},
	} {
		s := newSampler()
		var weights int64
		var spent, added time.Duration
		for i := range requests {
			if weight := s.draw(); weight > 0 {
				weights += weight
				added += overhead
				s.observeOverhead(overhead)
			}
			s.observe(timeOf(i))
			spent += timeOf(i)
		}
		// The standard deviation is about 3 %.
		if share := float64(weights) / requests; math.Abs(share-1) > 0.15 {
			t.Errorf("%s: the profiles stand for %.2f times the requests", name, share)
		}
		if added > spent/100 {
			t.Errorf("%s: profiles add %v to %v", name, added, spent)
		}
	}
}

func TestOneVerySlowRequestHasTheNextProfiled(t *testing.T) {
	s := newSampler()
	s.observe(5 * time.Microsecond)
	s.observe(time.Second)
	if weight := s.draw(); weight != 1 {
		t.Errorf("the weight is %d, want 1", weight)
	}
}
