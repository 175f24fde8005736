// Package sharded updates upstream's metrics without contention.
//
// A request can update dozens of series. Upstream looks each one up by its labels, and all cores then write to the same memory.
// Here a series has a cell for each shard, and the cells are added to upstream's own values when the registry is scraped. For
// that, a Vector takes the place of upstream's vector in the registry. Upstream's code can still use its vector.
package sharded

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.opentelemetry.io/otel/trace"
	"k8s.io/component-base/metrics"
	"k8s.io/component-base/metrics/legacyregistry"
)

// Vector is a counter or histogram of upstream, with the observations that were made through this package.
type Vector struct {
	upstream prometheus.Collector
	// child returns upstream's series with the given labels.
	child func(labels ...string) any

	lock   sync.RWMutex
	series map[prometheus.Metric]*cells
	// bounds are those of the latest series.
	bounds []time.Duration
}

// AdoptCounter returns upstream's counter with this name, help and labels, or nil if the registry does not have it. Call it only
// once for a metric.
func AdoptCounter(opts *metrics.CounterOpts, labels ...string) *Vector {
	upstream, ok := registered(metrics.NewCounterVec(opts, labels))
	if !ok {
		return nil
	}
	return adopt(upstream, func(labels ...string) any { return upstream.WithLabelValues(labels...) })
}

// AdoptHistogram is AdoptCounter for a histogram of seconds.
func AdoptHistogram(opts *metrics.HistogramOpts, labels ...string) *Vector {
	upstream, ok := registered(metrics.NewHistogramVec(opts, labels))
	if !ok {
		return nil
	}
	return adopt(upstream, func(labels ...string) any { return upstream.WithLabelValues(labels...) })
}

// registered returns the registered collector that equals another. Upstream's packages do not export theirs.
func registered[C metrics.Registerable](other C) (known C, ok bool) {
	if already, is := errors.AsType[prometheus.AlreadyRegisteredError](legacyregistry.Register(other)); is {
		known, ok = already.ExistingCollector.(C)
	}
	return known, ok
}

func adopt(upstream prometheus.Collector, child func(...string) any) *Vector {
	v := &Vector{upstream: upstream, child: child, series: map[prometheus.Metric]*cells{}}
	legacyregistry.Registerer().Unregister(upstream)
	legacyregistry.RawMustRegister(v)
	return v
}

// isSampled reports whether a request is traced. Its observations must go through upstream's functions, which attach the trace
// to them.
func isSampled(ctx context.Context) bool { return trace.SpanContextFromContext(ctx).IsSampled() }

// cellsOf returns the cells of the series with the given labels.
func (v *Vector) cellsOf(labels []string) *cells {
	v.lock.Lock()
	defer v.lock.Unlock()
	child := v.child(labels...).(prometheus.Metric)
	if v.series[child] == nil {
		c := newCells(child)
		if !slices.Equal(c.bounds, v.bounds) {
			v.bounds = c.bounds
		}
		c.bounds = v.bounds
		v.series[child] = c
	}
	return v.series[child]
}

// Describe implements [prometheus.Collector].
func (v *Vector) Describe(descriptions chan<- *prometheus.Desc) { v.upstream.Describe(descriptions) }

// Collect implements [prometheus.Collector].
func (v *Vector) Collect(collected chan<- prometheus.Metric) {
	children := make(chan prometheus.Metric, 64)
	go func() {
		defer close(children)
		v.upstream.Collect(children)
	}()
	// Upstream's vector is locked while it is collected, and cellsOf takes the locks in the other order.
	var all []prometheus.Metric
	for child := range children {
		all = append(all, child)
	}
	v.lock.RLock()
	for i, child := range all {
		if sum := v.series[child]; sum != nil {
			all[i] = sum
		} else if isHidden(child) {
			all[i] = nil
		}
	}
	v.lock.RUnlock()
	for _, metric := range all {
		if metric != nil {
			collected <- metric
		}
	}
}

// Reset forgets all series. The registry calls it for a DELETE of /metrics, after it has reset upstream's vector.
func (v *Vector) Reset() {
	v.lock.Lock()
	defer v.lock.Unlock()
	for _, c := range v.series {
		c.stale.Store(true)
	}
	v.series = map[prometheus.Metric]*cells{}
}
