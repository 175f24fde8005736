package argocd

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

const (
	hookAnnotation     = "argocd.argoproj.io/hook"
	helmHookAnnotation = "helm.sh/hook"
	optionsAnnotation  = "argocd.argoproj.io/sync-options"
	compareAnnotation  = "argocd.argoproj.io/compare-options"
	hookFinalizer      = "argocd.argoproj.io/hook-finalizer"
)

// phase is an index of phases.
type phase int

const (
	preSync phase = iota
	duringSync
	postSync
	syncFail
	preDelete
	postDelete
	never
)

// phases has the names of the hooks in Argo CD and in Helm.
var phases = [never]struct {
	name string
	helm []string
}{
	preSync:    {"PreSync", []string{"pre-install", "pre-upgrade"}},
	duringSync: {"Sync", nil},
	postSync:   {"PostSync", []string{"post-install", "post-upgrade"}},
	syncFail:   {"SyncFail", nil},
	preDelete:  {"PreDelete", []string{"pre-delete"}},
	postDelete: {"PostDelete", []string{"post-delete"}},
}

// task is an object with its position in a sync.
type task struct {
	gitops.Object
	Phase phase
	Wave  int
	// IsDownloaded is true if the object comes from a source other than the checkout.
	IsDownloaded bool
	// IsSkipped is true for the hook Skip. RunsAgain is true if a later phase has a hook of the same name.
	IsSkipped, RunsAgain bool
	// These are the policies BeforeHookCreation, HookSucceeded and HookFailed.
	IsDeletedBefore, IsDeletedAfter, IsDeletedOnFailure bool
	// isDestination is true for the Namespace of CreateNamespace=true.
	isDestination bool
	// retries counts the attempts after the first.
	retries int64
}

func newTask(document *manifests.Document) task {
	annotations := document.Object.GetAnnotations()
	t := task{Object: gitops.NewObject(document), Phase: duringSync, Wave: waveOf(annotations)}
	t.IsReplaced = hasOwnOption(document.Object, "Replace=true")
	_, isOwnHook := annotations[hookAnnotation]
	event, isHelmHook := annotations[helmHookAnnotation]
	t.IsHook = isOwnHook || isHelmHook && event != "crd-install"
	if t.IsHook {
		all := append(phasesOf(splitList(annotations[hookAnnotation]), splitList(event)), never, never)
		t.Phase = all[0]
		t.RunsAgain = all[1] < syncFail && t.Key.Name != ""
		t.IsSkipped = slices.Contains(splitList(annotations[hookAnnotation]), "Skip")
		t.setDeletePolicies(annotations)
	}
	return t
}

func waveOf(annotations map[string]string) int {
	for _, key := range []string{"argocd.argoproj.io/sync-wave", "helm.sh/hook-weight"} {
		if wave, err := strconv.Atoi(annotations[key]); err == nil {
			return wave
		}
	}
	return 0
}

// setDeletePolicies mirrors Argo CD's hook.DeletePolicies.
func (t *task) setDeletePolicies(annotations map[string]string) {
	has := func(own, ofHelm string) bool {
		return slices.Contains(splitList(annotations[hookAnnotation+"-delete-policy"]), own) ||
			slices.Contains(splitList(annotations[helmHookAnnotation+"-delete-policy"]), ofHelm)
	}
	t.IsDeletedAfter = has("HookSucceeded", "hook-succeeded")
	t.IsDeletedOnFailure = has("HookFailed", "hook-failed")
	t.IsDeletedBefore = has("BeforeHookCreation", "before-hook-creation") || !t.IsDeletedAfter && !t.IsDeletedOnFailure
}

// isRepeatedAfter reports whether a retry deletes or replaces a task that a sync has sent, if that has failed in a phase.
func (t *task) isRepeatedAfter(failed phase) bool {
	return t.Phase == syncFail || t.IsDeletedOnFailure || t.Phase <= failed && (t.IsHook || t.IsReplaced)
}

// accumulates reports whether each sync leaves a hook with another name.
func (t *task) accumulates() bool {
	return t.IsHook && t.Key.Name == "" && t.Phase < syncFail && !t.IsDeletedAfter && !expires(t.Document().Object)
}

