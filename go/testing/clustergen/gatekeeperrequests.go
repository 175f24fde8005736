package clustergen

import (
	"encoding/json"
	"fmt"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"

	"github.com/celgate/celgate/go/testing/harness"
)

// frequentTargets are what a cluster writes all day.
var frequentTargets = []*target{
	{group: "coordination.k8s.io", version: "v1", kind: "Lease", resource: "leases", operations: update, build: lease},
	{group: "events.k8s.io", version: "v1", kind: "Event", resource: "events", operations: create, build: event},
}

func lease(g *Generator, r *harness.Request) runtime.Object {
	return &coordinationv1.Lease{ObjectMeta: g.meta(r), Spec: coordinationv1.LeaseSpec{HolderIdentity: pointer(pick(g, "a", "b"))}}
}

func event(g *Generator, r *harness.Request) runtime.Object {
	return &eventsv1.Event{ObjectMeta: g.meta(r), Reason: pick(g, "Pulled", "Started")}
}

// request returns a request that does not depend on earlier ones. Half are about Pods, which the templates check.
func (g *gatekeeperGenerator) request() *harness.Request {
	r := &harness.Request{Namespace: pick(g.Generator, busyNamespaces...), Name: pick(g.Generator, gatekeeperNames...), Ended: g.oneIn(15)}
	if g.oneIn(8) {
		r.Name = fmt.Sprintf("%s-%x", r.Name, g.random.Uint32())
	}
	if g.oneIn(60) {
		r.Namespace = "missing"
	}
	about := *pick(g.Generator, targets[0], targets[0], targets[0],
		pick(g.Generator, frequentTargets...), pick(g.Generator, targets...), pick(g.Generator, targets...))
	if about.kind == "Pod" && !g.oneIn(10) {
		about.build = g.pod
	}
	// Most templates allow all updates.
	if about.kind == "Pod" && about.subresource == "" && g.oneIn(2) {
		about.operations = create
	}
	about.about(g.Generator, r)
	g.objectsOf(r, &about)
	g.options(r)
	if r.Operation == admission.Create && g.oneIn(6) {
		// Validating policies see the generated name beside its prefix.
		editMetadata(func(o metav1.Object) { o.SetGenerateName(pick(g.Generator, "web-", "db-")) }, r.Object)
	}
	return r
}

// podEdits and containerEdits are merged into Pods and containers. They set the fields that the library's templates read.
var podEdits = []string{
	`{"spec": {"hostPID": true}}`, `{"spec": {"hostIPC": true}}`, `{"spec": {"hostNetwork": true}}`, `{"spec": {"securityContext": null}}`,
	`{"spec": {"securityContext": {"fsGroup": 0}}}`, `{"spec": {"securityContext": {"fsGroup": 2000}}}`, `{"spec": {"securityContext": {"fsGroup": null}}}`,
	`{"spec": {"securityContext": {"sysctls": [{"name": "kernel.msgmax", "value": "1"}, {"name": "net.core.somaxconn", "value": "1"}]}}}`,
	`{"spec": {"securityContext": {"sysctls": [{"name": "net.ipv4.tcp_syncookies", "value": "1"}]}}}`,
	`{"spec": {"securityContext": {"seccompProfile": null, "appArmorProfile": null}}}`,
	`{"spec": {"securityContext": {"seccompProfile": {"type": "Unconfined"}, "appArmorProfile": {"type": "Localhost", "localhostProfile": "own"}}}}`,
	`{"spec": {"securityContext": {"seccompProfile": {"type": "Localhost", "localhostProfile": "own"}, "appArmorProfile": {"type": "Unconfined"}}}}`,
	`{"spec": {"securityContext": {"windowsOptions": {"hostProcess": true}}}}`,
	`{"spec": {"volumes": [{"name": "host", "hostPath": {"path": "/var/log"}}]}}`,
	`{"spec": {"volumes": [{"name": "host", "hostPath": {"path": "/foo/bar"}}, {"name": "root", "hostPath": {"path": "/"}}]}}`,
	`{"spec": {"initContainers": [{"name": "init", "image": "tools/init"}]}}`, `{"spec": {"ephemeralContainers": [{"name": "debug", "image": "tools/debug"}]}}`,
	`{"metadata": {"annotations": {"seccomp.security.alpha.kubernetes.io/pod": "localhost/own"}}}`,
	`{"metadata": {"annotations": {"container.seccomp.security.alpha.kubernetes.io/server": "unconfined"}}}`,
	`{"metadata": {"annotations": {"container.apparmor.security.beta.kubernetes.io/server": "unconfined"}}}`,
	`{"metadata": {"labels": {"owner": "someone"}}}`,
}

var containerEdits = []string{
	`{"image": "nginx"}`, `{"image": "tools/server"}`, `{"image": ""}`, `{"securityContext": null}`,
	`{"securityContext": {"privileged": true, "allowPrivilegeEscalation": true}}`, `{"securityContext": {"privileged": null, "allowPrivilegeEscalation": null}}`,
	`{"securityContext": {"readOnlyRootFilesystem": false}}`, `{"securityContext": {"procMount": "Unmasked"}}`, `{"securityContext": {"capabilities": null}}`,
	`{"securityContext": {"capabilities": {"add": ["NET_ADMIN", "CHOWN"]}}}`, `{"securityContext": {"capabilities": {"drop": ["NET_RAW"]}}}`,
	`{"securityContext": {"seccompProfile": {"type": "Localhost", "localhostProfile": "own"}, "appArmorProfile": {"type": "Unconfined"}}}`,
	`{"securityContext": {"seccompProfile": {"type": "Unconfined"}, "appArmorProfile": {"type": "Localhost"}}}`,
	`{"securityContext": {"windowsOptions": {"hostProcess": true}}}`,
	`{"ports": [{"containerPort": 80, "hostPort": 80}]}`, `{"ports": [{"containerPort": 80}, {"containerPort": 22, "hostPort": 9022}]}`,
	`{"livenessProbe": {"httpGet": {"host": "node", "port": 80}}}`, `{"startupProbe": {"tcpSocket": {"host": "node", "port": 80}}}`,
	`{"lifecycle": {"preStop": {"httpGet": {"host": "node", "port": 80}}, "postStart": {"tcpSocket": {"port": 80}}}}`,
	`{"volumeMounts": [{"name": "host", "mountPath": "/a"}]}`, `{"volumeMounts": [{"name": "host", "mountPath": "/a", "readOnly": true}]}`,
}

// pod returns one of the corpus' Pods, which satisfy the sample constraints, with some edits.
func (g *gatekeeperGenerator) pod(_ *Generator, r *harness.Request) runtime.Object {
	pod := pick(g.Generator, g.library.pods...).DeepCopy()
	pod.ObjectMeta = g.meta(r)
	if g.oneIn(4) {
		pod.Spec.Containers = append(pod.Spec.Containers, corev1.Container{Name: "sidecar", Image: "nginx"})
	}
	merge(pod, some(g.Generator, 12, podEdits))
	for i := range pod.Spec.Containers {
		merge(&pod.Spec.Containers[i], some(g.Generator, 12, containerEdits))
	}
	for i := range pod.Spec.InitContainers {
		merge(&pod.Spec.InitContainers[i], some(g.Generator, 4, containerEdits))
	}
	for i := range pod.Spec.EphemeralContainers {
		merge(&pod.Spec.EphemeralContainers[i], some(g.Generator, 4, containerEdits))
	}
	return pod
}

func merge(into any, edits []string) {
	for _, edit := range edits {
		if err := json.Unmarshal([]byte(edit), into); err != nil {
			panic(err)
		}
	}
}
