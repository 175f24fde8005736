package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/google/pprof/profile"
)

// pluginPackages have the code of both engines' plugins. A sample keeps only the innermost 64 frames, so the list includes
// CEL, whose recursion can hide its callers. Nothing else in the measured requests uses CEL. Time in the core is sampled as
// the Go function that called it.
var pluginPackages = []string{
	"k8s.io/apiserver/pkg/admission/plugin/policy/", "k8s.io/apiserver/pkg/admission/plugin/webhook/", "k8s.io/apiserver/pkg/admission/plugin/cel.",
	"k8s.io/apiserver/pkg/cel", "/cel-go/", "github.com/celgate/celgate/go/admission/", "github.com/celgate/celgate/go/internal/",
}

// collectorFunctions mark and sweep Go's heap, in the background or for a goroutine that allocates.
var collectorFunctions = []string{
	"runtime.gcBgMarkWorker", "runtime.gcAssistAlloc", "runtime.gcStart", "runtime.gcMarkDone", "runtime.bgsweep", "runtime.bgscavenge", "runtime.deductSweepCredit",
}

// hasFrame reports whether the name of a function on a sample's stack contains one of the texts.
func hasFrame(sample *profile.Sample, texts []string) bool {
	for _, location := range sample.Location {
		for _, line := range location.Line {
			if slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(line.Function.Name, text) }) {
				return true
			}
		}
	}
	return false
}

// cpuSamples are the samples of a CPU profile. Each is in one of the counts.
type cpuSamples struct {
	Plugins   int64 `json:"plugins"`
	Collector int64 `json:"garbage_collector"`
	Rest      int64 `json:"rest"`
}

func countSamples(cpu *profile.Profile) (samples cpuSamples) {
	for _, sample := range cpu.Sample {
		switch count := sample.Value[0]; {
		case hasFrame(sample, collectorFunctions):
			samples.Collector += count
		case hasFrame(sample, pluginPackages):
			samples.Plugins += count
		default:
			samples.Rest += count
		}
	}
	return samples
}

// pluginShare returns the plugins' part of all samples. They get the same part of the garbage collector's samples as of the
// allocated bytes.
func (s cpuSamples) pluginShare(allocated float64) float64 {
	return (float64(s.Plugins) + allocated*float64(s.Collector)) / float64(s.Plugins+s.Collector+s.Rest)
}

// relativeError returns the standard error of the ratio of the plugins to the rest that comes from sampling, as a fraction of it.
func (s cpuSamples) relativeError() float64 {
	return math.Sqrt(1/float64(max(s.Plugins, 1)) + 1/float64(max(s.Rest, 1)))
}

// allocations are the bytes that a server has allocated on Go's heap since its start.
type allocations struct{ plugins, all int64 }

func countAllocations(heap *profile.Profile) (bytes allocations, err error) {
	index, err := heap.SampleIndexByName("alloc_space")
	if err != nil {
		return bytes, err
	}
	for _, sample := range heap.Sample {
		bytes.all += sample.Value[index]
		if hasFrame(sample, pluginPackages) {
			bytes.plugins += sample.Value[index]
		}
	}
	return bytes, nil
}

// pluginShareSince returns the plugins' part of the bytes that were allocated since an earlier count.
func (a allocations) pluginShareSince(before allocations) float64 {
	return float64(a.plugins-before.plugins) / float64(max(a.all-before.all, 1))
}

// allocations collects garbage first, as a heap profile has only what was allocated before the last collection.
func (s *workloadServer) allocations(ctx context.Context) (allocations, error) {
	heap, err := s.profile(ctx, "heap", "gc", "1")
	if err != nil {
		return allocations{}, err
	}
	return countAllocations(heap)
}

// profile returns one of the server's profiles.
func (s *workloadServer) profile(ctx context.Context, name, parameter, value string) (*profile.Profile, error) {
	content, err := s.rest().Get().AbsPath("/debug/pprof", name).Param(parameter, value).DoRaw(ctx)
	if err != nil {
		return nil, fmt.Errorf("reading /debug/pprof/%s: %w", name, err)
	}
	parsed, err := profile.ParseData(content)
	if err == nil && len(parsed.Sample) == 0 {
		err = errors.New("the server's profile has no samples")
	}
	return parsed, err
}
