package clustergen

import (
	"context"
	"fmt"
	"time"

	"github.com/celgate/celgate/go/testing/harness"
	"github.com/celgate/celgate/go/testing/mutants"
)

// recorded is a script with what upstream makes of it, and the core without bugs.
type recorded struct {
	cluster int
	script  *harness.Script
	want    *harness.Played
}

// RunMutants plants bugs that policies show in turn, and says which of them the clusters do not find.
func RunMutants(ctx context.Context, options Options, planted []mutants.Mutant) (missed []string, err error) {
	start := time.Now()
	prefix := workerPrefix(0)
	var all []recorded
	for i := range options.Clusters {
		script := NewGenerator(options.Seed, uint64(i), prefix, options.Corpus).Script(options.Requests)
		want, difference, err := compare(ctx, script, prefix)
		if err != nil {
			return nil, err
		}
		if difference == nil {
			all = append(all, recorded{i, script, want})
		}
	}
	fmt.Fprintf(options.Progress, "recorded %d clusters of %d in %s\n", len(all), options.Clusters, time.Since(start).Round(time.Second))
	return plantEach(options, planted, func() (string, error) { return findMutant(ctx, all, prefix) })
}

// plantEach plants bugs in turn, and says which of them are not found; what finds one says where.
func plantEach(options Options, planted []mutants.Mutant, find func() (string, error)) (missed []string, err error) {
	defer mutants.Remove()
	for i, mutant := range planted {
		mutant.Plant()
		found, err := find()
		if err != nil {
			return nil, fmt.Errorf("%s: %w", mutant.Name, err)
		}
		if found == "" {
			missed = append(missed, mutant.Name)
			found = "not found"
		}
		fmt.Fprintf(options.Progress, "%d of %d, %s: %s\n", i+1, len(planted), mutant.Name, found)
	}
	return missed, nil
}

// findMutant says where a difference shows, "" if none does.
func findMutant(ctx context.Context, all []recorded, prefix string) (string, error) {
	for i, r := range all {
		got, err := harness.PlayCelgate(ctx, r.script, prefix)
		if err != nil {
			return "", err
		}
		if difference := harness.Compare(r.want, got); difference != nil {
			return fmt.Sprintf("found in cluster %d, the %d. one: request %d, %s", r.cluster, i+1, difference.Step, difference.What), nil
		}
	}
	return "", nil
}

// RunWebhookMutants does the same with the bugs that webhooks show, in clusters of webhooks.
func RunWebhookMutants(ctx context.Context, options Options, planted []mutants.Mutant) (missed []string, err error) {
	server, err := harness.StartWebhookServer()
	if err != nil {
		return nil, err
	}
	defer server.Close()
	return plantEach(options, planted, func() (string, error) {
		for cluster := range options.Clusters {
			report := newReport(notMatched, allowed, denied, failed)
			if err := compareWebhooks(ctx, options, cluster, workerPrefix(0), server, report); err != nil {
				return "", err
			}
			if len(report.differences) > 0 {
				difference := report.differences[0].Difference
				return fmt.Sprintf("found in cluster %d: request %d, %s", cluster, difference.Step, difference.What), nil
			}
		}
		return "", nil
	})
}
