package dispatch

import (
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apiserver/pkg/admission"
	"k8s.io/component-base/metrics"
	"k8s.io/component-base/metrics/legacyregistry"
	"k8s.io/klog/v2"

	"github.com/celgate/celgate/go/internal/wire"
)

var limitHits = metrics.NewCounter(&metrics.CounterOpts{
	Name:           "celgate_limit_hits_total",
	Help:           "Evaluations of a policy or of a webhook's match conditions that reached a limit which upstream does not have.",
	StabilityLevel: metrics.ALPHA,
})

// RegisterMetrics registers the metrics that all plugins share, once.
var RegisterMetrics = sync.OnceFunc(func() { legacyregistry.MustRegister(limitHits) })

// lastLimitLog is the second in which a limit was last logged. Clients can cause hits at will.
var lastLimitLog atomic.Int64

// ReportIncidents logs and counts the panics and hits of limits of a request. kind is that of the policies or webhooks, and labels have their
// names. It returns the number of panics, which the plugins count in different metrics.
func (w *Work) ReportIncidents(a admission.Attributes, kind string, labels []ConditionLabels) (panics int) {
	for _, incident := range w.Incidents {
		if incident.Cause == wire.WasCostly {
			continue
		}
		about := []any{"kind", kind, "resource", a.GetResource().GroupResource(), "operation", a.GetOperation()}
		if uint64(incident.Hook) < uint64(len(labels)) {
			about = append(about, "name", labels[incident.Hook].Name)
		}
		if incident.Cause == wire.Panicked {
			panics++
			klog.ErrorS(nil, "celgate's core panicked in an evaluation", about...)
			continue
		}
		limitHits.Inc()
		if now := time.Now().Unix(); lastLimitLog.Swap(now) != now {
			klog.ErrorS(nil, "An evaluation reached one of celgate's own limits", about...)
		}
	}
	w.Incidents = nil
	return panics
}
