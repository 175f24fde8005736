package flux

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"
	"helm.sh/helm/v4/pkg/chart/common"
	chart "helm.sh/helm/v4/pkg/chart/v2"
	"helm.sh/helm/v4/pkg/chart/v2/loader"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/helm"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/sourcetree"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/charts"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// chartBuild says how source-controller makes a chart. Its methods run in a worker.
type chartBuild struct {
	// The chart is Remote, or otherwise at Path in Source. Without a path, the source is the chart's archive.
	Remote    pulled.Reference
	Source    sourcetree.Source
	Path      string
	Downloads pulled.Store

	ValuesFiles              []string
	IgnoreMissingValuesFiles bool
	// Metadata replaces the build metadata of the version. Tag must equal the version if it is one.
	Metadata, Tag string
}

// builtChart is a loaded chart. dir is its canonical directory in the checkout, or "".
type builtChart struct {
	charts.Loaded
	dir string
}

// load mirrors source-controller's localChartBuilder and remoteChartBuilder. Its result is never nil.
func (b *chartBuild) load() (*builtChart, error) {
	built := &builtChart{}
	tree, err := b.Source.Open(b.Downloads)
	if err != nil {
		return built, err
	}
	built.dir = b.localDir(tree)
	l := &charts.Loader{Files: tree, Downloads: b.Downloads, AsFlux: true}
	built.Chart, err = b.read(l, tree)
	built.Requests = l.Missing
	if b.Path == "" && built.dir != "" { // the whole source is the chart
		for name := range tree.Walk(".") {
			l.Read = append(l.Read, name)
		}
	}
	built.Used = tree.Locals(slices.Concat(l.Read, b.ValuesFiles)...)
	if err != nil || built.Chart == nil {
		return built, err
	}
	if err := b.replaceValues(built.Chart, tree); err != nil {
		return built, fmt.Errorf("valuesFiles: %w", err)
	}
	return built, b.setVersion(built.Chart.Metadata)
}

func (b *chartBuild) localDir(tree *sourcetree.FS) string {
	dirs := []string{b.Path}
	if b.Path == "" {
		dirs, _ = tree.List(".") // the root exists
	}
	for _, dir := range dirs {
		if file := tree.Local(path.Join(dir, helm.ChartFile)); file != "" {
			return filepath.Dir(file)
		}
	}
	return ""
}

func (b *chartBuild) read(l *charts.Loader, tree *sourcetree.FS) (*chart.Chart, error) {
	switch {
	case b.Remote.URL != "":
		return l.LoadRemote(b.Remote)
	case b.Path == "":
		return l.LoadUnpacked(tree.Root)
	case tree.IsDir(b.Path):
		return l.LoadDir(filepath.Join(tree.Root, b.Path))
	}
	packed, err := tree.ReadFile(b.Path)
	if err != nil {
		return nil, err
	}
	return charts.Unpack(b.Path, packed)
}

// replaceValues mirrors mergeFileValues, mergeChartValues and OverwriteChartDefaultValues.
func (b *chartBuild) replaceValues(c *chart.Chart, tree *sourcetree.FS) error {
	if len(b.ValuesFiles) == 0 {
		return nil
	}
	read := tree.ReadFile
	if b.Remote.URL != "" {
		read = func(name string) ([]byte, error) { return fileOfChart(c, name) }
	}
	c.Values = map[string]any{}
	for _, name := range b.ValuesFiles {
		text, err := read(sourcetree.Clean(name))
		if errors.Is(err, fs.ErrNotExist) && b.IgnoreMissingValuesFiles {
			continue
		}
		if err != nil {
			return err
		}
		values, err := common.ReadValues(text)
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		c.Values = loader.MergeMaps(c.Values, values)
	}
	_, err := fileOfChart(c, "values.yaml") // Flux can only overwrite it
	return err
}

// contentOf returns a digest of a chart's files, values and dependencies.
func contentOf(c *chart.Chart) string {
	digests := []string{deployment.Digest(c.Values)}
	for _, file := range c.Raw {
		digests = append(digests, deployment.Digest(file.Name, file.Data))
	}
	digests = append(digests, lists.Map(c.Dependencies(), contentOf)...)
	slices.Sort(digests)
	return deployment.Digest(digests)
}

func fileOfChart(c *chart.Chart, name string) ([]byte, error) {
	for _, file := range c.Raw {
		if file.Name == name {
			return file.Data, nil
		}
	}
	return nil, fmt.Errorf("%s in the chart: %w", name, fs.ErrNotExist)
}

// setVersion also mirrors helm-controller's mutateChartWithSourceRevision.
func (b *chartBuild) setVersion(metadata *chart.Metadata) error {
	if b.Metadata+b.Tag == "" {
		return nil
	}
	version, err := semver.NewVersion(metadata.Version)
	if err != nil {
		return err
	}
	if tagged, err := semver.NewVersion(strings.ReplaceAll(b.Tag, "_", "+")); err == nil && !tagged.Equal(version) {
		return fmt.Errorf("artifact revision %s does not match chart version %s", b.Tag, metadata.Version)
	}
	if b.Metadata == "" {
		return nil
	}
	marked, err := version.SetMetadata(b.Metadata)
	metadata.Version = marked.String()
	return err
}
