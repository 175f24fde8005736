package main

import (
	"fmt"
	"image/color"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"

	"github.com/celgate/celgate/go/testing/measurement"
)

// report is the content of server.json.
type report struct {
	measurement.Origin
	Clients int `json:"clients"`
	// Mutating is whether the policies are MutatingAdmissionPolicies.
	Mutating bool     `json:"mutating,omitempty"`
	Results  []result `json:"results"`
}

// result is the result of one server.
type result struct {
	Engine          string             `json:"engine"`
	Policies        int                `json:"policies"`
	Effect          effect             `json:"effect,omitempty"`
	Requests        int                `json:"requests"`
	PerSecond       measurement.Figure `json:"requests_per_second"`
	CPUMsPerRequest measurement.Figure `json:"cpu_ms_per_request"`
	// Ratio is the CPU time per request, divided by that of the same engine with the fewest policies.
	Ratio measurement.Figure `json:"ratio"`
	P50Ms float64            `json:"p50_ms"`
	P99Ms float64            `json:"p99_ms"`
}

func results(servers []*measuredServer) (all []result) {
	for _, c := range servers {
		r := result{Engine: c.engine, Policies: c.load.policies, Effect: c.load.effect, Ratio: measurement.Figure{Median: 1, Min: 1, Max: 1}}
		if len(c.ratios) > 0 {
			r.Ratio = measurement.FigureOf(c.ratios)
		}
		var perSecond, cpu []float64
		var latencies []time.Duration
		for _, one := range c.rounds {
			perSecond = append(perSecond, float64(len(one.latencies))/one.elapsed.Seconds())
			cpu = append(cpu, one.cpuMs())
			latencies = append(latencies, one.latencies...)
		}
		r.PerSecond, r.CPUMsPerRequest = measurement.FigureOf(perSecond), measurement.FigureOf(cpu)
		slices.Sort(latencies)
		r.Requests = len(latencies)
		r.P50Ms, r.P99Ms = milliseconds(latencies[r.Requests/2]), milliseconds(latencies[r.Requests*99/100])
		all = append(all, r)
	}
	return all
}

func milliseconds(d time.Duration) float64 { return d.Seconds() * 1e3 }

// fileName returns the name of the report's files without its extension.
func fileName(mutating bool) string {
	if mutating {
		return "server-mutating"
	}
	return "server"
}

// write writes the JSON file, the table and the plot into dir.
func (r *report) write(dir string) error {
	if err := measurement.Write(dir, fileName(r.Mutating), r, r.markdown()); err != nil {
		return err
	}
	return r.plot(dir)
}

// redrawReport writes the table and the plot again from the JSON file in dir.
func redrawReport(dir string, mutating bool) error {
	r := &report{}
	if err := measurement.Read(dir, fileName(mutating), r); err != nil {
		return err
	}
	return r.write(dir)
}

func (r *report) markdown() string {
	title, policies := "Whole servers", "The policies differ from each other, and all of them allow the Pods."
	if r.Mutating {
		title = "Whole servers with MutatingAdmissionPolicies"
		policies = "Each policy adds a label of its own to a Pod, unless a match condition excludes the Pod."
	}
	return fmt.Sprintf("# %s\n\nMeasured by `make bench-server` at commit %s on %s, %s.\n"+
		"%d clients create Pods with three containers as dry runs. %s\n\n"+
		"CPU time is that of the server's process per request, as the median of all rounds. "+
		"The ratio compares a server with the one that has the same engine and the fewest policies. "+
		"The two servers took turns in each round.\n\n%s\n![CPU time per request](%s.svg)\n",
		title, r.Commit, r.Date, r.Machine, r.Clients, policies, r.table(), fileName(r.Mutating))
}

func (r *report) table() string {
	var b strings.Builder
	b.WriteString("| engine | policies | CPU per request | ratio (range) | requests/s | p50 | p99 |\n| --- | ---: | ---: | ---: | ---: | ---: | ---: |\n")
	for _, one := range r.Results {
		policies := strconv.Itoa(one.Policies)
		if one.Policies > 0 && one.Effect != allows {
			policies += ", " + string(one.Effect)
		}
		fmt.Fprintf(&b, "| %s | %s | %.2f ms | %.2f (%.2f to %.2f) | %.0f | %.1f ms | %.1f ms |\n", one.Engine, policies, one.CPUMsPerRequest.Median,
			one.Ratio.Median, one.Ratio.Min, one.Ratio.Max, one.PerSecond.Median, one.P50Ms, one.P99Ms)
	}
	return b.String()
}

var colours = map[string]color.Color{
	"upstream": color.RGBA{R: 0x99, G: 0x99, B: 0x99, A: 0xff},
	"celgate":  color.RGBA{R: 0x1f, G: 0x77, B: 0xb4, A: 0xff},
	"verify":   color.RGBA{R: 0xff, G: 0x7f, B: 0x0e, A: 0xff},
}

// plot draws the CPU time per request against the number of policies.
func (r *report) plot(dir string) error {
	lines := plot.New()
	lines.Title.Text, lines.X.Label.Text, lines.Y.Label.Text = "One request to a whole server", "policies", "CPU time, ms"
	lines.Y.Min = 0
	points, engines := map[string]plotter.XYs{}, []string{}
	for _, one := range r.Results {
		if one.Effect == excluded { // it has the same number of policies as another server
			continue
		}
		if points[one.Engine] == nil {
			engines = append(engines, one.Engine)
		}
		points[one.Engine] = append(points[one.Engine], plotter.XY{X: float64(one.Policies), Y: one.CPUMsPerRequest.Median})
	}
	for _, engine := range engines {
		line, dots, err := plotter.NewLinePoints(points[engine])
		if err != nil {
			return err
		}
		line.Color, line.Width, dots.Color = colours[engine], vg.Points(2), colours[engine]
		lines.Add(line, dots)
		lines.Legend.Add(engine, line)
	}
	lines.Legend.Top, lines.Legend.Left = true, true
	return lines.Save(6*vg.Inch, 4*vg.Inch, filepath.Join(dir, fileName(r.Mutating)+".svg"))
}
