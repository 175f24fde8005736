package mutating

import (
	"sync"
	"time"

	celmetrics "k8s.io/apiserver/pkg/admission/plugin/policy/mutating/metrics"
	"k8s.io/component-base/metrics"
	"k8s.io/component-base/metrics/legacyregistry"

	"github.com/celgate/celgate/go/internal/sharded"
	"github.com/celgate/celgate/go/internal/wire"
)

// activePolicies is the number of active policies. The core counts evaluations across all policy kinds.
var activePolicies = metrics.NewGauge(&metrics.GaugeOpts{
	Name:           "celgate_mutating_policies",
	Help:           "MutatingAdmissionPolicies in force, those with at least one binding.",
	StabilityLevel: metrics.ALPHA,
})

var fallbacks = metrics.NewCounterVec(&metrics.CounterOpts{
	Name:           "celgate_mutation_fallbacks_total",
	Help:           "Mutations that fell back to upstream's implementation, by policy and reason.",
	StabilityLevel: metrics.ALPHA,
}, []string{"policy", "reason"})

// registerMetrics registers the process's metrics, once.
var registerMetrics = sync.OnceFunc(func() {
	legacyregistry.MustRegister(activePolicies, fallbacks)
	checkVectors()
})

func observeSnapshot(published *snapshot) { activePolicies.Set(float64(len(published.Hooks))) }

// checkVectors returns upstream's metrics of mutations.
var checkVectors = sync.OnceValue(func() (pair sharded.Pair) {
	const subsystem = "mutating_admission_policy"
	labels := []string{"policy", "policy_binding", "error_type"}
	pair.Total = sharded.AdoptCounter(&metrics.CounterOpts{
		Namespace: "apiserver", Subsystem: subsystem, Name: "check_total", StabilityLevel: metrics.ALPHA,
		Help: "Mutation admission policy check total, labeled by policy and further identified by binding.",
	}, labels...)
	pair.Seconds = sharded.AdoptHistogram(&metrics.HistogramOpts{
		Namespace: "apiserver", Subsystem: subsystem, Name: "check_duration_seconds", StabilityLevel: metrics.ALPHA,
		Help: "Mutation admission latency for individual mutation expressions in seconds, labeled by policy and binding.",
	}, labels...)
	return pair
})

// observe updates upstream's metrics of a mutation.
func (p *pass) observe(step *wire.Entry, elapsed time.Duration, err error) {
	if p.uncounted {
		return
	}
	policy, binding := evaluatorOf(p.plan, step).name, p.plan.BindingNames[step.Binding]
	if err != nil {
		celmetrics.Metrics.ObserveRejection(p.ctx, elapsed, policy, binding, ErrorType(err))
		return
	}
	if !p.canShard {
		celmetrics.Metrics.ObserveAdmission(p.ctx, elapsed, policy, binding, celmetrics.MutationNoError)
		return
	}
	series, ok := p.plan.BindingStates[step.Binding].Load().(*sharded.PairSeries)
	if !ok {
		series = checkVectors().Series(policy, binding, string(celmetrics.MutationNoError))
		p.plan.BindingStates[step.Binding].Store(series)
	}
	series.Observe(p.work.Shard, elapsed)
}
