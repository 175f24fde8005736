package clustergen

import (
	"context"
	"time"

	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"

	"github.com/celgate/celgate/go/testing/harness"
)

// ownOrderRequests and realRequests are the numbers of requests in clusters of the slower comparisons.
const (
	ownOrderRequests = 20
	realRequests     = 8
)

// realTogether is the number of clusters with real sources that run at the same time. They mostly wait.
const realTogether = 16

// RunOwnOrder compares small clusters in which upstream uses its own source. As its order is random, each outcome must
// be one that upstream can have.
func RunOwnOrder(ctx context.Context, options Options) (*Report, error) {
	return runSmall(ctx, options, 1, func(ctx context.Context, cluster int) (*harness.Script, *harness.Difference, error) {
		g := NewGenerator(options.Seed, uint64(cluster), workerPrefix(0), options.Corpus)
		g.small = true
		script := g.Script(ownOrderRequests)
		difference, err := harness.CompareOwnOrder(ctx, script, workerPrefix(0))
		return script, difference, err
	})
}

// RunReal compares small clusters in which both plugins use their own sources, with informers and timers.
func RunReal(ctx context.Context, options Options) (*Report, error) {
	defer generic.SetPolicyRefreshIntervalForTests(10 * time.Millisecond)()
	return runSmall(ctx, options, realTogether, func(ctx context.Context, cluster int) (*harness.Script, *harness.Difference, error) {
		g := NewGenerator(options.Seed, uint64(cluster), workerPrefix(0), nil)
		g.small, g.real = true, true
		script := g.Script(realRequests)
		difference, err := harness.CompareReal(ctx, script)
		return script, difference, err
	})
}

// runSmall compares clusters, several at the same time. It saves scripts as they are, as they are small.
func runSmall(ctx context.Context, options Options, together int,
	compare func(ctx context.Context, cluster int) (*harness.Script, *harness.Difference, error)) (*Report, error) {
	report := newReport()
	err := eachCluster(ctx, options, together, func(ctx context.Context, _, cluster int) error {
		script, difference, err := compare(ctx, cluster)
		if err != nil {
			return err
		}
		report.addRequests(len(script.Steps))
		if difference == nil {
			return nil
		}
		found := &Found{Cluster: cluster, Difference: *difference}
		report.found(found)
		return found.save(options, script)
	})
	return report, err
}
