package harness

import (
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// Defaulter sets the defaults of objects. Programs that contain Kubernetes' own defaults may replace it before they use this
// package.
var Defaulter runtime.ObjectDefaulter = defaulter{}

// defaulter sets some of the defaults that an API server sets.
type defaulter struct{}

// Default implements runtime.ObjectDefaulter.
func (defaulter) Default(object runtime.Object) {
	switch object := object.(type) {
	case *corev1.Pod:
		defaultPodSpec(&object.Spec)
	case *appsv1.Deployment:
		setDefault(&object.Spec.Replicas, pointer(int32(1)))
		setDefault(&object.Spec.Strategy.Type, appsv1.RollingUpdateDeploymentStrategyType)
		defaultPodSpec(&object.Spec.Template.Spec)
	case *corev1.ConfigMap:
		if object.Data == nil {
			object.Data = map[string]string{}
		}
	case *batchv1.Job:
		if labels := object.Spec.Template.Labels; labels != nil && len(object.Labels) == 0 {
			object.Labels = labels
		}
	case *corev1.Service:
		setDefault(&object.Spec.Type, corev1.ServiceTypeClusterIP)
		for i := range object.Spec.Ports {
			port := &object.Spec.Ports[i]
			setDefault(&port.Protocol, corev1.ProtocolTCP)
			setDefault(&port.TargetPort, intstr.FromInt32(port.Port))
		}
	}
}

func defaultPodSpec(spec *corev1.PodSpec) {
	setDefault(&spec.RestartPolicy, corev1.RestartPolicyAlways)
	setDefault(&spec.DNSPolicy, corev1.DNSClusterFirst)
	setDefault(&spec.TerminationGracePeriodSeconds, pointer(int64(corev1.DefaultTerminationGracePeriodSeconds)))
	setDefault(&spec.SecurityContext, &corev1.PodSecurityContext{})
	for i := range spec.Containers {
		container := &spec.Containers[i]
		setDefault(&container.ImagePullPolicy, corev1.PullIfNotPresent)
		setDefault(&container.TerminationMessagePath, corev1.TerminationMessagePathDefault)
		for j := range container.Ports {
			setDefault(&container.Ports[j].Protocol, corev1.ProtocolTCP)
		}
	}
}

func setDefault[T comparable](field *T, value T) {
	var unset T
	if *field == unset {
		*field = value
	}
}
