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

// activePolicies is the number of active policies. The core counts evaluations across all policy kinds.
var activePolicies = metrics.NewGauge(&metrics.GaugeOpts{
	Name:           "celgate_mutating_policies",
	Help:           "MutatingAdmissionPolicies in force, those with at least one binding.",
	StabilityLevel: metrics.ALPHA,
})

// registerMetrics registers the process's metrics, once.
var registerMetrics = sync.OnceFunc(func() { legacyregistry.MustRegister(activePolicies) })

func observeSnapshot(published *snapshot) { activePolicies.Set(float64(len(published.Hooks))) }

// upstreamVectors returns upstream's unexported mutation metrics, or nil if they are not in the registry. Upstream looks them
// up by label for every mutation, which takes longer than most mutations do.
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

// successMetrics caches upstream's metrics for a policy's successful mutations. They are looked up once per binding.
type successMetrics struct {
	atomic.Pointer[metricsByBinding]
}

type metricsByBinding struct {
	// resets is the value of dispatch.Resets when the metrics were looked up.
	resets uint64
	// first is for the first binding seen, since most policies have only one. others maps the names of the remaining bindings
	// to *bindingMetrics.
	first  bindingMetrics
	others sync.Map
}

type bindingMetrics struct {
	binding string
	checks  metrics.CounterMetric
	seconds metrics.ObserverMetric
}

// needsUpstreamMetrics reports whether a request's mutations must be recorded through upstream's package, which attaches the
// trace of a sampled request to them.
func needsUpstreamMetrics(ctx context.Context) bool {
	return upstreamVectors() == nil || trace.SpanContextFromContext(ctx).IsSampled()
}

// observe records a successful mutation. It must not be used if needsUpstreamMetrics is true.
func (m *successMetrics) observe(elapsed time.Duration, policy, binding string) {
	found := m.of(policy, binding)
	found.checks.Inc()
	found.seconds.Observe(elapsed.Seconds())
}

func (m *successMetrics) of(policy, binding string) *bindingMetrics {
	resets, known := dispatch.Resets(), m.Load()
	if known == nil || known.resets != resets {
		known = &metricsByBinding{resets: resets, first: lookUpBindingMetrics(policy, binding)}
		m.Store(known)
	}
	if known.first.binding == binding {
		return &known.first
	}
	found, ok := known.others.Load(binding)
	if !ok {
		found, _ = known.others.LoadOrStore(binding, new(lookUpBindingMetrics(policy, binding)))
	}
	return found.(*bindingMetrics)
}

func lookUpBindingMetrics(policy, binding string) bindingMetrics {
	vectors, kind := upstreamVectors(), string(celmetrics.MutationNoError)
	return bindingMetrics{
		binding: binding, checks: vectors.checks.WithLabelValues(policy, binding, kind),
		seconds: vectors.seconds.WithLabelValues(policy, binding, kind),
	}
}
