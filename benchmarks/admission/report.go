package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/testing/measurement"
)

// report is the content of admission.json.
type report struct {
	measurement.Origin
	// Filter selects the workloads of a partial run.
	Filter  string   `json:"filter,omitempty"`
	Results []result `json:"results"`
	// Verified has the results of verify mode. Compared is the share of its requests that both engines decided.
	Verified []result `json:"verified,omitempty"`
	Compared float64  `json:"compared,omitempty"`
	// Cores has the throughput with several threads.
	Cores  []throughput `json:"cores,omitempty"`
	Memory []memory     `json:"memory"`
}

// add adds the results for a workload.
func (r *report) add(results []result) {
	for _, one := range results {
		if one.Engine == verify {
			r.Verified = append(r.Verified, one)
		} else {
			r.Results = append(r.Results, one)
		}
	}
}

// write writes admission.json and admission.md into dir.
func (r *report) write(dir string) error {
	if err := measurement.Write(dir, "admission", r, r.markdown()); err != nil {
		return err
	}
	return plotScaling(r, dir)
}

// redrawReport writes admission.md and the plot again from the admission.json in dir.
func redrawReport(dir string) error {
	r := &report{}
	if err := measurement.Read(dir, "admission", r); err != nil {
		return err
	}
	return r.write(dir)
}

func (r *report) markdown() string {
	var b strings.Builder
	command := "make bench"
	if r.Filter != "" {
		command = fmt.Sprintf("bin/bench -filter '%s'", r.Filter)
	}
	fmt.Fprintf(&b, "# The admission plugins of upstream and celgate\n\nMeasured by `%s` at commit %s on %s, %s.\n", command, r.Commit, r.Date, r.Machine)
	fmt.Fprintf(&b, "Upstream is k8s.io/apiserver %s with cel-go %s. Both engines ran in one process, and all their decisions were the same. "+
		"Times are the CPU time of the process per request, as the median of interleaved rounds.\n",
		r.Versions["k8s.io/apiserver"], r.Versions["github.com/google/cel-go"])
	if slices.ContainsFunc(r.Results, func(one result) bool { return strings.HasPrefix(one.Workload, "mutating") }) {
		b.WriteString("In the workloads that begin with `mutating`, plugins change objects, and the changed objects were the same. " +
			"Each request starts with the original object. The cost of restoring it is measured alone, and subtracted.\n")
	}
	b.WriteString("\n| workload | upstream | celgate | upstream / celgate (range) | allocations, upstream | celgate |\n" +
		"| --- | ---: | ---: | ---: | ---: | ---: |\n")
	for i := 0; i+1 < len(r.Results); i += 2 {
		upstream, celgate := r.Results[i], r.Results[i+1]
		fmt.Fprintf(&b, "| %s | %s | %s | %.1f (%.1f to %.1f) | %.0f | %.1f |\n",
			upstream.Workload, measurement.FormatTime(upstream.NsPerOp.Median), measurement.FormatTime(celgate.NsPerOp.Median),
			celgate.Ratio.Median, celgate.Ratio.Min, celgate.Ratio.Max, upstream.AllocsPerOp.Median, celgate.AllocsPerOp.Median)
	}
	if len(r.Verified) > 0 {
		fmt.Fprintf(&b, "\nWith `--admission-engine=verify`, upstream's engine decides each request, and celgate's decides it again afterwards. "+
			"The table has the CPU time of both, and how long\n"+
			"the client waits. Requests came one after the other. %.0f %% of them were compared. "+
			"The others were skipped, as too many comparisons were running.\n\n%s",
			100*r.Compared, r.verifiedTable())
	}
	if len(r.Cores) > 0 {
		fmt.Fprintf(&b, "\nThis is the throughput when several threads send requests at the same time. "+
			"Each thread has its own core. The time includes garbage collection.\n\n%s",
			r.coresTable())
	}
	if len(r.Memory) > 0 {
		b.WriteString("\n| engine | resident memory for a small policy with its binding | of which on Go's heap | CPU time to load all policies |\n" +
			"| --- | ---: | ---: | ---: |\n")
		for _, m := range r.Memory {
			fmt.Fprintf(&b, "| %s | %.1f KiB (average of %d) | %.1f KiB | %.0f ms |\n",
				m.Engine, m.BytesPerPolicy/1024, m.Policies, m.GoHeapBytesPerPolicy/1024, m.TakeUpMs)
		}
	}
	return b.String()
}
