package sharded

import (
	"math"
	"runtime"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
)

// Shard selects a cell of each series. Requests that run at the same time should have different ones. The zero value is valid.
type Shard uint32

// shardCount is more than the number of cores, as requests also hold their shard while they wait. The limit bounds a series at
// 8.5 KiB.
var shardCount = uint32(min(4*runtime.NumCPU(), maxShards))

const maxShards = 64

var lastShard atomic.Uint32

// NewShard returns the shards in turn. Keep it with the pooled state of a request, which tends to stay on one core.
func NewShard() Shard { return Shard(lastShard.Add(1) % shardCount) }

// Series is a series of a Vector. As upstream's, it appears with its first observation. It is safe for concurrent use.
type Series struct {
	cells  atomic.Pointer[cells]
	vector *Vector
	labels []string
}

// Series returns the series with the given label values.
func (v *Vector) Series(labels ...string) *Series { return &Series{vector: v, labels: labels} }

// Init makes a zero Series that of a vector with the given label values. A Series within another struct saves a cache miss.
func (s *Series) Init(v *Vector, labels ...string) { s.vector, s.labels = v, labels }

// Inc increments a counter.
func (s *Series) Inc(shard Shard) { s.current().of(shard).counts[0].Add(1) }

// Observe adds a duration to a histogram.
func (s *Series) Observe(shard Shard, elapsed time.Duration) {
	c := s.current()
	if c.direct != nil {
		c.direct.Observe(elapsed.Seconds())
		return
	}
	bucket := 0
	for bucket < len(c.bounds) && elapsed > c.bounds[bucket] {
		bucket++
	}
	own := c.of(shard)
	own.counts[bucket].Add(1)
	own.nanoseconds.Add(int64(elapsed))
}

func (s *Series) current() *cells {
	c := s.cells.Load()
	if c == nil || c.stale.Load() {
		// Upstream's allow lists write to the labels.
		c = s.vector.cellsOf(append([]string(nil), s.labels...))
		s.cells.Store(c)
	}
	return c
}

// cells holds the observations of a series. As a metric, it is their sum with upstream's series.
type cells struct {
	// stale is set when the registry is reset.
	stale atomic.Bool
	// bounds are the upper bounds of a histogram's buckets. The series of a vector share them.
	bounds []time.Duration
	// direct is upstream's series if it is a histogram that cells cannot represent, such as a native one.
	direct prometheus.Observer
	shards [maxShards]atomic.Pointer[cell]
	prometheus.Metric
}

// cell fills two cache lines. A counter uses only the first count.
type cell struct {
	nanoseconds atomic.Int64
	counts      [maxBuckets]atomic.Uint64
}

// maxBuckets includes the bucket without an upper bound.
const maxBuckets = 15

func newCells(upstream prometheus.Metric) *cells {
	c := &cells{Metric: upstream}
	observer, isHistogram := upstream.(prometheus.Observer)
	if !isHistogram {
		return c
	}
	var written dto.Metric
	if upstream.Write(&written) != nil || written.Histogram.Schema != nil || len(written.Histogram.Bucket) >= maxBuckets {
		c.direct = observer
		return c
	}
	for _, bucket := range written.Histogram.Bucket {
		if bound := bucket.GetUpperBound(); !math.IsInf(bound, 1) {
			c.bounds = append(c.bounds, time.Duration(math.Round(bound*float64(time.Second))))
		}
	}
	return c
}

func (c *cells) of(shard Shard) *cell {
	own := c.shards[shard].Load()
	if own == nil {
		c.shards[shard].CompareAndSwap(nil, new(cell))
		own = c.shards[shard].Load()
	}
	return own
}

// Write implements [prometheus.Metric].
func (c *cells) Write(out *dto.Metric) error {
	if err := c.Metric.Write(out); err != nil || c.direct != nil {
		return err
	}
	var cumulative [maxBuckets]uint64
	var seconds float64
	for i := range c.shards {
		own := c.shards[i].Load()
		if own == nil {
			continue
		}
		seconds += time.Duration(own.nanoseconds.Load()).Seconds()
		var count uint64
		for bucket := range cumulative {
			count += own.counts[bucket].Load()
			cumulative[bucket] += count
		}
	}
	total := cumulative[maxBuckets-1]
	if out.Counter != nil {
		out.Counter.Value = new(out.Counter.GetValue() + float64(total))
		return nil
	}
	h := out.Histogram
	h.SampleCount, h.SampleSum = new(h.GetSampleCount()+total), new(h.GetSampleSum()+seconds)
	for i, bucket := range h.Bucket {
		bucket.CumulativeCount = new(bucket.GetCumulativeCount() + cumulative[i])
	}
	return nil
}
