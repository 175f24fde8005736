package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"time"

	"github.com/celgate/celgate/go/benchmarks/realistic"
	"github.com/celgate/celgate/go/testing/measurement"
)

// requestsPerRound is a multiple of the number of requests in most workloads.
const requestsPerRound = 72

// runRealistic measures the time in the admission plugin for each realistic workload, in one server with each engine.
func runRealistic(ctx context.Context, o *options) error {
	only, err := regexp.Compile(o.filter)
	if err != nil {
		return err
	}
	rollouts, rolloutsErr := realistic.Rollouts()
	mutations, mutationsErr := realistic.Mutations()
	if err := errors.Join(rolloutsErr, mutationsErr); err != nil {
		return err
	}
	queue := slices.DeleteFunc(slices.Concat(rollouts, mutations), func(w *realistic.Workload) bool { return !only.MatchString(w.String()) })
	if len(queue) == 0 {
		return fmt.Errorf("-filter=%s matches no workload: their names are LIBRARY/rollout, own/POLICY and corpus/POLICY", o.filter)
	}
	var servers [2]*workloadServer
	for i, engine := range []string{"upstream", "celgate"} {
		if servers[i], err = startWorkloadServer(ctx, o, engine, i); err != nil {
			return err
		}
		defer servers[i].server.Stop()
	}
	r := &pluginReport{Origin: measurement.NewOrigin()}
	fmt.Print("\n", pluginTableHeader)
	for ; len(queue) > 0; queue = queue[1:] {
		w := queue[0]
		result, err := measurePlugins(ctx, servers, w, o.rounds)
		if err != nil {
			return fmt.Errorf("%s: %w", w, err)
		}
		fmt.Print(result.row())
		r.Results = append(r.Results, result)
		if slices.Contains(rollouts, w) {
			queue = slices.Insert(queue, 1, w.Admitted(servers[0].wasViolated))
		}
	}
	fmt.Print("\n", r.summary())
	if o.out == "" {
		return nil
	}
	return measurement.Write(o.out, "server-realistic", r, r.markdown())
}

// measurePlugins installs a workload in both servers, checks that they give the same answers, and measures them in turns.
func measurePlugins(ctx context.Context, servers [2]*workloadServer, w *realistic.Workload, rounds int) (result pluginResult, err error) {
	installed, err := install(ctx, w, servers[:]...)
	if err != nil {
		return result, err
	}
	result = pluginResult{Source: w.Source, Name: w.Name, Mutating: w.Mutating, Policies: len(w.Policies)}
	if result.Denied, err = awaitSameAnswers(ctx, servers[:], w.Requests, normalize); err != nil {
		return result, err
	}
	var times [2][]float64
	var last [2]pluginTotals
	for round := range rounds + 1 { // the first one warms up
		for i, s := range servers {
			for n := range requestsPerRound {
				if _, err := s.send(ctx, w.Requests[n%len(w.Requests)]); err != nil {
					return result, err
				}
			}
			totals, err := s.totals(ctx, w.Mutating)
			if err != nil {
				return result, err
			}
			if round > 0 {
				times[i] = append(times[i], (totals.seconds-last[i].seconds)*1e9/requestsPerRound)
				result.Fallbacks += int(totals.fallbacks - last[i].fallbacks)
			}
			last[i] = totals
		}
	}
	result.UpstreamNs, result.CelgateNs = measurement.FigureOf(times[0]), measurement.FigureOf(times[1])
	return result, installed.uninstall(ctx)
}

// retry calls attempt until it succeeds, and returns its last error after a minute. It prints the error of a long wait.
func retry(ctx context.Context, attempt func() error) error {
	began := time.Now()
	for printed := false; ; time.Sleep(100 * time.Millisecond) {
		err := attempt()
		if err == nil || ctx.Err() != nil || time.Since(began) > time.Minute {
			return err
		}
		if !printed && time.Since(began) > 10*time.Second {
			fmt.Fprintln(os.Stderr, "retrying for up to a minute:", err)
			printed = true
		}
	}
}
