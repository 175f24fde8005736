package main

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/google/pprof/profile"
)

func sampleOf(count int64, functions ...string) *profile.Sample {
	sample := &profile.Sample{Value: []int64{count}}
	for _, name := range functions {
		sample.Location = append(sample.Location, &profile.Location{Line: []profile.Line{{Function: &profile.Function{Name: name}}}})
	}
	return sample
}

func TestGarbageCollectionIsDividedByAllocations(t *testing.T) {
	const upstream = "k8s.io/apiserver/pkg/admission/plugin/policy/validating.(*Plugin).Validate"
	samples := countSamples(&profile.Profile{Sample: []*profile.Sample{
		sampleOf(10, "runtime.mallocgc", upstream),
		sampleOf(5, "runtime.cgocall", "github.com/celgate/celgate/go/admission/policy/mutating.(*Plugin).Admit"),
		sampleOf(5, "cel.dev/cel-go/interpreter.(*evalFold).Eval"),
		sampleOf(4, "runtime.gcAssistAlloc", "runtime.mallocgc", upstream),
		sampleOf(16, "runtime.gcDrain", "runtime.gcBgMarkWorker"),
		sampleOf(60, "k8s.io/apiserver/pkg/admission/plugin/namespace/lifecycle.(*Lifecycle).Admit"),
	}})
	if want := (cpuSamples{Plugins: 20, Collector: 20, Rest: 60}); samples != want {
		t.Fatalf("got %+v, want %+v", samples, want)
	}
	allocated := allocations{plugins: 125, all: 300}.pluginShareSince(allocations{plugins: 100, all: 200})
	cost := newEngineCost("upstream", 2*time.Millisecond, samples, allocated, make([]time.Duration, 2))
	if cost.PluginsUs != 250 || cost.RestUs != 750 {
		t.Errorf("got %v µs in the plugins and %v µs in the rest, want 250 and 750", cost.PluginsUs, cost.RestUs)
	}
}

func TestWritesAreInterleavedByWeight(t *testing.T) {
	var order []int
	var writes []*write
	for i, weight := range []int{2, 2, 1} {
		writes = append(writes, &write{weight: weight, send: func(context.Context) error { order = append(order, i); return nil }})
	}
	send := interleave(writes)
	for range 10 {
		if err := send(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	if want := []int{0, 1, 0, 1, 2, 0, 1, 0, 1, 2}; !slices.Equal(order, want) {
		t.Errorf("got %v, want %v", order, want)
	}
}

func TestFailedRequestEndsTheMeasurement(t *testing.T) {
	senders := []sender{func(context.Context) error { return nil }, func(context.Context) error { return errRefused }}
	_, err := sendDuring(t.Context(), senders, func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() })
	if !errors.Is(err, errRefused) {
		t.Errorf("got %v, want %v", err, errRefused)
	}
}
