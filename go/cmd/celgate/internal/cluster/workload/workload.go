// Package workload tells what Kubernetes' controllers create for a workload, up to its first Pod. It mirrors the unexported
// parts of k8s.io/kubernetes/pkg/controller, and TestSamePodsAsControllers compares the two.
package workload

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"
	"k8s.io/apiserver/pkg/storage/names"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/kubernetes/pkg/controller"
	daemonutil "k8s.io/kubernetes/pkg/controller/daemon/util"
	deploymentutil "k8s.io/kubernetes/pkg/controller/deployment/util"
	"k8s.io/kubernetes/pkg/controller/history"
	labelsutil "k8s.io/kubernetes/pkg/util/labels"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// UserAgent is that of the controllers.
const UserAgent = "kube-controller-manager"

// node is the name of the node for a DaemonSet's Pod.
const node = "node"

// accounts are the ServiceAccounts of the controllers, as kube-controller-manager --use-service-account-credentials has them.
var accounts = map[schema.GroupVersionKind]string{
	appsv1.SchemeGroupVersion.WithKind("Deployment"):            "deployment-controller",
	appsv1.SchemeGroupVersion.WithKind("ReplicaSet"):            "replicaset-controller",
	appsv1.SchemeGroupVersion.WithKind("StatefulSet"):           "statefulset-controller",
	appsv1.SchemeGroupVersion.WithKind("DaemonSet"):             "daemon-set-controller",
	batchv1.SchemeGroupVersion.WithKind("Job"):                  "job-controller",
	batchv1.SchemeGroupVersion.WithKind("CronJob"):              "cronjob-controller",
	corev1.SchemeGroupVersion.WithKind("ReplicationController"): "replication-controller",
}

// User returns the name of the controller for a kind, or "" if the kind is no workload.
func User(kind schema.GroupVersionKind) string {
	if accounts[kind] == "" {
		return ""
	}
	return serviceaccount.MakeUsername(metav1.NamespaceSystem, accounts[kind])
}

// Children returns the metadata of a stored workload, and what its controller creates, in order. The last is a Pod or another
// workload. A workload that is suspended or has no replicas is treated as if it ran.
func Children(stored []byte) (metav1.Object, []*unstructured.Unstructured, error) {
	parent, kind, err := decode(stored)
	if err != nil {
		return nil, nil, err
	}
	metadata := parent.(metav1.Object)
	owner := metav1.NewControllerRef(metadata, *kind)
	children := make([]runtime.Object, 1)
	switch parent := parent.(type) {
	case *appsv1.Deployment:
		children[0], err = replicaSetOf(parent, owner)
	case *appsv1.ReplicaSet:
		children[0], err = controller.GetPodFromTemplate(&parent.Spec.Template, parent, owner)
	case *corev1.ReplicationController:
		children[0], err = controller.GetPodFromTemplate(parent.Spec.Template, parent, owner)
	case *appsv1.StatefulSet:
		children, err = statefulChildren(parent, owner)
	case *appsv1.DaemonSet:
		children[0], err = daemonPod(parent, owner)
	case *batchv1.Job:
		children[0], err = jobPod(parent, owner)
	case *batchv1.CronJob:
		children[0] = jobOf(parent, owner)
	default:
		err = fmt.Errorf("%s is not a workload", kind.Kind)
	}
	if err != nil {
		return nil, nil, err
	}
	converted, err := toUnstructured(children, metadata.GetNamespace())
	return metadata, converted, err
}

// decode returns a workload as a controller has it after reading protobuf. The hash of a template tells nil from empty.
func decode(stored []byte) (runtime.Object, *schema.GroupVersionKind, error) {
	object, kind, err := scheme.Codecs.UniversalDeserializer().Decode(stored, nil, nil)
	if err != nil || stored[0] != '{' {
		return object, kind, err
	}
	if stored, err = runtime.Encode(protobuf.NewSerializer(scheme.Scheme, scheme.Scheme), object); err != nil {
		return nil, nil, err
	}
	return decode(stored)
}

