package policies

import (
	"sync"
	"time"
	"weak"

	"k8s.io/component-base/metrics"
)

var timeDesc = metrics.NewDesc("celgate_policy_seconds_total",
	"CPU time of a policy in force, including admitted requests, estimated from a sample of requests.",
	[]string{"kind", "policy"}, nil, metrics.ALPHA, "")

// timeCollector exports the times of the policies in force.
type timeCollector struct {
	metrics.BaseStableCollector

	lock sync.Mutex
	// inForce reads the snapshots that were published last, by the kind of their policies.
	inForce map[string]func() map[string]time.Duration
}

var times = &timeCollector{inForce: map[string]func() map[string]time.Duration{}}

// follow replaces the policies of a kind.
func (c *timeCollector) follow(kind string, policies func() map[string]time.Duration) {
	c.lock.Lock()
	defer c.lock.Unlock()
	c.inForce[kind] = policies
}

// timedPolicies returns a function that returns the times of the snapshot's policies by name. It does not keep the snapshot alive.
func (s *Snapshot[P, B]) timedPolicies() func() map[string]time.Duration {
	pointer := weak.Make(s)
	return func() map[string]time.Duration {
		byName := map[string]time.Duration{}
		if s := pointer.Value(); s != nil {
			for i, policy := range s.Policies {
				// A static policy and one of the API may have the same name.
				byName[policy.GetName()] += time.Duration(s.evaluators[i].time.Load())
			}
		}
		return byName
	}
}

// DescribeWithStability implements metrics.StableCollector.
func (c *timeCollector) DescribeWithStability(ch chan<- *metrics.Desc) { ch <- timeDesc }

// CollectWithStability implements metrics.StableCollector.
func (c *timeCollector) CollectWithStability(ch chan<- metrics.Metric) {
	c.lock.Lock()
	defer c.lock.Unlock()
	for kind, policies := range c.inForce {
		for name, spent := range policies() {
			ch <- metrics.NewLazyConstMetric(timeDesc, metrics.CounterValue, spent.Seconds(), kind, name)
		}
	}
}
