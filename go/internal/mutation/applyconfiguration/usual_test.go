package applyconfiguration

import (
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"
)

func metadata(name string) metav1.ObjectMeta {
	created, managed := metav1.NewTime(time.Unix(1.7e9, 0)), metav1.NewTime(time.Unix(1.7e9, 0))
	return metav1.ObjectMeta{Name: name, Namespace: "team-a", UID: "0d1d4e0c-5d0f-4c6b-9a53-0d7d7a6f0d31", CreationTimestamp: created,
		Labels:      map[string]string{"app": "web", "app.kubernetes.io/name": "web", "tier": "front"},
		Annotations: map[string]string{"prometheus.io/scrape": "true", "prometheus.io/port": "8080"},
		OwnerReferences: []metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "ReplicaSet", Name: "web-6d4cf56db6",
			UID: "a2bf6a0f-1d0e-4e7c-8f2c-0e9f4bcb2a11", Controller: ptr.To(true), BlockOwnerDeletion: ptr.To(true)}},
		ManagedFields: []metav1.ManagedFieldsEntry{{Manager: "kube-controller-manager", Operation: "Update", APIVersion: "v1", Time: &managed,
			FieldsType: "FieldsV1", FieldsV1: metav1.NewFieldsV1(podFields)}},
	}
}

// podFields is what the ReplicaSet controller manages of a pod with two containers.
const podFields = `{"f:metadata":{"f:annotations":{".":{},"f:prometheus.io/port":{},"f:prometheus.io/scrape":{}},"f:generateName":{},` +
	`"f:labels":{".":{},"f:app":{},"f:app.kubernetes.io/name":{},"f:pod-template-hash":{},"f:tier":{}},"f:ownerReferences":{".":{},` +
	`"k:{\"uid\":\"a2bf6a0f-1d0e-4e7c-8f2c-0e9f4bcb2a11\"}":{}}},"f:spec":{"f:containers":{"k:{\"name\":\"proxy\"}":{".":{},"f:env":{".":{},` +
	`"k:{\"name\":\"MODE\"}":{".":{},"f:name":{},"f:value":{}}},"f:image":{},"f:imagePullPolicy":{},"f:name":{},"f:ports":{".":{},` +
	`"k:{\"containerPort\":8080,\"protocol\":\"TCP\"}":{".":{},"f:containerPort":{},"f:protocol":{}}},"f:resources":{},` +
	`"f:terminationMessagePath":{},"f:terminationMessagePolicy":{}},"k:{\"name\":\"web\"}":{".":{},"f:image":{},"f:imagePullPolicy":{},` +
	`"f:livenessProbe":{".":{},"f:failureThreshold":{},"f:httpGet":{".":{},"f:path":{},"f:port":{},"f:scheme":{}},"f:periodSeconds":{},` +
	`"f:successThreshold":{},"f:timeoutSeconds":{}},"f:name":{},"f:resources":{".":{},"f:limits":{".":{},"f:cpu":{},"f:memory":{}}}}},` +
	`"f:dnsPolicy":{},"f:enableServiceLinks":{},"f:restartPolicy":{},"f:schedulerName":{},"f:securityContext":{},` +
	`"f:terminationGracePeriodSeconds":{}}}`

func container(name string) corev1.Container {
	probe := &corev1.Probe{PeriodSeconds: 10, TimeoutSeconds: 1, SuccessThreshold: 1, FailureThreshold: 3,
		ProbeHandler: corev1.ProbeHandler{HTTPGet: &corev1.HTTPGetAction{Path: "/healthz", Port: intstr.FromString("http"), Scheme: "HTTP"}}}
	return corev1.Container{Name: name, Image: "registry.example.com/" + name + ":1.24.3", Args: []string{"--listen=:8080"},
		Ports: []corev1.ContainerPort{{Name: "http", ContainerPort: 8080, Protocol: "TCP"}, {Name: "metrics", ContainerPort: 9090, Protocol: "TCP"}},
		Env: []corev1.EnvVar{{Name: "MODE", Value: "production"},
			{Name: "POD_IP", ValueFrom: &corev1.EnvVarSource{FieldRef: &corev1.ObjectFieldSelector{APIVersion: "v1", FieldPath: "status.podIP"}}}},
		Resources: corev1.ResourceRequirements{
			Limits:   corev1.ResourceList{"cpu": resource.MustParse("500m"), "memory": resource.MustParse("256Mi")},
			Requests: corev1.ResourceList{"cpu": resource.MustParse("250m"), "memory": resource.MustParse("64Mi")}},
		VolumeMounts:  []corev1.VolumeMount{{Name: "config", MountPath: "/etc/web", ReadOnly: true}},
		LivenessProbe: probe, ReadinessProbe: probe.DeepCopy(), ImagePullPolicy: "IfNotPresent",
		TerminationMessagePath: "/dev/termination-log", TerminationMessagePolicy: "File",
		SecurityContext: &corev1.SecurityContext{RunAsNonRoot: ptr.To(true), Capabilities: &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}}},
	}
}

