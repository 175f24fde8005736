// Package repository finds what would be deployed from directories: plain manifests, kustomizations, Helm charts, and
// what Flux's Kustomizations make of them.
package repository

import (
	"cmp"
	"context"
	"errors"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/celgate/celgate/go/cmd/celgate/internal/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
)

// Options say how directories are read.
type Options struct {
	// Root is the repository's root. It defaults to that of the git checkout, or to the directory that is read.
	Root    string
	Exclude Patterns `json:"-"`
	// NoIgnore includes the files that git ignores.
	NoIgnore  bool
	Variables manifests.Variables
	Charts    []Chart
	Kustomize KustomizeOptions
	// Existing is true for directories with existing objects, such as policies. Their files count even if no
	// kustomization lists them, and Flux's Kustomizations are not followed.
	Existing bool
}

// Repository is the content of some paths. It must be closed.
type Repository struct {
	options Options
	// Files are the plain manifests, which belong to no kustomization or chart.
	Files []manifests.Source

	kustomizations []*kustomization
	charts         []string
	flux           []*fluxKustomization
	// foreign has the sources that stand for other repositories.
	foreign map[source]bool
	// byPath has the kustomizations, and directories the names of all directories, by their canonical paths.
	byPath      map[string]*kustomization
	directories map[string]string
	files       []file
	// generated has what Flux lists for directories without a kustomization.
	generated map[string]bool
	// lists caches these by directory, as making one parses its files.
	lists map[string][]string

	// ctx ends the workers, which build in the background. built has their kustomizations.
	ctx     context.Context
	cancel  context.CancelFunc
	workers sync.WaitGroup
	builder builder
	built   <-chan *Target

	skipped  []SkippedFile
	warnings []string
	// unrendered are the charts that were skipped for the lack of helm.
	unrendered []string
}

// file is a file by its name for the user and its canonical path.
type file struct{ name, path string }

// SkippedFile is a file or directory that is not checked.
type SkippedFile struct {
	File   string `json:"file"`
	Reason Reason `json:"reason"`
}

// Reason says why a file is skipped. Scripts may depend on the texts.
type Reason string

// The reasons.
const (
	NoObjects  Reason = "no objects"
	Ignored    Reason = "ignored by git"
	Excluded   Reason = "excluded"
	Unlisted   Reason = "not in the kustomization"
	Unused     Reason = "unused component or library chart"
	NoHelm     Reason = "helm is missing"
	BrokenLink Reason = "broken symlink"
)

// Open finds the content of files, directories and "-". texts replace the files of their names.
func Open(ctx context.Context, paths []string, stdin io.Reader, texts manifests.Texts, options Options) (*Repository, error) {
	r := &Repository{
		options: options, directories: map[string]string{}, byPath: map[string]*kustomization{}, generated: map[string]bool{}, lists: map[string][]string{},
	}
	var sources []manifests.Source
	for _, path := range paths {
		_, isText := texts[path]
		if name := filepath.Base(path); !isText && (isKustomization(name) || name == chartFile) && exists(path) {
			path = filepath.Dir(path)
		}
		if info, err := os.Stat(path); err == nil && info.IsDir() && !isText && path != "-" {
			found, err := r.scan(path)
			if err != nil {
				return nil, err
			}
			sources = append(sources, found...)
			continue
		}
		named, err := texts.Find([]string{path}, stdin)
		switch {
		case err != nil:
			return nil, err
		case named[0].IsPipe:
			named[0].Template = (&templates{}).find
		case options.Exclude.Match(path):
			r.skip(path, Excluded)
			continue
		}
		sources = append(sources, named...)
	}
	r.assign(sources)
	r.ctx, r.cancel = context.WithCancel(ctx)
	r.built = r.ahead(r.overlays)
	return r, nil
}

// Close ends all builds.
func (r *Repository) Close() {
	r.cancel()
	r.workers.Wait()
}

// assign decides which files are plain manifests, and which kustomizations are built by themselves.
func (r *Repository) assign(sources []manifests.Source) {
	listed := map[string]bool{}
	for _, k := range r.kustomizations {
		r.byPath[k.path] = k
		for _, path := range k.references {
			listed[path] = true
		}
	}
	if !r.options.Existing {
		r.findFlux()
	}
	r.findRoots(listed)
	var unlisted []string
	for _, source := range sources {
		source.Variables = r.options.Variables
		path := canonical(source.Name)
		switch {
		case source.Named:
			r.Files = append(r.Files, source)
		case listed[path], r.generated[path]:
		case !r.options.Existing && hasAncestor(path, func(dir string) bool { return r.byPath[dir] != nil }):
			if !source.HasObjects() {
				r.skip(source.Name, NoObjects)
				continue
			}
			r.skip(source.Name, Unlisted)
			unlisted = append(unlisted, source.Name)
		default:
			r.Files = append(r.Files, source)
		}
	}
	r.skipped = slices.DeleteFunc(r.skipped, func(s SkippedFile) bool { return s.Reason == Ignored && listed[canonical(s.File)] })
	if len(unlisted) > 0 {
		r.warnings = append(r.warnings, "no kustomization lists these files, so they are not checked: "+someOf(unlisted))
	}
}

