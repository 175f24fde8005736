package flux

import (
	"strings"
	"testing"

	kustomizev1 "github.com/fluxcd/kustomize-controller/api/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/helmclient"
)

// checkFate compares a fate with "deleted: REASON" or "kept: REASON", where a part of the reason suffices, or with "".
func checkFate(t *testing.T, got gitops.Fate, want string) {
	t.Helper()
	outcome, reason, _ := strings.Cut(want, ": ")
	isExpected := got.IsDeleted == (outcome == "deleted") && got.IsKept() == (outcome == "kept")
	if !isExpected || !strings.Contains(got.Reason, reason) {
		t.Errorf("got %+v, want %q", got, want)
	}
}

func configMapWith(t *testing.T, metadata string) *unstructured.Unstructured {
	t.Helper()
	return documentOf(t, "{apiVersion: v1, kind: ConfigMap, metadata: {name: a, "+metadata+"}}").Object
}

// The cases follow KustomizationReconciler.prune and deleteObjects.
func TestKustomizationsPrune(t *testing.T) {
	const group = "kustomize.toolkit.fluxcd.io"
	for name, c := range map[string]struct{ spec, metadata, want string }{
		"prune: true deletes an object":       {"prune: true", "", "deleted: prunes it"},
		"prune: false keeps an object":        {"prune: false", "", "kept: prune: false"},
		"a suspended unit prunes later":       {"prune: true, suspend: true", "", "deleted: once it is resumed"},
		"deletionPolicy: Orphan still prunes": {"prune: true, deletionPolicy: Orphan", "", "deleted: prunes it"},
		"deletionPolicy: Delete does not turn pruning on": {
			"prune: false, deletionPolicy: Delete", "", "kept: prune: false"},
		"an annotation disables pruning": {
			"prune: true", "annotations: {" + group + "/prune: disabled}", "kept: prune: disabled"},
		"a label disables pruning": {
			"prune: true", "labels: {" + group + "/prune: disabled}", "kept: prune: disabled"},
		"the case of the value does not matter": {
			"prune: true", "annotations: {" + group + "/prune: Disabled}", "kept: prune: disabled"},
		"another value does not disable pruning": {
			"prune: true", "annotations: {" + group + "/prune: 'false'}", "deleted: prunes it"},
		"an object that is not reconciled is kept": {
			"prune: true", "annotations: {" + group + "/reconcile: disabled}", "kept: reconcile: disabled"},
		"ssa: Ignore keeps an object": {
			"prune: true", "annotations: {" + group + "/ssa: Ignore}", "kept: ssa: Ignore"},
		"ssa: IfNotPresent does not keep an object": {
			"prune: true", "annotations: {" + group + "/ssa: IfNotPresent}", "deleted: prunes it"},
		"Helm's resource policy does not keep an object": {
			"prune: true", "annotations: {helm.sh/resource-policy: keep}", "deleted: prunes it"},
		"an exclusion also holds in a suspended unit": {
			"prune: true, suspend: true", "labels: {" + group + "/prune: disabled}", "kept: prune: disabled"},
	} {
		t.Run(name, func(t *testing.T) {
			a := &applier{Kustomization: kustomizationOf(t, c.spec)}
			checkFate(t, a.Prune(gitops.Leftover{Unstructured: configMapWith(t, c.metadata)}), c.want)
		})
	}
}

// The inventory is made from the change set of ApplyAll, which also has the skipped objects.
func TestAnObjectThatBecomesIgnoredIsNotPruned(t *testing.T) {
	k := kustomizationOf(t, "prune: true")
	ignored := documentOf(t, "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}")
	ignored.Object.SetAnnotations(map[string]string{"kustomize.toolkit.fluxcd.io/ssa": kustomizev1.IgnoreValue})
	a := &applier{Kustomization: k, objects: []*preparedObject{prepare(k, ignored)}}
	checkFate(t, a.Prune(gitops.Leftover{Unstructured: configMapWith(t, "")}), "")
	checkFate(t, a.Prune(gitops.Leftover{Unstructured: configMapWith(t, "namespace: other")}), "deleted: prunes it")
}

