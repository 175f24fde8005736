package settings

import (
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

// Chart is a release of a chart. Several may have the same chart.
type Chart struct {
	// Path is the directory of a local chart. A remote chart has Repository, Name and Version instead.
	Path       string `json:"path"`
	Repository string `json:"repository"`
	Name       string `json:"chart"`
	Version    string `json:"version"`

	Release   string   `json:"release"`
	Namespace string   `json:"namespace"`
	Values    []string `json:"values"`
	// These are Helm's --create-namespace, --skip-crds, --skip-schema-validation and --server-side=false.
	CreateNamespace      bool `json:"createNamespace"`
	SkipCRDs             bool `json:"skipCRDs"`
	SkipSchemaValidation bool `json:"skipSchemaValidation"`
	ClientSide           bool `json:"clientSide"`

	// Place is its entry in celgate.yaml.
	Place manifests.Place `json:"-"`
}

// IsDefault reports whether the release exists only because the repository has its chart.
func (c Chart) IsDefault() bool { return c.Place.File == "" && len(c.Values) == 0 }

// Definitions is a source of CRDs. Exactly one field is set.
type Definitions struct {
	// Path is a file or directory, and URL that of a file.
	Path, URL string
	Chart     *Chart
}

func (f *file) parseCharts() error {
	for i, written := range f.Charts {
		chart := &f.Charts[i]
		if err := f.resolveChart(chart, f.checked); err != nil {
			return fmt.Errorf("charts[%d].%w", i, err)
		}
		chart.Place = f.placeOf("charts", i)
		if own := f.path(written.Path); written.Path != "" && !files.Same(own, chart.Path) && files.Exists(own) {
			// The protected checkout's copy of the chart may have the policies.
			written.Path = own
			written.Values = f.existing(written.Values)
			f.Charts = append(f.Charts, written)
		}
	}
	return nil
}

// placeOf returns the position of an element of a list.
func (f *file) placeOf(key string, index int) manifests.Place {
	list := f.written[key]
	if index >= len(list.Content) { // the list is an alias
		return manifests.Place{File: f.name, Line: list.Line}
	}
	return manifests.Place{File: f.name, Line: list.Content[index].Line}
}

// resolveChart validates a chart and resolves its paths. An error begins with the name of a field.
func (f *file) resolveChart(chart *Chart, resolve func(string) string) error {
	isRemote := chart.Repository+chart.Name+chart.Version != ""
	switch {
	case isRemote && chart.Path != "":
		return errors.New("path is for a local chart, and excludes repository, chart and version")
	case isRemote && !isURL(chart.Repository) && !strings.HasPrefix(chart.Repository, "oci://"):
		return errors.New("repository must begin with https://, http:// or oci://")
	case isRemote && chart.Name == "":
		return errors.New("chart must be the name of a chart in the repository")
	case isRemote:
	case chart.Path == "" || !files.Exists(filepath.Join(resolve(chart.Path), "Chart.yaml")):
		return fmt.Errorf("path is %q, but must be a directory with a Chart.yaml", chart.Path)
	default:
		chart.Path = resolve(chart.Path)
	}
	var resolved []string
	for _, values := range chart.Values {
		if !files.Exists(resolve(values)) || files.IsDir(resolve(values)) {
			return fmt.Errorf("values: there is no file %s. Paths are relative to %s", values, FileName)
		}
		resolved = append(resolved, resolve(values))
	}
	chart.Values = resolved
	return nil
}

func isURL(text string) bool {
	return strings.HasPrefix(text, "https://") || strings.HasPrefix(text, "http://")
}

func (f *file) parseDefinitions() error {
	for i, written := range f.CRDs {
		var text string
		var source Definitions
		switch {
		case json.Unmarshal(written, &text) != nil:
			source.Chart = &Chart{Place: f.placeOf("crds", i)}
			if err := manifests.DecodeStrict(written, source.Chart); err != nil {
				return fmt.Errorf("crds[%d]: %w", i, err)
			}
			if err := f.resolveChart(source.Chart, f.path); err != nil {
				return fmt.Errorf("crds[%d].%w", i, err)
			}
		case isURL(text):
			source.URL = text
		case text == "" || strings.Contains(text, "://"):
			return fmt.Errorf("crds[%d] must be a path, an https:// URL, or a chart such as {repository: URL, chart: NAME, version: 1.2.3}", i)
		default:
			source.Path = Reference(f.dir(), filepath.Clean(text)+"/")
		}
		f.definitions = append(f.definitions, source)
	}
	return nil
}
