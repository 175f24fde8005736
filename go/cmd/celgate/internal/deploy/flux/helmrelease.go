package flux

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	helmv2 "github.com/fluxcd/helm-controller/api/v2"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/helmclient"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kustomize"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

var helmReleaseKind = schema.GroupKind{Group: "helm.toolkit.fluxcd.io", Kind: helmv2.HelmReleaseKind}

// HelmReleases deploys as helm-controller does.
var HelmReleases = gitops.Controller{Kind: helmReleaseKind, IsLate: true, Build: buildHelmRelease}

const helmController = "helm-controller"

// helmRelease is the state of one build. Its steps return nil, or a result that says why the build ends.
type helmRelease struct {
	helmv2.HelmRelease
	env      *gitops.Environment
	document *manifests.Document
	flags    controllerFlags
	result   gitops.Result

	// inlineSource is the OCIRepository of spec.chart, or nil.
	inlineSource *manifests.Document
	chart        chartBuild
	sources      valueSources
	// cachedSpec is that of a HelmChart from a directory with the strategy ChartVersion, or nil.
	cachedSpec *sourcev1.HelmChartSpec
}

func buildHelmRelease(ctx context.Context, env *gitops.Environment, document *manifests.Document) *gitops.Result {
	h := &helmRelease{env: env, document: document, flags: flagsOf(env, helmController)}
	if end := h.build(ctx); end != nil {
		h.result.Failures = end.Failures
		h.result.Unchecked = end.Unchecked
		h.result.Needs = append(h.result.Needs, end.Needs...)
	}
	h.result.Failures = append(h.result.Failures, checkExpressions(ctx, env, document)...)
	return new(h.result)
}

func (h *helmRelease) build(ctx context.Context) *gitops.Result {
	if end := h.decode(); end != nil {
		return end
	}
	h.result.Destination = destinationOf(h.Namespace, h.Spec.KubeConfig)
	h.result.Release = h.identity()
	h.result.Namespace = h.GetReleaseNamespace()
	h.result.ChartChoice = deployment.Digest(h.Spec.Chart, h.Spec.ChartRef)
	for _, other := range h.Spec.DependsOn {
		h.result.DependsOn = append(h.result.DependsOn, gitops.Key{GroupKind: helmReleaseKind, Namespace: cmp.Or(other.Namespace, h.Namespace), Name: other.Name})
	}
	if h.Spec.Suspend {
		assumeResumed(&h.result, h.document)
	}
	h.addNamespace()
	wrongValues := h.findValues()
	if end := h.findChart(); end != nil {
		return cmp.Or(wrongValues, end)
	}
	unknownName := requireKnown(h.document, "the release name or a namespace", h.Name, h.GetReleaseName(), h.GetReleaseNamespace(), h.GetStorageNamespace())
	rendered, err := h.render(ctx) // in any case, to claim the chart
	if err != nil {
		return gitops.Failed("%s", err)
	}
	if end := cmp.Or(wrongValues, unknownName, h.requireKnownTargets(), h.failureOf(rendered)); end != nil {
		return end
	}
	h.result.Deploy = h.deployer(rendered)
	h.result.Captures = []deployment.Capture{h.capture}
	h.result.Remover = h
	h.result.Chart = rendered.ChartName
	h.result.Trigger = rendered.Trigger
	h.result.LooksUp = rendered.LooksUp
	h.result.OtherNamespaces = rendered.OtherNamespaces
	h.result.ChartContent = rendered.ChartContent
	h.result.ReinstallsOtherChart = h.GetUpgrade().GetChartNameChangeStrategy() == helmv2.ChartNameChangeStrategyReinstall
	if h.cachedSpec != nil { // as in source-controller's localChartBuilder.Build, which a new generation forces
		h.result.ChartCacheKey = deployment.Digest(h.cachedSpec, h.Spec.Chart, rendered.ChartName, rendered.ChartVersion)
	}
	if rendered.HasRemoteSchema {
		assume(&h.result, "the values of these HelmReleases match their schemas, which refer to URLs",
			h.Namespace+"/"+h.Name, "Flux 2.10 refuses such a schema, unless disableSchemaValidation is set")
	}
	if lacking := rendered.Values.Lacking; len(lacking) > 0 {
		return gitops.Unchecked(cause.UnknownVariable, "the release is checked without these unknown values: %s. %s", strings.Join(lacking, ", "), giveStandIns)
	}
	return nil
}

