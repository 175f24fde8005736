package helm

import (
	"context"
	"maps"
	"slices"
	"strings"

	"helm.sh/helm/v4/pkg/chart/common"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/helmclient"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/worker"
)

// Managed is a release that a controller in the cluster installs.
type Managed struct {
	Title string
	// Place is that of the controller's object. Dir is the chart's directory, if the repository has it.
	Place     manifests.Place
	Dir       string
	Arguments helmclient.Release
	// Run runs a task that loads the chart and calls helmclient.Run.
	Run func(context.Context, *helmclient.Release, []worker.Handler) error

	// Defines has the kinds of the release's CRDs. The value is true for those in templates/.
	Defines map[schema.GroupKind]bool
	// Mark records the unknown values of an object. Review may change a verdict before it is reported.
	Mark   func(*manifests.Document)
	Review func(*cluster.Response)
	// Explain returns the failure for Helm's message about the whole release.
	Explain func(message string) *deployment.Failure
}

// Deploy installs the release, or upgrades it if the cluster has it.
func (m *Managed) Deploy(ctx context.Context, w *deployer.Workspace, target *deployer.Target) error {
	for kind := range m.Defines { // a chart may leave out a CRD that the cluster seems to have
		target.Cluster.Return(kind)
	}
	chart := settings.Chart{Path: m.Dir, Place: m.Place, Release: m.Arguments.Name, Namespace: m.Arguments.Namespace, ClientSide: m.Arguments.ClientSide}
	return (&release{Chart: chart, workspace: w, managed: m}).install(ctx, target)
}

// PlaceOf returns the file of a template if the repository has it, and otherwise the place of the controller's object.
func (m *Managed) PlaceOf(template string) manifests.Place {
	if m.Dir == "" || templateIn(m.Dir, template) == "" {
		return m.Place
	}
	return manifests.Place{File: templateIn(m.Dir, template), Line: 1}
}

// furtherKinds returns the kinds whose CRDs others deploy to the cluster of a managed release.
func (in *installation) furtherKinds() []schema.GroupVersionKind {
	return slices.DeleteFunc(slices.Clone(in.target.Definitions.Kinds()), in.templatesDefine)
}

// capabilities mirrors Helm's getCapabilities, and adds the kinds that the cluster gets on demand. Helm's own discovery
// would count as lookups, and make the cluster get them all.
func (in *installation) capabilities(bool) (common.Capabilities, error) {
	served := helmclient.APIVersions(slices.Concat(in.target.Cluster.Server().Discovered(), in.furtherKinds()))
	slices.Sort(served)
	version := kubeversion.Info()
	return common.Capabilities{
		APIVersions: slices.Compact(served), HelmVersion: common.DefaultCapabilities.HelmVersion,
		KubeVersion: common.KubeVersion{Version: version.GitVersion, Major: version.Major, Minor: version.Minor},
	}, nil
}

// templatesDefine reports whether a managed release has the CRD of a kind in its templates.
func (in *installation) templatesDefine(kind schema.GroupVersionKind) bool {
	return in.managed.Defines[kind.GroupKind()]
}

// isNeverCreated reports whether the CRD of a kind is known to come too late for a managed release.
func (in *installation) isNeverCreated(kind schema.GroupVersionKind) bool {
	return slices.ContainsFunc(in.target.Request.Pending, func(p cluster.Pending) bool {
		isSame := func(d deployer.Definition) bool { return d.Object.GetName() == p.Name }
		return p.IsNew && slices.ContainsFunc(in.target.Definitions.Of(kind.GroupKind()), isSame)
	})
}

// borrowForLookup gives the cluster the CRDs of an API version when a lookup discovers it.
func (in *installation) borrowForLookup(uri string) {
	if in.managed == nil {
		return
	}
	path, _, _ := strings.Cut(uri, "?")
	for _, kind := range in.furtherKinds() {
		if path == "/apis/"+kind.GroupVersion().String() {
			in.target.Borrow(kind, in.Place.File)
		}
	}
}

// hasBareNamespace reports whether the namespace of a managed release is as Helm would create it. It may have been declared
// for other units only, and is then still to be created.
func (in *installation) hasBareNamespace() bool {
	server := in.target.Cluster.Server()
	mapping, err := server.Find(corev1.SchemeGroupVersion.WithKind("Namespace"))
	if err != nil || in.managed == nil {
		return false
	}
	existing, _ := server.Get(mapping, in.Namespace) // the request reports the error
	bare := map[string]string{"name": in.Namespace, corev1.LabelMetadataName: in.Namespace}
	return existing != nil && maps.Equal(existing.GetLabels(), bare) && len(existing.GetAnnotations()) == 0
}