func podSpec() corev1.PodSpec {
	return corev1.PodSpec{
		Containers: []corev1.Container{container("web"), container("proxy")},
		Volumes: []corev1.Volume{{Name: "config", VolumeSource: corev1.VolumeSource{ConfigMap: &corev1.ConfigMapVolumeSource{
			LocalObjectReference: corev1.LocalObjectReference{Name: "web"}, DefaultMode: ptr.To[int32](420)}}}},
		RestartPolicy: "Always", DNSPolicy: "ClusterFirst", ServiceAccountName: "web", SchedulerName: "default-scheduler",
		TerminationGracePeriodSeconds: ptr.To[int64](30), EnableServiceLinks: ptr.To(true), SecurityContext: &corev1.PodSecurityContext{},
		NodeSelector: map[string]string{"kubernetes.io/os": "linux"},
		Tolerations: []corev1.Toleration{{
			Key: "node.kubernetes.io/not-ready", Operator: "Exists", Effect: "NoExecute", TolerationSeconds: ptr.To[int64](300),
		}},
	}
}

func pod() *corev1.Pod {
	return &corev1.Pod{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"}, ObjectMeta: metadata("web-6d4cf56db6-x7x2p"), Spec: podSpec(),
		Status: corev1.PodStatus{Phase: "Pending"}}
}

func deployment() *appsv1.Deployment {
	return &appsv1.Deployment{TypeMeta: metav1.TypeMeta{APIVersion: "apps/v1", Kind: "Deployment"}, ObjectMeta: metadata("web"),
		Spec: appsv1.DeploymentSpec{Replicas: ptr.To[int32](3), Selector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": "web"}},
			Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{"app": "web"}}, Spec: podSpec()},
			Strategy: appsv1.DeploymentStrategy{Type: "RollingUpdate", RollingUpdate: &appsv1.RollingUpdateDeployment{
				MaxSurge: ptr.To(intstr.FromString("25%")), MaxUnavailable: ptr.To(intstr.FromInt32(1))}}}}
}

func service() *corev1.Service {
	return &corev1.Service{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Service"}, ObjectMeta: metadata("web"),
		Spec: corev1.ServiceSpec{Selector: map[string]string{"app": "web"}, Type: "ClusterIP", SessionAffinity: "None",
			Ports: []corev1.ServicePort{{Name: "http", Port: 80, Protocol: "TCP", TargetPort: intstr.FromString("http")},
				{Name: "https", Port: 443, Protocol: "TCP", TargetPort: intstr.FromInt32(8443)}}}}
}

