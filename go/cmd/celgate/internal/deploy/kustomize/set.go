// Package kustomize finds the kustomizations of a repository, and builds them with kustomize's library in a worker.
// The library has global state, prints to stderr, exits on some errors, and has no limits of its own.
package kustomize

import (
	"bytes"
	"context"
	"path/filepath"
	"slices"

	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/charts"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/debuglog"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/worker"
)

// Set has the kustomizations of a repository. Only Build may be called concurrently.
type Set struct {
	// All are in the order of their directories. Files are the other files that were unclaimed and not named.
	All   []*Kustomization
	Files []*repository.File

	settings   *settings.Settings
	repository *repository.Repository
	workers    *worker.Pool
	// byPath also has the bases outside the checked paths. listed has the canonical paths that any kustomization refers to.
	byPath map[string]*Kustomization
	listed map[string]bool
	// reserved are the directories that a deployer builds, and reached are those with all their bases.
	reserved, reached map[string]bool
}

// Find reads the kustomizations among the unclaimed files, and claims the files that they list.
func Find(s *settings.Settings, r *repository.Repository, workers *worker.Pool) *Set {
	set := &Set{
		settings: s, repository: r, workers: workers,
		byPath: map[string]*Kustomization{}, listed: map[string]bool{}, reserved: map[string]bool{}, reached: map[string]bool{},
	}
	for _, file := range r.Unclaimed() {
		if !file.Named {
			set.add(file)
		}
	}
	for _, k := range set.All {
		set.addReferences(k)
	}
	for _, file := range set.Files {
		if set.listed[file.Path] || len(set.listed) > 0 && set.listed[files.Canonical(file.Path)] {
			r.Claim(file, repository.NotBuilt)
		}
	}
	return set
}

func (s *Set) add(file *repository.File) {
	dir := filepath.Dir(file.Path)
	var k *Kustomization
	if isKustomization(filepath.Base(file.Path)) && s.byPath[dir] == nil {
		k = readKustomization(s.settings.Files, file.Path)
	}
	if k == nil {
		s.Files = append(s.Files, file)
		return
	}
	k.File = file
	s.repository.Claim(file, repository.NotBuilt)
	s.byPath[dir] = k
	// The walk may have found those of subdirectories first.
	at := len(s.All)
	for at > 0 && files.Within(dir, s.All[at-1].Path) {
		at--
	}
	s.All = slices.Insert(s.All, at, k)
}

// addReferences records what a kustomization lists, and reads its bases outside the checked paths.
func (s *Set) addReferences(k *Kustomization) {
	for i, written := range k.references {
		path := files.Canonical(written)
		k.references[i] = path
		s.listed[path] = true
		if s.byPath[path] != nil || !files.IsDir(path) {
			continue
		}
		file := FileIn(charts.Local{FS: s.settings.Files}, path)
		if file == "" {
			continue
		}
		if !s.settings.HasKnownRoot(k.Path) {
			s.settings.Files.AllowReference(written)
		}
		if base := readKustomization(s.settings.Files, file); base != nil {
			s.byPath[path] = base
			s.addReferences(base)
		}
	}
}

// At returns the kustomization of a canonical directory among the checked paths, or nil.
func (s *Set) At(dir string) *Kustomization {
	if k := s.byPath[dir]; k != nil && k.File != nil {
		return k
	}
	return nil
}

// Encloses reports whether a file is at or below the directory of a kustomization.
func (s *Set) Encloses(path string) bool {
	for dir := range files.Ancestors(path) {
		if s.At(dir) != nil {
			return true
		}
	}
	return false
}

// reach marks a canonical path and all that it refers to as seen. It returns the new paths that are no kustomizations.
func (s *Set) reach(path string, seen map[string]bool) (others []string) {
	if seen[path] {
		return nil
	}
	seen[path] = true
	if s.byPath[path] == nil {
		return []string{path}
	}
	for _, reference := range s.byPath[path].references {
		others = append(others, s.reach(reference, seen)...)
	}
	return others
}

// FilesOf returns the canonical paths of the files that a kustomization and its bases list.
func (s *Set) FilesOf(k *Kustomization) []string { return s.reach(k.Path, map[string]bool{}) }

// Unlisted returns the kustomizations that no other one lists, without components.
func (s *Set) Unlisted() []*Kustomization {
	return lists.Filter(s.All, func(k *Kustomization) bool { return !k.IsComponent && !s.listed[k.Path] })
}

