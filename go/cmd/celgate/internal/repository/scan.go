package repository

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/snapshot"
)

// scanner walks one directory that the user has named.
type scanner struct {
	*Repository
	ignore  *ignoreRules
	sources []manifests.Source
}

// scan records the kustomizations and charts below a directory, and returns the other files.
func (r *Repository) scan(dir string) ([]manifests.Source, error) {
	path := canonical(dir)
	r.options.Root = canonical(cmp.Or(r.options.Root, GitRoot(dir), dir))
	if r.options.Exclude.match(path, true) {
		r.skip(dir, Excluded)
		return nil, nil
	}
	s, found := &scanner{Repository: r}, len(r.kustomizations)+len(r.charts)+len(r.skipped)
	if !r.options.NoIgnore {
		s.ignore = newIgnoreRules(path)
	}
	again := r.directories[path] != ""
	if err := s.walk(filepath.Clean(dir), path); err != nil {
		return nil, err
	}
	for _, k := range r.kustomizations {
		k.named = k.named || k.path == path
	}
	if !again && len(s.sources) == 0 && found == len(r.kustomizations)+len(r.charts)+len(r.skipped) {
		return nil, fmt.Errorf("%s has no files that end in .yaml, .yml or .json", dir)
	}
	return s.sources, nil
}

// walk visits a directory with the name dir and the canonical path. It follows no symlink to a directory.
func (s *scanner) walk(dir, path string) error {
	if s.directories[path] != "" {
		return nil
	}
	s.directories[path] = dir
	entries, err := os.ReadDir(path)
	if pathErr, ok := err.(*fs.PathError); ok {
		return fmt.Errorf("%s: %w", dir, pathErr.Err)
	}
	if at := slices.IndexFunc(entries, func(e fs.DirEntry) bool { return !e.IsDir() && isKustomization(e.Name()) }); at >= 0 {
		if k := readKustomization(filepath.Join(dir, entries[at].Name()), path); k != nil {
			s.kustomizations = append(s.kustomizations, k)
			entries = slices.Delete(entries, at, at+1)
		}
	}
	if chart := readChart(path); chart != nil {
		entries = slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return partOfChart.MatchString(e.Name()) })
		if chart.Type == "library" {
			s.skip(filepath.Join(dir, chartFile), Unused)
		} else {
			s.charts = append(s.charts, dir)
		}
	}
	if !s.options.Existing && exists(filepath.Join(path, snapshot.IndexFile)) {
		s.skip(filepath.Join(dir, snapshot.IndexFile), NoObjects)
		return nil
	}
	defer s.ignore.enter(path)()
	for _, entry := range entries {
		name, inner := filepath.Join(dir, entry.Name()), filepath.Join(path, entry.Name())
		switch {
		case entry.Name() == ".git", !entry.IsDir() && !manifests.HasExtension(name):
		case s.options.Exclude.match(inner, entry.IsDir()):
			s.skip(withSlash(name, entry), Excluded)
		case s.ignore.match(inner, entry.IsDir()):
			s.skip(withSlash(name, entry), Ignored)
		case entry.IsDir():
			if err := s.walk(name, inner); err != nil {
				return err
			}
		case entry.Type()&fs.ModeSymlink != 0 && !exists(inner):
			s.skip(name, BrokenLink)
		case isSpecial(inner):
			s.skip(name, NoObjects)
		default:
			s.sources, s.files = append(s.sources, manifests.File(name)), append(s.files, file{name, inner})
		}
	}
	return nil
}

func withSlash(name string, entry fs.DirEntry) string {
	if entry.IsDir() {
		return name + string(filepath.Separator)
	}
	return name
}

// isSpecial reports whether a path leads to something other than a regular file, such as a device, whose reading may never end.
func isSpecial(path string) bool {
	info, err := os.Stat(path)
	return err == nil && !info.Mode().IsRegular()
}

// readText returns the normalized text of a regular file.
func readText(path string) ([]byte, error) {
	if isSpecial(path) {
		return nil, fmt.Errorf("%s is not a regular file", path)
	}
	return manifests.File(path).Text()
}