// requireKnownTargets is for the selectors of patches, which would silently match nothing.
func (h *helmRelease) requireKnownTargets() *gitops.Result {
	var targets []string
	for _, step := range h.Spec.PostRenderers {
		for _, patch := range cmp.Or(step.Kustomize, &helmv2.Kustomize{}).Patches {
			targets = append(targets, asJSON(patch.Target))
		}
	}
	return requireKnown(h.document, "the target of a patch", targets...)
}

// arguments mirrors helm-controller's newInstall, as far as Helm's command line has the same options.
func (h *helmRelease) arguments() helmclient.Release {
	install := h.GetInstall()
	return helmclient.Release{
		Flux: &h.HelmRelease, Name: shortenReleaseName(h.GetReleaseName()), Namespace: h.GetReleaseNamespace(),
		CreateNamespace: install.CreateNamespace && h.Spec.TargetNamespace != "", SkipCRDs: install.CRDs == helmv2.Skip,
		SkipSchemaValidation: install.DisableSchemaValidation, ClientSide: install.ServerSideApply != nil && !*install.ServerSideApply,
	}
}

// shortenReleaseName mirrors helm-controller's release.ShortenName.
func shortenReleaseName(name string) string {
	if len(name) <= 53 {
		return name
	}
	return fmt.Sprintf("%.40s-%.6x", name, sha256.Sum256([]byte(name)))
}

// addNamespace shows the namespace that Helm creates to other units, unless one of them has it, perhaps with more labels.
func (h *helmRelease) addNamespace() {
	if !h.arguments().CreateNamespace {
		return
	}
	created := &manifests.Document{Place: h.document.Place, Rendered: true, Object: &unstructured.Unstructured{}}
	created.Object.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("Namespace"))
	created.Object.SetName(h.Spec.TargetNamespace)
	created.Object.SetLabels(map[string]string{"name": h.Spec.TargetNamespace})
	object := gitops.NewObject(created)
	object.IsImplied = true
	h.result.Objects = append(h.result.Objects, object)
}

// render adds the release's objects and files to the result.
func (h *helmRelease) render(ctx context.Context) (*renderedRelease, error) {
	kinds, depend := h.env.Kinds(h.result.Destination)
	request := &releaseRendering{Chart: &h.chart, Sources: h.sources, WantsAll: h.env.Goal == deployer.Listing, IsComplete: h.env.Settings.Complete}
	request.Rendering = helmclient.Rendering{
		Release: h.arguments(), KubeVersion: kustomize.OptionsOf(h.env.Settings).KubeVersion, APIVersions: helmclient.APIVersions(kinds),
		SkipPostRendering: !request.WantsAll && len(h.Spec.PostRenderers) == 0 && h.Spec.CommonMetadata == nil,
	}
	rendered, err := releaseRenderTask.Run(ctx, h.env.Workers, request)
	if err != nil {
		return nil, err
	}
	// Deploy renders with all kinds anyway. A chart that has made CRDs may leave them out once it sees their kinds.
	hasCRDs := slices.ContainsFunc(rendered.Objects, func(o gitops.Object) bool { return len(o.Defines) > 0 })
	if !hasCRDs && (request.WantsAll || rendered.MayDefine || rendered.Error != "") {
		depend()
	}
	h.result.Secrets = rendered.Values.Secrets
	h.result.Used = rendered.Used
	if rendered.Dir != "" {
		h.result.Claimed = []string{rendered.Dir}
	}
	h.result.SkipsNewDefinitions = h.GetUpgrade().CRDs == helmv2.Skip
	release := h.managed(rendered)
	for i, o := range slices.Concat(rendered.CRDs, rendered.Objects) {
		o.IsInstalledOnce = i < len(rendered.CRDs) && h.GetUpgrade().CRDs != helmv2.CreateReplace
		o.Origin.Place = release.PlaceOf(o.Origin.File)
		o.Origin.BuiltFrom = release.Title
		h.result.Objects = append(h.result.Objects, o)
	}
	return rendered, nil
}

