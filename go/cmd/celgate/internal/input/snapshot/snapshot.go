// Package snapshot saves the objects of a cluster that verdicts depend on, and reads them again.
package snapshot

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
)

// IndexFile describes a snapshot.
const IndexFile = "celgate-snapshot.yaml"

// DefaultDir is where a repository has its snapshot.
const DefaultDir = ".celgate/snapshot"

// format is the version of the files (docs/maintaining.md).
const format = 1

// Snapshot is the content of IndexFile.
type Snapshot struct {
	Format     int               `json:"format"`
	Kubernetes kubeversion.Minor `json:"kubernetes"`
	// Emulated is the version that the server emulates, if it is another.
	Emulated kubeversion.Minor `json:"emulated,omitempty"`
	// Complete is true if nothing that affects admission is left out.
	Complete bool `json:"complete"`
	// Files are the names of the other files, with CRDs first.
	Files   []string           `json:"files"`
	Sources []manifests.Source `json:"-"`
}

// Read returns the index of the snapshot in a directory.
func Read(fsys *files.FS, dir string) (*Snapshot, error) {
	fsys = fsys.WithReference(dir)
	index := filepath.Join(dir, IndexFile)
	text, err := manifests.ReadText(fsys, index)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s is not a snapshot, as it has no %s. `celgate snapshot` writes one", dir, IndexFile)
	}
	if err != nil {
		return nil, err
	}
	s := &Snapshot{}
	value, err := manifests.DecodeSettings(text)
	if err == nil {
		err = manifests.DecodeStrict(value, s)
	}
	switch {
	case s.Format > format:
		return nil, fmt.Errorf("%s has the format %d, which needs a newer celgate", index, s.Format)
	case err != nil:
		return nil, fmt.Errorf("%s: %w", index, err)
	case s.Format != format || s.Kubernetes == 0:
		return nil, fmt.Errorf("%s: format or kubernetes is missing", index)
	}
	for _, name := range s.Files {
		if !filepath.IsLocal(name) {
			return nil, fmt.Errorf("%s: the file %q is outside the snapshot", index, name)
		}
		s.Sources = append(s.Sources, manifests.Source{Files: fsys, Name: filepath.Join(dir, name), Named: true})
	}
	return s, nil
}

// FollowVersion selects the snapshot's version of Kubernetes, unless the user has chosen one. It may return a warning.
func (s *Snapshot) FollowVersion() (warning string, err error) {
	return kubeversion.Follow(s.Kubernetes, cmp.Or(s.Emulated, s.Kubernetes))
}

// Writer collects the objects of a new snapshot.
type Writer struct {
	Snapshot
	// Secrets is the number of Secrets that are params, and left out.
	Secrets int
	// Kinds counts the objects by kind.
	Kinds map[string]int

	byFile map[string][]*unstructured.Unstructured
}

// Add adds an object, and takes ownership of it. What changes without affecting verdicts is left out, to keep diffs small.
func (w *Writer) Add(object *unstructured.Unstructured) {
	kind := object.GroupVersionKind().GroupKind()
	if kind.String() == "Secret" {
		w.Secrets++
		return
	}
	if w.byFile == nil {
		w.byFile = map[string][]*unstructured.Unstructured{}
		w.Kinds = map[string]int{}
	}
	file := strings.ToLower(kind.String()) + ".yaml"
	switch {
	case kind.Kind == "CustomResourceDefinition":
		file = path.Join("crds", object.GetName()+".yaml")
		fallthrough
	case kind.Group == "admissionregistration.k8s.io":
		delete(object.Object, "status")
	}
	object.SetManagedFields(nil)
	object.SetResourceVersion("")
	w.byFile[file] = append(w.byFile[file], object)
	w.Kinds[kind.Kind]++
}

// Write replaces the snapshot in a directory. It refuses a directory that has other files but no snapshot.
func (w *Writer) Write(fsys *files.FS, dir string) error {
	before, err := Read(fsys, dir)
	if err != nil && hasFiles(fsys, dir) {
		return fmt.Errorf("%s is not empty, and has no snapshot to replace: %w", dir, err)
	}
	contents, err := w.contents(dir)
	if err != nil {
		return err
	}
	if err := fsys.WriteFiles(contents); err != nil || before == nil {
		return err
	}
	for _, name := range before.Files {
		if w.byFile[path.Clean(name)] != nil || path.Clean(name) == IndexFile || !manifests.HasExtension(name) {
			continue
		}
		if err := fsys.Remove(filepath.Join(dir, name)); err != nil {
			return fmt.Errorf("removing an outdated file: %w", err)
		}
	}
	return nil
}

// hasFiles ignores empty directories, which a failed write leaves behind.
func hasFiles(fsys *files.FS, dir string) bool {
	entries, _ := fsys.ReadDir(dir) // writing reports the error
	return slices.ContainsFunc(entries, func(entry fs.DirEntry) bool {
		return !entry.IsDir() || hasFiles(fsys, filepath.Join(dir, entry.Name()))
	})
}

// contents returns all files of the snapshot. The index is last, so that it never lists a file that is missing.
func (w *Writer) contents(dir string) (contents []files.Content, err error) {
	w.Format = format
	w.Files = slices.SortedFunc(maps.Keys(w.byFile), func(a, b string) int {
		return cmp.Or(cmp.Compare(path.Dir(b), path.Dir(a)), cmp.Compare(a, b))
	})
	for _, name := range w.Files {
		file := filepath.Join(dir, name)
		if !files.Within(files.Canonical(dir), files.Canonical(file)) {
			return nil, fmt.Errorf("%s is not written, as it leads outside the snapshot", file)
		}
		text, err := encode(w.byFile[name])
		if err != nil {
			return nil, fmt.Errorf("encoding %s: %w", file, err)
		}
		contents = append(contents, files.Content{Name: file, Data: text})
	}
	index, err := yaml.Marshal(w.Snapshot)
	if err != nil {
		return nil, fmt.Errorf("encoding %s: %w", IndexFile, err)
	}
	index = append([]byte("# Written by `celgate snapshot`.\n"), index...)
	return append(contents, files.Content{Name: filepath.Join(dir, IndexFile), Data: index}), nil
}

func encode(objects []*unstructured.Unstructured) ([]byte, error) {
	slices.SortFunc(objects, func(a, b *unstructured.Unstructured) int {
		return cmp.Or(cmp.Compare(a.GetNamespace(), b.GetNamespace()), cmp.Compare(a.GetName(), b.GetName()))
	})
	var text []byte
	for _, object := range objects {
		document, err := yaml.Marshal(object.Object)
		if err != nil {
			return nil, err
		}
		text = append(append(text, "---\n"...), document...)
	}
	return text, nil
}
