package flux

import (
	"maps"
	"slices"
	"strings"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	ssautils "github.com/fluxcd/pkg/ssa/utils"
	"helm.sh/helm/v4/pkg/kube"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/helmclient"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kustomize"
)

// Prune implements gitops.Remover. It mirrors KustomizationReconciler.prune.
func (a *applier) Prune(object gitops.Leftover) gitops.Fate {
	isSkipped := func(o *preparedObject) bool { return o.IsIgnored && o.Key == gitops.KeyOf(object.Unstructured) }
	switch {
	case slices.ContainsFunc(a.objects, isSkipped): // it stays in the inventory
		return gitops.Fate{}
	case !a.Spec.Prune:
		return gitops.Kept("%s has prune: false", a.key())
	case a.Spec.Suspend:
		return unlessExcluded(object, gitops.Deleted("%s prunes it once it is resumed", a.key()))
	}
	return unlessExcluded(object, gitops.Deleted("%s prunes it", a.key()))
}

// Finalize implements gitops.Remover. It mirrors finalizerShouldDeleteResources.
func (a *applier) Finalize(object gitops.Leftover) gitops.Fate {
	switch policy := a.GetDeletionPolicy(); {
	case a.Spec.Suspend:
		return gitops.Kept("the deleted %s is suspended", a.key())
	case policy == kustomizev1.DeletionPolicyOrphan:
		return gitops.Kept("the deleted %s has deletionPolicy: Orphan", a.key())
	case policy == kustomizev1.DeletionPolicyMirrorPrune && !a.Spec.Prune:
		return gitops.Kept("the deleted %s has prune: false", a.key())
	}
	return unlessExcluded(object, gitops.Deleted("%s is deleted", a.key()))
}

// AsUser implements gitops.Remover.
func (a *applier) AsUser(r cluster.Request) cluster.Request {
	return a.flags.asServiceAccount(r, a.Namespace, a.Spec.ServiceAccountName)
}

func (a *applier) key() gitops.Key {
	return gitops.Key{GroupKind: kustomizationKind, Namespace: a.Namespace, Name: a.Name}
}

// unlessExcluded mirrors kustomize-controller's deleteObjects.
func unlessExcluded(object gitops.Leftover, deleted gitops.Fate) gitops.Fate {
	exclusions := maps.Clone(exclusionSelector)
	exclusions[kustomize.FluxGroup+"/prune"] = kustomizev1.DisabledValue
	for _, key := range slices.Sorted(maps.Keys(exclusions)) {
		if ssautils.AnyInMetadata(object.Unstructured, map[string]string{key: exclusions[key]}) {
			return gitops.Kept("it has %s: %s", key, exclusions[key])
		}
	}
	return deleted
}

// Prune implements gitops.Remover. Helm's upgrade has deleted what it does not keep.
func (h *helmRelease) Prune(object gitops.Leftover) gitops.Fate {
	switch {
	case object.Phase == helmclient.PhaseCRDs:
		return gitops.Kept("Helm never deletes the CRDs of crds/")
	case object.Phase == helmclient.PhaseNamespace:
		return gitops.Kept("Helm never deletes the namespace of createNamespace")
	case object.GetAnnotations()[kube.ResourcePolicyAnno] == kube.KeepPolicy:
		return gitops.Kept("it has %s: %s", kube.ResourcePolicyAnno, kube.KeepPolicy)
	case object.Phase == "": // a unit in the chart, whose own objects depend on the answer
		return gitops.Deleted("the chart no longer has it")
	}
	return gitops.Fate{}
}

// Finalize implements gitops.Remover. It mirrors HelmReleaseReconciler.reconcileDelete and Helm's filterManifestsToKeep,
// which spares an object with any resource policy.
func (h *helmRelease) Finalize(object gitops.Leftover) gitops.Fate {
	key := gitops.KeyOf(h.document.Object)
	_, hasPolicy := object.GetAnnotations()[kube.ResourcePolicyAnno]
	switch {
	case slices.Contains([]string{helmclient.PhaseCRDs, helmclient.PhaseNamespace, helmclient.PhaseRecord}, object.Phase):
		return h.Prune(object)
	case hasPolicy:
		return gitops.Kept("it has the annotation %s", kube.ResourcePolicyAnno)
	case object.IsReinstalled:
		return gitops.Deleted("%s has a new release name, chart name or namespace, so Flux uninstalls the old release", key)
	case h.Spec.Suspend:
		return gitops.Kept("the deleted %s is suspended", key)
	}
	return gitops.Deleted("%s is deleted", key)
}

// AsUser implements gitops.Remover.
func (h *helmRelease) AsUser(r cluster.Request) cluster.Request {
	return h.flags.asServiceAccount(r, h.Namespace, h.Spec.ServiceAccountName)
}

// identity is the gitops.Result.Release. It mirrors action.ReleaseTargetChanged, except for the chart's name.
func (h *helmRelease) identity() string {
	return strings.Join([]string{h.GetStorageNamespace(), h.GetReleaseNamespace(), shortenReleaseName(h.GetReleaseName())}, "/")
}
