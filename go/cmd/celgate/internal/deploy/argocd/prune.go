package argocd

import (
	"math"
	"slices"
	"strings"

	"helm.sh/helm/v4/pkg/kube"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// ResourcesFinalizer makes Argo CD delete the objects of an Application that is deleted.
const ResourcesFinalizer = "resources-finalizer.argocd.argoproj.io"

// Prune implements gitops.Remover. It mirrors Argo CD's autoSync and pruneObject.
func (a *application) Prune(object gitops.Leftover) gitops.Fate {
	key := gitops.KeyOf(object.Unstructured)
	switch {
	case !a.tracking.isMarked(object.Unstructured):
		return untracked(object)
	case object.Phase != "":
		return gitops.Kept("Argo CD does not prune hooks")
	case a.skips(key) && a.comparesOnServer():
		return gitops.Fate{Effect: deployment.UnknownEffect, Reason: "it has the hook Skip and stays, but Argo CD's dry run of its manifest may fail"}
	case a.skips(key):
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
	case a.dependsOnOldHooks:
		reason := "Argo CD syncs an Application without objects only if an old hook with a generated name has stayed"
		return a.withOption(object, "Prune", gitops.Fate{IsDeleted: !a.isEmpty, Effect: deployment.UnknownEffect, Reason: reason})
	case a.refusesEmptySync():
		return gitops.Kept("%s has no objects left and lacks automated.allowEmpty, so Argo CD does not sync it", a.key)
	}
	return a.withOption(object, "Prune", gitops.Deleted("%s prunes it", a.key))
}

// skips reports whether an object has the hook Skip. A cluster-scoped one has lost its namespace.
func (a *application) skips(key gitops.Key) bool {
	return slices.ContainsFunc(a.skipped, func(other gitops.Key) bool {
		return other == key || key.Namespace == "" && other.GroupKind == key.GroupKind && other.Name == key.Name
	})
}

func (a *application) isAutomated() bool {
	return a.SyncPolicy.Automated != nil && ptr.Deref(a.SyncPolicy.Automated.Enabled, true)
}

// refusesEmptySync mirrors the last check of Argo CD's autoSync.
func (a *application) refusesEmptySync() bool {
	return a.isAutomated() && ptr.Deref(a.SyncPolicy.Automated.Prune, false) && !ptr.Deref(a.SyncPolicy.Automated.AllowEmpty, false) && a.isEmpty
}

// over is a gitops.Result.Over. Argo CD's CompareAppState lists two kinds of objects that need no pruning: a hook whose
// generated name is not that of its tracking annotation, and a tracked Namespace that gets managedNamespaceMetadata.
func (a *application) over(base *gitops.Result) *gitops.Result {
	remains := func(t task) bool {
		isManaged := a.SyncPolicy.ManagedNamespaceMetadata != nil && t.Key == gitops.Key{GroupKind: namespaceKind, Name: a.Destination.Namespace}
		return isManaged && !t.isDestination || t.accumulates() && a.tracking.Annotates
	}
	old, _ := base.Remover.(*application)
	if !a.isEmpty || old == nil {
		return &a.result
	}
	next := *a
	next.isEmpty = !slices.ContainsFunc(old.tasks, remains)
	next.dependsOnOldHooks = a.refusesEmptySync() && slices.ContainsFunc(old.tasks, func(t task) bool { return t.IsHook && t.Key.Name == "" && t.Phase < preDelete })
	next.bind()
	return &next.result
}

// freesInTime is a gitops.Result.FreesInTime. Argo CD's getSyncTasks reverses the waves of all that it prunes, and does so
// again in each retry, with the objects that are left.
func (a *application) freesInTime(h gitops.Handover) bool {
	if h.ToExists && a.comparesOnServer() {
		return false
	}
	taker := a.tasks[slices.IndexFunc(a.tasks, func(t task) bool { return t.Key == h.To })]
	left := lists.Filter(h.Leftovers, func(o gitops.Leftover) bool {
		return o.Phase == "" && a.tracking.isMarked(o.Unstructured) && !a.skips(gitops.KeyOf(o.Unstructured))
	})
	for range 1 + a.retryLimit() {
		waves := sets.List(sets.New(lists.Map(left, func(o gitops.Leftover) int { return waveOf(o.GetAnnotations()) })...))
		isGone := func(o gitops.Leftover) bool {
			pruning := task{Phase: duringSync, Wave: waves[len(waves)-1-slices.Index(waves, waveOf(o.GetAnnotations()))]}
			if a.hasOptionFor(o.Unstructured, "PruneLast=true") {
				pruning.Wave = math.MaxInt32
			}
			return pruning.step() <= taker.step() && a.Prune(o).IsDeleted
		}
		if isGone(h.From) {
			return true
		}
		left = slices.DeleteFunc(left, isGone)
	}
	return false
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
