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
)

const (
	hookAnnotation     = "argocd.argoproj.io/hook"
	helmHookAnnotation = "helm.sh/hook"
	optionsAnnotation  = "argocd.argoproj.io/sync-options"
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
	// IsSkipped is true for the hook Skip. DeletedWhen has the policies for deleting a hook.
	IsSkipped   bool
	DeletedWhen []string
	// isDestination is true for the Namespace of CreateNamespace=true.
	isDestination bool
}

func newTask(document *manifests.Document) task {
	annotations := document.Object.GetAnnotations()
	t := task{Object: gitops.NewObject(document), Phase: duringSync, Wave: waveOf(annotations)}
	t.IsReplaced = hasOwnOption(document.Object, "Replace=true")
	_, isOwnHook := annotations[hookAnnotation]
	event, isHelmHook := annotations[helmHookAnnotation]
	t.IsHook = isOwnHook || isHelmHook && event != "crd-install"
	if t.IsHook {
		t.Phase = firstPhase(splitList(annotations[hookAnnotation]), splitList(event))
		t.IsSkipped = slices.Contains(splitList(annotations[hookAnnotation]), "Skip")
		t.DeletedWhen = deletePolicies(annotations)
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

// The policies for deleting a hook.
const (
	beforeCreation = "BeforeHookCreation"
	afterSuccess   = "HookSucceeded"
)

// deletePolicies mirrors Argo CD's hook.DeletePolicies.
func deletePolicies(annotations map[string]string) (policies []string) {
	own := splitList(annotations[hookAnnotation+"-delete-policy"])
	ofHelm := splitList(annotations[helmHookAnnotation+"-delete-policy"])
	for _, names := range [][2]string{
		{beforeCreation, "before-hook-creation"}, {afterSuccess, "hook-succeeded"}, {"HookFailed", "hook-failed"},
	} {
		if slices.Contains(own, names[0]) || slices.Contains(ofHelm, names[1]) {
			policies = append(policies, names[0])
		}
	}
	if policies == nil {
		return []string{beforeCreation}
	}
	return policies
}

// firstPhase mirrors Argo CD's hook.Types and isHookOfType. Helm's events count for a sync only if Argo CD's own do not decide.
func firstPhase(own, helm []string) phase {
	isDecided := slices.Contains(own, "Skip")
	for p := range preDelete {
		isDecided = isDecided || slices.Contains(own, phases[p].name)
	}
	for p := range never {
		hasEvent := slices.ContainsFunc(helm, func(event string) bool { return slices.Contains(phases[p].helm, event) })
		if slices.Contains(own, phases[p].name) || hasEvent && (!isDecided || p >= preDelete) {
			return p
		}
	}
	return never
}

func splitList(annotation string) (items []string) {
	for item := range strings.SplitSeq(annotation, ",") {
		items = append(items, strings.TrimSpace(item))
	}
	return items
}

// kindOrder has the kinds that come before all others in a wave.
var kindOrder = []string{
	"Namespace", "NetworkPolicy", "ResourceQuota", "LimitRange", "PodDisruptionBudget", "ServiceAccount", "Secret", "ConfigMap",
	"StorageClass", "PersistentVolume", "PersistentVolumeClaim", "CustomResourceDefinition", "ClusterRole", "ClusterRoleBinding", "Role",
	"RoleBinding", "Service", "DaemonSet", "Pod", "ReplicationController", "ReplicaSet", "Deployment", "HorizontalPodAutoscaler",
	"StatefulSet", "Job", "CronJob", "IngressClass", "Ingress", "APIService",
}

func (t *task) rank() int {
	if i := slices.Index(kindOrder, t.Key.Kind); i >= 0 {
		return i
	}
	return len(kindOrder)
}

// sortTasks mirrors Argo CD's syncTasks.Sort. A Namespace or CRD moves before the first object that needs it.
func sortTasks(tasks []task) {
	slices.SortStableFunc(tasks, func(a, b task) int {
		return cmp.Or(cmp.Compare(a.Phase, b.Phase), cmp.Compare(a.Wave, b.Wave), a.rank()-b.rank(), cmp.Compare(a.Key.Name, b.Key.Name))
	})
	for i, t := range tasks {
		if t.Key.GroupKind != namespaceKind && len(t.Defines) == 0 {
			continue
		}
		if first := slices.IndexFunc(tasks[:i], t.isNeededBy); first >= 0 {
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
	needsKind := !a.hasOption(skipDryRun) && !hasOwnOption(object, skipDryRun)
	for _, p := range all {
		switch {
		case p.Kind == deployment.DefinitionKind && (needsKind || a.isAfter(p, t)):
			p.Advice = "Give a custom resource a later sync wave than the Application with its CRD, and the sync option " + skipDryRun
		case p.Kind == "ServiceAccount" && awaitsPods(object) && a.isAfter(p, t):
			p.Advice = "Argo CD waits for the Pods of each phase and wave. Move a ServiceAccount to the phase and wave of its first Pod"
		default:
			continue
		}
		pending = append(pending, p)
	}
	return pending
}

func (a *application) isAfter(p cluster.Pending, t *task) bool {
	return slices.ContainsFunc(a.tasks, func(other task) bool {
		return other.Key == p.Via && (other.Phase > t.Phase || other.Phase == t.Phase && other.Wave > t.Wave)
	})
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