func (h *helmRelease) failureOf(rendered *renderedRelease) *gitops.Result {
	switch {
	case rendered.Fatal != "":
		return gitops.Failed("%s", rendered.Values.hide(rendered.Fatal))
	case len(rendered.Downloads) > 0:
		return needsDownloads(rendered.Downloads)
	case rendered.IsDoubtful:
		return &gitops.Result{Unchecked: []*deployment.Failure{rendered.explain(rendered.Error)}}
	case rendered.Error != "" && h.env.Goal == deployer.Listing:
		return gitops.Failed("%s", rendered.Values.hide(rendered.Error))
	}
	return nil
}

// decode reads a HelmRelease of any version into the types of v2.
func (h *helmRelease) decode() *gitops.Result {
	spec := mapAt(h.document.Object.Object, "spec")
	if template := mapAt(spec, "chart"); template["kind"] == "OCIRepository" {
		h.inlineSource = new(*h.document)
		h.inlineSource.Object = &unstructured.Unstructured{Object: template}
		h.inlineSource.Object.SetName(h.document.Object.GetName())
		delete(spec, "chart")
	} else if template["kind"] == "HelmChart" { // the default, which our types predate
		delete(template, "kind")
	}
	isBeta := strings.Contains(h.document.Object.GetAPIVersion(), "/v2beta")
	if isBeta {
		convertValuesFile(mapAt(spec, "chart", "spec"))
		steps, _ := spec["postRenderers"].([]any)
		for _, step := range steps {
			convertPatches(mapAt(step, "kustomize"))
		}
	}
	if end := decode(h.document, &h.HelmRelease); end != nil {
		return end
	}
	if isBeta || h.flags.helm3Defaults || h.env.Settings.HelmClientSide {
		h.Spec.Install = new(h.GetInstall())
		h.Spec.Install.ServerSideApply = cmp.Or(h.Spec.Install.ServerSideApply, new(false))
	}
	if isBeta || h.flags.helm3Defaults {
		h.Spec.PostRenderStrategy = cmp.Or(h.Spec.PostRenderStrategy, "nohooks")
	}
	if upgrade := h.GetUpgrade(); h.flags.updatesCRDs && upgrade.CRDs != helmv2.Skip && h.upgradesServerSide() {
		upgrade.CRDs = helmv2.CreateReplace
		h.Spec.Upgrade = &upgrade
	}
	return nil
}

// upgradesServerSide assumes that the release was installed with the same spec.
func (h *helmRelease) upgradesServerSide() bool {
	mode := h.GetUpgrade().ServerSideApply
	return mode == helmv2.ServerSideApplyEnabled || mode != helmv2.ServerSideApplyDisabled && !h.arguments().ClientSide
}

// mapAt returns a map inside a value, or nil.
func mapAt(value any, path ...string) map[string]any {
	fields, _ := value.(map[string]any)
	for _, key := range path {
		fields, _ = fields[key].(map[string]any)
	}
	return fields
}

// convertValuesFile moves the valuesFile of beta versions to the front of valuesFiles.
func convertValuesFile(spec map[string]any) {
	if name, _ := spec["valuesFile"].(string); name != "" {
		others, _ := spec["valuesFiles"].([]any)
		spec["valuesFiles"] = append([]any{name}, others...)
	}
	delete(spec, "valuesFile")
}

// convertPatches moves the other patches of beta versions into `patches`, in the order in which kustomize applies them.
func convertPatches(step map[string]any) {
	var patches []any
	for _, field := range []string{"patchesStrategicMerge", "patches", "patchesJson6902"} {
		listed, _ := step[field].([]any)
		delete(step, field)
		for _, patch := range listed {
			switch field {
			case "patchesStrategicMerge":
				patch = map[string]any{"patch": asJSON(patch)}
			case "patchesJson6902":
				patch = map[string]any{"patch": asJSON(mapAt(patch)["patch"]), "target": mapAt(patch, "target")}
			}
			patches = append(patches, patch)
		}
	}
	if len(patches) > 0 {
		step["patches"] = patches
	}
}

func asJSON(value any) string { return string(manifests.Encode(value)) }
