package workloads

import (
	"context"
	"encoding/json"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"

	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/warning"
)

// Sample is the cost of one request, as the average of one round of a plugin.
type Sample struct {
	// CPUNs is the user and system time of the whole process. It includes garbage collection.
	CPUNs  float64 `json:"cpu_ns"`
	WallNs float64 `json:"wall_ns"`
	Allocs float64 `json:"allocs"`
	Bytes  float64 `json:"bytes"`
}

// CPUTime returns the CPU time that this process has used so far.
func CPUTime() time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		panic(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// Decisions returns a plugin's decision for each request: its warnings, and its error or else the object that it has changed. The
// decision is empty for a request that is simply allowed.
func (w *Workload) Decisions(r *Running, requests []admission.Attributes) []string {
	var all []string
	for _, request := range requests {
		var texts warnings
		err := w.send(warning.WithWarningRecorder(context.Background(), &texts), r, request)
		slices.Sort(texts) // upstream's order of policies is random
		if err != nil {
			texts = append(texts, err.Error())
		} else if w.Mutates {
			object, err := json.Marshal(request.GetObject())
			if err != nil {
				panic(err)
			}
			texts = append(texts, string(object))
		}
		all = append(all, strings.Join(texts, "\n"))
	}
	return all
}

type warnings []string

// AddWarning implements warning.Recorder.
func (w *warnings) AddWarning(_, text string) { *w = append(*w, text) }

// send sends one request to a plugin, and returns the plugin's error.
func (w *Workload) send(ctx context.Context, r *Running, request admission.Attributes) error {
	if w.Renew != nil {
		request = w.Renew(request)
	}
	return r.decide(ctx, request, w.Objects)
}

// Calibrate returns how many requests take about roundTime.
func (w *Workload) Calibrate(r *Running, requests []admission.Attributes, roundTime time.Duration) int {
	for n := 1; ; n *= 2 {
		began := time.Now()
		w.Send(r, requests, n)
		if took := time.Since(began); took > roundTime/4 || n >= 1<<22 {
			return max(int(float64(n)*float64(roundTime)/float64(took)), 1)
		}
	}
}

// coldBytes is written between the requests of a cold workload, to push the plugin's data out of the processor's
// caches.
var coldBytes = make([]byte, 16<<20)

func evictCaches() {
	for i := 0; i < len(coldBytes); i += 64 {
		coldBytes[i]++
	}
}

// Send sends n requests. For a cold workload, it returns the time that the requests took, without the time between
// them.
func (w *Workload) Send(r *Running, requests []admission.Attributes, n int) (inRequests time.Duration) {
	var texts warnings
	ctx := warning.WithWarningRecorder(context.Background(), &texts)
	for i := range n {
		texts = texts[:0]
		if !w.Cold {
			_ = w.send(ctx, r, requests[i%len(requests)])
			continue
		}
		evictCaches()
		began := time.Now()
		_ = w.send(ctx, r, requests[i%len(requests)])
		inRequests += time.Since(began)
	}
	return inRequests
}

// Round measures one round of n requests.
func (w *Workload) Round(r *Running, requests []admission.Attributes, n int) Sample {
	sample := w.round(r, requests, n)
	if w.Renew != nil {
		renewals := w.round(&Running{decide: allow}, requests, n)
		sample.CPUNs -= renewals.CPUNs
		sample.WallNs -= renewals.WallNs
		sample.Allocs -= renewals.Allocs
		sample.Bytes -= renewals.Bytes
	}
	return sample
}

// allow decides requests without a plugin.
func allow(context.Context, admission.Attributes, admission.ObjectInterfaces) error { return nil }

func (w *Workload) round(r *Running, requests []admission.Attributes, n int) Sample {
	runtime.GC()
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	cpu, wall := CPUTime(), time.Now()
	inRequests := w.Send(r, requests, n)
	elapsed := time.Since(wall)
	r.Wait()
	spent := CPUTime() - cpu
	if w.Cold { // the CPU time includes evictCaches
		spent, elapsed = inRequests, inRequests
	}
	runtime.ReadMemStats(&after)
	per := func(v float64) float64 { return v / float64(n) }
	return Sample{
		CPUNs: per(float64(spent)), WallNs: per(float64(elapsed)),
		Allocs: per(float64(after.Mallocs - before.Mallocs)), Bytes: per(float64(after.TotalAlloc - before.TotalAlloc)),
	}
}

// Rounds returns the number of rounds for a workload. It is n, or less for a slow workload.
func (w *Workload) Rounds(n int) int {
	if w.Slow {
		return max(n*3/5, 2)
	}
	return n
}
