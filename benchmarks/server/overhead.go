package main

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/pprof/profile"

	"github.com/celgate/celgate/go/benchmarks/realistic"
	"github.com/celgate/celgate/go/testing/measurement"
)

const (
	// defaultScenarios are the rows of the committed result.
	defaultScenarios = "^(gatekeeper/../(pods|leases)|kyverno/.*|gatekeeper/10/mix|none/mix)$"
	// comparedRequests is how many requests of a scenario are compared between the engines. The first ones have each Pod.
	comparedRequests = 36
	// scenarioWarmUp lets the caches fill and the heap reach its size.
	scenarioWarmUp = 1500 * time.Millisecond
)

// overheadRun measures how much CPU time policies add to the other work of a server.
type overheadRun struct {
	options *options
	// servers has one for each engine.
	servers []*workloadServer
	seconds int
}

func runOverhead(ctx context.Context, o *options) error {
	only, filterErr := regexp.Compile(cmp.Or(o.filter, defaultScenarios))
	mutations, mutationsErr := regexp.Compile(o.mutations)
	if err := errors.Join(filterErr, mutationsErr); err != nil {
		return err
	}
	all, err := realistic.Scenarios(mutations)
	if err != nil {
		return err
	}
	var names []string
	for _, scenario := range all {
		names = append(names, scenario.Name)
	}
	if !slices.ContainsFunc(names, only.MatchString) {
		return fmt.Errorf("-filter=%s matches none of %s", o.filter, strings.Join(names, ", "))
	}
	duration := cmp.Or(o.time, time.Duration(o.rounds)*o.roundTime)
	run := &overheadRun{options: o, seconds: max(int(duration.Seconds()), 1)}
	for i, engine := range o.engines {
		s, err := startWorkloadServer(ctx, o, engine, i)
		if err != nil {
			return err
		}
		defer s.server.Stop()
		run.servers = append(run.servers, s)
	}
	r := &overheadReport{Origin: measurement.NewOrigin(), Engines: o.engines, Clients: o.clients, Seconds: run.seconds}
	for _, scenario := range mixesLast(all) {
		if !only.MatchString(scenario.Name) {
			continue
		}
		result, err := run.measureScenario(ctx, scenario)
		if err != nil {
			return fmt.Errorf("%s: %w", scenario.Name, err)
		}
		r.Results = append(r.Results, result)
	}
	fmt.Print("\n", r.summary(), "\n", r.details())
	if o.out == "" {
		return nil
	}
	return measurement.Write(o.out, "server-overhead", r, r.markdown())
}

// mixesLast moves the mixes of writes to the end, as their objects stay in the servers.
func mixesLast(all []*realistic.Scenario) []*realistic.Scenario {
	var first, last []*realistic.Scenario
	for _, scenario := range all {
		if scenario.Traffic == realistic.WriteMix {
			last = append(last, scenario)
		} else {
			first = append(first, scenario)
		}
	}
	return append(first, last...)
}

// measureScenario installs a scenario's policies, checks that all engines admit its requests alike, and measures each engine.
func (r *overheadRun) measureScenario(ctx context.Context, scenario *realistic.Scenario) (result overheadResult, err error) {
	result = overheadResult{Name: scenario.Name, Policies: scenario.Policies, Traffic: scenario.Traffic}
	if scenario.Missing != nil {
		result.Missing = scenario.Missing.Error()
		return result, nil
	}
	fmt.Println("measuring", scenario.Name)
	validating := scenario.Validating
	if scenario.IsLibrary {
		if validating, err = r.satisfiedPolicies(ctx, scenario); err != nil {
			return result, err
		}
	}
	result.Validating = namesOf(validating.Policies)
	if scenario.Mutating != nil {
		result.Mutating = namesOf(scenario.Mutating.Policies)
	}
	err = r.withPolicies(ctx, validating, scenario.Mutating, func() error {
		for _, s := range r.servers {
			cost, err := r.measureEngine(ctx, s, scenario)
			if err != nil {
				return fmt.Errorf("%s: %w", s.engine, err)
			}
			result.Engines = append(result.Engines, cost)
		}
		return nil
	})
	return result, err
}

func namesOf(objects []*realistic.Object) (names []string) {
	for _, object := range objects {
		names = append(names, object.GetName())
	}
	return names
}

