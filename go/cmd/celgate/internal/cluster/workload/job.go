package workload

import (
	"fmt"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apiserver/pkg/storage/names"
	"k8s.io/kubernetes/pkg/controller"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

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
