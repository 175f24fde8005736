// Package gitops has what Flux and Argo CD share. In both, an object such as an Application makes a controller deploy
// other objects, which may do the same. Such an object is a unit. This package follows the units from the entry points of
// a repository, and deploys them into one cluster. Packages flux and argocd have the controllers.
package gitops

import (
	"cmp"
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

// Controller deploys the units of one kind.
type Controller struct {
	Kind schema.GroupKind
	// IsLate is true if its builds are slow, and other units seldom need their objects.
	IsLate bool
	// IsExclusive is true if the tool warns about an object that two units deploy.
	IsExclusive bool
	// IsOwner is true if a unit is the controller in the ownerReferences of its objects, so that no other can take one over.
	IsOwner bool
	// TriesFirst is true if a unit applies its objects only after a dry run of all.
	TriesFirst bool
	// IsSetting, which may be nil, selects the objects for Environment.InstalledSettings.
	IsSetting func(*Object) bool
	// Build says what a unit deploys. The object has no defaults, and may be invalid.
	//
	// Builds run concurrently. They learn about the cluster only from the Environment, and are repeated when one of its
	// answers changes. So they need no order. Clusters with equal units and answers share a result.
	Build func(context.Context, *Environment, *manifests.Document) *Result
}

// Result is what a unit deploys. It must not change once it is returned.
type Result struct {
	// Objects are visible to the other units. They need their namespaces. Unless the goal is deployer.Listing, a result with
	// Deploy may leave out those for which AffectsOthers is false.
	Objects []Object
	// Failures are findings: the tool fails, too. Unchecked is what celgate cannot build, and fails only with --strict.
	// Place and What default to those of the unit. `celgate pull` gets the Downloads of both.
	Failures, Unchecked []*deployment.Failure
	Assumptions         []apiserver.Assumption
	// Secrets are the values of Secrets that the objects may have.
	Secrets []string

	// Destination names another cluster than that of the unit, or is "".
	Destination string
	// Credentials, unless it is the zero value, is the Secret without which the tool abandons the Destination.
	Credentials Key
	// DependsOn are the units that must exist, and come first.
	DependsOn []Key
	// Needs are other objects that must exist, such as sources.
	Needs []Key
	// Awaits are objects that the unit does not send, although it fails unless they exist.
	Awaits []Object
	// Claimed has the canonical paths of the unit's directories, and Used those of the files that it has read. They are
	// checked in no other way, even if the build fails. A directory stands for its kustomization or chart.
	Claimed, Used []string

	// Deploy, which may be nil, sends the objects. The cluster has the namespaces, policies and the like of all units, and
	// Target.Borrow finds their CRDs. Deploy must narrow Request.Pending to what comes too late for each object.
	Deploy func(context.Context, *deployer.Target) error
	// Over, which may be nil, returns the result to deploy over that of the base. It must have the same objects.
	Over func(base *Result) *Result
	// SkipsNewDefinitions is true if an upgrade does not even create the CRDs that are installed once.
	SkipsNewDefinitions bool
	// MayRecreate is true if the unit recreates objects when the update of a Service is refused.
	MayRecreate bool
	// SendsOnlyChanges is true if the tool leaves out the unchanged objects, except for hooks.
	SendsOnlyChanges bool
	// Remover is nil if it is not known what the unit deletes.
	Remover Remover
	// FreesInTime reports whether the unit prunes a Service before it sends the successor. It is nil if the unit prunes last.
	FreesInTime func(Handover) bool
	// IsSuspended is true if the tool deploys nothing until somebody resumes the unit.
	IsSuspended bool
	// Release identifies a Helm release. If it changes, the controller uninstalls the old release, and then installs the new one.
	Release string
	// Namespace is that of the release. OtherNamespaces are those that its rendered objects name.
	Namespace       string
	OtherNamespaces []string
	// Chart is the name of its chart. If ReinstallsOtherChart is true, a new name counts like a new Release.
	Chart                string
	ReinstallsOtherChart bool
	// ChartChoice is a digest of the fields that select the chart.
	ChartChoice string
	// Path is the directory of a Kustomization in its source.
	Path string
	// Trigger is a digest of all that makes the controller upgrade the release, even if no template reads it.
	Trigger string
	// ChartCacheKey, unless it is empty, must change for the controller to package the chart again. ChartContent is a digest of its files.
	ChartCacheKey, ChartContent string
	// LooksUp is as in deployment.Part.
	LooksUp []string
	// Captures return the charts that the unit renders.
	Captures []deployment.Capture
}

// Failed returns the result of a unit that its tool refuses.
func Failed(format string, args ...any) *Result {
	return &Result{Failures: []*deployment.Failure{{Cause: cause.BuildFailed, Text: fmt.Sprintf(format, args...)}}}
}

// Unchecked returns the result of a unit that celgate cannot build.
func Unchecked(why cause.Cause, format string, args ...any) *Result {
	return &Result{Unchecked: []*deployment.Failure{{Cause: why, Text: fmt.Sprintf(format, args...)}}}
}

// AsController adapts a request to a controller's own ServiceAccount, which may do anything, unless the user has chosen another.
func AsController(r cluster.Request, namespace, name string) cluster.Request {
	if r.User == "" {
		r.User = serviceaccount.MakeUsername(namespace, name)
		r.IsAdministrator = true
	}
	return r
}

// ServerSide adapts a request to server-side apply with forced conflicts, unless the user has chosen the operation. The
// manager is a default, and may be empty.
func ServerSide(r cluster.Request, manager string) cluster.Request {
	if r.AsDeployed {
		r.ServerSide = true
		r.ForceConflicts = true
		r.FieldManager = cmp.Or(r.FieldManager, manager)
	}
	return r
}

// Remover has the rules by which a unit deletes what it has deployed.
type Remover interface {
	// Prune is for an object that an earlier version of the unit has, and this one lacks.
	Prune(Leftover) Fate
	// Finalize is for an object of this version, when the unit is deleted or its release is installed anew.
	Finalize(Leftover) Fate
	// AsUser adapts a request to the account that deletes.
	AsUser(cluster.Request) cluster.Request
}

// Leftover is an object as a unit has sent it. Phase is that of its verdict.
type Leftover struct {
	*unstructured.Unstructured
	Phase string
	// IsReinstalled is true if the unit stays, with another release.
	IsReinstalled bool
}

// Handover is a port or address that goes from a pruned Service to another of its unit.
type Handover struct {
	From Leftover
	To   Key
	// ToExists is true if the base has the other Service.
	ToExists bool
	// Leftovers are all objects that leave the unit.
	Leftovers []Leftover
}

// Fate is what happens to a leftover. The zero value means that there is nothing to report.
type Fate struct {
	IsDeleted bool
	// Effect is set if the object is more than orphaned, or if its deletion is only likely.
	Effect deployment.EffectType
	Reason string
}

// Deleted returns the fate of an object that the tool deletes.
func Deleted(format string, args ...any) Fate {
	return Fate{IsDeleted: true, Reason: fmt.Sprintf(format, args...)}
}

// Kept returns the fate of an object that stays in the cluster.
func Kept(format string, args ...any) Fate { return Fate{Reason: fmt.Sprintf(format, args...)} }

// IsKept reports whether the object is known to stay.
func (f Fate) IsKept() bool { return !f.IsDeleted && f.Reason != "" }
