package clustergen

import (
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"
	"sync"

	"github.com/celgate/celgate/go/testing/harness"
)

// RunMutating compares both plugins for MutatingAdmissionPolicies in generated clusters. They see the same state.
func RunMutating(ctx context.Context, options Options) (*Report, error) {
	report := newReport(changed, unchanged, denied)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var lock sync.Mutex
	pairs := map[int]*harness.MutatingPair{}
	pairOf := func(worker int) (pair *harness.MutatingPair, err error) {
		lock.Lock()
		defer lock.Unlock()
		if pairs[worker] == nil {
			pairs[worker], err = harness.NewMutatingPair(ctx)
		}
		return pairs[worker], err
	}
	return report, follow(options, report, func(done func()) error {
		return eachCluster(ctx, options, options.Workers, func(ctx context.Context, worker, cluster int) error {
			defer done()
			pair, err := pairOf(worker)
			if err != nil {
				return err
			}
			return compareMutating(ctx, options, cluster, workerPrefix(worker), pair, report)
		})
	})
}

func compareMutating(ctx context.Context, options Options, cluster int, prefix string, pair *harness.MutatingPair, report *Report) error {
	script := NewMutatingGenerator(NewGenerator(options.Seed, uint64(cluster), prefix, options.Corpus)).Script(options.Requests)
	difference, err := pair.Compare(ctx, script, prefix, report.addMutated)
	if difference == nil || err != nil {
		return err
	}
	found := &Found{Cluster: cluster, Difference: *difference}
	if report.found(found) > options.Shrunk {
		return nil
	}
	script, difference = shrink(ctx, script, difference, func(script *harness.Script) (*harness.Difference, error) {
		return pair.Compare(ctx, script, prefix, nil)
	})
	found.Difference = *difference
	reduced, err := harness.FromScript(script)
	if err != nil {
		return err
	}
	text, err := json.Marshal(reduced)
	if err != nil {
		return err
	}
	found.Difference.Text += fmt.Sprintf("\ncase: %s\nto repeat it: --mode=mutating --seed=%d --first=%d --clusters=1", text, options.Seed, cluster)
	if options.Save != "" {
		options.Save = filepath.Join(options.Save, "mutating")
	}
	return found.save(options, script)
}
