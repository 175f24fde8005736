package workload

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/kubernetes/pkg/controller"
	"k8s.io/kubernetes/pkg/controller/history"
)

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
