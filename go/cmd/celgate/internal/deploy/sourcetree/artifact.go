package sourcetree

import (
	"bytes"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/fluxcd/pkg/sourceignore"
	"github.com/fluxcd/pkg/sourceignore/gitignore"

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
