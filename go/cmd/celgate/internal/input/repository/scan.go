package repository

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

// Options say which files of a directory count.
type Options struct {
	Exclude files.Patterns
	// NoIgnore includes the files that git ignores.
	NoIgnore bool
	// MayBeEmpty accepts a directory without manifests.
	MayBeEmpty bool
	// Markers are the names of files that describe their directory, such as Chart.yaml. Naming one names the directory.
	Markers []string
}

// ErrEmpty is the error for a named directory without manifests.
var ErrEmpty = errors.New("has no files that end in .yaml, .yml or .json")

// Scan lists files, directories and pipes. Like kubectl, it follows no symlink to a directory that it finds.
func Scan(fsys *files.FS, paths []string, options Options) (*Repository, error) {
	r := &Repository{files: fsys, markers: options.Markers, byPath: map[string][]*File{}, directories: map[string]string{}, named: map[string]bool{}}
	s := &scanner{Repository: r, Options: options}
	for _, path := range paths {
		if err := s.scan(path); err != nil {
			return nil, err
		}
	}
	r.entries = slices.DeleteFunc(r.entries, func(file *File) bool {
		isNamedToo := !file.Named && file.skipped != Excluded && r.hasNamed(file.Path)
		return isNamedToo || file.skipped == LinkedDirectory && r.directories[files.Canonical(file.Path)] != ""
	})
	r.findHelmfiles()
	return r, nil
}

// hasNamed reports whether the user has named the file at a File.Path.
func (r *Repository) hasNamed(path string) bool {
	return slices.ContainsFunc(r.byPath[path], func(file *File) bool { return file.Named })
}

// ScannedMarkers returns Options.Markers.
func (r *Repository) ScannedMarkers() []string { return r.markers }

type scanner struct {
	*Repository
	Options
}

// scan lists a path that the user has named.
func (s *scanner) scan(name string) error {
	if slices.Contains(s.Markers, filepath.Base(name)) && files.Exists(name) && !files.IsDir(name) {
		name = filepath.Dir(name)
		s.files.AllowReference(name)
	}
	path := files.Canonical(name)
	isPipe := s.files.IsPipe(name)
	if !isPipe && files.Exists(name) && s.Exclude.Match(name) {
		s.add(&File{Name: name, Path: path, skipped: Excluded})
		return nil
	}
	if isPipe || !files.IsDir(name) {
		stream, err := s.files.Open(name)
		if err != nil {
			return err
		}
		s.add(&File{Name: name, Path: path, Named: true})
		return stream.Close()
	}
	s.named[path] = true
	if s.directories[path] != "" {
		return nil
	}
	if err := s.walk(filepath.Clean(name), path, s.rulesAbove(path)); err != nil {
		return err
	}
	if !s.MayBeEmpty && !slices.ContainsFunc(s.entries, func(file *File) bool { return files.Within(path, file.Path) }) {
		return fmt.Errorf("%s %w", name, ErrEmpty)
	}
	return nil
}

func (s *scanner) add(file *File) {
	s.entries = append(s.entries, file)
	s.byPath[file.Path] = append(s.byPath[file.Path], file)
}

// walk visits a directory with the name dir and the canonical path.
func (s *scanner) walk(dir, path string, rules ignoreRules) error {
	if s.directories[path] != "" {
		return nil
	}
	s.directories[path] = dir
	entries, err := s.files.ReadDir(dir)
	if err != nil {
		return err
	}
	rules = s.rulesIn(path, rules)
	first := len(s.entries)
	for _, entry := range entries {
		if entry.Name() == ".git" {
			continue
		}
		file := &File{Name: filepath.Join(dir, entry.Name()), Path: filepath.Join(path, entry.Name())}
		if err := s.visit(file, entry, rules); err != nil {
			return err
		}
	}
	s.restoreMarkers(path, s.entries[first:])
	return nil
}

// restoreMarkers keeps the excluded or ignored markers of a directory unless all its files are skipped. Without a marker, the
// others would be taken for plain manifests. A named directory may have nothing but a generated kustomization.
func (s *scanner) restoreMarkers(dir string, below []*File) {
	hasOthers := slices.ContainsFunc(below, func(file *File) bool { return file.skipped == "" && !isGoTemplate(file.Name) })
	for _, file := range below {
		isNeeded := file.skipped == Excluded && hasOthers || file.skipped == Ignored && (hasOthers || s.named[dir])
		if isNeeded && filepath.Dir(file.Path) == dir && slices.Contains(s.Markers, filepath.Base(file.Path)) {
			file.skipped = ""
		}
	}
}

func (s *scanner) visit(file *File, entry fs.DirEntry, rules ignoreRules) error {
	isLink := entry.Type()&fs.ModeSymlink != 0
	isDir := entry.IsDir() || isLink && files.IsDir(file.Path)
	isBroken := isLink && !files.Exists(file.Path)
	mayBeDir := isDir || isBroken && filepath.Ext(file.Name) == ""
	isMarker := !isDir && slices.Contains(s.Markers, entry.Name())
	switch {
	case !mayBeDir && !isMarker && !manifests.HasExtension(file.Name) && !isGoTemplate(file.Name):
		s.others++
		return nil
	case s.Exclude.MatchPath(file.Path, mayBeDir):
		file.skipped = Excluded
	case s.isIgnored(rules, file.Path, entry.IsDir()):
		file.skipped = Ignored
	case isBroken:
		file.skipped = BrokenLink
	case entry.IsDir():
		return s.walk(file.Name, file.Path, rules)
	case isDir:
		file.skipped = LinkedDirectory
	case !isLink && !entry.Type().IsRegular():
		file.skipped = NoObjects
	}
	if entry.IsDir() {
		file.Name += string(filepath.Separator)
	}
	s.add(file)
	if isLink {
		target := files.Canonical(file.Path)
		s.byPath[target] = append(s.byPath[target], file)
	}
	return nil
}
