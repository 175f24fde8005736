// Package charts loads Helm charts and their values. Both are untrusted, so only workers call it.
package charts

import (
	"bytes"
	"fmt"
	"path/filepath"
	"slices"

	chart "helm.sh/helm/v4/pkg/chart/v2"
	"helm.sh/helm/v4/pkg/chart/v2/loader"

	"github.com/celgate/celgate/go/cmd/celgate/internal/files"
)

// Source says where a chart and its values are. It can be sent to a worker.
type Source struct {
	// Dir is the directory of a local chart.
	Dir string
	// Values are files. Later ones override earlier ones.
	Values []string
	// Readable are the paths that symlinks may reach.
	Readable []string
}

// Loaded is a chart that is ready for one of Helm's actions, which changes it.
type Loaded struct {
	Chart  *chart.Chart
	Values map[string]any
	// Missing describes each dependency that is not downloaded. Chart lacks these. It is nil if it is missing itself.
	Missing []string
}

// Load reads a chart and its values.
func (s Source) Load() (loaded *Loaded, err error) {
	fsys := files.New(s.Readable...)
	if err := checkLinks(fsys.WithReference(s.Dir), s.Dir, map[string]bool{}); err != nil {
		return nil, err
	}
	loaded = &Loaded{}
	if loaded.Chart, err = loader.LoadDir(s.Dir); err != nil {
		return nil, err
	}
	for _, dependency := range loaded.Chart.Metadata.Dependencies {
		if !slices.ContainsFunc(loaded.Chart.Dependencies(), func(c *chart.Chart) bool { return c.Name() == dependency.Name }) {
			loaded.Missing = append(loaded.Missing, dependency.Name)
		}
	}
	loaded.Values, err = readValues(fsys, s.Values)
	return loaded, err
}

// readValues merges files as `helm --values` does. Helm's own function would also read URLs and stdin.
func readValues(fsys *files.FS, names []string) (map[string]any, error) {
	merged := map[string]any{}
	for _, name := range names {
		text, err := fsys.WithReference(name).ReadFile(name)
		if err != nil {
			return nil, err
		}
		values, err := loader.LoadValues(bytes.NewReader(text))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		merged = loader.MergeMaps(merged, values)
	}
	return merged, nil
}

// checkLinks fails if a symlink at or below a path leads out of the repository. Helm would follow it.
func checkLinks(fsys *files.FS, path string, seen map[string]bool) error {
	if !fsys.Contains(path) {
		return &files.Error{Name: path, Err: files.ErrOutside}
	}
	if !files.IsDir(path) || seen[files.Canonical(path)] {
		return nil
	}
	seen[files.Canonical(path)] = true
	entries, err := fsys.ReadDir(path)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		if entry.Type().IsRegular() {
			continue
		}
		if err := checkLinks(fsys, filepath.Join(path, entry.Name()), seen); err != nil {
			return err
		}
	}
	return nil
}
