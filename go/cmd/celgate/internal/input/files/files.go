// Package files is the file system through which the command reads and writes a repository. A repository is untrusted:
// no symlink leads out of it, no device or pipe is read unless the user names it, and a failed write changes nothing.
package files

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"syscall"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Stdin is the name of standard input.
const Stdin = "-"

// MaxSize is the size in bytes of the largest file that is read as a whole. Manifests are read one document at a time.
const MaxSize = 128 << 20

// The reasons for which a file is refused.
var (
	ErrOutside    = errors.New("it is outside the repository. --root allows a larger directory")
	ErrNotRegular = errors.New("it is not a regular file")
	ErrTooLarge   = fmt.Errorf("it is larger than %d MiB, which is the limit", MaxSize>>20)
)

// FS gives access to the paths that were allowed, and to nothing else. Names are relative to the working directory, or
// absolute. It is safe for concurrent use.
type FS struct {
	lock sync.RWMutex
	// readable and writable are canonical paths of directories and files.
	readable, writable []string
	pipes              map[string]pipe
}

// New returns a file system in which some paths can be read.
func New(paths ...string) *FS {
	f := &FS{pipes: map[string]pipe{}}
	for _, path := range paths {
		f.Allow(path)
	}
	return f
}

// Allow makes a file, or everything below a directory, readable.
func (f *FS) Allow(name string) {
	path := Canonical(name)
	f.lock.Lock()
	defer f.lock.Unlock()
	if rootOf(f.readable, path) == "" {
		f.readable = append(f.readable, path)
	}
}

// AllowNamed allows a path that the user has named. A directory comes with its checkout, where its bases may be.
func (f *FS) AllowNamed(name string) {
	if IsDir(name) {
		name = cmp.Or(GitRoot(name), name)
	}
	f.Allow(name)
}

// AllowReference allows a path that a file names, unless it reaches its target through a symlink of the
// repository. So `../policies` works, but a link that replaces `policies` cannot redirect it.
func (f *FS) AllowReference(name string) {
	if !f.PassesSymlink(name) {
		f.AllowNamed(name)
	}
}

// WithReference returns a read-only file system that also allows a reference. What celgate.yaml or a suite names is readable
// only through that, and not for the builds and symlinks of the repository.
func (f *FS) WithReference(name string) *FS {
	f.lock.RLock()
	wider := &FS{readable: slices.Clip(f.readable), pipes: maps.Clone(f.pipes)}
	f.lock.RUnlock()
	wider.AllowReference(name)
	return wider
}

// PassesSymlink reports whether a path has a symlink that lies in a readable directory.
func (f *FS) PassesSymlink(name string) bool {
	for path := filepath.Clean(name); path != filepath.Dir(path); path = filepath.Dir(path) {
		info, err := os.Lstat(path)
		if err == nil && info.Mode()&fs.ModeSymlink != 0 && f.Contains(filepath.Dir(path)) {
			return true
		}
	}
	return false
}

// Allowed returns the readable paths. A worker process makes its own file system from them.
func (f *FS) Allowed() []string {
	f.lock.RLock()
	defer f.lock.RUnlock()
	return slices.Clip(f.readable)
}

// Contains reports whether a path may be read.
func (f *FS) Contains(name string) bool { return rootOf(f.Allowed(), Canonical(name)) != "" }

func rootOf(roots []string, path string) string {
	return lists.Find(roots, func(root string) bool { return Within(root, path) })
}

// open opens a file or directory. os.Root rejects absolute symlinks, so they are resolved first. It still keeps a
// link that changes in the meantime from leading outside.
func (f *FS) open(name string) (*os.File, error) {
	if _, err := os.Stat(name); err != nil {
		return nil, err
	}
	path := Canonical(name)
	dir := rootOf(f.Allowed(), path)
	if dir == "" {
		return nil, ErrOutside
	}
	const flags = os.O_RDONLY | syscall.O_NONBLOCK // opening a FIFO would wait for a writer
	if dir == path {
		return os.OpenFile(path, flags, 0)
	}
	if file := openDirect(path, flags); file != nil {
		return file, nil
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, err
	}
	defer root.Close()
	return root.OpenFile(Relative(dir, path), flags, 0)
}

// Open opens a regular file, or a pipe that was allowed. A pipe can be opened more than once.
func (f *FS) Open(name string) (io.ReadCloser, error) {
	if spooled := f.pipe(name); spooled != nil {
		content, err := spooled()
		if err != nil {
			return nil, named(name, err)
		}
		return io.NopCloser(io.NewSectionReader(content, 0, content.Size())), nil
	}
	if info, err := os.Stat(name); err == nil && !info.Mode().IsRegular() {
		return nil, named(name, ErrNotRegular)
	}
	file, err := f.open(name)
	if err != nil {
		return nil, named(name, err)
	}
	return file, nil
}

// ReadFile returns the content of a file of up to MaxSize bytes.
func (f *FS) ReadFile(name string) ([]byte, error) {
	stream, err := f.Open(name)
	if err != nil {
		return nil, err
	}
	defer stream.Close()
	content, err := io.ReadAll(io.LimitReader(stream, MaxSize+1))
	if len(content) > MaxSize {
		return nil, named(name, ErrTooLarge)
	}
	return content, named(name, err)
}

// ReadDir returns the entries of a directory, sorted by name.
func (f *FS) ReadDir(name string) ([]fs.DirEntry, error) {
	dir, err := f.open(name)
	if err != nil {
		return nil, named(name, err)
	}
	defer dir.Close()
	entries, err := dir.ReadDir(-1)
	slices.SortFunc(entries, func(a, b fs.DirEntry) int { return cmp.Compare(a.Name(), b.Name()) })
	return entries, named(name, err)
}

// Error is an error about a file, under the name that the caller has used.
type Error struct {
	Name string
	Err  error
}

func (e *Error) Error() string { return e.Name + ": " + e.Err.Error() }

func (e *Error) Unwrap() error { return e.Err }

// named returns an *Error without the name of the system call, or nil.
func named(name string, err error) error {
	if err == nil {
		return nil
	}
	if pathErr, ok := errors.AsType[*fs.PathError](err); ok {
		err = pathErr.Err
	}
	return &Error{name, err}
}
