// Command bench-server measures a whole kube-apiserver with each engine and a growing number of policies. It measures
// CPU time per request, requests per second and latency. Every request is a dry run that creates a Pod.
//
// Each server is compared with the server that has the same engine and the fewest policies. The two take turns, and all
// other servers are paused.
//
// With -mutating, the policies are MutatingAdmissionPolicies that add a label. One more server has as many policies as the
// last, and a match condition excludes the requests.
//
// The command prints a table with a line for each server, and writes server.json, server.md and server.svg. With -mutating,
// the names of the files begin with server-mutating.
//
// With -realistic, it instead measures the time in the plugins for the workloads of package realistic, and writes
// server-realistic.json and server-realistic.md.
//
// With -overhead, it measures from the server's profiles how much CPU time realistic policies add to its other work, and
// writes server-overhead.json and server-overhead.md.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"k8s.io/klog/v2"

	"github.com/celgate/celgate/go/benchmarks/realistic"
	"github.com/celgate/celgate/go/testing/measurement"
	"github.com/celgate/celgate/go/testing/testserver"
)

type options struct {
	binary, etcd, dir string
	port              int
	engines           []string
	policies          []int
	mutating          bool
	realistic         bool
	overhead          bool
	mutations         string
	filter            string
	rounds            int
	roundTime         time.Duration
	time              time.Duration
	profiles          string
	clients           int
	out               string
}

func main() {
	var o options
	flag.StringVar(&o.binary, "server", "bin/kube-apiserver", "kube-apiserver binary to measure")
	flag.StringVar(&o.etcd, "etcd", "bin/etcd", "etcd binary for -realistic and -overhead, whose servers run no controllers")
	flag.StringVar(&o.dir, "dir", "build/bench-server", "directory for the data and logs of the servers; its old content is deleted")
	flag.IntVar(&o.port, "secure-port", 16444, "port of the first server; the others use the ports after it")
	engines := flag.String("engines", "upstream,celgate", "engines to measure: upstream, celgate, verify")
	policies := flag.String("policies", "",
		"at least two numbers of policies in ascending order; the first is the baseline for the others (default 0,10,100,300,1000, with -mutating 0,20,100)")
	flag.BoolVar(&o.mutating, "mutating", false, "measure MutatingAdmissionPolicies")
	flag.BoolVar(&o.realistic, "realistic", false, "measure the time in the plugins for realistic policies and objects")
	flag.BoolVar(&o.overhead, "overhead", false, "measure the CPU time that realistic policies add to a whole server")
	flag.StringVar(&o.mutations, "mutations", realistic.DefaultMutations, "with -overhead, measure the mutating policies whose names match this regular expression")
	flag.StringVar(&o.filter, "filter", "", "with -realistic or -overhead, measure only workloads whose names match this regular expression "+
		"(default with -overhead "+defaultScenarios+")")
	flag.DurationVar(&o.time, "time", 0, "with -overhead, the time for each workload and engine, in whole seconds (default -rounds times -round-time)")
	flag.StringVar(&o.profiles, "profiles", "", "with -overhead, a directory in which the CPU profiles are kept")
	flag.IntVar(&o.rounds, "rounds", 10, "number of rounds for each pair of servers")
	flag.DurationVar(&o.roundTime, "round-time", 2500*time.Millisecond, "time that each of the two servers runs in a round")
	flag.IntVar(&o.clients, "clients", 4, "number of concurrent clients")
	flag.StringVar(&o.out, "out", "benchmarks/results", "directory for the results; with an empty name, nothing is written")
	redraw := flag.Bool("redraw", false, "do not measure, but write the table and the plot again from server.json")
	flag.Parse()
	klog.SetOutput(os.Stderr)
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	o.engines = strings.Split(*engines, ",")
	if *policies == "" {
		*policies = "0,10,100,300,1000"
		if o.mutating {
			*policies = "0,20,100"
		}
	}
	counts, err := parseCounts(*policies)
	if o.policies = counts; err == nil {
		switch {
		case o.rounds < 1 || o.clients < 1:
			err = errors.New("--rounds and --clients must be at least 1")
		case *redraw:
			err = redrawReport(o.out, o.mutating)
		case o.realistic:
			err = runRealistic(ctx, &o)
		case o.overhead:
			err = runOverhead(ctx, &o)
		default:
			err = run(ctx, &o)
		}
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "bench-server:", err)
		os.Exit(1)
	}
}

// parseCounts parses the value of -policies.
func parseCounts(list string) (numbers []int, err error) {
	for word := range strings.SplitSeq(list, ",") {
		n, err := strconv.Atoi(word)
		if err != nil || n < 0 || (len(numbers) > 0 && n <= numbers[len(numbers)-1]) {
			return nil, fmt.Errorf("--policies=%s must be a list of numbers in ascending order", list)
		}
		numbers = append(numbers, n)
	}
	if len(numbers) < 2 {
		return nil, fmt.Errorf("--policies=%s must have at least two numbers", list)
	}
	return numbers, nil
}

func run(ctx context.Context, o *options) error {
	var servers []*measuredServer
	defer func() {
		for _, c := range servers {
			c.stop()
		}
	}()
	loads := loadsOf(o.policies, o.mutating)
	for _, engine := range o.engines {
		for _, l := range loads {
			fmt.Printf("starting a server with engine %s and %s\n", engine, l)
			c, err := startServer(ctx, testserver.Options{
				Binary: o.binary, Engine: engine, Dir: filepath.Join(o.dir, fmt.Sprintf("%d-%s-%d", len(servers), engine, l.policies)),
				Port: strconv.Itoa(o.port + len(servers)),
			}, l, o.clients)
			if err != nil {
				return fmt.Errorf("%s, %s: %w", engine, l, err)
			}
			servers = append(servers, c)
		}
	}
	for i := range o.rounds {
		fmt.Printf("round %d of %d\n", i+1, o.rounds)
		for engine := range slices.Chunk(servers, len(loads)) {
			for _, c := range engine[1:] {
				if err := c.measureBeside(ctx, engine[0], o.roundTime); err != nil {
					return err
				}
			}
		}
	}
	r := &report{Origin: measurement.NewOrigin(), Clients: o.clients, Mutating: o.mutating, Results: results(servers)}
	fmt.Print(r.table())
	if o.out == "" {
		return nil
	}
	return r.write(o.out)
}
