package main

import (
	"fmt"
	"hash/crc32"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	defaults "k8s.io/kubernetes/pkg/apis/core/v1"
)

const realPodsFile = "real-pods.yaml"

// podList selects workloads. sources.yaml describes the fields.
type podList struct {
	Files      []string `json:"files"`
	Gatekeeper []string `json:"gatekeeper"`
}

// collection has the objects of a file, to which several sources add.
type collection struct {
	origin  string
	objects []*object
}

func (c *collection) add(origin string, objects []*object) {
	c.origin += origin
	c.objects = append(c.objects, objects...)
}

// addPods adds a Pod for each workload, and returns their number.
func (c checkout) addPods(corpus *corpus) (int, error) {
	objects, err := c.read(c.Pods.Files...)
	if err != nil {
		return 0, err
	}
	var sent, stored []*object
	for _, workload := range objects {
		if kind := workload.GetKind(); kind != "Deployment" && kind != "DaemonSet" {
			continue
		}
		pod, err := podOf(workload)
		if err != nil {
			return 0, fmt.Errorf("%s %q: %w", workload.GetKind(), workload.GetName(), err)
		}
		admitted, err := admit(pod)
		if err != nil {
			return 0, fmt.Errorf("%s %q: %w", workload.GetKind(), workload.GetName(), err)
		}
		if err := change(pod, c.Pods.Gatekeeper...); err != nil {
			return 0, err
		}
		sent = append(sent, pod)
		stored = append(stored, admitted)
	}
	if len(stored) == 0 {
		return 0, fmt.Errorf("%q have no Deployment or DaemonSet", c.Pods.Files)
	}
	if len(c.Pods.Gatekeeper) > 0 {
		corpus.gatekeeperPods.add(c.origin(), sent)
	}
	corpus.realPods.add(c.origin(), stored)
	return len(stored), corpus.add(realPodsFile, corpus.realPods.origin, corpus.realPods.objects)
}

// podOf returns the Pod of a workload's template, with the default namespace and service account.
func podOf(workload *object) (*object, error) {
	fields, _, err := unstructured.NestedMap(workload.Object, "spec", "template")
	if err != nil {
		return nil, err
	}
	pod := &object{Object: fields}
	pod.SetAPIVersion("v1")
	pod.SetKind("Pod")
	pod.SetName(workload.GetName())
	pod.SetNamespace("default")
	return pod, change(pod, "spec.serviceAccountName=null")
}

// admit returns a Pod as validating policies see it: with the API's defaults, and with the changes of the admission plugins
// ServiceAccount, Priority and DefaultTolerationSeconds.
func admit(sent *object) (*object, error) {
	var pod corev1.Pod
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(sent.Object, &pod); err != nil {
		return nil, err
	}
	spec := &pod.Spec
	spec.ServiceAccountName = "default"
	spec.DeprecatedServiceAccount = "default"
	if automount := spec.AutomountServiceAccountToken; automount == nil || *automount {
		mountToken(&pod)
	}
	// A class may not exist in the server that gets the Pod.
	spec.PriorityClassName = ""
	spec.Priority = new(int32(0))
	spec.PreemptionPolicy = new(corev1.PreemptLowerPriority)
	if !slices.ContainsFunc(spec.Tolerations, func(t corev1.Toleration) bool { return t.Key == "" && t.Effect == "" }) {
		for _, taint := range []string{corev1.TaintNodeNotReady, corev1.TaintNodeUnreachable} {
			spec.Tolerations = append(spec.Tolerations, corev1.Toleration{
				Key: taint, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoExecute, TolerationSeconds: new(int64(300)),
			})
		}
	}
	defaults.SetObjectDefaults_Pod(&pod)
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&pod)
	delete(fields, "status")
	return &object{Object: fields}, err
}

func mountToken(pod *corev1.Pod) {
	// A server chooses a random suffix.
	name := fmt.Sprintf("kube-api-access-%05x", crc32.ChecksumIEEE([]byte(pod.Name))>>12)
	sources := []corev1.VolumeProjection{
		{ServiceAccountToken: &corev1.ServiceAccountTokenProjection{Path: "token", ExpirationSeconds: new(int64(3607))}},
		{ConfigMap: &corev1.ConfigMapProjection{
			LocalObjectReference: corev1.LocalObjectReference{Name: "kube-root-ca.crt"},
			Items:                []corev1.KeyToPath{{Key: "ca.crt", Path: "ca.crt"}},
		}},
		{DownwardAPI: &corev1.DownwardAPIProjection{
			Items: []corev1.DownwardAPIVolumeFile{{Path: "namespace", FieldRef: &corev1.ObjectFieldSelector{FieldPath: "metadata.namespace"}}},
		}},
	}
	volume := corev1.Volume{Name: name, VolumeSource: corev1.VolumeSource{Projected: &corev1.ProjectedVolumeSource{Sources: sources}}}
	pod.Spec.Volumes = append(pod.Spec.Volumes, volume)
	mount := corev1.VolumeMount{Name: name, ReadOnly: true, MountPath: "/var/run/secrets/kubernetes.io/serviceaccount"}
	for _, containers := range [][]corev1.Container{pod.Spec.InitContainers, pod.Spec.Containers} {
		for i := range containers {
			containers[i].VolumeMounts = append(containers[i].VolumeMounts, mount)
		}
	}
}
