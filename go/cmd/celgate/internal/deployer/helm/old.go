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
type oldChart struct{ root, dir, name string }

func findOldCharts(s *settings.Settings) (found []oldChart) {
	for _, root := range s.Old {
		scanned, err := repository.Scan(s.Files, []string{root}, repository.Options{NoIgnore: s.NoIgnore, Markers: []string{ChartFile}})
		if err != nil {
			continue // reading the old objects reports it
		}
		for _, file := range claimCharts(scanned, nil) {
			metadata, _ := readMetadata(s.Files, file.Name) // Helm reports the error
			found = append(found, oldChart{root, filepath.Dir(file.Name), metadata.Name})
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
	hasOtherName := func(old oldChart) bool { return old.name != metadata.Name }
	matches := slices.DeleteFunc(slices.Clone(candidates), func(old oldChart) bool {
		below := files.Relative(files.Canonical(old.root), files.Canonical(old.dir))
		leadsHere := func(path string) bool { return files.Same(filepath.Join(path, below), current.Path) }
		isAmbiguous := below == "." && len(candidates)+len(w.Settings.Paths) > 2
		return isAmbiguous || !leadsHere(w.Settings.Root) && !slices.ContainsFunc(w.Settings.Paths, leadsHere)
	})
	if len(matches) == 0 {
		matches = slices.Clone(candidates)
	} else if len(matches) == 1 {
		return new(matches[0].releaseFor(current, w.Settings))
	}
	matches = slices.DeleteFunc(matches, hasOtherName)
	if len(matches) != 1 {
		return nil
	}
	return new(matches[0].releaseFor(current, w.Settings))
}

// releaseFor returns the release of the same name that the settings list for this chart. Otherwise it returns the current one
// with this chart, and with the old copies of its values as far as there are any.
func (o oldChart) releaseFor(current settings.Chart, s *settings.Settings) settings.Chart {
	listed := slices.DeleteFunc(releasesOf(o.dir, s.Charts), func(old settings.Chart) bool {
		return old.Release != current.Release || old.Namespace != current.Namespace
	})
	if len(listed) == 1 {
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

func (r *release) oldRelease() *release {
	old := &release{Chart: *r.old, workspace: r.workspace}
	old.Release = r.Release
	old.Namespace = r.Namespace
	old.ClientSide = old.ClientSide || r.ClientSide
	return old
}
