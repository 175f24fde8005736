package policies

import (
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apiserver/pkg/admission"
	"k8s.io/component-base/metrics"
	"k8s.io/component-base/metrics/legacyregistry"

	"github.com/celgate/celgate/go/internal/cabi"
	"github.com/celgate/celgate/go/internal/dispatch"
)

var failures atomic.Uint64

// CountFailure counts a request that the core could not decide.
func CountFailure() { failures.Add(1) }

// Failures is the number of requests that the core could not decide, and of its other panics.
func Failures() uint64 { return failures.Load() + cabi.Panics() }

var snapshotSeconds = metrics.NewHistogram(&metrics.HistogramOpts{
	Name:           "celgate_snapshot_build_seconds",
	Help:           "Time to build and publish a snapshot of all policies.",
	Buckets:        metrics.ExponentialBuckets(0.0001, 4, 8),
	StabilityLevel: metrics.ALPHA,
})

// registerMetrics registers the process's metrics, once.
var registerMetrics = sync.OnceFunc(func() {
	legacyregistry.MustRegister(snapshotSeconds)
	legacyregistry.CustomMustRegister(times)
	dispatch.RegisterMetrics()
})

// Observe ends the profile of a request that has taken this long, and reports its incidents.
func (p *Plan[P, B]) Observe(w *Work, a admission.Attributes, elapsed time.Duration) {
	w.EndProfile(&p.Plan, elapsed, func(hook uint32, time time.Duration) { p.evaluators[hook].time.Add(int64(time)) })
	if len(w.Incidents) > 0 {
		failures.Add(uint64(w.ReportIncidents(a, p.View.kind.Name, p.Conditions.Labels)))
	}
}
