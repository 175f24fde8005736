package kustomize

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	chart "helm.sh/helm/v4/pkg/chart/v2"
	"helm.sh/helm/v4/pkg/chart/v2/loader"
	"sigs.k8s.io/kustomize/api/konfig"
	"sigs.k8s.io/kustomize/api/types"
	kyaml "sigs.k8s.io/kustomize/kyaml/yaml"
	"sigs.k8s.io/kustomize/kyaml/yaml/merge2"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/charts"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// chartMarker adds the annotation for which kustomize leaves the namespaces of objects to their chart.
const chartMarker = `
apiVersion: builtin
kind: AnnotationsTransformer
metadata: {name: marker}
annotations: {` + konfig.HelmGeneratedAnnotation + `: "true"}
fieldSpecs: [{path: metadata/annotations, create: true}]
`

// mountCharts replaces helmCharts with a component that has their objects. Kustomize adds the first component right after
// it would have added the charts.
//
// This file mirrors kustomize's HelmChartInflationGenerator, which runs a program, and writes to paths that the
// kustomization chooses.
func (f *buildFiles) mountCharts(file string, k *types.Kustomization, namespace string) error {
	f.chartUse.HasCharts = true
	dir := filepath.Dir(file)
	home := types.HelmDefaultHome
	if k.HelmGlobals != nil {
		home = cmp.Or(k.HelmGlobals.ChartHome, home)
	}
	var objects []string
	for _, h := range k.HelmCharts {
		h.Namespace = cmp.Or(h.Namespace, namespace)
		rendered, err := f.inflate(dir, resolve(dir, home), h)
		if err != nil && (!errors.Is(err, pulled.ErrMissing) || len(f.missing) == 0) {
			return fmt.Errorf("chart %s: %w", h.Name, err)
		}
		objects = append(objects, rendered)
	}
	contents := map[string]string{
		"kustomization.yaml":        "{kind: Component, resources: [charts]}",
		"charts/kustomization.yaml": "{resources: [rendered.yaml], transformers: [marker.yaml]}",
		"charts/rendered.yaml":      strings.Join(objects, "---\n"),
		"charts/marker.yaml":        chartMarker,
	}
	m := &mount{tree: pulled.Tree{".": {}, "charts": {}}, configuredIn: file, blob: func(name string) ([]byte, error) { return []byte(contents[name]), nil }}
	for name := range contents {
		m.tree[name] = pulled.Node{Digest: name}
	}
	component := files.Relative(dir, f.addMount(m))
	if len(k.Generators) > 0 { // they run before components, but can merge into the objects of charts
		k.Resources = slices.Concat(k.Resources, []string{filepath.Join(component, "charts")})
	} else {
		k.Components = slices.Concat([]string{component}, k.Components)
	}
	k.HelmCharts = nil
	return nil
}

// inflate returns the objects of a chart as YAML.
func (f *buildFiles) inflate(dir, home string, h types.HelmChart) (string, error) {
	key := fmt.Sprintf("%s %#v", dir, h)
	if rendered, ok := f.inflated[key]; ok {
		return rendered, nil
	}
	if h.Version != "" && h.Repo != "" {
		home = filepath.Join(home, h.Name+"-"+h.Version)
	}
	local := filepath.Join(home, h.Name)
	c, err := f.loadChart(dir, local, h)
	if err != nil {
		return "", err
	}
	values, err := f.valuesOf(dir, local, h, c)
	if err != nil {
		return "", err
	}
	if f.Captures {
		captured := charts.Captured{Release: h.ReleaseName, Namespace: h.Namespace, Values: values, IsLocal: h.Repo == ""}
		f.chartUse.Captured = append(f.chartUse.Captured, captured.With(c))
		f.inflated[key] = ""
		return "", nil
	}
	if len(h.ApiVersions) == 0 {
		h.ApiVersions = f.APIVersions
	}
	f.chartUse.MayReadAPIVersions = f.chartUse.MayReadAPIVersions || charts.MayReadAPIVersions(c, values)
	rendered, err := charts.Template{
		Release: h.ReleaseName, NameTemplate: h.NameTemplate, Namespace: h.Namespace,
		KubeVersion: cmp.Or(h.KubeVersion, f.KubeVersion), APIVersions: h.ApiVersions,
		IncludeCRDs: h.IncludeCRDs, SkipHooks: h.SkipHooks, SkipTests: h.SkipTests, SkipSchemaValidation: f.SkipSchemaValidation,
	}.Render(c, values)
	if err != nil {
		return "", err
	}
	f.inflated[key] = string(rendered)
	return string(rendered), nil
}

