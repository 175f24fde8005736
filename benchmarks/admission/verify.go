package main

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"k8s.io/component-base/metrics/legacyregistry"

	"github.com/celgate/celgate/go/benchmarks/workloads"
	"github.com/celgate/celgate/go/testing/measurement"
)

// verify is the engine of `--admission-engine=verify`. Upstream's plugin decides a request, and celgate's decides it
// again afterwards.
const verify = "verify"

// verified are the workloads that are also measured in verify mode.
var verified = []string{"matching/1/versioned", "matching/10/versioned", "matching/100/versioned", "not-matching/100", "denied/100", "pod-security-standards"}

// waitForBothEngines waits until both engines of verify mode enforce the policies. celgate's may need a moment longer
// than upstream's.
func waitForBothEngines(r *workloads.Running) error {
	before, err := comparisons()
	if err != nil {
		return err
	}
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		_ = workloads.SendProbe(r)
		r.Wait()
		now, err := comparisons()
		if err != nil {
			return err
		}
		if now["same"] > before["same"] {
			return nil
		}
	}
	return errors.New("verify: celgate's engine does not enforce the policies")
}

// comparisons returns the number of requests in verify mode so far, by result of the comparison.
func comparisons() (map[string]float64, error) {
	families, err := legacyregistry.DefaultGatherer.Gather()
	if err != nil {
		return nil, err
	}
	counts := map[string]float64{}
	for _, family := range families {
		if family.GetName() != "celgate_verify_requests_total" {
			continue
		}
		for _, metric := range family.GetMetric() {
			counts[metric.GetLabel()[0].GetValue()] = metric.GetCounter().GetValue()
		}
	}
	return counts, nil
}

// comparedShare returns the share of requests that both engines decided. It returns an error if they ever decided
// differently.
func comparedShare() (float64, error) {
	counts, err := comparisons()
	if err != nil {
		return 0, err
	}
	if counts["different"]+counts["failed"] > 0 {
		return 0, fmt.Errorf("verify: the engines decided differently: %v", counts)
	}
	compared := counts["same"] + counts["unmatched"]
	return compared / (compared + counts["skipped"]), nil
}

// verifiedTable returns a table that compares the cost of verify mode with that of each engine alone.
func (r *report) verifiedTable() string {
	alone := map[[2]string]result{}
	for _, one := range r.Results {
		alone[[2]string{one.Workload, one.Engine}] = one
	}
	var b strings.Builder
	b.WriteString("| workload | upstream alone | celgate alone | verify | verify / upstream alone | " +
		"the client waits, upstream alone | the client waits, verify |\n| --- | ---: | ---: | ---: | ---: | ---: | ---: |\n")
	for _, one := range r.Verified {
		upstream, celgate := alone[[2]string{one.Workload, "upstream"}], alone[[2]string{one.Workload, "celgate"}]
		fmt.Fprintf(&b, "| %s | %s | %s | %s | %.2f | %s | %s |\n", one.Workload, measurement.FormatTime(upstream.NsPerOp.Median),
			measurement.FormatTime(celgate.NsPerOp.Median), measurement.FormatTime(one.NsPerOp.Median),
			one.NsPerOp.Median/upstream.NsPerOp.Median, measurement.FormatTime(upstream.WallNsPerOp.Median), measurement.FormatTime(one.WallNsPerOp.Median))
	}
	return b.String()
}
