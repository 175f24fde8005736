package main

import (
	"fmt"
	"strings"

	"github.com/celgate/celgate/go/testing/measurement"
)

// overheadReport is the content of server-overhead.json.
type overheadReport struct {
	measurement.Origin
	Pods int `json:"pods"`
	// Mutations are the names of the mutating policies.
	Mutations []string         `json:"mutations"`
	Results   []overheadResult `json:"results"`
}

// overheadResult has the CPU time that a set of policies adds to a request, as a fraction of the time without policies.
type overheadResult struct {
	Library      string             `json:"library"`
	Validating   int                `json:"validating"`
	Mutating     int                `json:"mutating"`
	BaselineMs   measurement.Figure `json:"baseline_cpu_ms"`
	UpstreamAdds measurement.Figure `json:"upstream_adds"`
	CelgateAdds  measurement.Figure `json:"celgate_adds"`
}

func (r *overheadResult) policies() string {
	if r.Mutating == 0 {
		return fmt.Sprintf("%s: %d validating, all satisfied", r.Library, r.Validating)
	}
	return fmt.Sprintf("%s: the same and %d mutating", r.Library, r.Mutating)
}

func (r *overheadReport) table() string {
	percent := func(f measurement.Figure) string {
		return fmt.Sprintf("%.1f %% (%.1f to %.1f)", 100*f.Median, 100*f.Min, 100*f.Max)
	}
	var b strings.Builder
	b.WriteString("| policies | without policies | upstream adds | celgate adds |\n| --- | ---: | ---: | ---: |\n")
	for _, one := range r.Results {
		fmt.Fprintf(&b, "| %s | %.2f ms | %s | %s |\n", one.policies(), one.BaselineMs.Median, percent(one.UpstreamAdds), percent(one.CelgateAdds))
	}
	return b.String()
}

func (r *overheadReport) markdown() string {
	return fmt.Sprintf("# What policies cost a whole server\n\nMeasured by `make bench-server` at commit %s on %s, %s. Upstream is k8s.io/apiserver %s.\n\n"+
		"One client creates %d different Pods as dry runs in three servers, in turns: one without policies, and one with each engine. "+
		"The server without policies gets the Pods with the changes that the mutating policies make. Both engines returned the same Pods. "+
		"Figures are the CPU time of the server's process per request: the median of the rounds, and their range.\n\n%s\n"+
		"The validating policies are those of each library that no Pod violates, before or after the mutations. "+
		"The mutating policies are %s.\n",
		r.Commit, r.Date, r.Machine, r.Versions["k8s.io/client-go"], r.Pods, r.table(), strings.Join(r.Mutations, ", "))
}
