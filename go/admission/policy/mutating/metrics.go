package mutating

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"go.opentelemetry.io/otel/trace"
	celmetrics "k8s.io/apiserver/pkg/admission/plugin/policy/mutating/metrics"
	"k8s.io/component-base/metrics"
	"k8s.io/component-base/metrics/legacyregistry"

	"github.com/celgate/celgate/go/internal/dispatch"
)

// inForce is the number of policies in force. The core counts the evaluations of all kinds of policies together.
var inForce = metrics.NewGauge(&metrics.GaugeOpts{
	Name:           "celgate_mutating_policies",
	Help:           "MutatingAdmissionPolicies in force, those with at least one binding.",
	StabilityLevel: metrics.ALPHA,
})

// registerMetrics registers the process's metrics, once.
var registerMetrics = sync.OnceFunc(func() { legacyregistry.MustRegister(inForce) })

func observeSnapshot(published *snapshot) { inForce.Set(float64(len(published.Hooks))) }

// upstreamVectors are upstream's metrics of mutations, which its package does not export. The package looks them up by their
// labels for each mutation, which takes longer than most mutations. It is nil if the registry does not have them.
var upstreamVectors = sync.OnceValue(func() *vectors {
	const subsystem = "mutating_admission_policy"
	labels := []string{"policy", "policy_binding", "error_type"}
	checks := dispatch.Registered(metrics.NewCounterVec(&metrics.CounterOpts{
		Namespace: "apiserver", Subsystem: subsystem, Name: "check_total", StabilityLevel: metrics.ALPHA,
		Help: "Mutation admission policy check total, labeled by policy and further identified by binding.",
	}, labels))
	seconds := dispatch.Registered(metrics.NewHistogramVec(&metrics.HistogramOpts{
		Namespace: "apiserver", Subsystem: subsystem, Name: "check_duration_seconds", StabilityLevel: metrics.ALPHA,
		Help:    "Mutation admission latency for individual mutation expressions in seconds, labeled by policy and binding.",
		Buckets: []float64{0.0000005, 0.001, 0.01, 0.1, 1.0},
	}, labels))
	if checks == nil || seconds == nil {
		return nil
	}
	return &vectors{checks: checks, seconds: seconds}
})

type vectors struct {
	checks  *metrics.CounterVec
	seconds *metrics.HistogramVec
}

// madeMetrics are upstream's metrics of the mutations that a policy has made without an error. They are looked up once for
// each binding.
type madeMetrics struct{ atomic.Pointer[boundMetrics] }

type boundMetrics struct {
	// resets are the dispatch.Resets before which the metrics were looked up.
	resets uint64
	// first is for the binding that was seen first, as most policies have one. others has a *made by the name of the others.
	first  made
	others sync.Map
}

type made struct {
	binding string
	checks  metrics.CounterMetric
	seconds metrics.ObserverMetric
}

// observesAsUpstream reports whether upstream's package must observe a request's mutations: it adds the trace of a sampled
// request to them.
func observesAsUpstream(ctx context.Context) bool {
	return upstreamVectors() == nil || trace.SpanContextFromContext(ctx).IsSampled()
}

// observe counts a mutation that was made. It is not for requests that upstream's package must observe.
func (m *madeMetrics) observe(elapsed time.Duration, policy, binding string) {
	found := m.of(policy, binding)
	found.checks.Inc()
	found.seconds.Observe(elapsed.Seconds())
}

func (m *madeMetrics) of(policy, binding string) *made {
	resets, known := dispatch.Resets(), m.Load()
	if known == nil || known.resets != resets {
		known = &boundMetrics{resets: resets, first: lookUpMade(policy, binding)}
		m.Store(known)
	}
	if known.first.binding == binding {
		return &known.first
	}
	found, ok := known.others.Load(binding)
	if !ok {
		found, _ = known.others.LoadOrStore(binding, new(lookUpMade(policy, binding)))
	}
	return found.(*made)
}

func lookUpMade(policy, binding string) made {
	vectors, kind := upstreamVectors(), string(celmetrics.MutationNoError)
	return made{binding: binding, checks: vectors.checks.WithLabelValues(policy, binding, kind), seconds: vectors.seconds.WithLabelValues(policy, binding, kind)}
}
