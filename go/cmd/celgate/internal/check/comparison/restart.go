package comparison

import (
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// restarts reports whether a controller replaces the Pods of a workload. If their template changes and it does not, whyNot says why.
func restarts(kind schema.GroupKind, workload field, differing []field) (replaces bool, whyNot string) {
	inTemplate := func(f field) bool { return f.isWithin("spec.template") || f.isWithin("spec.jobTemplate.spec.template") }
	if !slices.ContainsFunc(differing, inTemplate) {
		return false, ""
	}
	switch kind.String() {
	case "Deployment.apps", "StatefulSet.apps", "DaemonSet.apps":
		whyNot = whyNoRollout(workload)
		return whyNot == "", whyNot
	case "ReplicaSet.apps", "ReplicationController":
		return false, "only new Pods get the new template"
	case "CronJob.batch":
		return false, "only new Jobs get the new template"
	}
	return false, ""
}

func whyNoRollout(workload field) string {
	spec := at(workload.update, "spec")
	remaining := min(replicasOf(workload.base), replicasOf(workload.update))
	partition, _ := at(spec, "updateStrategy", "rollingUpdate", "partition").(int64)
	switch {
	case remaining == 0:
		return "no Pods restart, as there are no replicas to replace"
	case at(spec, "paused") == true:
		return "no Pods restart while the rollout is paused"
	case at(spec, "updateStrategy", "type") == "OnDelete":
		return "no Pods restart, as the update strategy is OnDelete"
	case partition >= remaining:
		return "no Pods restart, as all are below the partition"
	}
	return ""
}

func replicasOf(workload any) int64 {
	if replicas, ok := at(workload, "spec", "replicas").(int64); ok {
		return replicas
	}
	return 1
}
