package charts

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	chart "helm.sh/helm/v4/pkg/chart/v2"
	chartutil "helm.sh/helm/v4/pkg/chart/v2/util"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
)

// addDependencies adds the dependencies that charts/ lacks. It mirrors Helm's downloader.Manager.Build, which needs the
// network and writes into the chart.
func (l *Loader) addDependencies(c *chart.Chart, dir *directory) (err error) {
	vendored := slices.Clone(c.Dependencies())
	isLacking := func(d *chart.Dependency) bool { return findVendored(c, vendored, d) == nil }
	if !slices.ContainsFunc(c.Metadata.Dependencies, isLacking) {
		return nil
	}
	declared := c.Metadata.Dependencies
	if l.AsFlux && c.Lock != nil {
		declared = slices.DeleteFunc(c.Lock.Dependencies, func(d *chart.Dependency) bool { return d == nil })
	}
	wanted := declared
	if c.Lock != nil && !l.AsFlux {
		if !isLockCurrent(c.Lock, declared) {
			return fmt.Errorf("the lock file of chart %s is out of sync with its dependencies. "+
				"Run `helm dependency update`", c.Name())
		}
		wanted = c.Lock.Dependencies
	}
	var resolved []*chart.Dependency
	for i, d := range wanted {
		subchart := findVendored(c, vendored, declared[i])
		if subchart == nil {
			if subchart, err = l.loadDependency(d, dir.root); err != nil {
				return fmt.Errorf("dependency %s: %w", d.Name, err)
			}
			if subchart != nil && !l.AsFlux && dir.ignoresArchive(d.Name+"-"+subchart.Metadata.Version+".tgz") {
				return fmt.Errorf("dependency %s: .helmignore hides its archive in charts/ from Helm. Narrow the pattern, as in /*.tgz", d.Name)
			}
		}
		if subchart != nil {
			addOnce(c, subchart)
			resolved = append(resolved, &chart.Dependency{Name: d.Name, Repository: d.Repository, Version: subchart.Metadata.Version})
		}
	}
	if c.Lock == nil { // Helm writes one, which becomes a part of the release
		c.Lock = &chart.Lock{Generated: c.ModTime, Digest: digestOf([2][]*chart.Dependency{wanted, resolved}), Dependencies: resolved}
	}
	return nil
}

// findVendored returns the chart in charts/ that Helm installs for a dependency, or nil. Helm accepts any version, but a
// version that another dependency asks for belongs to that one.
func findVendored(c *chart.Chart, vendored []*chart.Chart, d *chart.Dependency) (found *chart.Chart) {
	for _, subchart := range vendored {
		satisfies := func(d *chart.Dependency) bool {
			return d.Name == subchart.Name() && (d.Version == "" || chartutil.IsCompatibleRange(d.Version, subchart.Metadata.Version))
		}
		if satisfies(d) {
			return subchart
		}
		if subchart.Name() == d.Name && !slices.ContainsFunc(c.Metadata.Dependencies, satisfies) {
			found = subchart
		}
	}
	return found
}

// addOnce adds a subchart. Aliases of one version share it.
func addOnce(c, subchart *chart.Chart) {
	if !slices.ContainsFunc(c.Dependencies(), func(other *chart.Chart) bool { return compareCharts(other, subchart) == 0 }) {
		c.AddDependency(subchart)
	}
}

// loadDependency returns nil if the dependency is not downloaded.
func (l *Loader) loadDependency(d *chart.Dependency, dir string) (*chart.Chart, error) {
	path, isLocal := strings.CutPrefix(d.Repository, "file://")
	switch {
	case d.Repository == "":
		return nil, errors.New("it is not in charts/, and Chart.yaml names no repository for it")
	case !isLocal:
		return l.loadArchive(pulled.ChartReference(d.Repository, d.Name, d.Version))
	case !filepath.IsAbs(path):
		path = filepath.Join(dir, path)
	}
	c, err := l.LoadDir(path)
	if err == nil && (c.Name() != d.Name || !chartutil.IsCompatibleRange(d.Version, c.Metadata.Version)) {
		return nil, fmt.Errorf("version %q is required, but %s has %s %s", d.Version, d.Repository, c.Name(), c.Metadata.Version)
	}
	return c, err
}

// isLockCurrent mirrors the use of Helm's internal resolver.HashReq and HashV2Req.
func isLockCurrent(lock *chart.Lock, declared []*chart.Dependency) bool {
	if len(lock.Dependencies) != len(declared) || slices.Contains(lock.Dependencies, nil) {
		return false
	}
	withURLs := make([]*chart.Dependency, len(declared))
	for i, d := range declared {
		withURLs[i] = new(*d)
		if !strings.Contains(d.Repository, "://") { // an alias
			withURLs[i].Repository = lock.Dependencies[i].Repository
		}
	}
	return lock.Digest == digestOf([2][]*chart.Dependency{withURLs, lock.Dependencies}) ||
		lock.Digest == digestOf(map[string]any{"dependencies": declared})
}

func digestOf(dependencies any) string {
	return pulled.Digest(manifests.Encode(dependencies))
}
