package sourcetree

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
	"github.com/fluxcd/pkg/sourceignore"
	"github.com/fluxcd/pkg/sourceignore/gitignore"
	"helm.sh/helm/v4/pkg/chart/v2/loader"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
)

// Artifact says how Flux packs a tree. It leaves out symlinks and ignored files.
type Artifact struct {
	// Ignore, SparseCheckout and Includes are the fields of a GitRepository.
	Ignore         string
	SparseCheckout []string
	Includes       []Include
	// Copies are the operations of an ArtifactGenerator.
	Copies []Copy
}

// Include puts a file or directory of another source at a path.
type Include struct {
	Source   Source
	From, To string
}

// omission is the error for a file that the checkout has, and the controller does not get.
type omission string

func (o omission) Error() string { return string(o) }

func (omission) Unwrap() error { return fs.ErrNotExist }

const (
	omittedByGit   omission = "git ignores it, so it is not deployed. --no-ignore includes it"
	omittedSymlink omission = "it is a symlink, which Flux leaves out of its artifacts"
	omittedIgnored omission = "Flux ignores it, because of .sourceignore, the source's spec.ignore or its default exclusions"
	omittedModule  omission = "it is a submodule, and the source lacks spec.recurseSubmodules"
	omittedSparse  omission = "it is not in the source's spec.sparseCheckout"
)

// build mirrors the steps of source-controller's GitRepositoryReconciler.
func (a *Artifact) build(base *FS, downloads pulled.Store) (*FS, error) {
	staged, err := a.checkOut(base)
	if err != nil {
		return nil, err
	}
	for _, include := range a.Includes {
		if err := include.apply(staged, downloads); err != nil {
			return nil, fmt.Errorf("spec.include of the source: %w", err)
		}
	}
	for _, c := range a.Copies {
		if err := c.apply(staged, downloads); err != nil {
			return nil, fmt.Errorf("the ArtifactGenerator cannot copy %q: %w", c.From, err)
		}
	}
	staged.index()
	return a.archive(staged), nil
}

func (a *Artifact) checkOut(base *FS) (*FS, error) {
	for _, dir := range a.SparseCheckout {
		if _, err := base.Resolve(Clean(dir)); err != nil {
			return nil, fmt.Errorf("spec.sparseCheckout of the source: %w", err)
		}
	}
	staged := newFS(base.Root)
	maps.Copy(staged.omitted, base.omitted)
	for name, e := range base.entries {
		selects := func(dir string) bool { return strings.HasPrefix(name, strings.TrimPrefix(dir, "./")) } // as go-git's SkipUnless
		if len(a.SparseCheckout) == 0 || slices.ContainsFunc(a.SparseCheckout, selects) {
			staged.add(name, e)
		} else {
			staged.omitted[name] = omittedSparse
		}
	}
	return staged, nil
}

func (i Include) apply(staged *FS, downloads pulled.Store) error {
	other, err := i.Source.Open(downloads)
	if err != nil {
		return err
	}
	from, err := other.Resolve(Clean(i.From))
	if err != nil {
		return err
	}
	for name := range other.Walk(from) {
		staged.add(path.Join(Clean(i.To), files.Relative(from, name)), other.entries[name])
	}
	return nil
}

// archive mirrors Archive and SourceIgnoreFilter of Flux's storage. Any pattern switches the default exclusions off.
func (a *Artifact) archive(staged *FS) *FS {
	var patterns []gitignore.Pattern
	if len(a.Copies) == 0 {
		patterns = append(ignorePatterns(staged), sourceignore.ReadPatterns(strings.NewReader(a.Ignore), nil)...)
	}
	if len(patterns) == 0 {
		patterns = sourceignore.DefaultPatterns(nil)
	}
	ignored := sourceignore.NewMatcher(append(sourceignore.VCSPatterns(nil), patterns...))
	packed := newFS(staged.Root)
	packed.omitted = staged.omitted
	for name, e := range staged.entries {
		switch {
		case e.Link != "":
			packed.omitted[name] = omittedSymlink
		case name != "." && ignored.Match(strings.Split(name, "/"), e.IsDir()):
			packed.omitted[name] = omittedIgnored
		default:
			packed.add(name, e)
		}
	}
	return packed
}

