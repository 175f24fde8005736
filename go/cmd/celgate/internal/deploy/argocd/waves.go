package argocd

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
)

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
