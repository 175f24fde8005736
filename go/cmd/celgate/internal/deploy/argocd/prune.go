package argocd

import (
	"slices"
	"strings"

	"helm.sh/helm/v4/pkg/kube"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// ResourcesFinalizer makes Argo CD delete the objects of an Application that is deleted.
const ResourcesFinalizer = "resources-finalizer.argocd.argoproj.io"

// Prune implements gitops.Remover. It mirrors Argo CD's autoSync and pruneObject.
func (a *application) Prune(object gitops.Leftover) gitops.Fate {
	key := gitops.KeyOf(object.Unstructured)
	isSame := func(other gitops.Key) bool { // a cluster-scoped object has lost its namespace
		return other == key || key.Namespace == "" && other.GroupKind == key.GroupKind && other.Name == key.Name
	}
	switch {
	case !a.tracking.isMarked(object.Unstructured):
		return untracked(object)
	case object.Phase != "":
		return gitops.Kept("Argo CD does not prune hooks")
	case slices.ContainsFunc(a.skipped, isSame):
		return gitops.Kept("it has the hook Skip")
	case a.installation.excludes(key.GroupKind, a.cluster.server):
		return gitops.Kept("the settings of Argo CD exclude its kind")
	case a.project.checkObject(a.cluster, key) != nil:
		return gitops.Kept("Argo CD ignores it, as AppProject %s does not permit it", a.Project)
	case a.SyncPolicy.ManagedNamespaceMetadata != nil && key == gitops.Key{GroupKind: namespaceKind, Name: a.Destination.Namespace}:
		return gitops.Fate{Effect: deployment.UnknownEffect, Reason: "it stays, but its Application applies managedNamespaceMetadata to it"}
	case !a.isAutomated():
		return a.withOption(object, "Prune", gitops.Kept("%s is synced by hand. A sync with pruning would delete it", a.key))
	case !ptr.Deref(a.SyncPolicy.Automated.Prune, false):
		return a.withOption(object, "Prune", gitops.Kept("%s lacks automated.prune. A sync with pruning would delete it", a.key))
	case a.refusesEmptySync():
		return gitops.Kept("%s has no objects left and lacks automated.allowEmpty, so Argo CD does not sync it", a.key)
	}
	fate := a.withOption(object, "Prune", gitops.Deleted("%s prunes it", a.key))
	fate.IsEarly = fate.IsDeleted && a.prunesInTime(object)
	return fate
}

func (a *application) isAutomated() bool {
	return a.SyncPolicy.Automated != nil && ptr.Deref(a.SyncPolicy.Automated.Enabled, true)
}

// refusesEmptySync mirrors the last check of Argo CD's autoSync.
func (a *application) refusesEmptySync() bool {
	return a.isAutomated() && ptr.Deref(a.SyncPolicy.Automated.Prune, false) && !ptr.Deref(a.SyncPolicy.Automated.AllowEmpty, false) &&
		!slices.ContainsFunc(a.tasks, func(t task) bool { return !t.IsHook && !t.isDestination })
}

// prunesInTime reports whether a Service is pruned before another wants its ports or address. Argo CD's getSyncTasks
// reverses the waves of all that it prunes.
func (a *application) prunesInTime(service gitops.Leftover) bool {
	tracked := lists.Filter(service.Others, func(other gitops.Leftover) bool { return other.Phase == "" && a.tracking.isMarked(other.Unstructured) })
	own := waveOf(service.GetAnnotations())
	waves := sets.List(sets.New(lists.Map(tracked, func(other gitops.Leftover) int { return waveOf(other.GetAnnotations()) })...).Insert(own))
	wave := waves[len(waves)-1-slices.Index(waves, own)]
	claims := deployer.FixedAddresses(string(encode(service.Object)))
	return !a.hasOptionFor(service.Unstructured, "PruneLast=true") && !slices.ContainsFunc(a.tasks, func(t task) bool {
		return (t.Phase < duringSync || t.Wave < wave) && t.Key.Kind == "Service" && sets.New(deployer.FixedAddresses(t.JSON)...).HasAny(claims...)
	})
}

// Finalize implements gitops.Remover. It mirrors Argo CD's finalizeApplicationDeletion and shouldBeDeleted.
func (a *application) Finalize(object gitops.Leftover) gitops.Fate {
	switch {
	case !slices.ContainsFunc(a.finalizers, cascades):
		return gitops.Kept("the deleted %s lacks the finalizer %s", a.key, ResourcesFinalizer)
	case !a.tracking.isMarked(object.Unstructured), object.GetKind() == deployment.DefinitionKind:
		return untracked(object)
	case slices.Contains(splitList(object.GetAnnotations()[kube.ResourcePolicyAnno]), kube.KeepPolicy):
		return gitops.Kept("it has %s: %s", kube.ResourcePolicyAnno, kube.KeepPolicy)
	}
	return a.withOption(object, "Delete", gitops.Deleted("%s is deleted", a.key))
}

// AsUser implements gitops.Remover.
func (a *application) AsUser(r cluster.Request) cluster.Request {
	return gitops.AsController(r, a.installation.namespace, serviceAccount)
}

// cascades mirrors Argo CD's isPropagationPolicyFinalizer.
func cascades(finalizer string) bool {
	return slices.Contains([]string{ResourcesFinalizer, ResourcesFinalizer + "/foreground", ResourcesFinalizer + "/background"}, finalizer)
}

func untracked(object gitops.Leftover) gitops.Fate {
	return gitops.Kept("Argo CD does not track this %s", object.GetKind())
}

// withOption applies the sync option Prune or Delete. That of the object overrides that of the Application.
func (a *application) withOption(object gitops.Leftover, name string, fate gitops.Fate) gitops.Fate {
	options := slices.Concat(splitList(object.GetAnnotations()[optionsAnnotation]), a.SyncPolicy.SyncOptions)
	switch at := slices.IndexFunc(options, func(option string) bool { return strings.HasPrefix(option, name+"=") }); {
	case at < 0:
	case options[at] == name+"=false":
		return gitops.Kept("the sync option %s keeps it", options[at])
	case options[at] == name+"=confirm" && fate.IsDeleted:
		fate.Reason += ", once somebody confirms the deletion"
	}
	return fate
}
