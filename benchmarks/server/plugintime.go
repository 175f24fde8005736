package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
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
	if result.Denied, err = awaitSameAnswers(ctx, servers, w.Requests); err != nil {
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

// awaitSameAnswers returns how many requests both servers deny. Answers can differ until each has loaded params and schemas.
func awaitSameAnswers(ctx context.Context, servers [2]*workloadServer, requests []realistic.Request) (denied int, err error) {
	err = retry(ctx, func() error {
		denied = 0
		for _, request := range requests {
			theirs, theirErr := servers[0].send(ctx, request)
			ours, ourErr := servers[1].send(ctx, request)
			if err := errors.Join(theirErr, ourErr); err != nil {
				return err
			}
			if theirs, ours := normalize(theirs), normalize(ours); theirs != ours {
				return fmt.Errorf("the answers for %s differ:\n%s", request.Object.GetName(), firstDifference(theirs, ours))
			}
			if theirs, ours := servers[0].warnings, servers[1].warnings; !sameWarnings(theirs, ours) {
				return fmt.Errorf("the warnings for %s differ:\nupstream: %q\ncelgate:  %q", request.Object.GetName(), theirs, ours)
			}
			if isDenial(ours) {
				denied++
			}
		}
		return nil
	})
	return denied, err
}

// firstDifference shows both answers around the first byte that differs.
func firstDifference(theirs, ours string) string {
	const context = 200
	same := 0
	for same < min(len(theirs), len(ours)) && theirs[same] == ours[same] {
		same++
	}
	around := func(text string) string { return text[max(same-context, 0):min(same+context, len(text))] }
	return fmt.Sprintf("upstream: %s\ncelgate:  %s", around(theirs), around(ours))
}

func isDenial(answer []byte) bool { return bytes.Contains(answer, []byte(`"status":"Failure"`)) }

// sameWarnings compares warnings in any order. Beyond 4,096 characters a server truncates and drops some, depending on that order.
func sameWarnings(a, b []string) bool {
	const surelyComplete = 4096 - 256
	if len(strings.Join(a, "")) > surelyComplete && len(strings.Join(b, "")) > surelyComplete {
		return true
	}
	return slices.Equal(slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b)))
}

// generated matches what a server generates: UIDs, times, resource versions, and the name of the service account's volume.
var generated = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|\d{4}-\d\d-\d\dT[\d:]+Z|"resourceVersion":"\d+"|kube-api-access-\w+`)

// normalize returns an answer without its generated parts. Upstream lists the errors of a patch in random order.
func normalize(answer []byte) string {
	text := generated.ReplaceAllString(string(answer), "…")
	if !isDenial(answer) {
		return text
	}
	words := strings.FieldsFunc(strings.ReplaceAll(text, `\n`, " "), func(r rune) bool { return strings.ContainsRune(` ,"`, r) })
	slices.Sort(words)
	return strings.Join(words, " ")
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