// findRoots marks the kustomizations that nothing else builds. One of a cycle becomes a root, and fails.
func (r *Repository) findRoots(listed map[string]bool) {
	reached, deployed := map[*kustomization]bool{}, maps.Clone(r.generated)
	var reach func(path string)
	reach = func(path string) {
		if k := r.byPath[path]; k != nil && !reached[k] {
			reached[k] = true
			for _, path := range k.references {
				reach(path)
			}
		}
	}
	for _, f := range r.flux {
		deployed[f.path] = true
		for _, component := range f.Components {
			reach(canonical(filepath.Join(f.path, component)))
		}
	}
	for path := range deployed {
		reach(path)
	}
	for _, wanted := range []func(*kustomization) bool{
		func(k *kustomization) bool { return !deployed[k.path] && (k.named || !listed[k.path]) },
		func(k *kustomization) bool { return !reached[k] },
	} {
		for _, k := range r.kustomizations {
			if wanted(k) && !k.isComponent {
				k.isRoot = true
				reach(k.path)
			}
		}
		for _, k := range r.kustomizations {
			if k.isComponent && !reached[k] && !listed[k.path] {
				r.skip(k.file, Unused)
				reach(k.path)
			}
		}
	}
}

// HasTargets reports whether anything is built or rendered.
func (r *Repository) HasTargets() bool { return len(r.kustomizations)+len(r.charts)+len(r.flux) > 0 }

// Charts returns the directories of all charts.
func (r *Repository) Charts() []string { return r.charts }

// IsExcluded reports whether an object comes from a file that the user has excluded. A kustomization reads it regardless.
func (r *Repository) IsExcluded(d *manifests.Document) bool {
	return d.BuiltFrom != "" && r.options.Exclude.Match(d.File)
}

func (r *Repository) skip(name string, reason Reason) {
	r.skipped = append(r.skipped, SkippedFile{name, reason})
}

// Skipped returns the files that are not checked. All files and targets must have been read.
func (r *Repository) Skipped() []SkippedFile {
	skipped := slices.Clone(r.skipped)
	for _, name := range manifests.Skipped(r.Files) {
		skipped = append(skipped, SkippedFile{name, NoObjects})
	}
	for _, chart := range r.unrendered {
		skipped = append(skipped, SkippedFile{filepath.Join(chart, chartFile), NoHelm})
	}
	return skipped
}

// Warnings returns why less is checked than the user may expect. All targets must have been read.
func (r *Repository) Warnings() []string {
	if len(r.unrendered) == 0 {
		return r.warnings
	}
	return append(slices.Clone(r.warnings), "helm is not in PATH, so these charts are skipped: "+someOf(r.unrendered))
}

// someOf returns the first names, and counts the others.
func someOf(names []string) string {
	const shown = 3
	text := display.FirstNames(names, shown)
	if len(names) > shown {
		text += ", which --verbose lists"
	}
	return text
}

// canonical returns the absolute path without symlinks, as far as it exists.
func canonical(path string) string {
	absolute, err := filepath.Abs(path)
	if err != nil {
		return path
	}
	resolved, _ := filepath.EvalSymlinks(absolute)
	if resolved == "" && filepath.Dir(absolute) != absolute {
		return filepath.Join(canonical(filepath.Dir(absolute)), filepath.Base(absolute))
	}
	return cmp.Or(resolved, absolute)
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return !errors.Is(err, os.ErrNotExist)
}

// contains reports whether a path is dir or lies below it. Both are canonical.
func contains(dir, path string) bool {
	return path == dir || strings.HasPrefix(path, strings.TrimSuffix(dir, string(filepath.Separator))+string(filepath.Separator))
}

func hasAncestor(path string, wanted func(dir string) bool) bool {
	for dir := filepath.Dir(path); dir != path; dir, path = filepath.Dir(dir), dir {
		if wanted(dir) {
			return true
		}
	}
	return false
}

// GitRoot returns the root of the git checkout that has a directory, or "".
func GitRoot(dir string) (root string) {
	hasAncestor(filepath.Join(canonical(dir), "file"), func(dir string) bool {
		if exists(filepath.Join(dir, ".git")) {
			root = dir
		}
		return root != ""
	})
	return root
}
