package sourcetree

import (
	"archive/tar"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"path"
	"path/filepath"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
)

// virtualRoot does not exist on the disk.
const virtualRoot = "/.celgate-source"

// ErrOutside is the error for a path or symlink that leads out of a source.
var ErrOutside = errors.New("it is outside the source")

// FS has the files of a source, and implements charts.Files. Names are relative to the root, or absolute paths below Root.
// Its methods follow symlinks. It is safe for concurrent use.
type FS struct {
	// Root is that of the checkout, or a directory that does not exist.
	Root string

	entries map[string]entry
	// tree and children are derived from entries.
	tree     pulled.Tree
	children map[string][]string
	// omitted says why Flux leaves a name out of its artifact.
	omitted map[string]omission
}

type entry struct {
	pulled.Node
	// read gets the node's digest.
	read func(string) ([]byte, error)
	// local is the canonical path in the checkout, or "".
	local string
}

func newFS(root string) *FS {
	return &FS{Root: root, entries: map[string]entry{".": {}}, omitted: map[string]omission{}}
}

// add also adds the directories above a name.
func (f *FS) add(name string, e entry) {
	f.entries[name] = e
	if _, exists := f.entries[path.Dir(name)]; !exists {
		f.add(path.Dir(name), entry{})
	}
}

func (f *FS) index() {
	f.tree = pulled.Tree{}
	f.children = map[string][]string{}
	for name, e := range f.entries {
		f.tree[name] = e.Node
		if name != "." {
			f.children[path.Dir(name)] = append(f.children[path.Dir(name)], path.Base(name))
		}
	}
	for _, names := range f.children {
		slices.Sort(names)
	}
}

// Clean returns a relative path that cannot leave the root, as Flux's SecureJoin does.
func Clean(name string) string { return path.Join(".", path.Clean("/"+name)) }

// Resolve returns the relative path without symlinks of an existing file or directory.
func (f *FS) Resolve(name string) (string, error) {
	if filepath.IsAbs(name) {
		name = files.Relative(f.Root, name)
	}
	resolved, err := f.tree.Resolve(name)
	if err == nil {
		return resolved, nil
	}
	if errors.Is(err, pulled.ErrLeavesTree) {
		return "", &files.Error{Name: name, Err: ErrOutside}
	}
	for above := Clean(name); above != "."; above = path.Dir(above) {
		if _, exists := f.entries[above]; !exists && f.omitted[above] != "" {
			return "", &files.Error{Name: above, Err: f.omitted[above]}
		}
	}
	return "", &files.Error{Name: name, Err: err}
}

// Local returns the canonical path of the file or directory in the checkout that a name comes from, or "".
func (f *FS) Local(name string) string {
	resolved, _ := f.Resolve(name) // there is no entry ""
	return f.entries[resolved].local
}

// Locals returns the results of Local for the names that come from the checkout.
func (f *FS) Locals(names ...string) (paths []string) {
	for _, name := range names {
		if local := f.Local(name); local != "" {
			paths = append(paths, local)
		}
	}
	return paths
}

// IsDir reports whether a name leads to a directory.
func (f *FS) IsDir(name string) bool {
	resolved, err := f.Resolve(name)
	return err == nil && f.entries[resolved].IsDir()
}

// IsFile reports whether a name leads to a file.
func (f *FS) IsFile(name string) bool {
	resolved, err := f.Resolve(name)
	return err == nil && !f.entries[resolved].IsDir()
}

// Stat tells only the name, and whether it is that of a directory.
func (f *FS) Stat(name string) (fs.FileInfo, error) {
	resolved, err := f.Resolve(name)
	if err != nil {
		return nil, err
	}
	header := &tar.Header{Name: name}
	if f.entries[resolved].IsDir() {
		header.Typeflag = tar.TypeDir
	}
	return header.FileInfo(), nil
}

// List returns the sorted names in a directory.
func (f *FS) List(dir string) ([]string, error) {
	resolved, err := f.Resolve(dir)
	return slices.Clone(f.children[resolved]), err
}

// ReadFile returns the content of a file.
func (f *FS) ReadFile(name string) ([]byte, error) {
	resolved, err := f.Resolve(name)
	if err != nil {
		return nil, err
	}
	e := f.entries[resolved]
	if e.IsDir() {
		return nil, &files.Error{Name: resolved, Err: files.ErrNotRegular}
	}
	content, err := e.read(e.Digest)
	if onDisk, ok := errors.AsType[*files.Error](err); ok {
		return nil, &files.Error{Name: resolved, Err: onDisk.Err}
	}
	if err != nil {
		return nil, &files.Error{Name: resolved, Err: fmt.Errorf("it %w", err)}
	}
	return content, nil
}

// Walk returns the resolved path of a name, and the paths below it in the order of filepath.Walk. The second value is true
// for a directory. It does not follow the symlinks that it finds.
func (f *FS) Walk(name string) iter.Seq2[string, bool] {
	return func(yield func(string, bool) bool) {
		if resolved, err := f.Resolve(name); err == nil {
			f.walk(resolved, yield)
		}
	}
}

func (f *FS) walk(name string, yield func(string, bool) bool) bool {
	if !yield(name, f.entries[name].IsDir()) {
		return false
	}
	for _, child := range f.children[name] {
		if !f.walk(path.Join(name, child), yield) {
			return false
		}
	}
	return true
}
