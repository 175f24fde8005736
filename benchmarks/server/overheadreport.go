package main

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/celgate/celgate/go/benchmarks/realistic"
	"github.com/celgate/celgate/go/testing/measurement"
)

// overheadReport is the content of server-overhead.json.
type overheadReport struct {
	measurement.Origin
	Engines []string `json:"engines"`
	Clients int      `json:"clients"`
	// Seconds is the length of each profile.
	Seconds int              `json:"seconds"`
	Results []overheadResult `json:"results"`
}

// overheadResult is the result of one scenario.
type overheadResult struct {
	Name     string            `json:"name"`
	Policies string            `json:"policies"`
	Traffic  realistic.Traffic `json:"traffic"`
	// Missing says why the scenario was not measured.
	Missing string       `json:"missing,omitempty"`
	Engines []engineCost `json:"engines,omitempty"`
	// Validating and Mutating are the names of the policies.
	Validating []string `json:"validating,omitempty"`
	Mutating   []string `json:"mutating,omitempty"`
}

// engineCost is what a request costs a server with one engine.
type engineCost struct {
	Engine   string     `json:"engine"`
	Requests int        `json:"requests"`
	Samples  cpuSamples `json:"samples"`
	// Allocated is the plugins' part of the allocated bytes.
	Allocated float64 `json:"allocated_by_plugins"`
	// PluginsUs and RestUs are CPU time per request. Each includes its part of garbage collection.
	PluginsUs float64 `json:"plugins_us"`
	RestUs    float64 `json:"rest_us"`
	P50Ms     float64 `json:"p50_ms"`
	P99Ms     float64 `json:"p99_ms"`
}

// newEngineCost divides the CPU time of a server's process as its samples are divided. It sorts the latencies.
func newEngineCost(engine string, cpu time.Duration, samples cpuSamples, allocated float64, latencies []time.Duration) engineCost {
	slices.Sort(latencies)
	requests := len(latencies)
	us, share := cpu.Seconds()*1e6/float64(requests), samples.pluginShare(allocated)
	return engineCost{
		Engine: engine, Requests: requests, Samples: samples, Allocated: allocated, PluginsUs: us * share, RestUs: us * (1 - share),
		P50Ms: milliseconds(latencies[requests/2]), P99Ms: milliseconds(latencies[requests*99/100]),
	}
}

// added returns the plugins' time as a percentage of the rest, with its standard error.
func (c *engineCost) added() string {
	percent, decimals := 100*c.PluginsUs/c.RestUs, 1
	if percent >= 100 {
		decimals = 0
	}
	return fmt.Sprintf("%.*f %% ± %.*f", decimals, percent, decimals, percent*c.Samples.relativeError())
}

func (r *overheadResult) policies() string {
	switch {
	case len(r.Validating) == 0:
		return r.Policies
	case len(r.Mutating) == 0:
		return fmt.Sprintf("%s: %d validating", r.Policies, len(r.Validating))
	default:
		return fmt.Sprintf("%s: %d validating, and %d mutating", r.Policies, len(r.Validating), len(r.Mutating))
	}
}

// summary returns a table with a row for each scenario.
func (r *overheadReport) summary() string {
	var b strings.Builder
	fmt.Fprintf(&b, "| policies | request | %s adds |\n| --- | --- |%s\n", strings.Join(r.Engines, " adds | "), strings.Repeat(" ---: |", len(r.Engines)))
	var missing string
	for _, one := range r.Results {
		fmt.Fprintf(&b, "| %s | %s |", one.policies(), one.Traffic)
		for _, cost := range one.Engines {
			fmt.Fprintf(&b, " %s |", cost.added())
		}
		if one.Missing != "" {
			b.WriteString(strings.Repeat(" not measured |", len(r.Engines)))
			missing += fmt.Sprintf("\n`%s` is not measured: %s.\n", one.Name, one.Missing)
		}
		b.WriteString("\n")
	}
	return b.String() + missing
}

// details returns a table with a row for each scenario and engine.
func (r *overheadReport) details() string {
	var b strings.Builder
	b.WriteString("| workload | engine | plugins | rest | p50 | p99 | requests | samples: plugins, collector, rest | allocated by plugins |\n" +
		"| --- | --- | ---: | ---: | ---: | ---: | ---: | ---: | ---: |\n")
	for _, one := range r.Results {
		for _, c := range one.Engines {
			fmt.Fprintf(&b, "| %s | %s | %.0f µs | %.0f µs | %.1f ms | %.1f ms | %d | %d, %d, %d | %.1f %% |\n", one.Name, c.Engine, c.PluginsUs, c.RestUs,
				c.P50Ms, c.P99Ms, c.Requests, c.Samples.Plugins, c.Samples.Collector, c.Samples.Rest, 100*c.Allocated)
		}
	}
	return b.String()
}

func (r *overheadReport) markdown() string {
	return fmt.Sprintf("# What policies cost a whole server\n\nMeasured by `make bench-overhead` at commit %s on %s, %s. Upstream is k8s.io/apiserver %s.\n\n"+
		"Each figure is the CPU time of the plugins as a percentage of the server's other CPU time, from a profile of %d seconds under %d concurrent clients. "+
		"Garbage collection is divided between the two by the bytes that they allocate. After ± is the standard error from sampling. "+
		"docs/server/performance.md has the method and the workloads.\n\n%s\n"+
		"CPU time per request, and the latency that the clients saw:\n\n%s",
		r.Commit, r.Date, r.Machine, r.Versions["k8s.io/client-go"], r.Seconds, r.Clients, r.summary(), r.details())
}