// usual has what policies are written for: kinds and the configurations that they get.
var usual = []struct {
	object         func() runtime.Object
	configurations []string
}{
	{func() runtime.Object { return pod() }, append([]string{
		`{"spec":{"automountServiceAccountToken":false}}`,
		`{"spec":{"priorityClassName":"high","terminationGracePeriodSeconds":60}}`,
		`{"spec":{"securityContext":{"runAsNonRoot":true,"fsGroup":2000}}}`,
		`{"spec":{"containers":[{"name":"web","env":[{"name":"REGION","value":"eu"}]},{"name":"proxy","env":[{"name":"REGION","value":"eu"}]}]}}`,
		`{"spec":{"containers":[{"name":"web","env":[{"name":"MODE","value":"test"}],"imagePullPolicy":"Always"}]}}`,
		`{"spec":{"containers":[{"name":"web","image":"mirror.example.com/web:1.24.3"}]}}`,
		`{"spec":{"containers":[{"name":"web","resources":{"limits":{"cpu":"1","memory":"1Gi"},"requests":{"ephemeral-storage":"1e3"}}}]}}`,
		`{"spec":{"containers":[{"name":"web","securityContext":{"allowPrivilegeEscalation":false,"seccompProfile":{"type":"RuntimeDefault"}}}]}}`,
		`{"spec":{"containers":[{"name":"sidecar","image":"mesh:1","ports":[{"containerPort":15001}],"volumeMounts":[{"name":"mesh","mountPath":"/mesh"}]}],` +
			`"volumes":[{"name":"mesh","emptyDir":{}}]}}`,
		`{"spec":{"initContainers":[{"name":"mesh-proxy","image":"mesh:1"}]}}`,
		`{"spec":{"containers":[{"name":"web","volumeMounts":[{"name":"ca","mountPath":"/etc/ssl/certs","readOnly":true}]}],` +
			`"volumes":[{"name":"ca","configMap":{"name":"ca"}}]}}`,
	}, metadataConfigurations...)},
	{func() runtime.Object { return deployment() }, append([]string{
		`{"spec":{"replicas":2}}`, `{"spec":{"replicas":3}}`,
		`{"spec":{"strategy":{"rollingUpdate":{"maxSurge":1,"maxUnavailable":"10%"}}}}`,
		`{"spec":{"template":{"metadata":{"labels":{"team":"a"}},"spec":{"containers":[{"name":"web","env":[{"name":"REGION","value":"eu"}]}]}}}}`,
	}, metadataConfigurations...)},
	{func() runtime.Object { return service() }, append([]string{
		`{"spec":{"type":"LoadBalancer","externalTrafficPolicy":"Local"}}`,
		`{"spec":{"ports":[{"port":80,"targetPort":8080},{"port":9090,"name":"metrics"}]}}`,
	}, metadataConfigurations...)},
	{func() runtime.Object {
		return &corev1.ConfigMap{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "ConfigMap"}, ObjectMeta: metadata("settings"),
			Data: map[string]string{"a": "b"}, BinaryData: map[string][]byte{"blob": {1, 2, 3}}}
	}, append([]string{`{"data":{"c":"d"}}`, `{"immutable":true}`}, metadataConfigurations...)},
	{func() runtime.Object {
		return &corev1.Secret{
			TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Secret"}, ObjectMeta: metadata("key"),
			Data: map[string][]byte{"a": {1}, "b": {}},
		}
	}, append([]string{`{"data":{"a":"AQ==","c":"AQID"}}`, `{"stringData":{"c":"d"}}`}, metadataConfigurations...)},
	{func() runtime.Object {
		return &corev1.Namespace{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Namespace"}, ObjectMeta: metadata("team-a"),
			Spec: corev1.NamespaceSpec{Finalizers: []corev1.FinalizerName{"kubernetes"}}}
	}, metadataConfigurations},
	{func() runtime.Object {
		return &batchv1.Job{TypeMeta: metav1.TypeMeta{APIVersion: "batch/v1", Kind: "Job"}, ObjectMeta: metadata("once"),
			Spec: batchv1.JobSpec{Parallelism: ptr.To[int32](1), Template: corev1.PodTemplateSpec{Spec: podSpec()}}}
	}, append([]string{`{"spec":{"ttlSecondsAfterFinished":600,"backoffLimit":2}}`}, metadataConfigurations...)},
	{func() runtime.Object {
		return &networkingv1.Ingress{TypeMeta: metav1.TypeMeta{APIVersion: "networking.k8s.io/v1", Kind: "Ingress"}, ObjectMeta: metadata("web"),
			Spec: networkingv1.IngressSpec{Rules: []networkingv1.IngressRule{{Host: "example.com"}}}}
	}, append([]string{`{"spec":{"ingressClassName":"nginx"}}`}, metadataConfigurations...)},
	{func() runtime.Object {
		return &rbacv1.Role{TypeMeta: metav1.TypeMeta{APIVersion: "rbac.authorization.k8s.io/v1", Kind: "Role"}, ObjectMeta: metadata("reader"),
			Rules: []rbacv1.PolicyRule{{Verbs: []string{"get"}, APIGroups: []string{""}, Resources: []string{"pods"}}}}
	}, metadataConfigurations},
}

var metadataConfigurations = []string{
	`{}`,
	`{"metadata":{"labels":{"team":"a"}}}`,
	`{"metadata":{"labels":{"app":"web"}}}`,
	`{"metadata":{"labels":{"app":"other","cost-center":"17"},"annotations":{"owner":"team-a@example.com"}}}`,
	`{"metadata":{"finalizers":["example.com/cleanup"]}}`,
}

// TestUsualConfigurationsFit fails if one of them is left to upstream.
func TestUsualConfigurationsFit(t *testing.T) {
	count := 0
	for _, kind := range usual {
		for _, text := range kind.configurations {
			object := kind.object()
			if got := compare(t, object, parse(t, text)); !got.supported {
				t.Errorf("%T does not fit: %s (upstream refuses: %t)", object, text, got.refused)
			}
			count++
		}
	}
	t.Logf("%d usual configurations", count)
}
