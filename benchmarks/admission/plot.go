package main

import (
	"fmt"
	"image/color"
	"path/filepath"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/vg"
)

var colours = map[string]color.Color{
	"upstream": color.RGBA{R: 0x99, G: 0x99, B: 0x99, A: 0xff},
	"celgate":  color.RGBA{R: 0x1f, G: 0x77, B: 0xb4, A: 0xff},
}

// plotScaling draws policies.svg, which has the CPU time by number of matching policies.
func plotScaling(r *report, dir string) error {
	lines := plot.New()
	lines.Title.Text, lines.X.Label.Text, lines.Y.Label.Text = "One request", "matching policies", "CPU time, µs"
	lines.X.Scale, lines.Y.Scale = plot.LogScale{}, plot.LogScale{}
	lines.X.Tick.Marker, lines.Y.Tick.Marker = plot.LogTicks{Prec: -1}, plot.LogTicks{Prec: -1}
	drawn := false
	for _, engine := range engines {
		var points plotter.XYs
		for _, one := range r.Results {
			var n int
			if one.Engine == engine && strings.HasSuffix(one.Workload, "/versioned") {
				if _, err := fmt.Sscanf(one.Workload, "matching/%d/versioned", &n); err != nil {
					continue
				}
				points = append(points, plotter.XY{X: float64(n), Y: one.NsPerOp.Median / 1e3})
			}
		}
		if len(points) < 2 { // a line needs two points
			continue
		}
		line, err := plotter.NewLine(points)
		if err != nil {
			return err
		}
		line.Color, line.Width = colours[engine], vg.Points(2)
		lines.Add(line)
		lines.Legend.Add(engine, line)
		drawn = true
	}
	if !drawn {
		return nil
	}
	lines.Legend.Top, lines.Legend.Left = true, true
	return lines.Save(6*vg.Inch, 4*vg.Inch, filepath.Join(dir, "policies.svg"))
}
