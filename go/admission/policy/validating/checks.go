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

// checkVectors returns upstream's metrics of decisions.
var checkVectors = sync.OnceValue(func() (pair sharded.Pair) {
	const subsystem = "validating_admission_policy"
	labels := []string{"policy", "policy_binding", "error_type", "enforcement_action"}
	pair.Total = sharded.AdoptCounter(&metrics.CounterOpts{
		Namespace: "apiserver", Subsystem: subsystem, Name: "check_total", StabilityLevel: metrics.BETA,
		Help: "Validation admission policy check total, labeled by policy and further identified by binding and enforcement action taken.",
	}, labels...)
	pair.Seconds = sharded.AdoptHistogram(&metrics.HistogramOpts{
		Namespace: "apiserver", Subsystem: subsystem, Name: "check_duration_seconds", StabilityLevel: metrics.BETA,
		Help: "Validation admission latency for individual validation expressions in seconds, " +
			"labeled by policy and further including binding and enforcement action taken.",
	}, labels...)
	return pair
})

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

// count updates upstream's metrics with a decision.
func (r *reportReplayer) count(action checkAction, binding *bindingState, entry *wire.Entry) {
	if r.uncounted {
		return
	}
	kind := errorType(entry.Text)
	policy, bound := r.plan.Policies[entry.Hook], r.plan.Bindings[entry.Binding]
	elapsed := r.work.TimeOf(entry.Hook, r.elapsed)
	if !r.canShard {
		checkActions[action].observe(celmetrics.Metrics, r.ctx, elapsed, policy.Name, bound.Name, errorTypes[kind])
		return
	}
	series := binding.checks[action][kind].Load()
	if series == nil {
		series = checkVectors().Series(policy.Name, bound.Name, string(errorTypes[kind]), checkActions[action].label)
		binding.checks[action][kind].Store(series)
	}
	series.Observe(r.work.Shard, elapsed)
}
