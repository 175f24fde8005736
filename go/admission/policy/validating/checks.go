package validating

import (
	"context"
	"strings"
	"sync"
	"time"

	celmetrics "k8s.io/apiserver/pkg/admission/plugin/policy/validating/metrics"
	"k8s.io/component-base/metrics"

	"github.com/celgate/celgate/go/internal/sharded"
	"github.com/celgate/celgate/go/internal/wire"
)

// checkVectors returns upstream's metrics of decisions. They are nil if the registry does not have them.
var checkVectors = sync.OnceValues(func() (total, seconds *sharded.Vector) {
	const subsystem = "validating_admission_policy"
	labels := []string{"policy", "policy_binding", "error_type", "enforcement_action"}
	total = sharded.AdoptCounter(&metrics.CounterOpts{
		Namespace: "apiserver", Subsystem: subsystem, Name: "check_total", StabilityLevel: metrics.BETA,
		Help: "Validation admission policy check total, labeled by policy and further identified by binding and enforcement action taken.",
	}, labels...)
	seconds = sharded.AdoptHistogram(&metrics.HistogramOpts{
		Namespace: "apiserver", Subsystem: subsystem, Name: "check_duration_seconds", StabilityLevel: metrics.BETA,
		Help: "Validation admission latency for individual validation expressions in seconds, " +
			"labeled by policy and further including binding and enforcement action taken.",
	}, labels...)
	return total, seconds
})

type checkSeries struct{ total, seconds *sharded.Series }

// checkAction is an index of checkActions.
type checkAction int

const (
	admitted checkAction = iota
	rejected
	audited
	warned
)

// checkActions are the values of the label enforcement_action, with upstream's functions for them.
var checkActions = [...]struct {
	label   string
	observe func(*celmetrics.ValidatingAdmissionPolicyMetrics, context.Context, time.Duration, string, string, celmetrics.ValidationErrorType)
}{
	admitted: {"allow", (*celmetrics.ValidatingAdmissionPolicyMetrics).ObserveAdmission},
	rejected: {"deny", (*celmetrics.ValidatingAdmissionPolicyMetrics).ObserveRejection},
	audited:  {"audit", (*celmetrics.ValidatingAdmissionPolicyMetrics).ObserveAudit},
	warned:   {"warn", (*celmetrics.ValidatingAdmissionPolicyMetrics).ObserveWarn},
}

var errorTypes = [...]celmetrics.ValidationErrorType{celmetrics.ValidatingInvalidError, celmetrics.ValidationCompileError, celmetrics.ValidatingOutOfBudget}

// errorType returns an index of errorTypes. Upstream derives the type from the start of the message, too.
func errorType(message string) int {
	switch {
	case strings.HasPrefix(message, "compilation"):
		return 1
	case strings.HasPrefix(message, "validation failed due to running out of cost budget"):
		return 2
	default:
		return 0
	}
}

// canShard reports whether a request's decisions can be counted without upstream's functions.
func canShard(ctx context.Context) bool {
	total, seconds := checkVectors()
	return total != nil && seconds != nil && !sharded.IsSampled(ctx)
}

// count updates upstream's metrics with a decision.
func (r *reportReplayer) count(action checkAction, binding *bindingState, entry *wire.Entry) {
	if r.uncounted {
		return
	}
	kind := errorType(entry.Text)
	series := binding.checks[action][kind].Load()
	if series == nil || !r.canShard {
		policyName, bindingName := r.plan.Policies[entry.Hook].Name, r.plan.Bindings[entry.Binding].Name
		if !r.canShard {
			checkActions[action].observe(celmetrics.Metrics, r.ctx, r.elapsed, policyName, bindingName, errorTypes[kind])
			return
		}
		labels := []string{policyName, bindingName, string(errorTypes[kind]), checkActions[action].label}
		total, seconds := checkVectors()
		series = &checkSeries{total: total.Series(labels...), seconds: seconds.Series(labels...)}
		binding.checks[action][kind].Store(series)
	}
	series.total.Inc(r.work.Shard)
	series.seconds.Observe(r.work.Shard, r.elapsed)
}
