package helmclient

import (
	"bytes"
	"context"
	"slices"
	"strings"

	"helm.sh/helm/v4/pkg/action"
	"helm.sh/helm/v4/pkg/chart/common"
	chart "helm.sh/helm/v4/pkg/chart/v2"
	chartutil "helm.sh/helm/v4/pkg/chart/v2/util"
	release "helm.sh/helm/v4/pkg/release/v1"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/charts"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/worker"
)

// Rendering asks for the objects of a first install, without a cluster.
type Rendering struct {
	Release
	KubeVersion string
	APIVersions []string
	// DefinitionsOnly is true if only the documents that may be CRDs are wanted.
	DefinitionsOnly bool
	// SkipPostRendering saves time where Flux would only add its labels.
	SkipPostRendering bool
	// SkipTemplates leaves only the files of crds/.
	SkipTemplates bool
}

// Rendered has the documents of a chart, without its tests.
type Rendered struct {
	Inputs
	// CRDs are the files of crds/. They are known even if the templates fail.
	CRDs, Hooks, Manifest []Manifest
	// Error is Helm's message about the templates, or "".
	Error string
}

// Outcome is for the debug log.
func (r *Rendered) Outcome() (objects int, failed bool) {
	return len(r.CRDs) + len(r.Hooks) + len(r.Manifest), r.Error != "" || len(r.Missing) > 0
}

// RenderTask is like `helm template`.
var RenderTask = worker.Register("helm template", render)

func render(_ context.Context, r *Rendering) (*Rendered, error) {
	loaded, err := load(r.Source)
	if err != nil {
		return nil, helmError(err)
	}
	return r.Run(loaded), nil
}

// Run renders a loaded chart, in a worker.
func (r *Rendering) Run(loaded *charts.Loaded) *Rendered {
	var err error
	rendered := &Rendered{Inputs: Inputs{loaded.Used, loaded.Missing}}
	if loaded.Chart == nil {
		return rendered
	}
	if r.SkipTemplates || r.DefinitionsOnly && !AnyFile(loaded.Chart, mentionsDefinition) {
		err = chartutil.ProcessDependencies(loaded.Chart, loaded.Values)
	} else {
		err = r.addTemplates(rendered, loaded)
	}
	if err != nil {
		rendered.Error = helmError(err).Error()
	}
	for _, crd := range loaded.Chart.CRDObjects() {
		if r.DefinitionsOnly || !r.SkipCRDs {
			rendered.CRDs = append(rendered.CRDs, Manifest{crd.Filename, string(crd.File.Data)})
		}
	}
	if r.DefinitionsOnly {
		isOther := func(m Manifest) bool { return !strings.Contains(m.Text, deployment.DefinitionKind) }
		rendered.Hooks = slices.DeleteFunc(rendered.Hooks, isOther)
		rendered.Manifest = slices.DeleteFunc(rendered.Manifest, isOther)
	}
	return rendered
}

func (r *Rendering) addTemplates(rendered *Rendered, loaded *charts.Loaded) error {
	version, err := common.ParseKubeVersion(r.KubeVersion)
	if err != nil {
		return err
	}
	capabilities := &common.Capabilities{KubeVersion: *version, APIVersions: r.APIVersions, HelmVersion: common.DefaultCapabilities.HelmVersion}
	functions, restore := charts.RepeatableFunctions(r.Name, charts.Epoch)
	defer restore()
	install := newDryRun(&r.Release, capabilities, nil, functions)
	if r.Flux != nil && !r.SkipPostRendering {
		install.PostRenderer = postRenderer{r.Flux}
		install.PostRenderStrategy = action.PostRenderStrategy(r.Flux.Spec.PostRenderStrategy)
	}
	result, err := install.Run(loaded.Chart, loaded.Values)
	if err != nil {
		return err
	}
	rendered.Manifest = split(result.(*release.Release).Manifest)
	for _, hook := range result.(*release.Release).Hooks {
		if r.eventOf(hook) != "" {
			rendered.Hooks = append(rendered.Hooks, Manifest{hook.Path, hook.Manifest})
		}
	}
	return nil
}

func mentionsDefinition(text []byte) bool {
	return bytes.Contains(text, []byte(deployment.DefinitionKind))
}

// AnyFile reports whether a condition holds for a template, or for a file that one may include.
func AnyFile(c *chart.Chart, holds func([]byte) bool) bool {
	matches := func(file *common.File) bool {
		return !strings.HasPrefix(file.Name, "crds/") && !strings.HasSuffix(file.Name, ".md") && holds(file.Data)
	}
	return slices.ContainsFunc(slices.Concat(c.Templates, c.Files), matches) ||
		slices.ContainsFunc(c.Dependencies(), func(subchart *chart.Chart) bool { return AnyFile(subchart, holds) })
}