// withPolicies calls do while the policies are in force and admit the compared requests. mutating may be nil.
func (r *overheadRun) withPolicies(ctx context.Context, validating, mutating *realistic.Workload, do func() error) error {
	workloads, form := []*realistic.Workload{validating}, normalize
	if mutating != nil {
		// Upstream applies the policies in random order, which shows in the lists that several of them extend.
		workloads, form = append(workloads, mutating), sortedWords
	}
	var installed []*installation
	for _, w := range workloads {
		in, err := install(ctx, w, r.servers...)
		if err != nil {
			return err
		}
		installed = append(installed, in)
	}
	requests := validating.Requests[:min(comparedRequests, len(validating.Requests))]
	// Policies deny all requests until a server has discovered the kinds of their params.
	if err := retry(ctx, func() error { return r.admits(ctx, requests) }); err != nil {
		return err
	}
	if _, err := awaitSameAnswers(ctx, r.servers, requests, form); err != nil {
		return err
	}
	if err := do(); err != nil {
		return err
	}
	for _, in := range installed {
		if err := in.uninstall(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (r *overheadRun) admits(ctx context.Context, requests []realistic.Request) error {
	for _, s := range r.servers {
		for _, request := range requests {
			answer, err := s.send(ctx, request)
			if err != nil {
				return err
			}
			if isDenial(answer) {
				return fmt.Errorf("%s: %w: %s", s.engine, errRefused, answer)
			}
		}
	}
	return nil
}

// satisfiedPolicies returns the policies of a library that no Pod has violated.
func (r *overheadRun) satisfiedPolicies(ctx context.Context, scenario *realistic.Scenario) (*realistic.Workload, error) {
	library, s := scenario.Validating, r.servers[0]
	err := r.withPolicies(ctx, library, scenario.Mutating, func() error {
		_, err := s.totals(ctx, false)
		return err
	})
	satisfied := library.Admitted(s.wasViolated)
	for _, policy := range library.Policies {
		if s.wasViolated(policy.GetName()) {
			fmt.Fprintf(os.Stderr, "%s: %s is not measured, as a Pod violates it\n", scenario.Name, policy.GetName())
		}
	}
	if err == nil && len(satisfied.Policies) == 0 {
		err = errors.New("the Pods violate all validating policies, so none is left to measure")
	}
	return satisfied, err
}

// measureEngine profiles a server under a scenario's traffic.
func (r *overheadRun) measureEngine(ctx context.Context, s *workloadServer, scenario *realistic.Scenario) (cost engineCost, err error) {
	senders := make([]sender, r.options.clients)
	for i := range senders {
		if senders[i], err = s.newSender(ctx, scenario, i, len(senders)); err != nil {
			return cost, err
		}
	}
	if _, err := sendDuring(ctx, senders, func(context.Context) error { time.Sleep(scenarioWarmUp); return nil }); err != nil {
		return cost, err
	}
	allocatedBefore, allocatedErr := s.allocations(ctx)
	cpuBefore, cpuErr := cpuTime(s.server.PID())
	if err := errors.Join(allocatedErr, cpuErr); err != nil {
		return cost, err
	}
	var cpu *profile.Profile
	latencies, err := sendDuring(ctx, senders, func(ctx context.Context) (err error) {
		cpu, err = s.profile(ctx, "profile", "seconds", strconv.Itoa(r.seconds))
		return err
	})
	if err != nil {
		return cost, err
	}
	cpuAfter, cpuErr := cpuTime(s.server.PID())
	allocatedAfter, allocatedErr := s.allocations(ctx)
	if err := errors.Join(allocatedErr, cpuErr); err != nil {
		return cost, err
	}
	cost = newEngineCost(s.engine, cpuAfter-cpuBefore, countSamples(cpu), allocatedAfter.pluginShareSince(allocatedBefore), latencies)
	return cost, r.keep(cpu, scenario.Name+"/"+s.engine)
}

// keep writes a profile into the directory of -profiles, if there is one.
func (r *overheadRun) keep(cpu *profile.Profile, name string) error {
	if r.options.profiles == "" {
		return nil
	}
	var content bytes.Buffer
	if err := errors.Join(cpu.Write(&content), os.MkdirAll(r.options.profiles, 0o755)); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(r.options.profiles, strings.ReplaceAll(name, "/", "-")+".pprof"), content.Bytes(), 0o644)
}
