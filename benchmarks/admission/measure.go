package main

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apiserver/pkg/admission"

	"github.com/celgate/celgate/go/benchmarks/workloads"
	"github.com/celgate/celgate/go/testing/measurement"
)

// result is the result of one engine for one workload.
type result struct {
	Workload    string             `json:"workload"`
	Engine      string             `json:"engine"`
	NsPerOp     measurement.Figure `json:"ns_per_op"`
	WallNsPerOp measurement.Figure `json:"wall_ns_per_op"`
	AllocsPerOp measurement.Figure `json:"allocs_per_op"`
	BytesPerOp  measurement.Figure `json:"bytes_per_op"`
	// Ratio is the CPU time of upstream, divided by that of this engine.
	Ratio   measurement.Figure `json:"ratio"`
	StartMs float64            `json:"start_ms"`
}

// pace is the number of rounds for each workload, and their approximate duration.
type pace struct {
	rounds    int
	roundTime time.Duration
}

// session is a workload with the running plugins that are measured on it.
type session struct {
	*workloads.Workload
	requests []admission.Attributes
	plugins  []*workloads.Running
	// decisions are the decisions about the requests. They are the same for all plugins.
	decisions []string
}

// newSession starts the plugins for a workload, and checks that they decide all requests in the same way. It returns
// nil if the workload needs the corpus, and there is none.
func newSession(w *workloads.Workload, engines []string) (*session, error) {
	s := &session{Workload: w}
	var err error
	if s.requests, err = w.Requests(); err != nil {
		return nil, err
	}
	for _, engine := range engines {
		cluster, err := w.Cluster()
		if err != nil || cluster == nil {
			return nil, err
		}
		p, err := start(engine, cluster)
		if err != nil {
			s.close()
			return nil, err
		}
		s.plugins = append(s.plugins, p)
		decisions := w.Decisions(p, s.requests)
		if s.decisions == nil {
			s.decisions = decisions
		}
		if err := s.checkDecisions(engine, decisions); err != nil {
			s.close()
			return nil, err
		}
	}
	return s, nil
}

// checkDecisions returns an error if an engine's decisions differ from those of the session.
func (s *session) checkDecisions(engine string, decisions []string) error {
	if len(decisions) != len(s.decisions) {
		return fmt.Errorf("%s decided %d requests, want %d", engine, len(decisions), len(s.decisions))
	}
	for i, decision := range decisions {
		if decision != s.decisions[i] {
			return fmt.Errorf("different decisions about request %d: %s has %q, %s has %q", i, s.plugins[0].Engine, s.decisions[i], engine, decision)
		}
	}
	return nil
}

func (s *session) close() {
	for _, p := range s.plugins {
		p.Close()
	}
}

// measured has the samples of one engine.
type measured struct {
	engine  string
	startMs float64
	samples []workloads.Sample
}

// measure measures all engines in this process in interleaved rounds.
func measure(w *workloads.Workload, p pace) ([]result, error) {
	s, err := newSession(w, enginesOf(w))
	if err != nil || s == nil {
		return nil, err
	}
	defer s.close()
	var all []measured
	var counts []int
	for _, plugin := range s.plugins {
		all = append(all, measured{engine: plugin.Engine, startMs: plugin.Started.Seconds() * 1e3})
		counts = append(counts, w.Calibrate(plugin, s.requests, p.roundTime))
	}
	for round := range w.Rounds(p.rounds) {
		// Another engine comes first in each round, since an engine can leave garbage that the next one must collect.
		for k := range s.plugins {
			i := (k + round) % len(s.plugins)
			all[i].samples = append(all[i].samples, w.Round(s.plugins[i], s.requests, counts[i]))
		}
	}
	if err := s.checkAllocations(all); err != nil {
		return nil, err
	}
	if err := s.checkOriginals(); err != nil {
		return nil, err
	}
	return summarise(w, all), nil
}

// checkAllocations returns an error if celgate allocates memory for allowed requests. Only the conversion of objects to
// the version that policies match may allocate. Workloads with webhooks or denials are not checked.
func (s *session) checkAllocations(all []measured) error {
	allowed := !slices.ContainsFunc(s.decisions, func(decision string) bool { return decision != "" })
	if !allowed || strings.HasPrefix(s.Name, "webhooks") {
		return nil
	}
	conversion := testing.AllocsPerRun(10, func() {
		for _, request := range s.requests {
			if _, err := admission.NewVersionedAttributes(request, request.GetKind(), s.Objects); err != nil {
				panic(err)
			}
		}
	})/float64(len(s.requests)) - 1 // for the VersionedAttributes
	for _, m := range all {
		least := math.Inf(1)
		for _, sample := range m.samples {
			least = min(least, sample.Allocs)
		}
		// The tolerance is for other goroutines, which allocate sometimes.
		if m.engine == "celgate" && least > conversion+0.5 {
			return fmt.Errorf("celgate makes %.1f allocations for an allowed request, but the conversion of its object needs only %.0f", least, conversion)
		}
	}
	return nil
}

// enginesOf returns the engines that are measured on a workload in this process.
func enginesOf(w *workloads.Workload) []string {
	if slices.Contains(verified, w.Name) {
		return append(slices.Clone(engines), verify)
	}
	return engines
}

func summarise(w *workloads.Workload, all []measured) []result {
	column := func(samples []workloads.Sample, of func(workloads.Sample) float64) measurement.Figure {
		var values []float64
		for _, one := range samples {
			values = append(values, of(one))
		}
		return measurement.FigureOf(values)
	}
	var results []result
	for _, m := range all {
		var ratios []float64
		for round, one := range m.samples {
			ratios = append(ratios, all[0].samples[round].CPUNs/one.CPUNs)
		}
		results = append(results, result{
			Workload: w.Name, Engine: m.engine,
			NsPerOp:     column(m.samples, func(s workloads.Sample) float64 { return s.CPUNs }),
			WallNsPerOp: column(m.samples, func(s workloads.Sample) float64 { return s.WallNs }),
			AllocsPerOp: column(m.samples, func(s workloads.Sample) float64 { return s.Allocs }),
			BytesPerOp:  column(m.samples, func(s workloads.Sample) float64 { return s.Bytes }),
			Ratio:       measurement.FigureOf(ratios), StartMs: m.startMs,
		})
	}
	return results
}
