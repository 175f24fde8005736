package main

import (
	"crypto/sha256"
	"fmt"
	"runtime"
	"strings"
	"sync"
	"time"

	"k8s.io/apiserver/pkg/admission"

	"github.com/celgate/celgate/go/benchmarks/workloads"
	"github.com/celgate/celgate/go/testing/measurement"
)

// threadedWorkloads are the synthetic workloads that are also measured with several threads, as all realistic ones are.
var threadedWorkloads = []string{"matching/1/versioned", "matching/100/versioned", "not-matching/1000", "denied/100", "webhooks-excluded/50"}

// throughput is the number of requests that an engine answers in a second when several threads send them at the same
// time. Each thread has its own core.
type throughput struct {
	Workload  string             `json:"workload"`
	Engine    string             `json:"engine"`
	Threads   int                `json:"threads"`
	PerSecond measurement.Figure `json:"per_second"`
	// Factor is PerSecond, divided by that of one thread.
	Factor measurement.Figure `json:"factor"`
}

// warmUp is how often each thread does its work before it is measured. A sync.Pool has memory for each processor, and
// loses it when GOMAXPROCS changes.
const warmUp = 64

// batchesPerRound is about how often a thread looks at the clock in a round.
const batchesPerRound = 100

// threadCounts returns the powers of two below the number of cores, and the number of cores.
func threadCounts() []int {
	var counts []int
	for n := 1; n < runtime.NumCPU(); n *= 2 {
		counts = append(counts, n)
	}
	return append(counts, runtime.NumCPU())
}

// measureCores measures both engines with each number of threads.
func measureCores(w *workloads.Workload, p pace) ([]throughput, error) {
	s, err := newSession(w, engines)
	if err != nil || s == nil {
		return nil, err
	}
	defer s.close()
	perThread := make([][]admission.Attributes, runtime.NumCPU())
	for i := range perThread {
		if perThread[i], err = w.Requests(); err != nil {
			return nil, err
		}
	}
	var all []throughput
	for _, plugin := range s.plugins {
		// A batch has each request equally often.
		batch := (w.Calibrate(plugin, s.requests, p.roundTime/batchesPerRound)/len(s.requests) + 1) * len(s.requests)
		all = append(all, measureThreads(w.Name, plugin.Engine, p, batch, func(thread, n int) { w.Send(plugin, perThread[thread], n) })...)
	}
	return all, nil
}

// measureMachine measures threads that share no data. No engine can gain more from several threads on this machine.
func measureMachine(p pace) []throughput {
	const sumTime = 100 * time.Nanosecond // about
	sums := make([][sha256.Size]byte, runtime.NumCPU())
	return measureThreads("sums of 64 bytes, nothing shared", "", p, max(int(p.roundTime/batchesPerRound/sumTime), 1), func(thread, n int) {
		var block [64]byte
		for range n {
			sum := sha256.Sum256(block[:])
			copy(block[:], sum[:])
		}
		sums[thread] = [sha256.Size]byte(block[:])
	})
}

// measureThreads measures do with each number of threads, in interleaved rounds. Each call repeats the work batch times.
func measureThreads(workload, engine string, p pace, batch int, do func(thread, n int)) []throughput {
	rates, factors := map[int][]float64{}, map[int][]float64{}
	for range p.rounds {
		for _, threads := range threadCounts() {
			rate := runThreads(threads, batch, p.roundTime, do)
			rates[threads] = append(rates[threads], rate)
			factors[threads] = append(factors[threads], rate/rates[1][len(rates[1])-1])
		}
	}
	var all []throughput
	for _, threads := range threadCounts() {
		all = append(all, throughput{
			Workload: workload, Engine: engine, Threads: threads,
			PerSecond: measurement.FigureOf(rates[threads]), Factor: measurement.FigureOf(factors[threads]),
		})
	}
	return all
}

// runThreads runs do in several threads at the same time, each on its own core. It returns how often all of them
// together did the work in a second. All run for the same time, as a virtual machine's cores are not equally fast.
func runThreads(threads, batch int, duration time.Duration, do func(thread, n int)) float64 {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(threads))
	runtime.GC()
	var warm, done sync.WaitGroup
	started, rates := make(chan struct{}), make([]float64, threads)
	for thread := range threads {
		warm.Add(1)
		done.Go(func() {
			do(thread, min(batch, warmUp))
			warm.Done()
			<-started
			start, n := time.Now(), 0
			for n == 0 || time.Since(start) < duration {
				do(thread, batch)
				n += batch
			}
			rates[thread] = float64(n) / time.Since(start).Seconds()
		})
	}
	warm.Wait()
	close(started)
	done.Wait()
	var sum float64
	for _, rate := range rates {
		sum += rate
	}
	return sum
}

// coresTable returns a table of both engines' throughput by number of threads.
func (r *report) coresTable() string {
	found := map[throughputKey]throughput{}
	for _, one := range r.Cores {
		found[throughputKey{one.Workload, one.Engine, one.Threads}] = one
	}
	var b strings.Builder
	b.WriteString("| workload | threads | upstream, requests/s | factor (range) | celgate, requests/s | factor (range) |\n" +
		"| --- | ---: | ---: | ---: | ---: | ---: |\n")
	for _, one := range r.Cores {
		switch one.Engine {
		case "": // measureMachine
			fmt.Fprintf(&b, "| %s | %d | | %s | | %s |\n", one.Workload, one.Threads, factor(one.Factor), factor(one.Factor))
		case engines[0]:
			celgate := found[throughputKey{one.Workload, engines[1], one.Threads}]
			fmt.Fprintf(&b, "| %s | %d | %.0f | %s | %.0f | %s |\n",
				one.Workload, one.Threads, one.PerSecond.Median, factor(one.Factor), celgate.PerSecond.Median, factor(celgate.Factor))
		}
	}
	return b.String()
}

// throughputKey identifies a throughput in a report.
type throughputKey struct {
	workload, engine string
	threads          int
}

func factor(f measurement.Figure) string {
	return fmt.Sprintf("%.2f (%.2f to %.2f)", f.Median, f.Min, f.Max)
}
