package verifying

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"sync"
	"time"

	"k8s.io/apiserver/pkg/admission"
	"k8s.io/component-base/metrics"
	"k8s.io/component-base/metrics/legacyregistry"
	"k8s.io/klog/v2"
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

// results are the metrics of one plugin's comparisons.
type results struct {
	requests *metrics.CounterVec
	seconds  *metrics.HistogramVec
	register func()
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
		seconds: metrics.NewHistogramVec(&metrics.HistogramOpts{
			Name:           prefix + "_seconds",
			Help:           "Time that each engine took for the requests that were compared.",
			Buckets:        metrics.ExponentialBuckets(0.000004, 4, 10),
			StabilityLevel: metrics.ALPHA,
		}, []string{"engine"}),
	}
	r.register = sync.OnceFunc(func() {
		legacyregistry.MustRegister(r.requests, r.seconds)
		for _, each := range []result{same, unmatched, order, outOfSync, different, notReady, skipped, failed} {
			r.requests.WithLabelValues(string(each))
		}
	})
	return r
}

func (r *results) count(result result) { r.requests.WithLabelValues(string(result)).Inc() }

func (r *results) observe(theirs, ours time.Duration) {
	r.seconds.WithLabelValues("upstream").Observe(theirs.Seconds())
	r.seconds.WithLabelValues("celgate").Observe(ours.Seconds())
}

// logDifference logs what differs, but nothing of the object: neither its name nor the texts of expressions.
func logDifference(c *comparison, theirs, ours *observed, parts []string) {
	request := c.request()
	klog.ErrorS(nil, "celgate decides otherwise than upstream", "differs", parts,
		"resource", request.GetResource(), "subresource", request.GetSubresource(),
		"operation", request.GetOperation(), "namespace", request.GetNamespace(), "upstream", theirs.verdict(), "celgate", ours.verdict(),
		"upstreamWarnings", len(theirs.warnings.Texts()), "celgateWarnings", len(ours.warnings.Texts()), "policies", c.policyNames())
}

// logOrder helps to find the policies whose effect depends on the order.
func logOrder(c *comparison) {
	if log, request := klog.V(2), c.request(); log.Enabled() {
		log.InfoS("Upstream's answer depends on its random order", "resource", request.GetResource(), "subresource", request.GetSubresource(),
			"operation", request.GetOperation(), "namespace", request.GetNamespace(), "policies", c.policyNames())
	}
}

// logFailure logs why there is no answer. Of errors other than the runtime's and the context's it logs only the type:
// their text could quote the object.
func logFailure(request admission.Attributes, reason any) {
	text := fmt.Sprintf("%T", reason)
	switch reason := reason.(type) {
	case runtime.Error:
		text = reason.Error()
	case error:
		if errors.Is(reason, context.DeadlineExceeded) {
			text = reason.Error()
		}
	}
	klog.ErrorS(nil, "celgate did not decide", "resource", request.GetResource(), "subresource", request.GetSubresource(), "operation", request.GetOperation(),
		"namespace", request.GetNamespace(), "reason", text)
}