// phasesOf mirrors Argo CD's hook.Types and isHookOfType. Helm's events count for a sync only if Argo CD's own do not decide.
func phasesOf(own, helm []string) (all []phase) {
	isDecided := slices.Contains(own, "Skip")
	for p := range preDelete {
		isDecided = isDecided || slices.Contains(own, phases[p].name)
	}
	for p := range never {
		hasEvent := slices.ContainsFunc(helm, func(event string) bool { return slices.Contains(phases[p].helm, event) })
		if slices.Contains(own, phases[p].name) || hasEvent && (!isDecided || p >= preDelete) {
			all = append(all, p)
		}
	}
	return all
}

func splitList(text string) []string { return lists.Map(strings.Split(text, ","), strings.TrimSpace) }

// kindOrder has the kinds that come before all others in a wave.
var kindOrder = []string{
	"Namespace", "NetworkPolicy", "ResourceQuota", "LimitRange", "PodDisruptionBudget", "ServiceAccount", "Secret", "ConfigMap",
	"StorageClass", "PersistentVolume", "PersistentVolumeClaim", "CustomResourceDefinition", "ClusterRole", "ClusterRoleBinding", "Role",
	"RoleBinding", "Service", "DaemonSet", "Pod", "ReplicationController", "ReplicaSet", "Deployment", "HorizontalPodAutoscaler",
	"StatefulSet", "Job", "CronJob", "IngressClass", "Ingress", "APIService",
}

// step orders the waves of all phases. It is positive.
func (t *task) step() int { return int(t.Phase+1)<<32 + t.Wave }

func (t *task) rank() int {
	if i := slices.Index(kindOrder, t.Key.Kind); i >= 0 {
		return i
	}
	return len(kindOrder)
}

// sortTasks mirrors Argo CD's syncTasks.Sort. A Namespace or CRD moves before the first object that needs it.
func sortTasks(tasks []task) {
	slices.SortStableFunc(tasks, func(a, b task) int {
		return cmp.Or(cmp.Compare(a.step(), b.step()), a.rank()-b.rank(), cmp.Compare(a.Key.Name, b.Key.Name))
	})
	for i, t := range tasks {
		if t.Key.GroupKind != namespaceKind && len(t.Defines) == 0 {
			continue
		}
		if first := slices.IndexFunc(tasks[:i], t.isNeededBy); first >= 0 {
			t.Phase = tasks[first].Phase
			t.Wave = tasks[first].Wave
			copy(tasks[first+1:], tasks[first:i])
			tasks[first] = t
		}
	}
}

// isNeededBy is for a Namespace or a CRD.
func (t *task) isNeededBy(other task) bool {
	if len(t.Defines) > 0 {
		return t.Defines[0].GroupKind() == other.Key.GroupKind
	}
	return t.Key.Name == other.Key.Namespace
}

const skipDryRun = "SkipDryRunOnMissingResource=true"

// pendingFor returns the prerequisites that come too late for a task. Argo CD's getSyncTasks fails a whole sync for an
// unknown kind, and its Sync starts a wave only when the earlier ones are healthy.
func (a *application) pendingFor(t *task, object *unstructured.Unstructured, all []cluster.Pending) (pending []cluster.Pending) {
	if t.Phase >= syncFail {
		return nil
	}
	for _, p := range all {
		isLater := slices.ContainsFunc(a.tasks, func(other task) bool { return other.Key == p.Via && other.step() > t.step() })
		switch {
		case p.Kind == deployment.DefinitionKind && (!a.hasOptionFor(object, skipDryRun) || isLater):
			p.Advice = "Give a custom resource a later sync wave than the Application with its CRD, and the sync option " + skipDryRun
		case p.Kind == "ServiceAccount" && awaitsPods(object) && isLater:
			p.Advice = "Argo CD waits for the Pods of each phase and wave. Move a ServiceAccount to the phase and wave of its first Pod"
		default:
			continue
		}
		pending = append(pending, p)
	}
	return pending
}

// awaitsPods reports whether an object is progressing until it has a Pod, by the checks of Argo CD's GetHealthCheckFunc.
func awaitsPods(object *unstructured.Unstructured) bool {
	spec, _ := object.Object["spec"].(map[string]any)
	switch object.GetKind() {
	case "Pod", "Job", "Deployment", "ReplicaSet", "StatefulSet":
		return spec["replicas"] != int64(0) && spec["suspend"] != true && spec["paused"] != true
	case "DaemonSet":
		strategy, _, _ := unstructured.NestedString(spec, "updateStrategy", "type")
		return strategy != "OnDelete"
	}
	return false
}