// Reserve says that the caller builds a canonical directory, which is then no overlay. It must precede TakeOverlays.
func (s *Set) Reserve(dir string) {
	s.reserved[dir] = true
	s.reach(dir, s.reached)
}

// TakeOverlays returns the kustomizations that nothing else builds, or that the user has named.
func (s *Set) TakeOverlays() (overlays []*Kustomization) {
	for _, k := range s.All {
		switch {
		case s.reserved[k.Path]:
		case k.IsComponent && !s.listed[k.Path]:
			s.repository.Claim(k.File, repository.Unused)
			s.Reserve(k.Path)
		case !k.IsComponent && (s.repository.IsNamed(k.Path) || !s.listed[k.Path]):
			overlays = append(overlays, k)
			s.Reserve(k.Path)
		}
	}
	// Only cycles are left. One kustomization of each is built, and fails.
	for _, k := range s.All {
		if !s.reached[k.Path] {
			overlays = append(overlays, k)
			s.Reserve(k.Path)
		}
	}
	return overlays
}

// ClaimUnlisted claims the manifests below kustomizations that none lists. Nothing deploys them, unless isApplied says so.
func (s *Set) ClaimUnlisted(isApplied func(path string) bool) {
	for _, file := range s.repository.Unclaimed() {
		if s.Encloses(file.Path) && !isApplied(file.Path) {
			s.repository.ClaimIfManifest(file, repository.Unlisted)
		}
	}
}

var buildTask = worker.Register("kustomize", func(_ context.Context, b *build) (*Result, error) { return b.run(), nil })

// Output is the result of a build, before variables are substituted.
type Output struct {
	*Result
	set *Set
	// path is the canonical directory.
	path    string
	request build
}

// Build builds a canonical directory among the checked paths. loadAnywhere overrides the load restrictor of the settings.
func (s *Set) Build(ctx context.Context, dir string, loadAnywhere bool) *Output {
	request := &build{Options: OptionsOf(s.settings), Dir: dir, Root: s.settings.Root, Allowed: s.settings.Files.Allowed()}
	request.LoadAnywhere = request.LoadAnywhere || loadAnywhere
	result, err := buildTask.Run(debuglog.For(ctx, s.repository.DirName(dir)), s.workers, request)
	if err != nil {
		result = &Result{Failure: &deployment.Failure{Cause: cause.BuildFailed, Text: err.Error()}}
	}
	if result.Failure == nil || result.Failure.Needs != "" {
		s.repository.MarkUsed(result.Read...)
	}
	return &Output{result, s, dir, *request}
}

// Capture is a deployment.Capture.
func (o *Output) Capture(ctx context.Context) ([]charts.Captured, error) {
	request := o.request
	request.Captures = true
	result, err := buildTask.Run(ctx, o.set.workers, &request)
	if err != nil {
		return nil, err
	}
	return result.Captured, nil
}

// Entries returns the failure, if any, and the objects with the values of variables.
func (o *Output) Entries(variables manifests.Variables) (entries []deployment.Entry) {
	dir := o.set.repository.DirName(o.path)
	var place manifests.Place // for what has no better origin
	if k := o.set.At(o.path); k != nil {
		place = manifests.Place{File: k.File.Name, Line: 1}
	}
	if failure := o.Failure; failure != nil {
		failure.Place = place
		failure.What = "kustomization"
		entries = append(entries, deployment.Entry{Failure: failure})
	}
	reader := manifests.Reader{Variables: variables}
	for _, object := range o.Objects {
		origin := place
		if object.File != "" {
			origin = manifests.Place{File: filepath.Join(dir, files.Relative(o.path, object.File)), Line: object.Line}
		}
		// Flux substitutes in YAML, where a variable without quotes can become a number.
		text := []byte(object.JSON)
		if variables != nil && bytes.Contains(text, []byte("$")) {
			text, _ = yaml.JSONToYAML(text) // it is valid JSON
		}
		for document, err := range reader.Read(origin.File, bytes.NewReader(text), nil) {
			entry := deployment.NewEntry(document, err)
			if err != nil {
				entry.Failure.Place = origin
			} else {
				document.Place = origin
				document.BuiltFrom = dir
				entry.Excluded = o.set.settings.Exclude.Match(origin.File)
			}
			entries = append(entries, entry)
		}
	}
	return entries
}
