package flux

import (
	"cmp"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/Masterminds/semver/v3"
	sourcev1 "github.com/fluxcd/source-controller/api/v1"
	"helm.sh/helm/v4/pkg/registry"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/sourcetree"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
)

// unknownRevision stands for a commit or digest that exists only once the change is merged.
const unknownRevision = "0123456789ab"

// findChart sets h.chart.
func (h *helmRelease) findChart() *gitops.Result {
	h.chart.Downloads = h.env.Settings.Downloads
	ref := h.Spec.ChartRef
	switch {
	case (ref != nil) == (h.Spec.Chart != nil || h.inlineSource != nil):
		return gitops.Failed("either chart or chartRef must be set")
	case h.inlineSource != nil:
		return h.useInlineSource()
	case ref == nil:
		spec := h.Spec.Chart.Spec
		return h.useHelmChart(h.document, cmp.Or(spec.SourceRef.Namespace, h.Namespace), sourcev1.HelmChartSpec{
			Chart: spec.Chart, Version: spec.Version, SourceRef: sourcev1.LocalHelmChartSourceReference{Kind: spec.SourceRef.Kind, Name: spec.SourceRef.Name},
			ReconcileStrategy: spec.ReconcileStrategy, ValuesFiles: spec.ValuesFiles, IgnoreMissingValuesFiles: spec.IgnoreMissingValuesFiles,
		})
	}
	key := sourceKey(ref.Kind, cmp.Or(ref.Namespace, h.Namespace), ref.Name)
	unknown := requireKnown(h.document, "spec.chartRef", ref.Kind, ref.Namespace, ref.Name)
	if end := cmp.Or(unknown, h.flags.checkReference(h.Namespace, key)); end != nil {
		return end
	}
	if ref.Kind != sourcev1.HelmChartKind { // the source is the archive of a chart
		end := h.useTree(key)
		if end == nil {
			h.trackDigest()
		}
		return end
	}
	var chart sourcev1.HelmChart
	document, end := h.getSource(key, &chart)
	if end != nil {
		return end
	}
	return h.useHelmChart(document, key.Namespace, chart.Spec)
}

func (h *helmRelease) getSource(key gitops.Key, into any) (*manifests.Document, *gitops.Result) {
	h.env.Require(key)
	document := h.env.Get(key)
	if document == nil {
		return nil, missingSource(key)
	}
	convertValuesFile(mapAt(document.Object.Object, "spec"))
	return document, decode(document, into)
}

// useHelmChart mirrors source-controller's HelmChartReconciler, for the first generation of the object.
func (h *helmRelease) useHelmChart(document *manifests.Document, namespace string, spec sourcev1.HelmChartSpec) (end *gitops.Result) {
	key := sourceKey(spec.SourceRef.Kind, namespace, spec.SourceRef.Name)
	unknown := requireKnown(document, "the chart", key.String(), spec.Chart, spec.Version, fmt.Sprint(spec.ValuesFiles))
	if end := cmp.Or(unknown, h.flags.checkReference(h.Namespace, key)); end != nil {
		return end
	}
	var metadata []string
	if key.Kind == sourcev1.HelmRepositoryKind {
		end = h.useHelmRepository(key, spec)
	} else {
		h.chart.Path = sourcetree.Clean(spec.Chart)
		end = h.useTree(key)
		if spec.ReconcileStrategy == sourcev1.ReconcileStrategyRevision {
			metadata = append(metadata, h.shortRevision())
		} else {
			h.cachedSpec = &spec
		}
	}
	if len(spec.ValuesFiles) == 1 && filepath.Clean(spec.ValuesFiles[0]) == "values.yaml" { // as in BuildOptions.GetValuesFiles
		spec.ValuesFiles = nil
	}
	if len(spec.ValuesFiles) > 0 {
		metadata = append(metadata, "1")
	}
	h.chart.Metadata = strings.Join(metadata, ".")
	h.chart.ValuesFiles = spec.ValuesFiles
	h.chart.IgnoreMissingValuesFiles = spec.IgnoreMissingValuesFiles
	return end
}

func (h *helmRelease) useHelmRepository(key gitops.Key, spec sourcev1.HelmChartSpec) *gitops.Result {
	var repository sourcev1.HelmRepository
	document, end := h.getSource(key, &repository)
	if end != nil {
		return end
	}
	if end := requireKnown(document, "spec.url", repository.Spec.URL); end != nil {
		return end
	}
	if registry.IsOCI(repository.Spec.URL) != (repository.Spec.Type == sourcev1.HelmRepositoryTypeOCI) {
		return gitops.Failed("%s needs both `type: oci` and a URL with oci://, or neither", key)
	}
	h.chart.Remote = pulled.ChartReference(repository.Spec.URL, spec.Chart, cmp.Or(spec.Version, "*"))
	if _, err := semver.NewVersion(spec.Version); err == nil && strings.Count(spec.Version, ".") < 2 && registry.IsOCI(repository.Spec.URL) {
		h.chart.Remote.Version += ".x" // Helm would take 1.2 for a tag
	}
	return nil
}

func (h *helmRelease) useTree(key gitops.Key) *gitops.Result {
	resolver := &sourceResolver{env: h.env, wantsArchive: key.Kind == sourcev1.OCIRepositoryKind}
	found, end := resolver.find(key, h.chart.Path)
	if end != nil {
		return end
	}
	h.chart.Source = found
	resolver.addTo(&h.result)
	return nil
}

// useInlineSource mirrors helm-controller's buildOCIRepositoryFromTemplate.
func (h *helmRelease) useInlineSource() *gitops.Result {
	var repository sourcev1.OCIRepository
	if end := decode(h.inlineSource, &repository); end != nil {
		return end
	}
	repository.Spec.LayerSelector = cmp.Or(repository.Spec.LayerSelector, &sourcev1.OCILayerSelector{MediaType: registry.ChartLayerMediaType})
	h.chart.Source.Remote = ociReference(&repository)
	if end := requireKnown(h.document, "spec.chart", h.chart.Source.Remote.String()); end != nil {
		return end
	}
	if missing := h.chart.Source.Missing(h.chart.Downloads); len(missing) > 0 {
		return needsDownloads(missing)
	}
	h.trackDigest()
	return nil
}

func (h *helmRelease) trackDigest() {
	pin, _ := h.chart.Downloads.Lock.Find(h.chart.Source.Remote)
	h.chart.Tag, _, _ = strings.Cut(pin.Resolved, "@")
	if !h.flags.noDigestTracking {
		h.chart.Metadata = h.shortRevision()
	}
}

// shortRevision returns the beginning of the source's commit or digest.
func (h *helmRelease) shortRevision() string {
	pin, isLocked := h.chart.Downloads.Lock.Find(h.chart.Source.Remote)
	if !isLocked {
		return unknownRevision
	}
	return pin.Resolved[strings.LastIndex(pin.Resolved, ":")+1:][:len(unknownRevision)]
}