// The cases follow finalizerShouldDeleteResources and deleteObjects.
func TestKustomizationsFinalize(t *testing.T) {
	for name, c := range map[string]struct{ spec, metadata, want string }{
		"the default deletes with prune: true": {"prune: true", "", "deleted: is deleted"},
		"the default keeps with prune: false":  {"prune: false", "", "kept: prune: false"},
		"MirrorPrune keeps with prune: false":  {"deletionPolicy: MirrorPrune", "", "kept: prune: false"},
		"Delete needs no prune":                {"deletionPolicy: Delete", "", "deleted: is deleted"},
		"WaitForTermination needs no prune":    {"deletionPolicy: WaitForTermination", "", "deleted: is deleted"},
		"Orphan overrides prune: true":         {"prune: true, deletionPolicy: Orphan", "", "kept: Orphan"},
		"a suspended unit deletes nothing":     {"suspend: true, deletionPolicy: Delete", "", "kept: suspended"},
		"an exclusion overrides Delete": {
			"deletionPolicy: Delete", "labels: {kustomize.toolkit.fluxcd.io/prune: disabled}", "kept: prune: disabled"},
	} {
		t.Run(name, func(t *testing.T) {
			a := &applier{Kustomization: kustomizationOf(t, c.spec)}
			checkFate(t, a.Finalize(gitops.Leftover{Unstructured: configMapWith(t, c.metadata)}), c.want)
		})
	}
}

// The cases follow Helm's Client.Update and filterManifestsToKeep, and HelmReleaseReconciler.reconcileDelete.
func TestHelmReleasesPruneAndFinalize(t *testing.T) {
	const policy = "annotations: {helm.sh/resource-policy: "
	for name, c := range map[string]struct{ spec, metadata, phase, pruned, finalized string }{
		"an object goes with the template or the release": {
			pruned: "deleted: no longer has it", finalized: "deleted: is deleted"},
		"Helm's upgrade reports its own deletions": {
			phase: helmclient.PhaseInstall, pruned: "", finalized: "deleted: is deleted"},
		"the CRDs of crds/ always stay": {
			phase: helmclient.PhaseCRDs, pruned: "kept: crds/", finalized: "kept: crds/"},
		"the namespace of createNamespace always stays": {
			phase: helmclient.PhaseNamespace, pruned: "kept: createNamespace", finalized: "kept: createNamespace"},
		"the policy keep always keeps": {
			metadata: policy + "keep}", pruned: "kept: resource-policy", finalized: "kept: resource-policy"},
		"another policy keeps only from an uninstall": {
			metadata: policy + "delete}", pruned: "deleted: no longer has it", finalized: "kept: resource-policy"},
		"a label is no policy": {
			metadata: "labels: {helm.sh/resource-policy: keep}", pruned: "deleted", finalized: "deleted"},
		"the annotation for Kustomizations does not keep an object": {
			metadata: "annotations: {kustomize.toolkit.fluxcd.io/prune: disabled}",
			pruned:   "deleted", finalized: "deleted"},
		"a suspended release is not uninstalled": {
			spec: "suspend: true", phase: helmclient.PhaseInstall, pruned: "", finalized: "kept: suspended"},
	} {
		t.Run(name, func(t *testing.T) {
			h := releaseOf(t, "v2", c.spec, controllerFlags{})
			object := gitops.Leftover{Unstructured: configMapWith(t, c.metadata), Phase: c.phase}
			checkFate(t, h.Prune(object), c.pruned)
			checkFate(t, h.Finalize(object), c.finalized)
		})
	}
}

// The cases follow action.ReleaseTargetChanged.
func TestChangesThatReinstallARelease(t *testing.T) {
	before := releaseOf(t, "v2", "", controllerFlags{})
	for name, c := range map[string]struct {
		spec string
		want bool
	}{
		"a new release name reinstalls":      {"releaseName: other", true},
		"a new target namespace reinstalls":  {"releaseName: web, targetNamespace: other", true},
		"a new storage namespace reinstalls": {"storageNamespace: other", true},
		"spelling out the defaults does not": {
			"releaseName: web, targetNamespace: shop, storageNamespace: shop", false},
		"new values do not": {"values: {replicas: 2}", false},
	} {
		t.Run(name, func(t *testing.T) {
			if got := releaseOf(t, "v2", c.spec, controllerFlags{}).identity(); (got != before.identity()) != c.want {
				t.Errorf("got %q after %q", got, before.identity())
			}
		})
	}
	leftover := gitops.Leftover{Unstructured: configMapWith(t, ""), IsReinstalled: true}
	checkFate(t, before.Finalize(leftover), "deleted: uninstalls the old release")
}
