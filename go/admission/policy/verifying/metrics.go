package verifying

import (
	"sync"
	"time"

	"k8s.io/component-base/metrics"
	"k8s.io/component-base/metrics/legacyregistry"
)

// result is the result of a comparison.
type result string

const (
	same      result = "same"
	different result = "different"
	// unmatched means that the answers are the same, but no policy applied.
	unmatched result = "unmatched"
	// order means that the answers differ, but only by the random order of upstream's policies, params or maps.
	order result = "order"
	// outOfSync means that the answers differ, and so did the policies, params or namespace that the engines had.
	outOfSync result = "out_of_sync"
	// notReady means that one of the plugins did not know its policies yet.
	notReady result = "not_ready"
	// skipped means that too many comparisons were running, or that the request's context had ended.
	skipped result = "skipped"
	// failed means that celgate's plugin panicked or took too long.
	failed result = "failed"
)

// The engines as values of labels.
const (
	upstreamLabel = "upstream"
	celgateLabel  = "celgate"
)

// results are the metrics of one plugin's comparisons.
type results struct {
	requests *metrics.CounterVec
	// orderVerdicts counts a part of the requests with the result order again.
	orderVerdicts *metrics.CounterVec
	seconds       *metrics.HistogramVec
	register      func()
}

// Existing programs read the metrics of validations, so mutations have metrics of their own.
var (
	validations = newResults("celgate_verify", "Requests"+byResult)
	mutations   = newResults("celgate_verify_mutating", "Requests in MutatingAdmissionPolicy,"+byResult+
		" A request counts twice if it has been changed, as it then passes admission twice.")
)

const byResult = " by how celgate's answer compares with upstream's: same, unmatched (the same, but no policy applied), " +
	"order (upstream's answer depends on its random order), " +
	"out_of_sync (the engines had different policies or params), different, not_ready, " +
	"skipped (too many at once, or the client was gone), failed (panic or too slow)."

func newResults(prefix, help string) *results {
	r := &results{
		requests: metrics.NewCounterVec(&metrics.CounterOpts{Name: prefix + "_requests_total", Help: help, StabilityLevel: metrics.ALPHA}, []string{"result"}),
		orderVerdicts: metrics.NewCounterVec(&metrics.CounterOpts{
			Name:           prefix + "_order_verdicts_total",
			Help:           "Requests with the result order that one engine admitted and the other denied, by the engine that denied.",
			StabilityLevel: metrics.ALPHA,
		}, []string{"denied_by"}),
		seconds: metrics.NewHistogramVec(&metrics.HistogramOpts{
			Name:           prefix + "_seconds",
			Help:           "Time that each engine took for the requests that were compared.",
			Buckets:        metrics.ExponentialBuckets(0.000004, 4, 10),
			StabilityLevel: metrics.ALPHA,
		}, []string{"engine"}),
	}
	r.register = sync.OnceFunc(func() {
		legacyregistry.MustRegister(r.requests, r.orderVerdicts, r.seconds)
		for _, each := range []result{same, unmatched, order, outOfSync, different, notReady, skipped, failed} {
			r.requests.WithLabelValues(string(each))
		}
		r.orderVerdicts.WithLabelValues(upstreamLabel)
		r.orderVerdicts.WithLabelValues(celgateLabel)
	})
	return r
}

func (r *results) count(result result) { r.requests.WithLabelValues(string(result)).Inc() }

// countOrderVerdict counts a request that only one engine denies because of its order.
func (r *results) countOrderVerdict(ours *observed) {
	deniedBy := celgateLabel
	if ours.isAllowed() {
		deniedBy = upstreamLabel
	}
	r.orderVerdicts.WithLabelValues(deniedBy).Inc()
}

func (r *results) observe(theirs, ours time.Duration) {
	r.seconds.WithLabelValues(upstreamLabel).Observe(theirs.Seconds())
	r.seconds.WithLabelValues(celgateLabel).Observe(ours.Seconds())
}
