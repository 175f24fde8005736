package deployment

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/tools/cache"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

// Unit is an object that makes a controller deploy others, such as a HelmRelease.
type Unit struct {
	manifests.Place
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	Namespace  string `json:"namespace,omitempty"`
	Name       string `json:"name"`
}

func (u Unit) String() string {
	return u.Kind + " " + cache.NewObjectName(u.Namespace, u.Name).String()
}

// Route tells how Flux or Argo CD come to deploy an object.
type Route struct {
	// Cluster is a name from celgate.yaml, or else the entry point. Destination is another cluster that it deploys to, or "".
	Cluster     string `json:"cluster,omitempty"`
	Destination string `json:"destination,omitempty"`
	// Chain leads from the entry point to the unit that deploys the object.
	Chain []Unit `json:"chain,omitempty"`
	// Builds are those of the chain from its end, and then that of the entry point.
	Builds []Build `json:"-"`
}

// Contents is the Failure.What for what a unit deploys.
const Contents = "contents"

// Followed has the units whose contents are checked, or reported as unchecked.
type Followed map[followedKey][]followedUnit

type followedKey struct{ path, kind, name string }

type followedUnit struct {
	Unit
	cluster string
}

// Add adds a unit of a cluster.
func (f Followed) Add(cluster string, u Unit) {
	key := followedKey{files.Canonical(u.File), u.Kind, u.Name}
	f[key] = append(f[key], followedUnit{u, cluster})
}

// Has reports whether a document, which may be nil, is one of the units. The cluster is "" unless a unit deploys the document.
func (f Followed) Has(cluster string, d *manifests.Document) bool {
	if d == nil || !IsUnit(d.Object.GroupVersionKind().GroupKind()) { // resolving the path takes system calls
		return false
	}
	return slices.ContainsFunc(f[followedKey{files.Canonical(d.File), d.Object.GetKind(), d.Object.GetName()}], func(u followedUnit) bool {
		if cluster == "" && d.BuiltFrom == "" { // a plain file, which a build may have moved to another namespace
			return d.Line == u.Line || d.Object.GetNamespace() == u.Namespace
		}
		return cmp.Or(cluster, u.cluster) == u.cluster && cmp.Or(d.Object.GetNamespace(), u.Namespace) == u.Namespace
	})
}

// deploying are the kinds of units, including those of tools without a deployer.
var deploying = []string{
	"HelmRelease.helm.toolkit.fluxcd.io", "Kustomization.kustomize.toolkit.fluxcd.io", "HelmRelease.helm.fluxcd.io",
	"ResourceSet.fluxcd.controlplane.io", "FluxInstance.fluxcd.controlplane.io",
	"Application.argoproj.io", "ApplicationSet.argoproj.io",
	"HelmChart.helm.cattle.io", "GitRepo.fleet.cattle.io", "Release.helm.crossplane.io",
	"App.kappctrl.k14s.io", "PackageInstall.packaging.carvel.dev", "RootSync.configsync.gke.io", "RepoSync.configsync.gke.io",
}

// IsUnit reports whether the objects of a kind deploy others. Admitting one says nothing about those.
func IsUnit(kind schema.GroupKind) bool { return slices.Contains(deploying, kind.String()) }

// Build has the inputs from which a unit, a release or an entry point makes its objects.
type Build struct {
	// Unit is empty for a release or an entry point. JSON is its object, and Unset is as in manifests.Document.
	Unit  Unit
	JSON  string
	Unset []string
	// Files are canonical paths.
	Files []string
	// ConfigMaps have the unit's values or variables.
	ConfigMaps []Unit
}
