package repository

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
)

const chartFile = "Chart.yaml"

// partOfChart matches the entries of a chart's directory that are for Helm. ci has values for chart-testing.
var partOfChart = regexp.MustCompile(`^(Chart\.yaml|templates|charts|crds|ci|files|.*values.*\.(ya?ml|json))$`)

// Chart says how a chart is rendered. Several may have the same path.
type Chart struct {
	Path      string   `json:"path"`
	Release   string   `json:"release"`
	Namespace string   `json:"namespace"`
	Values    []string `json:"values"`
}

type chartMetadata struct{ Name, Type string }

// readChart returns nil if a directory is no chart. Helm reports the mistakes in a Chart.yaml.
func readChart(dir string) *chartMetadata {
	text, err := readText(filepath.Join(dir, chartFile))
	if err != nil {
		return nil
	}
	chart := &chartMetadata{}
	if new(manifests.AliasLimit).Check(text) == nil {
		_ = yaml.Unmarshal(text, chart)
	}
	return chart
}

// releasesOf returns the configured releases of a chart, or one with its defaults.
func (r *Repository) releasesOf(dir string) (releases []Chart) {
	for _, chart := range r.options.Charts {
		if canonical(chart.Path) == canonical(dir) {
			chart.Path = dir
			releases = append(releases, chart)
		}
	}
	if len(releases) == 0 {
		return []Chart{{Path: dir}}
	}
	return releases
}

// helmFlags returns the flags that give a chart the server's capabilities, as `helm install` discovers them.
func (s Server) helmFlags() []string {
	flags := []string{"--kube-version=" + s.Version}
	for _, kind := range s.Kinds() {
		flags = append(flags, fmt.Sprintf("--api-versions=%s,%[1]s/%s", kind.GroupVersion(), kind.Kind))
	}
	return flags
}

// render returns the objects that `helm install` would send.
func (c Chart) render(ctx context.Context, helm, namespace string, flags []string) *Target {
	target := &Target{Name: c.Path}
	if len(c.Values) > 0 {
		target.Name += " with " + filepath.Base(c.Values[len(c.Values)-1])
	}
	c.Release, c.Namespace = cmp.Or(c.Release, "release-name"), cmp.Or(c.Namespace, namespace)
	args := append([]string{"template", "--include-crds", "--skip-tests", "--namespace=" + c.Namespace}, flags...)
	for _, values := range c.Values {
		args = append(args, "--values="+canonical(values))
	}
	place := manifests.Place{File: filepath.Join(c.Path, chartFile), Line: 1}
	rendered, err := runHelm(ctx, helm, append(args, "--", c.Release, canonical(c.Path)))
	if err != nil {
		failure := &BuildError{Place: place, What: "chart", Text: err.Error()}
		if strings.Contains(failure.Text, "missing in charts/ directory") {
			failure.Needs = "`helm dependency build`"
		} else {
			failure.Text += "\nGive it values under `charts` in celgate.yaml, or exclude it"
		}
		target.Entries = []Entry{{Err: failure}}
		return target
	}
	reader := manifests.Reader{Template: func(path string) string { return cmp.Or(templateIn(c.Path, path), place.File) }}
	for document, err := range reader.Read(place.File, bytes.NewReader(rendered), nil) {
		if err == nil {
			document.BuiltFrom, document.Tool = target.Name, manifests.Helm
			c.adopt(document)
		}
		target.Entries = append(target.Entries, Entry{document, err})
	}
	return target
}

// adopt adds what Helm adds to the objects of a release. Hooks and the files of crds/ are not part of it.
func (c Chart) adopt(d *manifests.Document) {
	if d.Object.GetNamespace() == "" {
		d.Object.SetNamespace(c.Namespace)
	}
	if d.Object.GetAnnotations()["helm.sh/hook"] == "" && (d.Object.GetKind() != "CustomResourceDefinition" || strings.Contains(d.File, "templates/")) {
		addMetadata(d.Object, map[string]string{"app.kubernetes.io/managed-by": "Helm"},
			map[string]string{"meta.helm.sh/release-name": c.Release, "meta.helm.sh/release-namespace": c.Namespace})
	}
}

func addMetadata(object *unstructured.Unstructured, newLabels, newAnnotations map[string]string) {
	if len(newLabels) > 0 {
		object.SetLabels(labels.Merge(object.GetLabels(), newLabels))
	}
	if len(newAnnotations) > 0 {
		object.SetAnnotations(labels.Merge(object.GetAnnotations(), newAnnotations))
	}
}

func runHelm(ctx context.Context, helm string, args []string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, buildTimeout)
	defer cancel()
	stdout, stderr := &limitedBuffer{}, &limitedBuffer{}
	command := exec.CommandContext(ctx, helm, args...)
	command.Stdout, command.Stderr = stdout, stderr
	switch err := command.Run(); {
	case ctx.Err() != nil:
		return nil, fmt.Errorf("helm takes more than %s, which is the limit", buildTimeout)
	case stdout.full:
		return nil, fmt.Errorf("helm prints more than %d MiB, which is the limit", maxBuildBytes>>20)
	case err != nil:
		text, _, _ := strings.Cut(stderr.text.String(), "\nUse --debug")
		_, cause, _ := strings.Cut(text, "Error: ")
		return nil, errors.New("helm: " + strings.TrimSpace(cmp.Or(cause, text, err.Error())))
	}
	return stdout.text.Bytes(), nil
}

type limitedBuffer struct {
	text bytes.Buffer
	full bool
}

func (b *limitedBuffer) Write(data []byte) (int, error) {
	if b.full = b.full || b.text.Len()+len(data) > maxBuildBytes; b.full {
		return 0, bytes.ErrTooLarge
	}
	return b.text.Write(data)
}

// templateIn returns the file in a chart's directory for a path such as shop/templates/web.yaml, or "".
func templateIn(dir, path string) string {
	if _, inner, _ := strings.Cut(path, "/"); filepath.IsLocal(inner) && exists(filepath.Join(dir, inner)) {
		return filepath.Join(dir, inner)
	}
	return ""
}

// templates finds the files that Helm's output names, which begin with the chart's name and not with its directory.
type templates struct {
	once   sync.Once
	byName map[string][]string
}

// find looks in the charts up to three levels below the working directory.
func (t *templates) find(path string) string {
	t.once.Do(func() {
		t.byName = map[string][]string{}
		for depth := range 4 {
			files, _ := filepath.Glob(strings.Repeat("*/", depth) + chartFile) // the pattern is valid
			for _, file := range files {
				if chart := readChart(filepath.Dir(file)); chart != nil {
					t.byName[chart.Name] = append(t.byName[chart.Name], filepath.Dir(file))
				}
			}
		}
	})
	name, _, _ := strings.Cut(path, "/")
	for _, dir := range t.byName[name] {
		if file := templateIn(dir, path); file != "" {
			return file
		}
	}
	return path
}
