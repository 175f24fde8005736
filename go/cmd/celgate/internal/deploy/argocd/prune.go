package argocd

import (
	"slices"
	"strings"

	"helm.sh/helm/v4/pkg/kube"
	"k8s.io/utils/ptr"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
)

// ResourcesFinalizer makes Argo CD delete the objects of an Application that is deleted.
const ResourcesFinalizer = "resources-finalizer.argocd.argoproj.io"

// Prune implements gitops.Remover. It mirrors Argo CD's autoSync and pruneObject.
func (a *application) Prune(object gitops.Leftover) gitops.Fate {
	automated := a.SyncPolicy.Automated
	key := gitops.KeyOf(object.Unstructured)
	isSame := func(other gitops.Key) bool { // a cluster-scoped object has lost its namespace
		return other == key || key.Namespace == "" && other.GroupKind == key.GroupKind && other.Name == key.Name
	}
	switch {
	case !a.tracking.isMarked(object.Unstructured):
		return untracked(object)
	case slices.ContainsFunc(a.skipped, isSame):
		return gitops.Kept("it has the hook Skip")
	case a.installation.excludes(key.GroupKind, a.cluster.server):
		return gitops.Kept("the settings of Argo CD exclude its kind")
	case a.project.checkObject(a.cluster, key) != nil:
		return gitops.Kept("Argo CD ignores it, as AppProject %s does not permit it", a.Project)
	case a.SyncPolicy.ManagedNamespaceMetadata != nil && key == gitops.Key{GroupKind: namespaceKind, Name: a.Destination.Namespace}:
		return gitops.Kept("%s has managedNamespaceMetadata", a.key)
	case automated == nil || !ptr.Deref(automated.Enabled, true):
		return a.withOption(object, "Prune", gitops.Kept("%s is synced by hand. A sync with pruning would delete it", a.key))
	case !ptr.Deref(automated.Prune, false):
		return a.withOption(object, "Prune", gitops.Kept("%s lacks automated.prune. A sync with pruning would delete it", a.key))
	case !ptr.Deref(automated.AllowEmpty, false) && !slices.ContainsFunc(a.tasks, func(t task) bool { return !t.IsHook && !t.isDestination }):
		return gitops.Kept("%s has no objects left and lacks automated.allowEmpty, so Argo CD does not sync it", a.key)
	}
	fate := a.withOption(object, "Prune", gitops.Deleted("%s prunes it", a.key))
	isLast := a.hasOption("PruneLast=true") || hasOwnOption(object.Unstructured, "PruneLast=true")
	wave := waveOf(object.GetAnnotations())
	isEarlier := func(t task) bool { return t.Key.GroupKind == key.GroupKind && t.Wave < wave }
	fate.IsEarly = fate.IsDeleted && !isLast && !slices.ContainsFunc(a.tasks, isEarlier)
	return fate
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
