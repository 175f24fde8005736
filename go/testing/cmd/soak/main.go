// Command soak runs celgate's plugin under load while policies, bindings, params, namespaces and kinds change. It
// compares every answer with upstream's, and checks memory, handles and latency.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"syscall"
	"time"

	"github.com/celgate/celgate/go/testing/clustergen"
	"github.com/celgate/celgate/go/testing/harness"
	"github.com/celgate/celgate/go/testing/mutants"
	"github.com/celgate/celgate/go/testing/soak"
)

func main() {
	options := soak.Options{Progress: os.Stderr}
	flag.DurationVar(&options.Duration, "duration", time.Minute, "how long to run")
	flag.Uint64Var(&options.Seed, "seed", 1, "the seed of the random clusters, changes and requests")
	flag.IntVar(&options.Workers, "workers", runtime.NumCPU(), "the number of goroutines that send requests")
	flag.IntVar(&options.Pace, "pace", 40, "the average number of requests between two changes")
	flag.IntVar(&options.Requests, "requests", 48, "the number of different requests in an episode (a series of changes)")
	flag.IntVar(&options.Changes, "changes", 40, "the maximum number of changes in an episode")
	flag.DurationVar(&options.Interval, "interval", 20*time.Second, "the minimum length of a round; memory is measured after each round")
	flag.IntVar(&options.Rounds, "rounds", 5, "the minimum number of rounds; memory needs at least five")
	flag.DurationVar(&options.End, "end", 30*time.Second, "how long to wait at the end until handles and goroutines are released")
	corpus := flag.String("corpus", os.Getenv("CELGATE_CORPUS"), "a directory of public policies to use in clusters")
	mutant := flag.String("mutant", "", "plant the bug with this name in the core, and stop at the first wrong answer (needs the build tag mutants)")
	flag.Parse()
	harness.Quiet()
	// Memory profiling allocates outside Go's heap for each new stack, which would look like a leak for hours.
	runtime.MemProfileRate = 0
	if err := run(options, *corpus, *mutant); err != nil {
		fmt.Fprintln(os.Stderr, "soak:", err)
		os.Exit(1)
	}
}

func run(options soak.Options, corpus, mutant string) error {
	var err error
	if options.Corpus, err = clustergen.LoadCorpus(corpus); err != nil {
		return err
	}
	if mutant != "" {
		selected, err := mutants.Select(mutant, mutants.Policies)
		if err != nil {
			return err
		}
		selected[0].Plant()
		options.First = true
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	report, err := soak.Run(ctx, options)
	if report != nil {
		report.Print(os.Stdout)
	}
	if err != nil {
		return err
	}
	return report.Err()
}
