package clustergen

import (
	"context"
	"fmt"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/celgate/celgate/go/testing/harness"
)

// Options configures a run.
type Options struct {
	// Clusters is the number of clusters, First the number of the first one, and Requests the number of requests in
	// each.
	Clusters, First, Requests int
	Seed                      uint64
	Workers                   int
	// Corpus may be nil.
	Corpus *Corpus
	// Save is the directory for the cases of differences. If it is empty, none are saved.
	Save string
	// Shrunk is the number of differences that are reduced and saved. Others are only reported.
	Shrunk   int
	Progress io.Writer
}

// progressInterval is the time between two lines of progress.
const progressInterval = 10 * time.Second

// Run compares both plugins in generated clusters. Its error is a fault of the harness. Differences are in the report.
func Run(ctx context.Context, options Options) (*Report, error) {
	report := newReport(notMatched, allowed, denied, failed)
	return report, runScripts(ctx, options, report, func(cluster int, prefix string) *harness.Script {
		return NewGenerator(options.Seed, uint64(cluster), prefix, options.Corpus).Script(options.Requests)
	})
}

// runScripts compares both plugins in the script of each cluster.
func runScripts(ctx context.Context, options Options, report *Report, script func(cluster int, prefix string) *harness.Script) error {
	return follow(options, report, func(done func()) error {
		return eachCluster(ctx, options, options.Workers, func(ctx context.Context, worker, cluster int) error {
			defer done()
			prefix := workerPrefix(worker)
			return compareCluster(ctx, options, cluster, script(cluster, prefix), prefix, report)
		})
	})
}

// follow prints progress while run runs. run calls done after each cluster.
func follow(options Options, report *Report, run func(done func()) error) error {
	var done atomic.Int64
	finished := make(chan error)
	go func() { finished <- run(func() { done.Add(1) }) }()
	ticker := time.NewTicker(progressInterval)
	defer ticker.Stop()
	for {
		select {
		case err := <-finished:
			return err
		case <-ticker.C:
			fmt.Fprintf(options.Progress, "%d of %d clusters, %s\n", done.Load(), options.Clusters, report.summary())
		}
	}
}

// eachCluster calls do for each cluster, with several workers. It stops at the first error.
func eachCluster(ctx context.Context, options Options, workers int, do func(ctx context.Context, worker, cluster int) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var running sync.WaitGroup
	for worker := range workers {
		running.Go(func() {
			for i := worker; i < options.Clusters && ctx.Err() == nil; i += workers {
				if err := do(ctx, worker, options.First+i); err != nil {
					cancel(fmt.Errorf("cluster %d: %w", options.First+i, err))
				}
			}
		})
	}
	running.Wait()
	return context.Cause(ctx)
}

// workerPrefix is the prefix of the names in a worker's clusters, which separates the workers' metrics.
func workerPrefix(number int) string { return fmt.Sprintf("w%d-", number) }

func compareCluster(ctx context.Context, options Options, cluster int, script *harness.Script, prefix string, report *Report) error {
	want, difference, err := compare(ctx, script, prefix)
	if err != nil {
		return err
	}
	report.add(want)
	if difference == nil {
		return nil
	}
	found := &Found{Cluster: cluster, Difference: *difference}
	if report.found(found) > options.Shrunk {
		return nil
	}
	small, difference := shrink(ctx, script, difference, func(script *harness.Script) (*harness.Difference, error) {
		_, difference, err := compare(ctx, script, prefix)
		return difference, err
	})
	found.Difference = *difference
	return found.save(options, small)
}

// compare runs a script with both engines.
func compare(ctx context.Context, script *harness.Script, prefix string) (*harness.Played, *harness.Difference, error) {
	want, err := harness.PlayUpstream(ctx, script, prefix)
	if err != nil {
		return nil, nil, err
	}
	got, err := harness.PlayCelgate(ctx, script, prefix)
	if err != nil {
		return nil, nil, err
	}
	return want, harness.Compare(want, got), nil
}
