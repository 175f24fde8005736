package realistic

import (
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// application describes a kind of Pod. As in most clusters, only some follow each rule.
type application struct {
	name, registry string
	ports          []int32
	// settings is the number of environment variables.
	settings                         int
	sidecars                         []string
	init, storage, hardened, limited bool
}

var applications = []application{
	{name: "storefront", registry: "registry.example.com", ports: []int32{80, 443}, settings: 6, sidecars: []string{"proxy"}, limited: true},
	{name: "payments", registry: "registry.example.com", ports: []int32{8080, 9090}, settings: 24, init: true, hardened: true, limited: true},
	{name: "report", registry: "docker.io", settings: 2},
	{name: "postgres", registry: "docker.io", ports: []int32{5432}, settings: 9, sidecars: []string{"exporter"}, init: true, storage: true},
	{
		name: "search", registry: "ghcr.io", ports: []int32{9200}, settings: 14, sidecars: []string{"proxy", "logs"},
		storage: true, hardened: true, limited: true,
	},
	{name: "operator", registry: "quay.io", ports: []int32{8443}, settings: 3, hardened: true, limited: true},
}

const podCount, namespaceCount = 18, 4

const serviceAccount = "workload"

func team(i int) string { return fmt.Sprintf("team-%d", i) }

func namespaceOf(i int) string { return team(i % namespaceCount) }

// namespaces returns the namespaces team-0 and following, with the service account of the Pods.
func namespaces(count int) (all []*Object) {
	for i := range count {
		namespace := newObject("v1", "Namespace", "", team(i))
		namespace.SetLabels(map[string]string{"tenant": fmt.Sprintf("tenant-%d", i), "environment": []string{"test", "prod"}[i%2]})
		all = append(all, namespace, newObject("v1", "ServiceAccount", team(i), serviceAccount))
	}
	return all
}

// pods returns Pods as a controller sends them. In a server, with defaults and managedFields, they have 2 to 15 KB of JSON.
func pods() (all []*Object) {
	for i := range podCount {
		content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(applications[i%len(applications)].pod(i))
		if err != nil {
			panic(err)
		}
		delete(content, "status")
		all = append(all, &Object{Object: content})
	}
	return all
}

// withPodTemplates returns objects like Deployments, one for each Pod.
func withPodTemplates(apiVersion, kind string) (all []*Object) {
	for i, pod := range pods() {
		metadata := pod.Object["metadata"].(map[string]any)
		object := newObject(apiVersion, kind, pod.GetNamespace(), pod.GetName())
		object.SetLabels(pod.GetLabels())
		object.Object["spec"] = map[string]any{
			"replicas": int64(1 + i%4),
			"selector": map[string]any{"matchLabels": map[string]any{"app.kubernetes.io/name": pod.GetLabels()["app.kubernetes.io/name"]}},
			"template": map[string]any{
				"metadata": map[string]any{"labels": metadata["labels"], "annotations": metadata["annotations"]}, "spec": pod.Object["spec"],
			},
		}
		all = append(all, object)
	}
	return all
}

func (a application) pod(i int) *corev1.Pod {
	owner := fmt.Sprintf("%s-%x", a.name, 0x5d8f6c7b+i*7919)
	pod := &corev1.Pod{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"},
		ObjectMeta: metav1.ObjectMeta{
			Name: fmt.Sprintf("%s-%d", owner, i), Namespace: namespaceOf(i),
			Labels: map[string]string{
				"app.kubernetes.io/name": a.name, "app.kubernetes.io/instance": fmt.Sprintf("%s-%d", a.name, i),
				"app.kubernetes.io/version": fmt.Sprintf("1.%d.0", i), "pod-template-hash": owner[len(a.name)+1:],
			},
			Annotations: map[string]string{"checksum/config": strings.Repeat(fmt.Sprintf("%04x", i*4099), 16), "prometheus.io/scrape": "true"},
			OwnerReferences: []metav1.OwnerReference{{
				APIVersion: "apps/v1", Kind: "ReplicaSet", Name: owner, Controller: new(true),
				UID: types.UID(fmt.Sprintf("0b1c2d3e-4f50-4a6b-8c7d-%012d", i)),
			}},
		},
		Spec: corev1.PodSpec{
			ServiceAccountName: serviceAccount,
			Containers:         []corev1.Container{a.container(a.name, i, a.settings+i/len(applications), a.ports)},
			Volumes: []corev1.Volume{
				{Name: "config", VolumeSource: corev1.VolumeSource{ConfigMap: &corev1.ConfigMapVolumeSource{LocalObjectReference: named(a.name)}}},
				{Name: "tmp", VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}},
			},
		},
	}
	spec := &pod.Spec
	for k, name := range a.sidecars {
		spec.Containers = append(spec.Containers, a.container(name, i, 3, []int32{15000 + int32(k)}))
	}
	if a.init {
		spec.InitContainers = []corev1.Container{a.container("migrate", i, 2, nil)}
	}
	if a.storage {
		claim := &corev1.PersistentVolumeClaimVolumeSource{ClaimName: "data-" + owner}
		spec.Volumes = append(spec.Volumes, corev1.Volume{Name: "data", VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: claim}})
		spec.Containers[0].VolumeMounts = append(spec.Containers[0].VolumeMounts, corev1.VolumeMount{Name: "data", MountPath: "/var/lib/data"})
		spec.Tolerations = []corev1.Toleration{{Key: "storage", Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoSchedule}}
		spec.NodeSelector = map[string]string{"example.com/disk": "ssd"}
	}
	if a.hardened {
		pod.Labels["team"] = fmt.Sprintf("team-%d", i%5)
		spec.AutomountServiceAccountToken = new(false)
		spec.SecurityContext = &corev1.PodSecurityContext{
			RunAsNonRoot: new(true), RunAsUser: new(int64(10000 + i)), RunAsGroup: new(int64(10000)), FSGroup: new(int64(10000)),
			SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
		}
	}
	return pod
}