// loadChart prefers the directory local to a download.
func (f *buildFiles) loadChart(dir, local string, h types.HelmChart) (c *chart.Chart, err error) {
	if h.Version == "" && h.Devel {
		h.Version = ">0.0.0-0"
	}
	l := &charts.Loader{Files: f.filesAt(dir), Downloads: f.Downloads}
	switch info, statErr := l.Files.Stat(local); {
	case h.Name == "":
		return nil, errors.New("the name cannot be empty")
	case statErr == nil && info.IsDir():
		c, err = l.LoadDir(local)
	case h.Repo == "":
		return nil, fmt.Errorf("it has no repo, and is not at %s", local)
	default:
		c, err = l.LoadRemote(pulled.ChartReference(h.Repo, h.Name, h.Version))
	}
	f.read = append(f.read, lists.Map(l.Read, f.canonical)...)
	if err == nil && len(l.Missing) > 0 {
		f.missing = lists.AppendNew(f.missing, l.Missing...)
		return nil, pulled.ErrMissing
	}
	return c, err
}

func (f *buildFiles) valuesOf(dir, local string, h types.HelmChart, c *chart.Chart) (values map[string]any, err error) {
	text, err := f.readValuesFile(dir, local, cmp.Or(h.ValuesFile, filepath.Join(local, "values.yaml")), c)
	if err != nil {
		return nil, err
	}
	if text, err = mergeInline(text, h); err != nil {
		return nil, err
	}
	if values, err = loader.LoadValues(bytes.NewReader(text)); err != nil {
		return nil, fmt.Errorf("%s: %w", h.ValuesFile, err)
	}
	for _, name := range h.AdditionalValuesFiles {
		if text, err = f.readFrom(dir, filepath.Join(dir, name)); err != nil { // kustomize takes even a URL for a path
			return nil, err
		}
		additional, err := loader.LoadValues(bytes.NewReader(text))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		values = loader.MergeMaps(values, additional)
	}
	return values, nil
}

// readValuesFile also finds the files of a download, which kustomize would have unpacked into local.
func (f *buildFiles) readValuesFile(dir, local, name string, c *chart.Chart) ([]byte, error) {
	path := resolve(dir, name)
	for _, file := range c.Raw {
		if filepath.Join(local, file.Name) == path {
			return file.Data, f.checkRestriction(dir, f.canonical(path))
		}
	}
	return f.readFrom(dir, name)
}

// mergeInline combines a file of values with valuesInline.
func mergeInline(text []byte, h types.HelmChart) ([]byte, error) {
	switch {
	case !slices.Contains([]string{"", "merge", "override", "replace"}, h.ValuesMerge):
		return nil, fmt.Errorf("valuesMerge is %q, but must be merge, override or replace", h.ValuesMerge)
	case len(h.ValuesInline) == 0:
		return text, nil
	case h.ValuesMerge == "replace":
		return yaml.Marshal(h.ValuesInline)
	}
	fromFile, fileErr := kyaml.Parse(string(text))
	inline, inlineErr := kyaml.FromMap(h.ValuesInline)
	if err := errors.Join(fileErr, inlineErr); err != nil {
		return nil, fmt.Errorf("merging valuesInline with %s: %w", cmp.Or(h.ValuesFile, "the chart's values.yaml"), err)
	}
	byPrecedence := []*kyaml.RNode{inline, fromFile}
	if h.ValuesMerge == "merge" {
		slices.Reverse(byPrecedence)
	}
	merged, err := merge2.Merge(byPrecedence[0], byPrecedence[1].Copy(), kyaml.MergeOptions{})
	if err != nil {
		return nil, fmt.Errorf("merging valuesInline: %w", err)
	}
	values, err := merged.Map()
	if err != nil {
		return nil, fmt.Errorf("merging valuesInline: %w", err)
	}
	return yaml.Marshal(values)
}

// inheritance has the namespaces that overlays pass to the charts of their bases. Kustomize reads depth first, so the
// namespaces for each directory form a stack.
type inheritance map[string][]string

func (i inheritance) push(dir, namespace string) { i[dir] = append(i[dir], namespace) }

func (i inheritance) pop(dir string) string {
	stack := i[dir]
	if len(stack) == 0 {
		return ""
	}
	i[dir] = stack[:len(stack)-1]
	return stack[len(stack)-1]
}
