// Package deployer says what a deployer is. The packages kubectl, helm and gitops beside it implement one each.
//
// To add a deployer, implement Deployer in a new package of deploy, and list it in `newDeployers` in
// check/pipeline/pipeline.go. If a file marks the tool's directories, as Chart.yaml does, add its name to `markers`
// there.
package deployer

import (
	"cmp"
	"context"
	"sync"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kustomize"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/worker"
)

// Deployer deploys as one tool does. One value serves one run, and may keep state for it.
type Deployer interface {
	// Name is the value of Deployment.Deployer.
	Name() string
	// Find claims the tool's files in the repository, and returns plans to build them.
	Find(context.Context, *Workspace) []deployment.Plan
	// Deploy sends the objects of a deployment. It must deliver a response for each entry.
	Deploy(context.Context, *deployment.Deployment, *Target) error
	// Parts lists what Deploy would send through Target.DeployPart. It sends nothing.
	Parts(context.Context, *Workspace, *deployment.Deployment, *Target) []deployment.Part
	// Remove reports what becomes of the objects that only the old version has. current may be nil.
	Remove(ctx context.Context, old, current *deployment.Deployment, gone []*Delivery, target *Target) error
	// Traits describes one of the deployer's deployments to a comparison.
	Traits(*deployment.Deployment) Traits
	// Transition relates two versions before either is deployed. It returns nil unless the old deployment
	// consists of units. current may be nil.
	Transition(old, current *deployment.Deployment) Transition
}

// Goal is what deployments are built for.
type Goal int

// The goals.
const (
	// Listing needs all objects as entries.
	Listing Goal = iota
	// Deploying leaves it to the deployer when it makes the objects.
	Deploying
	// FindingCRDs needs no other objects.
	FindingCRDs
)

// Workspace is where deployers find and build their deployments.
type Workspace struct {
	Settings   *settings.Settings
	Repository *repository.Repository
	Workers    *worker.Pool
	Goal       Goal
	// Base is nil unless two versions are compared. Successor is nil unless this is the base, and is then the checked version.
	Base      *settings.Base
	Successor *Workspace
	// Existing is true for directories with existing objects, such as policies. Their files count even if no
	// kustomization lists them, and what controllers would deploy for them does not.
	Existing bool
	// Releases are those that Helm's deployer gets. It is nil until the charts are claimed.
	Releases []settings.Chart
	// Clusters has the entry points of Flux and Argo CD, and Followed the objects for which Entry.Followed holds.
	Clusters []settings.ManagedCluster
	Followed deployment.Followed
	// Managed has the files and directories that they deploy, as results of Locate.
	Managed map[string]bool
	// EntryPoints has those that are applied by hand, and lead to the others.
	EntryPoints map[string]bool
	// Routes and Assumptions are those of all checked units, as a unit may have no verdict to carry them.
	Routes      []deployment.Route
	Assumptions []apiserver.Assumption
	// ForeignPolicies are those of Kyverno and Gatekeeper, including the ones that get no verdict.
	ForeignPolicies []*manifests.Document

	Progress *display.Progress
	// OpenCluster returns a cluster with the existing objects, which the caller must close.
	OpenCluster func(context.Context) (*cluster.Cluster, error)

	kustomizations *kustomize.Set
}

// Kustomizations returns the kustomizations, which several tools deploy. The first call claims their files.
func (w *Workspace) Kustomizations() *kustomize.Set {
	if w.kustomizations == nil {
		w.kustomizations = kustomize.Find(w.Settings, w.Repository, w.Workers)
	}
	return w.kustomizations
}

// Target is where a deployment is sent.
type Target struct {
	Cluster *cluster.Cluster
	// Request is what the user has asked for. A deployer adapts a copy to its tool.
	Request cluster.Request
	// Definitions may be nil.
	Definitions *Definitions
	// Route is the zero value unless a unit deploys the objects. Followed may be nil.
	Route    deployment.Route
	Followed deployment.Followed
	// Report gets each delivery while the cluster has the deployment's objects. Deployers call Deliver.
	Report func(*Delivery) error
	// MayCopy is true if Report does not need the cluster, so that a deployer may use OnCopy.
	MayCopy bool
	// Pass is nil unless two versions are compared. PartPrefix begins the results of PartOf.
	Pass       *Pass
	PartPrefix string
	// WithOldDefinitions calls a function while the CRDs of a unit are still those of the base. It is nil outside of units.
	WithOldDefinitions func(func(*Target) error) error
	// part is set within DeployPart.
	part string
}

// Deploys reports whether the objects are created or updated. Deletions and requests to subresources are only tried, each on its own object.
func (t *Target) Deploys() bool {
	return t.Request.Subresource == "" && t.Request.Operation != settings.Delete
}

// Send sends an entry and reports the response.
func (t *Target) Send(ctx context.Context, entry deployment.Entry, request cluster.Request) error {
	if entry.Document != nil && !t.Cluster.Skips(entry) {
		t.Borrow(entry.Document.Object.GroupVersionKind(), entry.Document.File)
	}
	v, err := t.Cluster.SendEntry(ctx, entry, request)
	if err != nil {
		return err
	}
	return t.Deliver(v, Origin{})
}

// ForHook adapts a request to a hook of Helm or Argo CD. Both tools delete a named hook and create it again. One with a
// generated name cannot be applied.
func ForHook(entry deployment.Entry, request cluster.Request) cluster.Request {
	if !request.AsDeployed || entry.Document == nil {
		return request
	}
	annotations := entry.Document.Object.GetAnnotations()
	switch event := cmp.Or(annotations["argocd.argoproj.io/hook"], annotations["helm.sh/hook"]); {
	case event == "":
	case entry.Document.Object.GetName() != "":
		request.Recreate = event != "Skip" && event != "crd-install" && request.Subresource == ""
	default:
		request.Operation = settings.Create
		request.ServerSide = false
		request.ForceConflicts = false
	}
	return request
}

// AllowForUnknown treats the cluster as incomplete.
func (t *Target) AllowForUnknown() (restore func()) {
	server := t.Cluster.Server()
	before := server.Complete
	server.Complete = false
	return func() { server.Complete = before }
}

// States has what a deployer keeps for the deployments whose objects it makes only while it deploys them. It is safe
// for concurrent use, and the zero value is empty.
type States[T any] struct{ all sync.Map }

// Set keeps the state of a deployment.
func (s *States[T]) Set(d *deployment.Deployment, state *T) { s.all.Store(d, state) }

// Of returns nil for nil, and for a deployment that was built for another goal than Deploying.
func (s *States[T]) Of(d *deployment.Deployment) *T {
	found, _ := s.all.Load(d)
	state, _ := found.(*T)
	return state
}
