// Package sourcetree describes the trees of files from which Flux and Argo CD deploy, and opens them in a worker.
package sourcetree

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"sync"

	"helm.sh/helm/v4/pkg/chart/loader/archive"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
)

// Source is a tree of files. It can be sent to a worker.
type Source struct {
	// Root is the canonical root of a checkout. If it is empty, the tree is Remote, or has only what Artifact copies.
	Root   string
	Remote pulled.Reference
	// Ignored are the sorted paths below Root that git ignores, and that no controller gets.
	Ignored []string
	// Submodules are the paths of those that the controller does not fetch.
	Submodules []string
	// Artifact is nil if the tree is used as it is.
	Artifact *Artifact
}

// Missing returns what `celgate pull` has to download before the source can be opened.
func (s Source) Missing(downloads pulled.Store) (missing []pulled.Request) {
	for _, reference := range s.references() {
		if _, err := downloads.Read(reference); errors.Is(err, pulled.ErrMissing) {
			missing = append(missing, pulled.Request{Reference: reference})
		}
	}
	return missing
}

func (s Source) references() (all []pulled.Reference) {
	if s.Root == "" && s.Remote.URL != "" {
		all = append(all, s.Remote)
	}
	if s.Artifact == nil {
		return all
	}
	for _, include := range s.Artifact.Includes {
		all = append(all, include.Source.references()...)
	}
	for _, c := range s.Artifact.Copies {
		all = append(all, c.Source.references()...)
	}
	return all
}

// opened caches file systems, as hundreds of builds use the same source.
var opened sync.Map

// Open returns the files. The error wraps pulled.ErrMissing if a download is needed.
func (s Source) Open(downloads pulled.Store) (*FS, error) {
	key := s.cacheKey(downloads.Lock)
	if cached, ok := opened.Load(key); ok {
		return cached.(*FS), nil
	}
	f, err := s.open(downloads)
	if err != nil {
		return nil, err
	}
	f.index()
	opened.Store(key, f)
	return f, nil
}

func (s Source) cacheKey(lock pulled.Lock) string {
	key, _ := json.Marshal(s) // it is plain data
	for _, reference := range s.references() {
		pin, _ := lock.Find(reference)
		key = append(key, pin.Digest...)
	}
	return string(key)
}

func (s Source) open(downloads pulled.Store) (*FS, error) {
	if s.Artifact != nil {
		base, err := Source{Root: s.Root, Remote: s.Remote, Ignored: s.Ignored, Submodules: s.Submodules}.Open(downloads)
		if err != nil {
			return nil, err
		}
		return s.Artifact.build(base, downloads)
	}
	if s.Root != "" {
		return s.openCheckout()
	}
	f := newFS(virtualRoot)
	if s.Remote.URL == "" {
		return f, nil
	}
	tree, err := downloads.ReadTree(s.Remote)
	for name, node := range tree {
		f.add(name, entry{Node: node, read: downloads.Cache.Blob})
	}
	return f, err
}

// maxEntries limits the memory for the names in a source.
const maxEntries = 1_000_000

var errTooMany = fmt.Errorf("the source has more than %d files, which is the limit", maxEntries)

func (s Source) openCheckout() (*FS, error) {
	f := newFS(s.Root)
	f.add(".", entry{local: s.Root})
	for _, name := range s.Ignored {
		f.omitted[name] = omittedByGit
	}
	for _, name := range s.Submodules {
		f.omitted[name] = omittedModule
	}
	return f, f.addDirectory(files.New(s.Root), ".")
}

func (f *FS) addDirectory(disk *files.FS, dir string) error {
	children, err := disk.ReadDir(filepath.Join(f.Root, dir))
	// git cannot have written a directory that is unreadable, or a temporary one that has just been removed.
	if err != nil && !errors.Is(err, fs.ErrPermission) && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if len(f.entries)+len(children) > maxEntries {
		return errTooMany
	}
	for _, child := range children {
		name := path.Join(dir, child.Name())
		local := filepath.Join(f.Root, name)
		switch {
		case child.Name() == ".git" || f.omitted[name] != "":
		case child.Type().IsRegular():
			f.add(name, entry{Node: pulled.Node{Digest: local}, local: local, read: disk.ReadFile})
		case child.Type()&fs.ModeSymlink != 0:
			f.add(name, entry{Node: pulled.Node{Link: files.Relative(filepath.Dir(local), files.Canonical(local))}})
		case child.IsDir():
			f.add(name, entry{local: local})
			if err := f.addDirectory(disk, name); err != nil {
				return err
			}
		}
	}
	return nil
}

// OpenChart returns the files of a downloaded chart, as if its archive were unpacked.
func OpenChart(downloads pulled.Store, chart pulled.Reference) (*FS, error) {
	packed, err := downloads.Read(chart)
	if err != nil {
		return nil, err
	}
	unpacked, err := archive.LoadArchiveFiles(bytes.NewReader(packed))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", chart, err)
	}
	f := newFS(virtualRoot)
	for _, file := range unpacked {
		f.add(file.Name, entry{Node: pulled.Node{Digest: file.Name}, read: func(string) ([]byte, error) { return file.Data, nil }})
	}
	f.index()
	return f, nil
}
