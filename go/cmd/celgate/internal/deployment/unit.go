package deployment

import (
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/tools/cache"

	"github.com/celgate/celgate/go/cmd/celgate/internal/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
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
}

// Contents is the Failure.What for what a unit deploys.
const Contents = "contents"

// Followed has the units whose contents are checked, or reported as unchecked.
type Followed map[followedKey]bool

type followedKey struct{ path, kind, name string }

// Add adds a unit.
func (f Followed) Add(u Unit) { f[followedKey{files.Canonical(u.File), u.Kind, u.Name}] = true }

// Has reports whether a document, which may be nil, is one of the units.
func (f Followed) Has(d *manifests.Document) bool {
	if d == nil || !IsUnit(d.Object.GroupVersionKind().GroupKind()) { // resolving the path takes system calls
		return false
	}
	return f[followedKey{files.Canonical(d.File), d.Object.GetKind(), d.Object.GetName()}]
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