func named(name string) corev1.LocalObjectReference { return corev1.LocalObjectReference{Name: name} }

func (a application) container(name string, i, settings int, ports []int32) corev1.Container {
	c := corev1.Container{
		Name: name, Image: fmt.Sprintf("%s/shop/%s:1.%d.0", a.registry, name, i), Args: []string{"--config=/etc/app/config.yaml", fmt.Sprintf("--shard=%d", i)},
		VolumeMounts: []corev1.VolumeMount{{Name: "config", MountPath: "/etc/app", ReadOnly: true}, {Name: "tmp", MountPath: "/tmp"}},
		Resources:    corev1.ResourceRequirements{Requests: resources(50+10*i, 64+32*i)},
		Env:          []corev1.EnvVar{{Name: "POD_NAME", ValueFrom: &corev1.EnvVarSource{FieldRef: &corev1.ObjectFieldSelector{FieldPath: "metadata.name"}}}},
	}
	for k := range settings {
		setting := corev1.EnvVar{Name: fmt.Sprintf("%s_SETTING_%d", strings.ToUpper(name), k), Value: fmt.Sprintf("service-%d.team-%d.svc:%d", k, i, 8000+k)}
		if k%8 == 5 {
			setting.Value, setting.ValueFrom = "", &corev1.EnvVarSource{SecretKeyRef: &corev1.SecretKeySelector{LocalObjectReference: named(name), Key: "key"}}
		}
		c.Env = append(c.Env, setting)
	}
	for _, port := range ports {
		c.Ports = append(c.Ports, corev1.ContainerPort{Name: fmt.Sprintf("tcp-%d", port), ContainerPort: port})
		check := corev1.ProbeHandler{HTTPGet: &corev1.HTTPGetAction{Path: "/healthz", Port: intstr.FromInt32(port)}}
		c.ReadinessProbe, c.LivenessProbe = &corev1.Probe{ProbeHandler: check}, &corev1.Probe{ProbeHandler: check, InitialDelaySeconds: 10}
	}
	if a.limited {
		c.Resources.Limits = resources(1000, 1024)
	}
	if a.hardened {
		c.SecurityContext = &corev1.SecurityContext{
			AllowPrivilegeEscalation: new(false), ReadOnlyRootFilesystem: new(true), Capabilities: &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
		}
	}
	return c
}

func resources(milliCPU, mebibytes int) corev1.ResourceList {
	return corev1.ResourceList{"cpu": resource.MustParse(fmt.Sprintf("%dm", milliCPU)), "memory": resource.MustParse(fmt.Sprintf("%dMi", mebibytes))}
}
