package settings

import (
	"path/filepath"
	"slices"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

const chartFile = "Chart.yaml"

// openOld returns the base that the directories of --old are, or nil. Each may stand for the repository, a checked directory or a chart.
func (s *Settings) openOld() *Base {
	old := lists.Filter(s.Old, files.IsDir)
	if len(old) == 0 || !slices.ContainsFunc(s.Paths, files.IsDir) || !s.Request.AsDeployed || s.Request.DryRun {
		return nil
	}
	b := &Base{Name: strings.Join(old, ", "), IsDirectory: true, current: s}
	checked := mapPaths(lists.Filter(s.Paths, files.IsDir), files.Canonical)
	var paths, charts []string
	for i, dir := range mapPaths(old, files.Canonical) {
		pair := counterparts{dir, s.mostSimilar(dir, checked[min(i, len(checked)-1)], checked)}
		b.dirs = append(b.dirs, s.widen(pair))
		paths = append(paths, pair.oldPaths(s.Paths)...)
		charts = append(charts, chartsBelow(dir)...)
	}
	root := b.counterpart(s.Root)
	if !files.IsDir(root) {
		root = s.RootOf(b.dirs[0].old)
	}
	for _, chart := range b.pairMovedCharts(charts, checked) {
		if !slices.ContainsFunc(paths, func(path string) bool { return files.Within(path, chart) }) {
			paths = append(paths, chart)
		}
	}
	b.resolve(root, paths)
	if b.File != s.File {
		hasNoCopy := func(release Chart) bool { return release.Path == "" || b.toCurrent(release.Path) == release.Path }
		b.Charts = append(b.Charts, slices.DeleteFunc(b.moveCharts(s.Charts, b.Charts), hasNoCopy)...)
	}
	return b
}

// mostSimilar returns the directory at or above a checked one that has most of the files of an old one.
func (s *Settings) mostSimilar(old, preferred string, checked []string) string {
	candidates := append([]string{preferred}, checked...)
	for _, dir := range checked {
		for above := range files.Ancestors(dir) {
			if (files.Within(s.Root, above) || files.Within(files.Canonical("."), above)) && !slices.Contains(candidates, above) {
				candidates = append(candidates, above)
			}
		}
	}
	// In `--old ../before/apps .`, the old directory is a part of the checked one.
	if part := filepath.Join(s.Root, files.Relative(s.RootOf(old), old)); part != old {
		candidates = append(candidates, part)
	}
	shared := make([]int, len(candidates))
	for name := range filesBelow(old) {
		for i, dir := range candidates {
			if files.Exists(filepath.Join(dir, name)) {
				shared[i]++
			}
		}
	}
	if name := chartName(old); name != "" { // all charts have similar files
		if at := slices.IndexFunc(candidates, func(dir string) bool { return chartName(dir) == name }); at >= 0 {
			return candidates[at]
		}
	}
	return candidates[slices.Index(shared, slices.Max(shared))]
}

// widen returns the roots if two directories have the same path in their repositories.
func (s *Settings) widen(pair counterparts) counterparts {
	root, ok := strings.CutSuffix(pair.old, "/"+files.Relative(s.Root, pair.current))
	if ok && root != "" && (s.Files.Contains(root) || root == s.RootOf(pair.old)) {
		return counterparts{root, s.Root}
	}
	return pair
}

// oldPaths returns the parts of the old directory that stand for checked paths.
func (pair counterparts) oldPaths(checked []string) (paths []string) {
	for _, path := range mapPaths(checked, files.Canonical) {
		switch {
		case files.Within(pair.current, path):
			paths = append(paths, filepath.Join(pair.old, files.Relative(pair.current, path)))
		case files.Within(path, pair.current):
			paths = append(paths, pair.old)
		}
	}
	return lists.Filter(paths, hasContent)
}

// pairMovedCharts pairs the charts that have no counterpart by their path, if their name is unambiguous. It returns the old ones.
func (b *Base) pairMovedCharts(old, checked []string) (paired []string) {
	byName := map[string][]string{}
	for _, dir := range old {
		if name := chartName(dir); name != "" && chartName(b.toCurrent(dir)) == "" {
			byName[name] = append(byName[name], dir)
		}
	}
	if len(byName) == 0 {
		return nil
	}
	for _, root := range checked {
		for _, dir := range chartsBelow(root) {
			name := chartName(dir)
			if len(byName[name]) != 1 || slices.Contains(old, dir) || chartName(b.counterpart(dir)) == name {
				continue
			}
			pair := counterparts{byName[name][0], dir}
			delete(byName, name)
			b.dirs = append(slices.DeleteFunc(b.dirs, func(other counterparts) bool { return other.old == pair.old }), pair)
			paired = append(paired, pair.old)
		}
	}
	return paired
}

// chartsBelow returns the directories of charts, without their subcharts.
func chartsBelow(root string) (dirs []string) {
	for name := range filesBelow(root) {
		path := filepath.Join(root, name)
		if filepath.Base(name) == chartFile && !slices.ContainsFunc(dirs, func(dir string) bool { return files.Within(dir+"/charts", path) }) {
			dirs = append(dirs, filepath.Dir(path))
		}
	}
	return dirs
}

// chartName returns "" unless a directory has a valid chart.
func chartName(dir string) string {
	var metadata struct{ Name string }
	text, err := files.New(dir).ReadFile(filepath.Join(dir, chartFile))
	if dir == "" || err != nil || len(text) > 1<<20 || yamlv3.Unmarshal(text, &metadata) != nil {
		return ""
	}
	return metadata.Name
}
