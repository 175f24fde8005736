// Package charts loads Helm charts and their values. Both are untrusted, so only workers call it.
package charts

import (
	"archive/tar"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"

	"helm.sh/helm/v4/pkg/chart/loader/archive"
	chart "helm.sh/helm/v4/pkg/chart/v2"
	"helm.sh/helm/v4/pkg/chart/v2/loader"
	"helm.sh/helm/v4/pkg/ignore"
	"k8s.io/utils/lru"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lrucache"
)

// Source says where a chart and its values are. It can be sent to a worker.
type Source struct {
	// Dir is the directory of a local chart. If it is empty, the chart is Remote.
	Dir    string
	Remote pulled.Reference
	// Values are files. Later ones override earlier ones.
	Values []string
	// Readable are the paths that symlinks and file:// dependencies may reach.
	Readable  []string
	Downloads pulled.Store
}

// Loaded is a chart that is ready for one of Helm's actions, which changes it.
type Loaded struct {
	// Chart lacks the dependencies that are not downloaded. It is nil if it is not downloaded itself.
	Chart  *chart.Chart
	Values map[string]any
	// Missing describes each chart that is not downloaded, as in "chart redis 1.2.3 from URL". Requests ask for them.
	Missing  []string
	Requests []pulled.Request
	// Used has the canonical paths of the local files that were loaded, including those with values.
	Used []string
}

// Load reads a chart and its values.
func (s Source) Load() (loaded *Loaded, err error) {
	fsys := files.New(s.Readable...)
	l := &Loader{Downloads: s.Downloads}
	loaded = &Loaded{}
	if s.Dir == "" {
		loaded.Chart, err = l.LoadRemote(s.Remote)
	} else {
		l.Files = Local{fsys.WithReference(s.Dir)}
		loaded.Chart, err = l.LoadDir(s.Dir)
	}
	if err != nil {
		return nil, err
	}
	loaded.Requests = l.Missing
	loaded.Missing = lists.Map(l.Missing, pulled.Request.String)
	loaded.Used = lists.Map(slices.Concat(l.Read, s.Values), files.Canonical)
	loaded.Values, err = readValues(fsys, s.Values)
	return loaded, err
}

// Loader loads charts with their dependencies.
type Loader struct {
	Files     Files
	Downloads pulled.Store
	// AsFlux is true for the rules of source-controller, which adds dependencies in memory and trusts Chart.lock.
	AsFlux bool
	// Missing collects the charts that are not downloaded, and Read the names of the files.
	Missing []pulled.Request
	Read    []string

	// loading has the canonical directories of the charts that wait for a dependency.
	loading []string
}

// LoadDir loads a chart as Helm would after `helm dependency build`.
func (l *Loader) LoadDir(dir string) (*chart.Chart, error) {
	if slices.Contains(l.loading, files.Canonical(dir)) {
		return nil, fmt.Errorf("the chart in %s depends on itself", dir)
	}
	l.loading = append(l.loading, files.Canonical(dir))
	defer func() { l.loading = l.loading[:len(l.loading)-1] }()
	content, err := readDirectory(l.Files, dir)
	if err != nil {
		return nil, err
	}
	for _, file := range content.read {
		l.Read = append(l.Read, filepath.Join(dir, file.Name))
	}
	c, err := loadFiles(content.read)
	if err != nil {
		return nil, err
	}
	return c, l.addDependencies(c, content)
}

// LoadRemote loads a chart from the cache. It returns nil if the chart is not downloaded.
func (l *Loader) LoadRemote(r pulled.Reference) (*chart.Chart, error) {
	c, err := l.loadArchive(r)
	if c == nil || l.AsFlux {
		return c, err
	}
	for _, d := range c.Metadata.Dependencies {
		if !slices.ContainsFunc(c.Dependencies(), func(subchart *chart.Chart) bool { return subchart.Name() == d.Name }) {
			return nil, fmt.Errorf("%s was packaged without its dependency %s, so Helm cannot install it", r, d.Name)
		}
	}
	return c, nil
}

func (l *Loader) loadArchive(r pulled.Reference) (*chart.Chart, error) {
	packed, err := l.Downloads.Read(r)
	if errors.Is(err, pulled.ErrMissing) {
		l.Missing = lists.AppendNew(l.Missing, pulled.Request{Reference: r})
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return Unpack(r.String(), packed)
}

// unpacked caches the files of archives, as many releases share a chart.
var unpacked = lrucache.New[[]*archive.BufferedFile](4 << 20)

// Unpack loads a chart's archive. The name is for errors.
func Unpack(name string, packed []byte) (*chart.Chart, error) {
	if content, ok := unpacked.Get(packed); ok {
		return loadFiles(content)
	}
	content, err := archive.LoadArchiveFiles(bytes.NewReader(packed))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	size := 0
	for _, file := range content {
		size += cap(file.Data)
	}
	unpacked.Add(packed, content, size)
	return loadFiles(content)
}

// trees is like unpacked, for archives that were downloaded as trees.
var trees = lru.New(2)

// LoadUnpacked loads the files of an archive, to which .helmignore no longer applies. Like Helm, it accepts any directory on top.
func (l *Loader) LoadUnpacked(root string) (*chart.Chart, error) {
	key := [2]any{l.Files, root}
	if content, ok := trees.Get(key); ok {
		return loadFiles(content.([]*archive.BufferedFile))
	}
	names, err := l.Files.List(root)
	if err != nil {
		return nil, err
	}
	d := &directory{Files: l.Files, rules: ignore.Empty()}
	for _, name := range names {
		if name == "Chart.yaml" {
			return nil, errors.New("the artifact has Chart.yaml at its root, but Helm needs it in a directory")
		}
		d.root = filepath.Join(root, name)
		if err := d.addAll(""); err != nil {
			return nil, err
		}
	}
	trees.Add(key, d.read)
	return loadFiles(d.read)
}

func loadFiles(content []*archive.BufferedFile) (*chart.Chart, error) {
	c, err := loader.LoadFiles(content)
	if err != nil {
		return nil, err
	}
	if version := c.Metadata.APIVersion; version != chart.APIVersionV1 && version != chart.APIVersionV2 {
		return nil, fmt.Errorf("unsupported chart version: the apiVersion of %s is %q, but must be v1 or v2", c.Name(), version)
	}
	sortSubcharts(c)
	return c, nil
}

// sortSubcharts replaces the random order in which Helm loads subcharts.
func sortSubcharts(c *chart.Chart) {
	c.SetDependencies(slices.SortedFunc(slices.Values(c.Dependencies()), compareCharts)...)
	for _, subchart := range c.Dependencies() {
		sortSubcharts(subchart)
	}
}

func compareCharts(a, b *chart.Chart) int {
	return cmp.Or(cmp.Compare(a.Name(), b.Name()), cmp.Compare(a.Metadata.Version, b.Metadata.Version))
}

// readValues merges files as `helm --values` does. Helm's own function would also read URLs and stdin.
func readValues(fsys *files.FS, names []string) (map[string]any, error) {
	merged := map[string]any{}
	for _, name := range names {
		text, err := fsys.WithReference(name).ReadFile(name)
		if err != nil {
			return nil, err
		}
		values, err := loader.LoadValues(bytes.NewReader(text))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		merged = loader.MergeMaps(merged, values)
	}
	return merged, nil
}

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
func (l Local) List(dir string) ([]string, error) {
	entries, err := l.ReadDir(dir)
	return lists.Map(entries, fs.DirEntry.Name), err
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