func toUnstructured(objects []runtime.Object, namespace string) (all []*unstructured.Unstructured, err error) {
	for _, object := range objects {
		converted := &unstructured.Unstructured{}
		if err := scheme.Scheme.Convert(object, converted, nil); err != nil {
			return nil, err
		}
		converted.SetNamespace(namespace)
		all = append(all, converted)
	}
	return all, nil
}

// replicaSetOf mirrors getNewReplicaSet for a Deployment's first revision.
func replicaSetOf(d *appsv1.Deployment, owner *metav1.OwnerReference) (*appsv1.ReplicaSet, error) {
	template := d.Spec.Template
	hash := controller.ComputeHash(&d.Spec.Template, d.Status.CollisionCount)
	template.Labels = labelsutil.CloneAndAddLabel(template.Labels, appsv1.DefaultDeploymentUniqueLabelKey, hash)
	set := &appsv1.ReplicaSet{
		ObjectMeta: metav1.ObjectMeta{
			Name:   truncate(d.Name, validation.DNS1123SubdomainMaxLength-1-len(hash)) + "-" + hash,
			Labels: template.Labels, OwnerReferences: []metav1.OwnerReference{*owner},
		},
		Spec: appsv1.ReplicaSetSpec{
			Replicas: new(int32), MinReadySeconds: d.Spec.MinReadySeconds, Template: template,
			Selector: labelsutil.CloneSelectorAndAddLabel(d.Spec.Selector, appsv1.DefaultDeploymentUniqueLabelKey, hash),
		},
	}
	replicas, err := deploymentutil.NewRSNewReplicas(d, []*appsv1.ReplicaSet{set}, set)
	set.Spec.Replicas = &replicas
	deploymentutil.SetNewReplicaSetAnnotations(context.Background(), d, set, "1", false, 0)
	return set, err
}

func truncate(name string, length int) string { return name[:min(len(name), length)] }

// daemonPod mirrors syncNodes.
func daemonPod(set *appsv1.DaemonSet, owner *metav1.OwnerReference) (*corev1.Pod, error) {
	generation, _ := daemonutil.GetTemplateGeneration(set) // the controller omits an invalid one
	template := daemonutil.CreatePodTemplate(set.Spec.Template, generation, controller.ComputeHash(&set.Spec.Template, set.Status.CollisionCount))
	template.Spec.Affinity = daemonutil.ReplaceDaemonSetPodNodeNameNodeAffinity(template.Spec.Affinity, node)
	return controller.GetPodFromTemplate(&template, set, owner)
}

// statefulChildren mirrors newStatefulSetPod and getPersistentVolumeClaims. The controller orders the claims at random.
func statefulChildren(set *appsv1.StatefulSet, owner *metav1.OwnerReference) (children []runtime.Object, err error) {
	pod, err := controller.GetPodFromTemplate(&set.Spec.Template, set, owner)
	if err != nil {
		return nil, err
	}
	ordinal := "0"
	if set.Spec.Ordinals != nil {
		ordinal = fmt.Sprint(set.Spec.Ordinals.Start)
	}
	pod.Name = set.Name + "-" + ordinal
	pod.Spec.Hostname = pod.Name
	pod.Spec.Subdomain = set.Spec.ServiceName
	pod.Labels[appsv1.StatefulSetPodNameLabel] = pod.Name
	pod.Labels[appsv1.PodIndexLabel] = ordinal
	if pod.Labels[appsv1.StatefulSetRevisionLabel], err = revisionOf(set); err != nil {
		return nil, err
	}
	var volumes []corev1.Volume
	for _, claim := range set.Spec.VolumeClaimTemplates {
		volume := corev1.Volume{Name: claim.Name}
		claim.Name += "-" + pod.Name
		claim.Labels = labels.Merge(claim.Labels, set.Spec.Selector.MatchLabels)
		volume.PersistentVolumeClaim = &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim.Name}
		children = append(children, &claim)
		volumes = append(volumes, volume)
		pod.Spec.Volumes = slices.DeleteFunc(pod.Spec.Volumes, func(own corev1.Volume) bool { return own.Name == volume.Name })
	}
	pod.Spec.Volumes = append(volumes, pod.Spec.Volumes...)
	return append(children, pod), nil
}

