// Command bench compares celgate's admission plugins for policies and webhooks with upstream's. Both run in this
// process and get the same policies and requests. All decisions are compared, and rounds are interleaved.
//
// The command prints a line for each workload, and writes admission.json, admission.md and policies.svg.
package main

import (
	"flag"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"k8s.io/klog/v2"

	"github.com/celgate/celgate/go/benchmarks/workloads"
	"github.com/celgate/celgate/go/testing/measurement"
)

func main() {
	out := flag.String("out", "benchmarks/results", "directory for the results; with an empty name, nothing is written")
	rounds := flag.Int("rounds", 5, "number of interleaved rounds for each workload; slow workloads have fewer")
	roundTime := flag.Duration("round-time", 300*time.Millisecond, "approximate duration of a round")
	filter := flag.String("filter", "", "measure only workloads whose names match this regular expression")
	cores := flag.Bool("cores", true, "also measure throughput with one and with several threads")
	policies := flag.Int("memory-policies", 1000, "number of policies for the measurement of memory; with 0, memory is not measured")
	redraw := flag.Bool("redraw", false, "do not measure, but write the table and the plot again from admission.json")
	child := flag.String("memory-child", "", "for internal use: print the memory that this engine uses")
	flag.Parse()
	klog.LogToStderr(false)
	klog.SetOutput(io.Discard)
	var err error
	switch {
	case *child != "":
		err = memoryChild(*child, *policies)
	case *redraw:
		err = redrawReport(*out)
	default:
		err = run(*out, *filter, pace{rounds: *rounds, roundTime: *roundTime}, *cores, *policies)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
		os.Exit(1)
	}
}

func run(out, filter string, p pace, cores bool, policies int) error {
	only, err := regexp.Compile(filter)
	if err != nil {
		return err
	}
	all, err := realisticWorkloads()
	if err != nil {
		return err
	}
	var chosen []*workloads.Workload
	for _, w := range append(all, syntheticWorkloads()...) {
		if only.MatchString(w.Name) {
			chosen = append(chosen, w)
		}
	}
	r := &report{Origin: measurement.NewOrigin(), Filter: filter}
	if err := r.measureWorkloads(chosen, p); err != nil {
		return err
	}
	if cores {
		if err := r.measureCores(chosen, p); err != nil {
			return err
		}
	}
	if policies > 0 {
		if r.Memory, err = measureMemory(policies); err != nil {
			return err
		}
		for _, m := range r.Memory {
			fmt.Printf("%-10s %8.1f KiB for a policy with its binding, of which %8.1f KiB are on Go's heap; %8.0f ms of CPU time to load %d policies\n",
				m.Engine, m.BytesPerPolicy/1024, m.GoHeapBytesPerPolicy/1024, m.TakeUpMs, m.Policies)
		}
	}
	if out == "" {
		return nil
	}
	return r.write(out)
}

// measureWorkloads measures each workload with all engines, and prints the results.
func (r *report) measureWorkloads(chosen []*workloads.Workload, p pace) error {
	fmt.Printf("%-40s %12s %12s %10s %10s %10s\n", "workload", "upstream", "celgate", "ratio", "allocs", "allocs")
	for _, w := range chosen {
		results, err := measure(w, p)
		if err != nil {
			return fmt.Errorf("%s: %w", w.Name, err)
		}
		if results == nil {
			fmt.Printf("%-40s skipped: CELGATE_CORPUS is not set to a directory of policies\n", w.Name)
			continue
		}
		r.add(results)
		fmt.Printf("%-40s %12s %12s %10.1f %10.0f %10.1f\n",
			w.Name, measurement.FormatTime(results[0].NsPerOp.Median), measurement.FormatTime(results[1].NsPerOp.Median),
			results[1].Ratio.Median, results[0].AllocsPerOp.Median, results[1].AllocsPerOp.Median)
	}
	if len(r.Verified) == 0 {
		return nil
	}
	var err error
	r.Compared, err = comparedShare()
	fmt.Print(r.verifiedTable())
	return err
}

// measureCores measures throughput with each number of threads, and prints it.
func (r *report) measureCores(chosen []*workloads.Workload, p pace) error {
	for _, w := range chosen {
		if !strings.HasPrefix(w.Name, "realistic/") && !slices.Contains(threadedWorkloads, w.Name) {
			continue
		}
		measured, err := measureCores(w, p)
		if err != nil {
			return fmt.Errorf("%s: %w", w.Name, err)
		}
		r.Cores = append(r.Cores, measured...)
	}
	if len(r.Cores) > 0 {
		r.Cores = append(r.Cores, measureMachine(p)...)
		fmt.Print(r.coresTable())
	}
	return nil
}
