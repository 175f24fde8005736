package kustomize

import (
	"archive/tar"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"sigs.k8s.io/kustomize/api/resource"
	"sigs.k8s.io/kustomize/kyaml/filesys"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/charts"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// mountRoot does not exist on the disk.
const mountRoot = "/.celgate-mounts/"

// mount is a directory that only the build sees. It has a remote base, or what helmCharts render.
type mount struct {
	dir  string
	tree pulled.Tree
	blob func(digest string) ([]byte, error)
	// A remote base has written, which is its URL in the kustomization, and source. Rendered charts have configuredIn, which
	// is the kustomization's file.
	written      string
	source       pulled.Reference
	configuredIn string
}

var _ charts.Files = (*mount)(nil)

// addMount returns the directory of a mount. A URL keeps its directory, so that kustomize detects cycles.
func (f *buildFiles) addMount(m *mount) string {
	for _, earlier := range f.mounts {
		if m.written != "" && m.written == earlier.written {
			return earlier.dir
		}
	}
	m.dir = mountRoot + strconv.Itoa(len(f.mounts))
	f.mounts = append(f.mounts, m)
	return m.dir
}

// mountOf returns nil for a path on the disk.
func (f *buildFiles) mountOf(path string) *mount {
	return lists.Find(f.mounts, func(m *mount) bool { return files.Within(m.dir, path) })
}

// resolve returns the name of a path in the tree.
func (m *mount) resolve(path string) (string, error) {
	name, err := m.tree.Resolve(files.Relative(m.dir, path))
	if err != nil {
		return "", &files.Error{Name: path, Err: err}
	}
	return name, nil
}

// Stat implements charts.Files.
func (m *mount) Stat(path string) (fs.FileInfo, error) {
	name, err := m.resolve(path)
	header := &tar.Header{Name: name}
	if m.tree[name].IsDir() {
		header.Typeflag = tar.TypeDir
	}
	return header.FileInfo(), err
}

// List implements charts.Files.
func (m *mount) List(dir string) ([]string, error) {
	name, err := m.resolve(dir)
	return m.tree.List(name), err
}

// ReadFile implements charts.Files.
func (m *mount) ReadFile(path string) ([]byte, error) {
	name, err := m.resolve(path)
	if err != nil {
		return nil, err
	}
	if m.tree[name].IsDir() {
		return nil, &files.Error{Name: path, Err: files.ErrNotRegular}
	}
	content, err := m.blob(m.tree[name].Digest)
	if err != nil {
		return nil, &files.Error{Name: path, Err: fmt.Errorf("it %w", err)}
	}
	return content, nil
}

// filesAt returns the mount of a path, or the repository.
func (f *buildFiles) filesAt(path string) charts.Files {
	if m := f.mountOf(path); m != nil {
		return m
	}
	if f.isInTree(path) {
		return f.tree
	}
	return charts.Local{FS: f.disk}
}

func (f *buildFiles) isInTree(path string) bool {
	return f.tree != nil && (!f.Remote || !isClone(path))
}

// resolveVirtual resolves the symlinks of a path in a mount or a source. It returns "" for a path on the disk.
func (f *buildFiles) resolveVirtual(path string) (string, error) {
	if m := f.mountOf(path); m != nil {
		name, err := m.resolve(path)
		return filepath.Join(m.dir, name), err
	}
	if f.isInTree(path) {
		name, err := f.tree.Resolve(path)
		return filepath.Join(f.tree.Root, name), err
	}
	return "", nil
}

// CleanedAbs implements filesys.FileSystem. Besides ReadFile, it is all that kustomize uses.
func (f *buildFiles) CleanedAbs(path string) (dir filesys.ConfirmedDir, file string, err error) {
	resolved, err := f.resolveVirtual(path)
	if err != nil {
		return "", "", err
	}
	if resolved == "" {
		return f.FileSystem.CleanedAbs(path)
	}
	if info, err := f.filesAt(resolved).Stat(resolved); err == nil && info.IsDir() {
		return filesys.ConfirmedDir(resolved), "", nil
	}
	return filesys.ConfirmedDir(filepath.Dir(resolved)), filepath.Base(resolved), nil
}

// canonical is like files.Canonical, and also resolves the symlinks of mounts and sources.
func (f *buildFiles) canonical(path string) string {
	switch resolved, err := f.resolveVirtual(path); {
	case err != nil:
		return filepath.Clean(path)
	case resolved != "":
		return resolved
	}
	return files.Canonical(path)
}

var mountInText = regexp.MustCompile(`(\.\./)*(\.\.)?` + regexp.QuoteMeta(mountRoot) + `\d+`)

// nameMounts replaces the directories of mounts in a message.
func (f *buildFiles) nameMounts(message string) string {
	return mountInText.ReplaceAllStringFunc(message, func(dir string) string {
		if m := f.mountOf(dir[strings.Index(dir, mountRoot):]); m != nil {
			return cmp.Or(m.source.URL, "helmCharts")
		}
		return dir
	})
}

// correctOrigins gives an object the annotations of buildMetadata that it would have without mounts.
func (f *buildFiles) correctOrigins(r *resource.Resource) error {
	if origin, err := r.GetOrigin(); err == nil && origin != nil && f.correctOrigin(origin) {
		if err := r.SetOrigin(origin); err != nil {
			return err
		}
	}
	transformations, _ := r.GetTransformations() // an invalid annotation is not kustomize's
	if len(transformations) == 0 {
		return nil
	}
	err := r.ClearTransformations()
	for _, origin := range transformations {
		if origin == nil {
			continue
		}
		if m := f.mountOf(filepath.Join(f.Dir, origin.ConfiguredIn)); m != nil && m.configuredIn != "" {
			continue // it is chartMarker
		}
		f.correctOrigin(origin)
		err = errors.Join(err, r.AddTransformation(origin))
	}
	return err
}

// correctOrigin reports whether the origin was in a mount.
func (f *buildFiles) correctOrigin(origin *resource.Origin) bool {
	field := &origin.Path
	if origin.ConfiguredIn != "" {
		field = &origin.ConfiguredIn
	}
	path := filepath.Join(f.Dir, *field)
	switch m := f.mountOf(path); {
	case m == nil:
		return false
	case m.configuredIn != "":
		*origin = resource.Origin{ConfiguredIn: files.Relative(f.Dir, m.configuredIn)}
		origin.ConfiguredBy.APIVersion = "builtin"
		origin.ConfiguredBy.Kind = "HelmChartInflationGenerator"
		f.correctOrigin(origin)
	default:
		*field = files.Relative(m.dir, path)
		origin.Repo = m.source.URL
		origin.Ref = m.source.Version
	}
	return true
}
