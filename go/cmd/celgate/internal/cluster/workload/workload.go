// Package workload tells what Kubernetes' controllers create for a workload, up to its first Pod. It mirrors the unexported
// parts of k8s.io/kubernetes/pkg/controller, and TestSamePodsAsControllers compares the two.
package workload

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/kubernetes/pkg/controller"
	daemonutil "k8s.io/kubernetes/pkg/controller/daemon/util"
	deploymentutil "k8s.io/kubernetes/pkg/controller/deployment/util"
	labelsutil "k8s.io/kubernetes/pkg/util/labels"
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
	if err != nil {
		return nil, nil, err
	}
	if stored[0] != '{' {
		return object, kind, nil
	}
	message := object.(interface {
		Marshal() ([]byte, error)
		Unmarshal([]byte) error
		Reset()
	})
	data, err := message.Marshal()
	if err != nil {
		return nil, nil, err
	}
	message.Reset()
	return object, kind, message.Unmarshal(data)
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
