package helm

import (
	"path/filepath"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/settings"
)

// oldChart is a chart below root, which is a path of --old.
type oldChart struct {
	root, dir, name string
	// releases are those of the settings in root, or else of the current ones.
	releases []settings.Chart
	// isListed is true if the settings in root list the chart, so that it has no other releases.
	isListed bool
}

func findOldCharts(w *deployer.Workspace) (found []oldChart) {
	s := w.Settings
	for _, root := range s.Old {
		scanned, err := repository.Scan(s.Files, []string{root}, repository.Options{NoIgnore: s.NoIgnore, Markers: []string{ChartFile}})
		if err != nil {
			continue // reading the old objects reports it
		}
		configured, hasSettings, err := s.ChartsIn(root)
		if err != nil {
			w.Repository.Warn("the old releases get the current settings: " + err.Error())
		}
		if !hasSettings {
			configured = s.Charts
		}
		for _, file := range claimCharts(scanned, nil) {
			metadata, _ := readMetadata(s.Files, file.Name) // Helm reports the error
			dir := filepath.Dir(file.Name)
			releases := releasesOf(dir, configured)
			isListed := hasSettings && len(releases) > 0
			if hasSettings && !isListed {
				releases = []settings.Chart{{Path: dir}}
			}
			found = append(found, oldChart{root, dir, metadata.Name, releases, isListed})
		}
	}
	return found
}

// oldVersionOf returns the release that another one upgrades, or nil. Its chart has the same path below --old as the new one
// below a checked path or the root, or else is the only one with the same name.
func oldVersionOf(w *deployer.Workspace, current settings.Chart, candidates []oldChart) *settings.Chart {
	if current.Path == "" || len(candidates) == 0 {
		return nil
	}
	metadata, _ := readMetadata(w.Settings.Files, filepath.Join(current.Path, ChartFile))
	matches := filter(candidates, func(old oldChart) bool {
		below := files.Relative(files.Canonical(old.root), files.Canonical(old.dir))
		leadsHere := func(path string) bool { return files.Same(filepath.Join(path, below), current.Path) }
		isAmbiguous := below == "." && (len(candidates) > 1 || len(w.Settings.Paths) > 1)
		return !isAmbiguous && (leadsHere(w.Settings.Root) || slices.ContainsFunc(w.Settings.Paths, leadsHere))
	})
	if len(matches) != 1 {
		matches = filter(candidates, func(old oldChart) bool { return old.name == metadata.Name })
	}
	if len(matches) != 1 || matches[0].isListed && !slices.ContainsFunc(matches[0].releases, sameRelease(current)) {
		return nil
	}
	return new(matches[0].releaseFor(current, w.Settings))
}

// releaseFor returns the release of the same name that the settings list for this chart. Otherwise it returns the current one
// with this chart, and with the old copies of its values as far as there are any.
func (o oldChart) releaseFor(current settings.Chart, s *settings.Settings) settings.Chart {
	isSame := sameRelease(current)
	hasVariants := len(filter(releasesOf(current.Path, s.Charts), isSame)) > 1 // such as those of ci/
	if listed := filter(o.releases, isSame); len(listed) == 1 && !hasVariants {
		return listed[0]
	}
	old := current
	old.Path = o.dir
	old.Values = slices.Clone(current.Values)
	for i, values := range current.Values {
		beside := filepath.Join(o.dir, files.Relative(files.Canonical(current.Path), files.Canonical(values)))
		if files.Exists(beside) && s.Files.Contains(beside) {
			old.Values[i] = beside
		}
	}
	return old
}

func sameRelease(a settings.Chart) func(settings.Chart) bool {
	return func(b settings.Chart) bool { return a.Release == b.Release && a.Namespace == b.Namespace }
}

// OldRemoteReleases returns the releases of remote charts in the settings of --old.
func OldRemoteReleases(s *settings.Settings) (releases []settings.Chart) {
	for _, root := range s.Old {
		configured, _, _ := s.ChartsIn(root) // findOldCharts reports the error
		releases = append(releases, filter(configured, func(c settings.Chart) bool { return c.Path == "" })...)
	}
	return releases
}

// oldRemoteVersionOf returns the only candidate with the same release and the same name of the chart, or nil.
func oldRemoteVersionOf(current settings.Chart, candidates []settings.Chart) *settings.Chart {
	matches := filter(candidates, func(old settings.Chart) bool { return sameRelease(current)(old) && old.Name == current.Name })
	if len(matches) != 1 {
		return nil
	}
	return &matches[0]
}

func (r *release) oldRelease() *release {
	old := &release{Chart: *r.old, workspace: r.workspace}
	old.Release = r.Release
	old.Namespace = r.Namespace
	old.ClientSide = old.ClientSide || r.ClientSide
	return old
}

func filter[T any](all []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(element T) bool { return !keep(element) })
}
