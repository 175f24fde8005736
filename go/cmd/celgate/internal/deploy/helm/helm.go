// Package helm deploys the charts of a repository, and the remote ones of celgate.yaml, with Helm's own code.
package helm

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Deployer makes a deployment of each release.
type Deployer struct{ releases deployer.States[release] }

var _ deployer.Deployer = &Deployer{}

// Name is the deployer's name.
const Name = "helm"

// Name implements deployer.Deployer.
func (*Deployer) Name() string { return Name }

// Find implements deployer.Deployer.
func (h *Deployer) Find(_ context.Context, w *deployer.Workspace) (plans []deployment.Plan) {
	w.Releases = slices.DeleteFunc(Releases(w), func(release settings.Chart) bool { // helmfile has other values for it
		return release.IsDefault() && !w.Existing && w.Repository.IsChartOfHelmfile(release.Path) && !w.EntryPoints[w.Settings.CurrentDir(files.Canonical(release.Path))]
	})
	warnAboutUnlisted(w)
	for _, configured := range w.Releases {
		plans = append(plans, release{Chart: configured, workspace: w, states: &h.releases}.plan)
	}
	return plans
}

// Plan returns the plan for one release, for another goal than deployer.Deploying.
func Plan(w *deployer.Workspace, configured settings.Chart) deployment.Plan {
	return release{Chart: configured, workspace: w}.plan
}

// Releases claims the files of the charts, and returns their releases and the remote ones.
func Releases(w *deployer.Workspace) []settings.Chart {
	if w.Releases == nil {
		w.Releases = append([]settings.Chart{}, findReleases(w)...)
	}
	return w.Releases
}

// warnAboutUnlisted is for the settings of a protected checkout, in which a chart may have another path.
func warnAboutUnlisted(w *deployer.Workspace) {
	defaults := lists.Filter(w.Releases, settings.Chart.IsDefault)
	unlisted := lists.Map(defaults, func(release settings.Chart) string { return release.Path })
	if len(unlisted) > 0 && len(w.Settings.Charts) > 0 && w.Settings.HasNamedConfig() && !w.Existing {
		w.Repository.Warn(fmt.Sprintf("%s does not list these charts, so they get their default values: %s", w.Settings.File, display.Names(unlisted)))
	}
}

func findReleases(w *deployer.Workspace) (releases []settings.Chart) {
	charts := claimCharts(w.Repository, w.Settings.Charts)
	if !w.Existing {
		claimAccessories(w.Settings.Files, w.Repository, charts)
	}
	for _, file := range withoutLibraries(w, charts) {
		dir := filepath.Dir(file.Name)
		listed := releasesOf(dir, w.Settings.Charts)
		if len(listed) == 0 {
			listed = []settings.Chart{{Path: dir}}
		}
		releases = append(releases, listed...)
	}
	if w.Existing {
		return releases
	}
	return append(releases, releasesOfOtherCharts(w)...)
}

// releasesOf returns the configured releases of a chart.
func releasesOf(dir string, configured []settings.Chart) (releases []settings.Chart) {
	for _, release := range configured {
		if files.Same(release.Path, dir) {
			release.Path = dir
			releases = append(releases, release)
		}
	}
	return releases
}

// releasesOfOtherCharts returns those whose chart is not in the checked directories, but their values are. For a remote
// chart, celgate.yaml counts, too.
func releasesOfOtherCharts(w *deployer.Workspace) []settings.Chart {
	isChecked := func(dir string) bool { return w.Repository.DirName(files.Canonical(dir)) != "" }
	isWhole := isChecked(w.Settings.Scope)
	return lists.Filter(w.Settings.Charts, func(release settings.Chart) bool {
		hasValues := slices.ContainsFunc(release.Values, func(values string) bool { return isChecked(filepath.Dir(values)) })
		if release.Path == "" {
			return hasValues || isWhole
		}
		return hasValues && !isWhole && !isChecked(release.Path) && !w.Settings.Exclude.Match(filepath.Join(release.Path, ChartFile))
	})
}

// Deploy implements deployer.Deployer.
func (h *Deployer) Deploy(ctx context.Context, d *deployment.Deployment, target *deployer.Target) error {
	r := h.releases.Of(d)
	if r == nil {
		return sendRendered(ctx, d, target)
	}
	if err := target.Inherit(wholeRelease); err != nil {
		return err
	}
	return target.DeployPart(wholeRelease, func(target *deployer.Target) error { return r.install(ctx, target) })
}
