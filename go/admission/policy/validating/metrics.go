package validating

import (
	"sync"
	"weak"

	"k8s.io/component-base/metrics"
	"k8s.io/component-base/metrics/legacyregistry"

	"github.com/celgate/celgate/go/internal/cabi"
	"github.com/celgate/celgate/go/internal/policies"
)

// counterSet has the process's counters. The core counts requests.
type counterSet struct {
	metrics.BaseStableCollector

	lock sync.Mutex
	// current is the snapshot published last; its plugin keeps it.
	current weak.Pointer[snapshot]
}

var counters = &counterSet{}

// counted are the metrics that the core counts.
var counted = []struct {
	desc *metrics.Desc
	of   func(cabi.Totals) uint64
}{
	{describe("celgate_evaluations_total", "Policies evaluated, counted once per request and distinct param."),
		func(t cabi.Totals) uint64 { return t.Evaluations }},
	{describe("celgate_requests_total", "Requests that could match a policy and were passed to the core."), func(t cabi.Totals) uint64 { return t.Requests }},
	{describe("celgate_input_rounds_total", "Number of times the core suspended evaluation for a lookup: authorization checks, params, namespaces."),
		func(t cabi.Totals) uint64 { return t.Questions }},
	{describe("celgate_yields_total", "Times that the core paused a long evaluation."), func(t cabi.Totals) uint64 { return t.Yields }},
	{describe("celgate_encoded_bytes_total", "Bytes of requests encoded for the core."), func(t cabi.Totals) uint64 { return t.Bytes }},
}

var (
	failuresDesc = describe("celgate_core_failures_total", "Panics of the core, and requests that it could not decide because of another bug.")
	policiesDesc = describe("celgate_policies", "Policies in force, those with at least one binding.")
	policyDesc   = metrics.NewDesc("celgate_policy_evaluations_total",
		"Evaluations of a policy in force, including admitted requests, counted once per request and distinct param. "+
			"Aggregated by policy name.", []string{"policy"}, nil, metrics.ALPHA, "")
	handlesDesc = describe("celgate_core_handles", "Objects that the core holds: policies, bindings, param sets, snapshots, plans.")
)

func describe(name, help string) *metrics.Desc {
	return metrics.NewDesc(name, help, nil, nil, metrics.ALPHA, "")
}

// registerMetrics registers the process's metrics, once.
var registerMetrics = sync.OnceFunc(func() {
	legacyregistry.CustomMustRegister(counters)
	checkVectors()
})

// observeSnapshot records a published snapshot.
func observeSnapshot(published *snapshot) {
	counters.lock.Lock()
	defer counters.lock.Unlock()
	counters.current = weak.Make(published)
}

// DescribeWithStability implements metrics.StableCollector.
func (c *counterSet) DescribeWithStability(ch chan<- *metrics.Desc) {
	for i := range counted {
		ch <- counted[i].desc
	}
	ch <- failuresDesc
	ch <- policiesDesc
	ch <- policyDesc
	ch <- handlesDesc
}

// inForce returns the hooks of the last published snapshot.
func (c *counterSet) inForce() []PolicyHook {
	c.lock.Lock()
	defer c.lock.Unlock()
	if current := c.current.Value(); current != nil {
		return current.Hooks
	}
	return nil
}

// CollectWithStability implements metrics.StableCollector.
func (c *counterSet) CollectWithStability(ch chan<- metrics.Metric) {
	totals := cabi.ReadTotals()
	for i := range counted {
		ch <- metrics.NewLazyConstMetric(counted[i].desc, metrics.CounterValue, float64(counted[i].of(totals)))
	}
	ch <- metrics.NewLazyConstMetric(failuresDesc, metrics.CounterValue, float64(policies.Failures()))
	hooks := c.inForce()
	ch <- metrics.NewLazyConstMetric(policiesDesc, metrics.GaugeValue, float64(len(hooks)))
	// A static policy and one of the API may have the same name.
	told := make(map[string]bool, len(hooks))
	for i := range hooks {
		name := hooks[i].Policy.Name
		if !told[name] {
			told[name] = true
			ch <- metrics.NewLazyConstMetric(policyDesc, metrics.CounterValue, float64(hooks[i].Evaluator.Evaluations()), name)
		}
	}
	ch <- metrics.NewLazyConstMetric(handlesDesc, metrics.GaugeValue, float64(cabi.Live()))
}
