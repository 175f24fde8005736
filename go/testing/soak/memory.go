package soak

import (
	"cmp"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"k8s.io/component-base/metrics/legacyregistry"

	"github.com/celgate/celgate/go/internal/cabi"
)

// sample is the memory of the process at a moment without requests or changes.
type sample struct {
	at time.Duration
	// heap and core are the bytes that are allocated in Go's heap and in the C heap, where the core's objects are.
	// resident is the process's own memory in bytes, without pages of files, which the system may drop at any time.
	heap, core, resident float64
	handles              int64
}

// takeSample collects garbage and returns free memory to the system before it measures.
func takeSample(start time.Time) (sample, error) {
	// Metrics keep a series for the name of every policy that ever existed, upstream's and celgate's alike. In Go's
	// heap they also keep the spans around them, so that a run would seem to leak.
	legacyregistry.Reset()
	// Twice, as a sync.Pool drops its content only in the second collection.
	runtime.GC()
	runtime.GC()
	debug.FreeOSMemory()
	cabi.Trim()
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	resident, err := ownMemory()
	return sample{at: time.Since(start), heap: float64(stats.HeapAlloc), core: float64(cabi.InUse()), resident: resident, handles: cabi.Live()}, err
}

// ownMemory returns the process's own resident memory in bytes.
func ownMemory() (float64, error) {
	const path = "/proc/self/smaps_rollup"
	text, err := os.ReadFile(path)
	if err != nil {
		return 0, err
	}
	_, rest, _ := strings.Cut(string(text), "\nAnonymous:")
	var kib float64
	if _, err := fmt.Sscan(rest, &kib); err != nil {
		return 0, fmt.Errorf("%s: Anonymous: %w", path, err)
	}
	return kib * 1024, nil
}

// slope returns by how much a measure grows per second, by least squares.
func slope(samples []sample, measure func(*sample) float64) float64 {
	var n, sumX, sumY, sumXX, sumXY float64
	for i := range samples {
		x, y := samples[i].at.Seconds(), measure(&samples[i])
		n, sumX, sumY, sumXX, sumXY = n+1, sumX+x, sumY+y, sumXX+x*x, sumXY+x*y
	}
	divisor := n*sumXX - sumX*sumX
	if divisor == 0 {
		return 0
	}
	return (n*sumXY - sumX*sumY) / divisor
}

const (
	// maxGrowth is by how many bytes allocated memory may grow in growthTime.
	maxGrowth = 1 << 20
	// maxResidentGrowth is the same for resident memory. Both heaps keep free memory between objects, the C library for
	// each thread, and threads are started for hours.
	maxResidentGrowth = 4 << 20
	growthTime        = 10 * time.Minute
	// warmGrowth is by how many bytes a measure may grow in samples that span less than warmTime. Heaps and caches need
	// some ten minutes of changes to reach their size, which are a large part of a short run.
	warmGrowth = 16 << 20
	warmTime   = 15 * time.Minute
)

// windows is the number of windows that floor divides samples into.
const windows = 4

// floor returns the lowest sample of each window. Caches that are full at some moments raise other samples, but a leak
// raises all. If there are few samples, it returns them all.
func floor(samples []sample, measure func(*sample) float64) (least []sample) {
	if len(samples) < 3*windows {
		return samples
	}
	for i := range windows {
		window := samples[i*len(samples)/windows : (i+1)*len(samples)/windows]
		// The time is the window's middle, as the position of the minimum is chance.
		at := (window[0].at + window[len(window)-1].at) / 2
		low := slices.MinFunc(window, func(a, b sample) int { return cmp.Compare(measure(&a), measure(&b)) })
		low.at = at
		least = append(least, low)
	}
	return least
}

// grows returns by how much a measure grows in growthTime, and whether that is more than the limit.
func grows(samples []sample, measure func(*sample) float64, limit float64) (per10Minutes float64, tooMuch bool) {
	if len(samples) < 3 {
		return 0, false
	}
	span := samples[len(samples)-1].at - samples[0].at
	perSecond := slope(floor(samples, measure), measure)
	per10Minutes = perSecond * growthTime.Seconds()
	if span < warmTime {
		return per10Minutes, perSecond*span.Seconds() > warmGrowth
	}
	return per10Minutes, per10Minutes > limit
}

// waitForRelease collects garbage until there are no more handles and goroutines than before, at most for the given
// time. It returns how many are left.
func waitForRelease(handles int64, goroutines int, patience time.Duration) (leftHandles int64, leftGoroutines int) {
	for deadline := time.Now().Add(patience); ; {
		runtime.GC()
		leftHandles, leftGoroutines = cabi.Live()-handles, runtime.NumGoroutine()-goroutines
		if leftHandles <= 0 && leftGoroutines <= 0 || time.Now().After(deadline) {
			return leftHandles, leftGoroutines
		}
		time.Sleep(10 * time.Millisecond)
	}
}
