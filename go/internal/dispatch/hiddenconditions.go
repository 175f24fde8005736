package dispatch

import (
	"sync"

	"k8s.io/component-base/metrics"

	"github.com/celgate/celgate/go/internal/sharded"
)

// AdoptConditionMetrics makes [sharded.Hidden] work for all metrics that upstream's matcher of match conditions updates.
var AdoptConditionMetrics = sync.OnceFunc(func() {
	conditionVectors()
	sharded.AdoptCounter(&metrics.CounterOpts{
		Namespace: "apiserver", Subsystem: "admission", Name: "match_condition_evaluation_errors_total", StabilityLevel: metrics.ALPHA,
		Help: "Admission match condition evaluation errors count, identified by name of resource containing the match condition and broken out " +
			"for each kind containing matchConditions (webhook or policy), operation and admission type (validate or admit).",
	}, "name", "kind", "type", "operation")
})