// ignorePatterns mirrors sourceignore.LoadIgnorePatterns, which reads only the disk.
func ignorePatterns(f *FS) (patterns []gitignore.Pattern) {
	for dir, isDir := range f.Walk(".") {
		if !isDir {
			continue
		}
		var domain []string
		if dir != "." {
			domain = strings.Split(dir, "/")
		}
		if text, err := f.ReadFile(path.Join(dir, sourceignore.IgnoreFile)); err == nil {
			patterns = append(patterns, sourceignore.ReadPatterns(bytes.NewReader(text), domain)...)
		}
	}
	return patterns
}

// Copy is an operation of an ArtifactGenerator. Its methods mirror source-watcher's internal applyCopyOperation.
type Copy struct {
	Source Source
	// From is a path or pattern. To is a path, which ends with a slash if it must be a directory.
	From, To string
	Exclude  []string
	// Merge merges YAML files like Helm values, instead of overwriting them.
	Merge, Optional bool
}

const wildcards = "*?[]"

func (c Copy) apply(staged *FS, downloads pulled.Store) error {
	from, err := c.Source.Open(downloads)
	if err != nil {
		return err
	}
	if strings.ContainsAny(c.From, wildcards) {
		return c.copyMatches(from, staged)
	}
	name, err := from.Resolve(path.Clean(c.From))
	to := Clean(c.To)
	existing, exists := staged.entries[to]
	switch {
	case err != nil && !c.Optional:
		return err
	case from.IsDir(path.Clean(c.From)):
		return c.copyAll(from, staged, name, path.Join(to, path.Base(name)), name)
	case err != nil || c.excludes(".", name):
		return nil
	case strings.HasSuffix(c.To, "/") || exists && existing.IsDir():
		to = path.Join(to, path.Base(name))
	}
	return c.copyAll(from, staged, name, to, ".")
}

// copyMatches matches as fs.Glob does, for which ** is the same as *. Only DIR/** drops the directory from the new paths.
func (c Copy) copyMatches(from, staged *FS) error {
	base := path.Dir(c.From[:strings.IndexAny(c.From, wildcards)])
	found := false
	for name := range from.Walk(base) {
		if matches, _ := path.Match(c.From, name); !matches || name == "." || c.excludes(base, name) {
			continue
		}
		found = true
		kept := name
		if c.From == base+"/**" {
			kept = path.Base(name)
		}
		if err := c.copyAll(from, staged, name, path.Join(Clean(c.To), kept), base); err != nil {
			return err
		}
	}
	if !found && !c.Optional {
		return errors.New("no files match the pattern")
	}
	return nil
}

// copyAll copies a file or directory. Exclusions are relative to the root or to base.
func (c Copy) copyAll(from, staged *FS, name, to, base string) (err error) {
	e := from.entries[name]
	if earlier := staged.entries[to]; c.Merge && e.Digest != "" && earlier.Digest != "" {
		if e, err = merge(earlier, e); err != nil {
			return fmt.Errorf("merging %s into %s: %w", name, to, err)
		}
	}
	if len(staged.entries) > maxEntries {
		return errTooMany
	}
	staged.add(to, e)
	for _, child := range from.children[name] {
		if c.excludes(base, path.Join(name, child)) {
			continue
		}
		if err := c.copyAll(from, staged, path.Join(name, child), path.Join(to, child), base); err != nil {
			return err
		}
	}
	return nil
}

func (c Copy) excludes(base, name string) bool {
	return slices.ContainsFunc(c.Exclude, func(pattern string) bool {
		return doublestar.MatchUnvalidated(pattern, name) || doublestar.MatchUnvalidated(pattern, files.Relative(base, name)) ||
			!strings.Contains(pattern, "/") && doublestar.MatchUnvalidated(pattern, path.Base(name))
	})
}

func merge(earlier, later entry) (entry, error) {
	var merged map[string]any
	for _, e := range []entry{earlier, later} {
		text, err := e.read(e.Digest)
		if err != nil {
			return entry{}, err
		}
		var values map[string]any
		if yaml.Unmarshal(text, &values) != nil {
			return entry{}, errors.New("both files must be YAML mappings") // the parser's error could quote a secret
		}
		merged = loader.MergeMaps(merged, values)
	}
	later.read = func(string) ([]byte, error) { return yaml.Marshal(merged) }
	return later, nil
}
