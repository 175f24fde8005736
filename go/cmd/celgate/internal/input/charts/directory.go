package charts

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"

	"helm.sh/helm/v4/pkg/chart/loader/archive"
	"helm.sh/helm/v4/pkg/ignore"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
)

// Files has the directories of charts. Its methods follow symlinks.
type Files interface {
	Stat(name string) (fs.FileInfo, error)
	ReadFile(name string) ([]byte, error)
	// List returns the sorted names in a directory.
	List(dir string) ([]string, error)
}

// Local has the files of the repository.
type Local struct{ *files.FS }

// Stat implements Files.
func (Local) Stat(name string) (fs.FileInfo, error) { return os.Stat(name) }

// List implements Files.
func (l Local) List(dir string) (names []string, err error) {
	entries, err := l.ReadDir(dir)
	for _, entry := range entries {
		names = append(names, entry.Name())
	}
	return names, err
}

// directory reads the files of a chart. It mirrors Helm's loader.LoadDir, which follows symlinks wherever they lead.
type directory struct {
	Files
	root  string
	rules *ignore.Rules
	read  []*archive.BufferedFile
}

func readDirectory(fsys Files, root string) (*directory, error) {
	ignoreFile := filepath.Join(root, ignore.HelmIgnore)
	text, err := fsys.ReadFile(ignoreFile)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	d := &directory{Files: fsys, root: root}
	if d.rules, err = ignore.Parse(bytes.NewReader(text)); err != nil {
		return nil, fmt.Errorf("%s: %w", ignoreFile, err)
	}
	d.rules.AddDefaults()
	return d, d.addAll("")
}

// ignoresArchive reports whether .helmignore would hide a file that `helm dependency build` puts into charts/.
func (d *directory) ignoresArchive(name string) bool {
	return d.rules.Ignore("charts", (&tar.Header{Typeflag: tar.TypeDir}).FileInfo()) || d.rules.Ignore("charts/"+name, new(tar.Header).FileInfo())
}

func (d *directory) addAll(dir string) error {
	names, err := d.List(filepath.Join(d.root, dir))
	if err != nil {
		return err
	}
	for _, name := range names {
		if err := d.add(path.Join(dir, name)); err != nil {
			return err
		}
	}
	return nil
}

func (d *directory) add(name string) error {
	info, err := d.Stat(filepath.Join(d.root, name))
	switch {
	case err != nil || d.rules.Ignore(name, info):
		return err
	case info.IsDir():
		return d.addAll(name)
	}
	content, err := d.ReadFile(filepath.Join(d.root, name))
	if err != nil {
		return err
	}
	d.read = append(d.read, &archive.BufferedFile{Name: name, ModTime: info.ModTime(), Data: bytes.TrimPrefix(content, []byte("\ufeff"))})
	return nil
}

// IsAlwaysUsed reports whether each rendering uses an entry of a chart's directory. Helm loads the others, too, but only a template can read them.
func IsAlwaysUsed(entry string) bool {
	return slices.Contains([]string{"Chart.yaml", "values.yaml", "values.schema.json", "templates", "charts", "crds"}, entry)
}
