// Package snapshot saves the objects of a cluster that verdicts depend on, and reads them again.
package snapshot

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
)

// IndexFile describes a snapshot.
const IndexFile = "celgate-snapshot.yaml"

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

// Read returns the snapshot in a directory.
func Read(dir string) (*Snapshot, error) {
	index, s := filepath.Join(dir, IndexFile), &Snapshot{}
	err := manifests.ReadSettings(index, s)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, fmt.Errorf("%s is not a snapshot, as it has no %s. `celgate snapshot` writes one", dir, IndexFile)
	case s.Format > format:
		return nil, fmt.Errorf("%s has the format %d, which needs a newer celgate", index, s.Format)
	case err == nil && (s.Format != format || s.Kubernetes == 0):
		err = errors.New("format or kubernetes is missing")
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", index, err)
	}
	var paths []string
	for _, name := range s.Files {
		if !filepath.IsLocal(name) {
			return nil, fmt.Errorf("%s: the file %q is outside the snapshot", index, name)
		}
		paths = append(paths, filepath.Join(dir, name))
	}
	s.Sources, err = manifests.Find(paths, nil)
	return s, err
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
		w.byFile, w.Kinds = map[string][]*unstructured.Unstructured{}, map[string]int{}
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
func (w *Writer) Write(dir string) error {
	before := &Snapshot{}
	if entries, _ := os.ReadDir(dir); len(entries) > 0 {
		if err := manifests.ReadSettings(filepath.Join(dir, IndexFile), before); err != nil {
			return fmt.Errorf("%s is not empty, and has no snapshot to replace: %s: %w", dir, IndexFile, err)
		}
	}
	if err := os.MkdirAll(filepath.Join(dir, "crds"), 0o777); err != nil {
		return err
	}
	root, err := os.OpenRoot(dir) // names come from the cluster and from the old index
	if err != nil {
		return err
	}
	defer root.Close()
	w.Format, w.Files = format, slices.SortedFunc(maps.Keys(w.byFile), func(a, b string) int {
		return cmp.Or(cmp.Compare(path.Dir(b), path.Dir(a)), cmp.Compare(a, b))
	})
	for _, name := range w.Files {
		if err := writeObjects(root, name, w.byFile[name]); err != nil {
			return err
		}
	}
	index, err := yaml.Marshal(w.Snapshot)
	if err == nil {
		err = root.WriteFile(IndexFile, append([]byte("# Written by `celgate snapshot`.\n"), index...), 0o666)
	}
	for _, name := range before.Files {
		if w.byFile[name] == nil && err == nil && manifests.HasExtension(name) {
			if err = root.Remove(name); errors.Is(err, fs.ErrNotExist) {
				err = nil
			}
		}
	}
	return err
}

func writeObjects(root *os.Root, name string, objects []*unstructured.Unstructured) error {
	slices.SortFunc(objects, func(a, b *unstructured.Unstructured) int {
		return cmp.Or(cmp.Compare(a.GetNamespace(), b.GetNamespace()), cmp.Compare(a.GetName(), b.GetName()))
	})
	var text []byte
	for _, object := range objects {
		document, err := yaml.Marshal(object.Object)
		if err != nil {
			return err
		}
		text = append(append(text, "---\n"...), document...)
	}
	return root.WriteFile(name, text, 0o666)
}
