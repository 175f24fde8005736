package main

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/celgate/celgate/go/benchmarks/realistic"
	"github.com/celgate/celgate/go/testing/measurement"
)

// overheadRun measures how much CPU time policies add to the creation of a Pod.
type overheadRun struct {
	options *options
	// baseline never has policies.
	baseline, upstream, celgate *workloadServer
	creations                   []realistic.Request
}

// runOverhead measures the satisfied policies of each library, alone and with mutating policies.
func runOverhead(ctx context.Context, o *options) error {
	only, err := regexp.Compile(o.filter)
	if err != nil {
		return err
	}
	libraries, err := realistic.Rollouts()
	if err != nil {
		return err
	}
	libraries = slices.DeleteFunc(libraries, func(w *realistic.Workload) bool { return !only.MatchString(w.String()) })
	if len(libraries) == 0 {
		return fmt.Errorf("-filter=%s matches no library of validating policies: their names are LIBRARY/rollout", o.filter)
	}
	mutations, err := selectMutations(o.mutations)
	if err != nil {
		return err
	}
	var servers [3]*workloadServer
	for i, engine := range []string{"upstream", "upstream", "celgate"} {
		if servers[i], err = startWorkloadServer(ctx, o, engine, i); err != nil {
			return err
		}
		defer contender{server: servers[i].server}.stop()
	}
	pods := realistic.PodCreations()
	for _, s := range servers {
		if err := s.storeAll(ctx, slices.Concat(pods.Setup, mutations.Setup)); err != nil {
			return err
		}
	}
	run := &overheadRun{options: o, baseline: servers[0], upstream: servers[1], celgate: servers[2], creations: pods.Requests}
	r := &overheadReport{Origin: measurement.NewOrigin(), Pods: len(run.creations)}
	for _, policy := range mutations.Policies {
		r.Mutations = append(r.Mutations, policy.GetName())
	}
	for _, library := range libraries {
		results, err := run.measureLibrary(ctx, library, mutations)
		if err != nil {
			return fmt.Errorf("%s: %w", library.Source, err)
		}
		r.Results = append(r.Results, results...)
	}
	fmt.Print("\n", r.table())
	if o.out == "" {
		return nil
	}
	return measurement.Write(o.out, "server-overhead", r, r.markdown())
}

// measureLibrary measures the library's satisfied policies, and then the same with the mutations.
func (r *overheadRun) measureLibrary(ctx context.Context, library, mutations *realistic.Workload) ([]overheadResult, error) {
	satisfied, err := r.satisfiedPolicies(ctx, library, mutations)
	if err != nil {
		return nil, err
	}
	var results []overheadResult
	var installed []*installation
	result := overheadResult{Library: library.Source, Validating: len(satisfied.Policies)}
	for _, w := range []*realistic.Workload{satisfied, mutations} {
		in, err := install(ctx, w, r.upstream, r.celgate)
		if err != nil {
			return nil, err
		}
		installed = append(installed, in)
		if w.Mutating {
			result.Mutating = len(w.Policies)
		}
		fmt.Println("measuring", result.policies())
		if err := r.measure(ctx, &result); err != nil {
			return nil, err
		}
		results = append(results, result)
	}
	return results, errors.Join(installed[0].uninstall(ctx), installed[1].uninstall(ctx))
}

// satisfiedPolicies returns the policies of a library that no Pod violates, before or after the mutations.
func (r *overheadRun) satisfiedPolicies(ctx context.Context, library, mutations *realistic.Workload) (*realistic.Workload, error) {
	withoutUpdates := *library
	withoutUpdates.Requests = r.creations
	var installed []*installation
	for _, w := range []*realistic.Workload{&withoutUpdates, mutations} {
		in, err := install(ctx, w, r.upstream, r.celgate)
		if err != nil {
			return nil, err
		}
		installed = append(installed, in)
		if _, err := awaitSameAnswers(ctx, [2]*workloadServer{r.upstream, r.celgate}, r.creations); err != nil {
			return nil, err
		}
	}
	if _, err := r.upstream.totals(ctx, false); err != nil {
		return nil, err
	}
	return withoutUpdates.Admitted(r.upstream.wasViolated), errors.Join(installed[0].uninstall(ctx), installed[1].uninstall(ctx))
}

// measure checks that both engines admit the Pods alike, and measures them in turns with the baseline.
func (r *overheadRun) measure(ctx context.Context, result *overheadResult) error {
	denied, err := awaitSameAnswers(ctx, [2]*workloadServer{r.upstream, r.celgate}, r.creations)
	if err != nil {
		return err
	}
	if denied > 0 {
		return fmt.Errorf("the policies deny %d Pods, but must admit all", denied)
	}
	mutated, err := r.mutatedCreations(ctx)
	if err != nil {
		return err
	}
	contenders := []contender{
		r.baseline.contender("without policies", mutated), r.upstream.contender("upstream", r.creations), r.celgate.contender("celgate", r.creations),
	}
	for _, c := range contenders {
		if _, err := c.takeTurn(ctx, warmUp); err != nil {
			return err
		}
	}
	var baseline, upstream, celgate []float64
	for range r.options.rounds {
		rounds, err := measureRound(ctx, contenders, r.options.roundTime)
		if err != nil {
			return err
		}
		baseline = append(baseline, rounds[0].cpuMs())
		upstream = append(upstream, rounds[1].cpuMs()/rounds[0].cpuMs()-1)
		celgate = append(celgate, rounds[2].cpuMs()/rounds[0].cpuMs()-1)
	}
	result.BaselineMs = measurement.FigureOf(baseline)
	result.UpstreamAdds = measurement.FigureOf(upstream)
	result.CelgateAdds = measurement.FigureOf(celgate)
	return errors.Join(contenders[0].resume(), contenders[1].resume(), contenders[2].resume())
}

// contender returns the server with a load of these requests. It always sends all of them, as their costs differ.
func (s *workloadServer) contender(name string, requests []realistic.Request) contender {
	send := func(ctx context.Context, duration time.Duration) (latencies []time.Duration, err error) {
		for deadline := time.Now().Add(duration); time.Now().Before(deadline); {
			for _, request := range requests {
				began := time.Now()
				if _, err := s.send(ctx, request); err != nil {
					return nil, err
				}
				latencies = append(latencies, time.Since(began))
			}
		}
		return latencies, nil
	}
	return contender{name: name, server: s.server, send: send}
}
