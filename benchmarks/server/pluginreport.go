package main

import (
	"fmt"
	"strings"

	"github.com/celgate/celgate/go/testing/measurement"
)

// pluginReport is the content of server-realistic.json.
type pluginReport struct {
	measurement.Origin
	Results []pluginResult `json:"results"`
}

// pluginResult has the time in the admission plugin per request, for one workload.
type pluginResult struct {
	Source     string             `json:"source"`
	Name       string             `json:"name"`
	Mutating   bool               `json:"mutating"`
	Policies   int                `json:"policies"`
	UpstreamNs measurement.Figure `json:"upstream_ns"`
	CelgateNs  measurement.Figure `json:"celgate_ns"`
	// Denied counts the workload's distinct requests that are denied. Fallbacks counts all that were measured.
	Denied    int `json:"denied"`
	Fallbacks int `json:"fallbacks"`
}

func (r *pluginResult) ratio() float64 { return r.UpstreamNs.Median / r.CelgateNs.Median }

const pluginTableHeader = "| workload | policies | upstream | celgate | ratio | denied objects | fallbacks |\n| --- | ---: | ---: | ---: | ---: | ---: | ---: |\n"

func (r *pluginResult) row() string {
	return fmt.Sprintf("| %s/%s | %d | %s | %s | %.1f | %d | %d |\n", r.Source, r.Name, r.Policies,
		measurement.FormatTime(r.UpstreamNs.Median), measurement.FormatTime(r.CelgateNs.Median), r.ratio(), r.Denied, r.Fallbacks)
}

// summary returns a table of the mutating policies by source.
func (r *pluginReport) summary() string {
	var b strings.Builder
	b.WriteString("| mutating policies | number | upstream, mean | celgate, mean | ratio of the sums | median ratio | policies that fall back |\n" +
		"| --- | ---: | ---: | ---: | ---: | ---: | ---: |\n")
	for _, source := range []string{"own", "corpus"} {
		var ratios []float64
		var upstream, celgate float64
		fallbacks := 0
		for _, one := range r.Results {
			if one.Mutating && one.Source == source {
				ratios = append(ratios, one.ratio())
				upstream, celgate, fallbacks = upstream+one.UpstreamNs.Median, celgate+one.CelgateNs.Median, fallbacks+min(one.Fallbacks, 1)
			}
		}
		if n := float64(len(ratios)); n > 0 {
			fmt.Fprintf(&b, "| %s | %.0f | %s | %s | %.1f | %.1f | %d |\n", source, n, measurement.FormatTime(upstream/n), measurement.FormatTime(celgate/n),
				upstream/celgate, measurement.FigureOf(ratios).Median, fallbacks)
		}
	}
	return b.String()
}

func (r *pluginReport) markdown() string {
	var b strings.Builder
	fmt.Fprintf(&b, "# Realistic policies in a whole server\n\nMeasured by `make bench-server` at commit %s on %s, %s. Upstream is k8s.io/apiserver %s.\n\n"+
		"One client sends dry runs to a server with each engine, in turns. Both gave the same objects, denials and untruncated warnings. "+
		"Times are what a request spends in the plugin, both passes of mutations included, from the server's metric "+
		"`apiserver_admission_controller_admission_duration_seconds`. They are the median of the rounds.\n\n%s\n",
		r.Commit, r.Date, r.Machine, r.Versions["k8s.io/client-go"], r.summary())
	b.WriteString(pluginTableHeader)
	for _, one := range r.Results {
		b.WriteString(one.row())
	}
	return b.String()
}
