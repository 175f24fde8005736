package draft

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/helm"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
)

// Releases proposes a release for each ci/*-values.yaml, which is how chart-testing lists the variants of a chart, and one
// with that chart's own values.
func (d *Draft) Releases(s *settings.Settings) ([]settings.Chart, error) {
	scanned, err := repository.Scan(s.Files, s.Paths, repository.Options{Exclude: s.Exclude, Markers: []string{helm.ChartFile}})
	if err != nil {
		return nil, err
	}
	valuesIn := map[string][]string{}
	for _, file := range scanned.Unclaimed() {
		if dir := filepath.Dir(file.Name); strings.HasSuffix(file.Name, "-values.yaml") && files.Exists(file.Name) {
			valuesIn[dir] = append(valuesIn[dir], file.Name)
		}
	}
	for _, chart := range helm.Releases(&deployer.Workspace{Settings: s, Repository: scanned}) {
		variants := valuesIn[filepath.Join(chart.Path, "ci")]
		if len(variants) > 0 {
			d.releases = append(d.releases, chart)
		}
		for _, values := range variants {
			d.releases = append(d.releases, settings.Chart{Path: chart.Path, Values: []string{values}})
		}
	}
	return d.releases, nil
}

func (w *writer) writeCharts() {
	unbuilt := w.paths(func(n note) bool { return n.isChart && n.isUnbuilt })
	installed := w.paths(func(n note) bool { return n.isChart })
	var lines strings.Builder
	variants := 0
	for _, release := range w.releases {
		isDefault := func(other settings.Chart) bool { return other.IsDefault() && files.Same(other.Path, release.Path) }
		switch {
		case w.isExcluded(release.Path):
		case len(release.Values) > 0:
			variants++
			fmt.Fprintf(&lines, "\n- {path: %s, values: [%s]}", quote(release.Path), quote(release.Values[0]))
		case !slices.ContainsFunc(w.Installed, isDefault): // Flux or Argo CD deploy it with other values
		case slices.Contains(unbuilt, release.Path):
			fmt.Fprintf(&lines, "\n# - {path: %s} # it cannot be rendered with its own values alone", quote(release.Path))
			w.decisions = append(w.decisions, fmt.Sprintf("charts: %s is checked only with the values in ci/, as it cannot be rendered without them.", release.Path))
		default:
			fmt.Fprintf(&lines, "\n- {path: %s}", quote(release.Path))
		}
	}
	if variants > 0 {
		w.decide("charts", lines.String(),
			fmt.Sprintf("%s for ci/*-values.yaml. Charts that are not listed get their own values.", display.Count(variants, "release", "releases")))
	} else if len(installed) > 0 {
		w.section("Charts are installed with their own values, unless they are listed here.",
			"# charts:", "# - path: "+quote(installed[0]), "#   values: ["+quote(filepath.Join(installed[0], "values.yaml"))+"]")
	}
}
