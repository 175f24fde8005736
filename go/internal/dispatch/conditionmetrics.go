package dispatch

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"go.opentelemetry.io/otel/trace"
	"k8s.io/apiserver/pkg/admission"
	admissionmetrics "k8s.io/apiserver/pkg/admission/metrics"
	"k8s.io/component-base/metrics"

	"github.com/celgate/celgate/go/internal/wire"
)

// conditionVectors are upstream's metrics of match conditions, which its package does not export. The package looks up
// counters by their labels at each use. A request that 50 webhooks exclude would then take five times as long
// (BenchmarkExcluded). It is nil if the registry does not have them.
var conditionVectors = sync.OnceValue(func() *vectors {
	// The registry returns the vector that it has with this name, help and labels.
	const subsystem = "admission"
	const common = "count, identified by name of resource containing the match condition and broken out for each kind " +
		"containing matchConditions (webhook or policy), operation and admission type (validate or admit)."
	labels := []string{"name", "kind", "type", "operation"}
	exclusions := Registered(metrics.NewCounterVec(&metrics.CounterOpts{
		Namespace: "apiserver", Subsystem: subsystem, Name: "match_condition_exclusions_total", StabilityLevel: metrics.ALPHA,
		Help: "Admission match condition evaluation exclusions " + common,
	}, labels))
	seconds := Registered(metrics.NewHistogramVec(&metrics.HistogramOpts{
		Namespace: "apiserver", Subsystem: subsystem, Name: "match_condition_evaluation_seconds", StabilityLevel: metrics.ALPHA,
		Help: "Admission match condition evaluation time in seconds, identified by name and broken out for each kind " +
			"containing matchConditions (webhook or policy), operation and type (validate or admit).",
	}, labels))
	if exclusions == nil || seconds == nil {
		return nil
	}
	return &vectors{exclusions: exclusions, seconds: seconds}
})

// vectors are metrics by name, kind, type and operation.
type vectors struct {
	exclusions *metrics.CounterVec
	seconds    *metrics.HistogramVec
}

// ConditionLabels are the labels that upstream's metrics have for the match conditions of a policy or webhook.
type ConditionLabels struct {
	Name, Kind, Type string
	// ExclusionType is the type with which exclusions are counted. Upstream does not count those of policies.
	ExclusionType string
}

// ConditionMetrics are upstream's metrics of a snapshot's match conditions, looked up once for each policy or webhook and
// operation.
type ConditionMetrics struct {
	// Labels are by the number of the policy or webhook.
	Labels []ConditionLabels
	// found are by operation.
	found [4]atomic.Pointer[boundMetrics]
}

// boundMetrics are the metrics of all policies or webhooks for one operation.
type boundMetrics struct {
	// resets are the Resets before which these metrics were looked up.
	resets uint64
	// of is by the number of the policy or webhook; nil where nothing has been observed yet.
	of []atomic.Pointer[boundMetric]
}

type boundMetric struct {
	// exclusions may be nil.
	exclusions metrics.CounterMetric
	seconds    metrics.ObserverMetric
}

// ConditionObserver updates upstream's metrics with the match conditions of one request.
type ConditionObserver struct {
	// Excluded is how many policies or webhooks were excluded.
	Excluded int

	ctx       context.Context
	operation admission.Operation
	elapsed   time.Duration
	seconds   float64
	metrics   *ConditionMetrics
	// bound is nil where upstream's own functions must be used.
	bound []atomic.Pointer[boundMetric]
}

// Observer returns the observer of a request. elapsed is the time for each policy or webhook.
func (m *ConditionMetrics) Observer(ctx context.Context, operation admission.Operation, elapsed time.Duration) ConditionObserver {
	o := ConditionObserver{ctx: ctx, operation: operation, elapsed: elapsed, seconds: elapsed.Seconds(), metrics: m}
	index := operationIndex(operation)
	// Upstream's histograms record the trace of a sampled request.
	if conditionVectors() == nil || index < 0 || trace.SpanContextFromContext(ctx).IsSampled() {
		return o
	}
	resets, found := Resets(), m.found[index].Load()
	if found == nil || found.resets != resets {
		found = &boundMetrics{resets: resets, of: make([]atomic.Pointer[boundMetric], len(m.Labels))}
		m.found[index].Store(found)
	}
	o.bound = found.of
	return o
}

func operationIndex(operation admission.Operation) int {
	switch operation {
	case admission.Create:
		return 0
	case admission.Update:
		return 1
	case admission.Delete:
		return 2
	case admission.Connect:
		return 3
	}
	return -1
}

// Observe handles match conditions that excluded a policy or webhook, or failed.
func (o *ConditionObserver) Observe(entry *wire.Entry) {
	labels, operation := &o.metrics.Labels[entry.Hook], string(o.operation)
	for range entry.EvaluationErrors {
		admissionmetrics.Metrics.ObserveMatchConditionEvalError(o.ctx, labels.Name, labels.Kind, labels.Type, operation)
	}
	excluded := entry.Excluded || entry.Ignored
	if excluded {
		o.Excluded++
	}
	counted := excluded && labels.ExclusionType != ""
	if o.bound == nil {
		if entry.Observed {
			admissionmetrics.Metrics.ObserveMatchConditionEvaluationTime(o.ctx, o.elapsed, labels.Name, labels.Kind, labels.Type, operation)
		}
		if counted {
			admissionmetrics.Metrics.ObserveMatchConditionExclusion(o.ctx, labels.Name, labels.Kind, labels.ExclusionType, operation)
		}
		return
	}
	bound := o.of(entry.Hook)
	if entry.Observed {
		bound.seconds.Observe(o.seconds)
	}
	if counted {
		bound.exclusions.Inc()
	}
}

// Exclude is Observe for match conditions that excluded a policy without an error.
func (o *ConditionObserver) Exclude(number uint32) {
	if o.bound == nil {
		o.Observe(&wire.Entry{Kind: wire.EntryMatchConditions, Hook: number, Excluded: true, Observed: true})
		return
	}
	o.Excluded++
	bound := o.of(number)
	bound.seconds.Observe(o.seconds)
	if bound.exclusions != nil {
		bound.exclusions.Inc()
	}
}

// of returns the metrics of a policy or webhook.
func (o *ConditionObserver) of(number uint32) *boundMetric {
	if known := o.bound[number].Load(); known != nil {
		return known
	}
	return o.look(number)
}

// look looks up the metrics of a policy or webhook.
func (o *ConditionObserver) look(number uint32) *boundMetric {
	labels, operation := &o.metrics.Labels[number], string(o.operation)
	found := &boundMetric{seconds: conditionVectors().seconds.WithLabelValues(labels.Name, labels.Kind, labels.Type, operation)}
	if labels.ExclusionType != "" {
		found.exclusions = conditionVectors().exclusions.WithLabelValues(labels.Name, labels.Kind, labels.ExclusionType, operation)
	}
	o.bound[number].Store(found)
	return found
}
