package dispatch

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apiserver/pkg/admission"
	admissionmetrics "k8s.io/apiserver/pkg/admission/metrics"
	"k8s.io/component-base/metrics"

	"github.com/celgate/celgate/go/internal/sharded"
	"github.com/celgate/celgate/go/internal/wire"
)

// conditionVectors returns upstream's metrics of match conditions. They are nil if the registry does not have them.
var conditionVectors = sync.OnceValue(func() sharded.Pair {
	const subsystem = "admission"
	const common = "count, identified by name of resource containing the match condition and broken out for each kind " +
		"containing matchConditions (webhook or policy), operation and admission type (validate or admit)."
	labels := []string{"name", "kind", "type", "operation"}
	exclusions := sharded.AdoptCounter(&metrics.CounterOpts{
		Namespace: "apiserver", Subsystem: subsystem, Name: "match_condition_exclusions_total", StabilityLevel: metrics.ALPHA,
		Help: "Admission match condition evaluation exclusions " + common,
	}, labels...)
	seconds := sharded.AdoptHistogram(&metrics.HistogramOpts{
		Namespace: "apiserver", Subsystem: subsystem, Name: "match_condition_evaluation_seconds", StabilityLevel: metrics.ALPHA,
		Help: "Admission match condition evaluation time in seconds, identified by name and broken out for each kind " +
			"containing matchConditions (webhook or policy), operation and type (validate or admit).",
	}, labels...)
	return sharded.Pair{Total: exclusions, Seconds: seconds}
})

// ConditionLabels are the labels that upstream's metrics have for the match conditions of a policy or webhook.
type ConditionLabels struct {
	Name, Kind, Type string
	// ExclusionType is the type with which exclusions are counted. Upstream does not count those of policies.
	ExclusionType string
}

var operations = [...]admission.Operation{admission.Create, admission.Update, admission.Delete, admission.Connect}

// ConditionMetrics are upstream's metrics of a snapshot's match conditions.
type ConditionMetrics struct {
	// Labels are by the number of the policy or webhook.
	Labels []ConditionLabels
	// series are by operation, and then by that number. They are nil until their first use.
	series [len(operations)]atomic.Pointer[[]atomic.Pointer[conditionSeries]]
}

type conditionSeries struct {
	seconds sharded.Series
	// exclusions may be nil.
	exclusions *sharded.Series
}

// ConditionObserver updates upstream's metrics with the match conditions of one request.
type ConditionObserver struct {
	// Excluded is how many policies or webhooks were excluded.
	Excluded int

	ctx       context.Context
	shard     sharded.Shard
	operation admission.Operation
	elapsed   time.Duration
	labels    []ConditionLabels
	// series is nil if upstream's own functions must be used.
	series []atomic.Pointer[conditionSeries]
}

// IsExcluded reports whether a report says only that match conditions exclude the request without an error. With policies that
// match every resource, most reports do.
func (m *ConditionMetrics) IsExcluded(report []byte) bool {
	reader := wire.NewReport(report)
	return reader.ExclusionsOnly(len(m.Labels)) // if a number is too large, parsing the full report returns the error
}

// Observer returns the observer of a request. elapsed is the time for each policy or webhook.
func (m *ConditionMetrics) Observer(ctx context.Context, w *Work, operation admission.Operation, elapsed time.Duration) ConditionObserver {
	o := ConditionObserver{ctx: ctx, shard: w.Shard, operation: operation, elapsed: elapsed, labels: m.Labels}
	index := slices.Index(operations[:], operation)
	if index < 0 || !conditionVectors().Serves(ctx) {
		return o
	}
	if m.series[index].Load() == nil {
		m.series[index].Store(new(make([]atomic.Pointer[conditionSeries], len(m.Labels))))
	}
	o.series = *m.series[index].Load()
	return o
}

// Observe handles match conditions that excluded a policy or webhook, or failed.
func (o *ConditionObserver) Observe(entry *wire.Entry) {
	labels := &o.labels[entry.Hook]
	for range entry.EvaluationErrors {
		admissionmetrics.Metrics.ObserveMatchConditionEvalError(o.ctx, labels.Name, labels.Kind, labels.Type, string(o.operation))
	}
	o.observe(entry.Hook, entry.Observed, entry.Excluded || entry.Ignored)
}

// ExcludeAll is Observe for all entries of a report for which IsExcluded holds.
func (o *ConditionObserver) ExcludeAll(report []byte) {
	reader := wire.NewReport(report)
	for number, ok := reader.Exclusion(); ok; number, ok = reader.Exclusion() {
		o.observe(number, true, true)
	}
}

func (o *ConditionObserver) observe(number uint32, timed, excluded bool) {
	if excluded {
		o.Excluded++
	}
	if o.series == nil {
		labels, operation := &o.labels[number], string(o.operation)
		if timed {
			admissionmetrics.Metrics.ObserveMatchConditionEvaluationTime(o.ctx, o.elapsed, labels.Name, labels.Kind, labels.Type, operation)
		}
		if excluded && labels.ExclusionType != "" {
			admissionmetrics.Metrics.ObserveMatchConditionExclusion(o.ctx, labels.Name, labels.Kind, labels.ExclusionType, operation)
		}
		return
	}
	series := o.series[number].Load()
	if series == nil {
		series = o.newSeries(number)
	}
	if timed {
		series.seconds.Observe(o.shard, o.elapsed)
	}
	if excluded && series.exclusions != nil {
		series.exclusions.Inc(o.shard)
	}
}

func (o *ConditionObserver) newSeries(number uint32) *conditionSeries {
	labels, operation := &o.labels[number], string(o.operation)
	vectors := conditionVectors()
	series := &conditionSeries{}
	series.seconds.Init(vectors.Seconds, labels.Name, labels.Kind, labels.Type, operation)
	if labels.ExclusionType != "" {
		series.exclusions = vectors.Total.Series(labels.Name, labels.Kind, labels.ExclusionType, operation)
	}
	o.series[number].Store(series)
	return series
}