// revisionOf mirrors newRevision, and returns the name of the ControllerRevision.
func revisionOf(set *appsv1.StatefulSet) (string, error) {
	data, err := runtime.Encode(scheme.Codecs.LegacyCodec(appsv1.SchemeGroupVersion), set)
	if err != nil {
		return "", err
	}
	var encoded struct {
		Spec struct {
			Template map[string]any `json:"template"`
		} `json:"spec"`
	}
	if err := json.Unmarshal(data, &encoded); err != nil {
		return "", err
	}
	encoded.Spec.Template["$patch"] = "replace"
	patch, err := json.Marshal(encoded)
	revision := &appsv1.ControllerRevision{Data: runtime.RawExtension{Raw: patch}}
	return history.ControllerRevisionName(set.Name, history.HashControllerRevision(revision, cmp.Or(set.Status.CollisionCount, new(int32)))), err
}

// scheduledTime is when a CronJob's Job is taken to run. It is fixed, so that results are.
var scheduledTime = time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC)

// jobOf mirrors getJobFromTemplate2.
func jobOf(cron *batchv1.CronJob, owner *metav1.OwnerReference) *batchv1.Job {
	template := cron.Spec.JobTemplate
	scheduled := scheduledTime
	if cron.Spec.TimeZone != nil {
		if zone, err := time.LoadLocation(*cron.Spec.TimeZone); err == nil { // validation has loaded it
			scheduled = scheduled.In(zone)
		}
	}
	return &batchv1.Job{Spec: template.Spec, ObjectMeta: metav1.ObjectMeta{
		Name: fmt.Sprintf("%s-%d", cron.Name, scheduled.Unix()/60), Labels: template.Labels, OwnerReferences: []metav1.OwnerReference{*owner},
		Annotations: labels.Merge(template.Annotations, labels.Set{batchv1.CronJobScheduledTimestampAnnotation: scheduled.Format(time.RFC3339)}),
	}}
}

// jobPod mirrors manageJob.
func jobPod(job *batchv1.Job, owner *metav1.OwnerReference) (*corev1.Pod, error) {
	pod, err := controller.GetPodFromTemplate(&job.Spec.Template, job, owner)
	if err != nil {
		return nil, err
	}
	pod.Finalizers = lists.AppendNew(pod.Finalizers, batchv1.JobTrackingFinalizer)
	if job.Spec.CompletionMode == nil || *job.Spec.CompletionMode != batchv1.IndexedCompletion {
		return pod, nil
	}
	pod.GenerateName = truncate(job.Name, names.MaxGeneratedNameLength-len("-0-")) + "-0-"
	pod.Spec.Hostname = job.Name + "-0"
	pod.Labels[batchv1.JobCompletionIndexAnnotation] = "0"
	pod.Annotations[batchv1.JobCompletionIndexAnnotation] = "0"
	if job.Spec.BackoffLimitPerIndex != nil {
		pod.Annotations[batchv1.JobIndexFailureCountAnnotation] = "0"
	}
	index := corev1.EnvVar{Name: "JOB_COMPLETION_INDEX", ValueFrom: &corev1.EnvVarSource{
		FieldRef: &corev1.ObjectFieldSelector{FieldPath: "metadata.labels['" + batchv1.JobCompletionIndexAnnotation + "']"},
	}}
	for _, containers := range [][]corev1.Container{pod.Spec.InitContainers, pod.Spec.Containers} {
		for i := range containers {
			if !slices.ContainsFunc(containers[i].Env, func(own corev1.EnvVar) bool { return own.Name == index.Name }) {
				containers[i].Env = append(containers[i].Env, index)
			}
		}
	}
	return pod, nil
}
