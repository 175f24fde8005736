// Command differential-admission compares celgate's plugins with upstream's, both in this process. It generates
// clusters that change between requests.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"runtime"
	"strings"

	"github.com/celgate/celgate/go/testing/clustergen"
	"github.com/celgate/celgate/go/testing/harness"
	"github.com/celgate/celgate/go/testing/mutants"
)

func main() {
	options := clustergen.Options{Progress: os.Stderr}
	flag.IntVar(&options.Clusters, "clusters", 1000, "the number of clusters to generate")
	flag.IntVar(&options.Clusters, "worlds", 1000, "the old name of --clusters")
	flag.IntVar(&options.First, "first", 0, "the number of the first cluster")
	flag.IntVar(&options.Requests, "requests", 50, "the number of requests in each cluster")
	flag.Uint64Var(&options.Seed, "seed", 1, "the random seed; the same seed gives the same clusters")
	flag.IntVar(&options.Workers, "workers", runtime.NumCPU(), "the number of clusters to compare at the same time")
	flag.StringVar(&options.Save, "save", "", "a directory to save reduced cases of differences in")
	flag.IntVar(&options.Shrunk, "shrink", 10, "the maximum number of differences to reduce and save")
	corpus := flag.String("corpus", os.Getenv("CELGATE_CORPUS"), "a directory of public policies to use in clusters")
	mode := flag.String("mode", "hand",
		"hand: both dispatchers in the same order, without informers and timers; order: upstream has its own random order; "+
			"real: both plugins use their own informers and timers; webhooks: compare the webhook plugins, with a server that they call; "+
			"mutating: compare the plugins for MutatingAdmissionPolicies; gatekeeper: as hand, with Gatekeeper's policies from the corpus")
	planted := flag.String("mutants", "",
		"plant these bugs of tests/mutants in turn, or all, and fail if the clusters do not find one (needs the build tag mutants)")
	flag.Parse()
	harness.Quiet()
	if err := run(options, *corpus, *mode, *planted); err != nil {
		fmt.Fprintln(os.Stderr, "differential-admission:", err)
		os.Exit(1)
	}
}

func run(options clustergen.Options, corpus, mode, planted string) error {
	var err error
	if options.Corpus, err = clustergen.LoadCorpus(corpus); err != nil {
		return err
	}
	if planted != "" {
		return runMutants(options, mode, planted)
	}
	compare, ok := map[string]func(context.Context, clustergen.Options) (*clustergen.Report, error){
		"hand": clustergen.Run, "order": clustergen.RunOwnOrder, "real": clustergen.RunReal,
		"webhooks": clustergen.RunWebhooks, "mutating": clustergen.RunMutating,
		"gatekeeper": func(ctx context.Context, options clustergen.Options) (*clustergen.Report, error) {
			return runGatekeeper(ctx, options, corpus)
		},
	}[mode]
	if !ok {
		return fmt.Errorf("no mode %q", mode)
	}
	report, err := compare(context.Background(), options)
	if report == nil {
		return err
	}
	report.Print(os.Stdout)
	if err != nil {
		return err
	}
	return report.Err()
}

// runGatekeeper returns no report if the corpus has none of Gatekeeper's forms.
func runGatekeeper(ctx context.Context, options clustergen.Options, corpus string) (*clustergen.Report, error) {
	library, err := clustergen.LoadGatekeeper(corpus)
	if err != nil {
		return nil, err
	}
	for _, form := range library.Missing {
		fmt.Printf("skipped the form %s, which the corpus %q lacks; `make corpus` downloads it\n", form, corpus)
	}
	if len(library.Forms) == 0 {
		return nil, nil
	}
	fmt.Println("forms:", strings.Join(library.Forms, ", "))
	return library.Run(ctx, options)
}

func runMutants(options clustergen.Options, mode, planted string) error {
	run, comparison := clustergen.RunMutants, mutants.Policies
	if mode == "webhooks" {
		run, comparison = clustergen.RunWebhookMutants, mutants.Webhooks
	} else if mode != "hand" {
		return fmt.Errorf("no mutants in mode %q", mode)
	}
	selected, err := mutants.Select(planted, comparison)
	if err != nil {
		return err
	}
	missed, err := run(context.Background(), options, selected)
	if err == nil && len(missed) > 0 {
		err = fmt.Errorf("%d of %d mutants were not found: %s", len(missed), len(selected), strings.Join(missed, ", "))
	}
	return err
}
