package sharded

import (
	"context"
	"time"
)

// Pair is a counter and a histogram that upstream updates together. Either is nil if the registry does not have it.
type Pair struct{ Total, Seconds *Vector }

// Serves reports whether a request's observations can be made without upstream's functions.
func (p Pair) Serves(ctx context.Context) bool {
	return p.Total != nil && p.Seconds != nil && !isSampled(ctx)
}

// PairSeries is a series of a Pair.
type PairSeries struct{ total, seconds Series }

// Series returns the series with the given label values.
func (p Pair) Series(labels ...string) *PairSeries {
	s := &PairSeries{}
	s.total.Init(p.Total, labels...)
	s.seconds.Init(p.Seconds, labels...)
	return s
}

// Observe counts an event that took the given time.
func (s *PairSeries) Observe(shard Shard, elapsed time.Duration) {
	s.total.Inc(shard)
	s.seconds.Observe(shard, elapsed)
}
