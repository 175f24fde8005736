package argocd

import (
	"cmp"
	"fmt"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	chart "helm.sh/helm/v4/pkg/chart/v2"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/argocd/api"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/charts"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

const chartFile = "Chart.yaml"

// resemblesChart mirrors Argo CD's Discover, which also accepts a name such as helmChart.yaml.
func (r *renderer) resemblesChart() bool {
	names, _ := r.tree.List(r.dir) // the directory exists
	return slices.ContainsFunc(names, func(name string) bool { return strings.HasSuffix(name, chartFile) })
}

// renderChart mirrors Argo CD's helmTemplate.
func (r *renderer) renderChart(options *api.Helm) error {
	if !r.tree.IsFile(path.Join(r.dir, chartFile)) {
		return fmt.Errorf("%s counts as a chart, but has no %s", r.dir, chartFile)
	}
	if !slices.Contains([]string{"", "v3", "v4"}, options.Version) {
		return fmt.Errorf("helm.version is %q, which Argo CD does not support. Remove it", options.Version)
	}
	values, valuesErr := r.values(options)
	if valuesErr != nil {
		r.fail(valuesErr)
	}
	c, err := r.loadChart()
	if err != nil || valuesErr != nil {
		return err
	}
	release := cmp.Or(options.ReleaseName, r.Name)
	namespace := cmp.Or(options.Namespace, r.Tracking.Namespace)
	r.HasCharts = true
	if r.Options.Captures {
		isLocal := r.tree.Local(path.Join(r.dir, chartFile)) != ""
		r.Captured = append(r.Captured, charts.Captured{Release: release, Namespace: namespace, Values: values, IsLocal: isLocal}.With(c))
		return nil
	}
	if err := r.setCapabilities(options.KubeVersion, options.APIVersions); err != nil {
		return err
	}
	r.ReadsKinds = len(options.APIVersions) == 0 && charts.MayReadAPIVersions(c, values)
	output, err := charts.Template{
		Release: release, Namespace: namespace, KubeVersion: r.Options.KubeVersion, APIVersions: r.Options.APIVersions,
		IncludeCRDs: !options.SkipCRDs, SkipTests: options.SkipTests, SkipSchemaValidation: options.SkipSchemaValidation || r.Options.SkipSchemaValidation,
	}.Render(c, values)
	if err != nil {
		return r.atTemplate(fmt.Errorf("helm template: %w", err))
	}
	r.addHelmOutput(output)
	return nil
}

// atTemplate places an error at the first template that it names, or at the chart if that template is in a packaged
// dependency. Helm has the name only as text.
func (r *renderer) atTemplate(err error) error {
	found := regexp.MustCompile(`/((?:charts/[\w.-]+/)*templates/[^\s:)"]+)(?::(\d+))?`).FindStringSubmatch(err.Error())
	if found == nil {
		return err
	}
	if r.tree.Local(path.Join(r.dir, found[1])) == "" {
		return r.failureAt(path.Join(r.dir, chartFile), 1, err)
	}
	line, _ := strconv.Atoi(found[2])
	return r.failureAt(path.Join(r.dir, found[1]), max(line, 1), err)
}

func (r *renderer) loadChart() (*chart.Chart, error) {
	l := &charts.Loader{Files: r.tree, Downloads: r.Options.Downloads}
	c, err := l.LoadDir(filepath.Join(r.tree.Root, r.dir))
	for _, name := range l.Read {
		// Helm loads all files, but a manifest beside Chart.yaml, such as the Application's own, is no part of the output.
		// Local dependencies are reached through "..".
		if first, _, _ := strings.Cut(files.Relative(filepath.Join(r.tree.Root, r.dir), name), "/"); charts.IsAlwaysUsed(first) || first == ".." {
			r.Used = append(r.Used, r.tree.Locals(name)...)
		}
	}
	if err != nil {
		return nil, r.failureAt(path.Join(r.dir, chartFile), 1, err)
	}
	if len(l.Missing) > 0 {
		return nil, NotDownloaded(l.Missing)
	}
	return c, nil
}

// setCapabilities lets a source override what charts learn about the cluster. Argo CD drops a version's suffix.
func (r *renderer) setCapabilities(kubeVersion string, apiVersions []string) error {
	parsed, err := version.ParseGeneric(cmp.Or(kubeVersion, r.Options.KubeVersion))
	if err != nil {
		return fmt.Errorf("kubeVersion: %w", err)
	}
	r.Options.KubeVersion = parsed.String()
	if len(apiVersions) > 0 {
		r.Options.APIVersions = apiVersions
	}
	return nil
}

func (r *renderer) addHelmOutput(output []byte) {
	template := ""
	for chunk, err := range manifests.Split(output) {
		template = cmp.Or(chunk.Template(), template)
		_, inChart, _ := strings.Cut(template, "/")
		name := path.Join(r.dir, inChart)
		from := r.originAt(name, 1)
		from.Rendered = true
		from.File = cmp.Or(from.File, r.tree.Local(path.Join(r.dir, chartFile))) // a dependency
		if err == nil {
			err = r.addObjects(chunk.Text, from)
		}
		if err != nil {
			r.fail(r.failureAt(name, 1, err))
		}
	}
}
