package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"

	"github.com/celgate/celgate/go/benchmarks/realistic"
)

// write is one kind of request in the mix.
type write struct {
	weight int
	send   sender
	sent   int
}

// writes returns the mix. The weights are the requests that the policies of `make test-control-plane` audited in a run of
// 463 seconds. That test audits only the creations by ReplicaSets and the deletions by the garbage collector, so both have
// the weight of bindings here. The heartbeats are those of mixNodes nodes in that time, one every ten seconds.
func (c *mixClient) writes() []*write {
	return []*write{
		{weight: 2789, send: c.createPod},
		{weight: 2789, send: c.bindPod},
		{weight: 2789, send: c.deletePod},
		{weight: 1745, send: c.reportPodStatus},
		{weight: 381, send: c.annotatePod},
		{weight: 3205, send: inRotation(c.deployments, c.reportDeploymentStatus)},
		{weight: 128, send: inRotation(c.deployments, c.scale)},
		{weight: 1840, send: inRotation(c.endpointSlices, c.updateEndpoints)},
		{weight: 83, send: inRotation(c.nodes, c.reportNodeStatus)},
		{weight: 202, send: renewer(c.client, c.leaderLeases)},
		{weight: mixNodes * 463 / 10, send: renewer(c.client, c.nodeLeases)},
	}
}

// interleave sends the writes in proportion to their weights, evenly spread. Of equal ones, the first comes first.
func interleave(writes []*write) sender {
	return func(ctx context.Context) error {
		due := slices.MinFunc(writes, func(a, b *write) int { return (a.sent+1)*b.weight - (b.sent+1)*a.weight })
		due.sent++
		return due.send(ctx)
	}
}

// mixClient has the part of a cluster that one client writes.
type mixClient struct {
	client kubernetes.Interface
	mixObjects
	// pending and bound are queues of Pods, the oldest first.
	pending, bound []*corev1.Pod
	// serial gives each write values of its own.
	serial int
}

// newMixSender creates one client's share of the cluster. The requests have the Pods to create.
func newMixSender(ctx context.Context, client kubernetes.Interface, requests []realistic.Request, clients int) (sender, error) {
	c := &mixClient{client: client}
	if err := c.create(ctx, client, requests, max(mixNodes/clients, 1)); err != nil {
		return nil, err
	}
	for range len(c.nodes) {
		if err := c.createPod(ctx); err != nil {
			return nil, err
		}
		if err := c.bindPod(ctx); err != nil {
			return nil, err
		}
	}
	return interleave(c.writes()), nil
}

func (c *mixClient) next() int {
	c.serial++
	return c.serial
}

// address returns another Pod IP for each number below 65,536.
func address(n int) string { return fmt.Sprintf("10.244.%d.%d", n>>8&255, n&255) }

func (c *mixClient) createPod(ctx context.Context) error {
	template := c.templates[0]
	c.templates = append(c.templates[1:], template)
	pod, err := c.client.CoreV1().Pods(template.Namespace).Create(ctx, template, metav1.CreateOptions{})
	c.pending = append(c.pending, pod)
	return err
}

func (c *mixClient) bindPod(ctx context.Context) error {
	pod := c.pending[0]
	c.pending = c.pending[1:]
	c.bound = append(c.bound, pod)
	binding := &corev1.Binding{
		ObjectMeta: metav1.ObjectMeta{Name: pod.Name, Namespace: pod.Namespace, UID: pod.UID},
		Target:     corev1.ObjectReference{Kind: "Node", Name: c.nodes[c.next()%len(c.nodes)].Name},
	}
	return c.client.CoreV1().Pods(pod.Namespace).Bind(ctx, binding, metav1.CreateOptions{})
}

func (c *mixClient) deletePod(ctx context.Context) error {
	pod := c.bound[0]
	c.bound = c.bound[1:]
	return c.client.CoreV1().Pods(pod.Namespace).Delete(ctx, pod.Name, *metav1.NewDeleteOptions(0))
}

// patchPod patches the Pod that was bound last.
func (c *mixClient) patchPod(ctx context.Context, patch []byte, subresources ...string) error {
	pod := c.bound[len(c.bound)-1]
	_, err := c.client.CoreV1().Pods(pod.Namespace).Patch(ctx, pod.Name, types.StrategicMergePatchType, patch, metav1.PatchOptions{}, subresources...)
	return err
}

func (c *mixClient) reportPodStatus(ctx context.Context) error {
	const patch = `{"status": {"phase": "Running", "podIP": %[1]q, "podIPs": [{"ip": %[1]q}], "startTime": %[2]q, "conditions": [
		{"type": "Initialized", "status": "True", "lastTransitionTime": %[2]q}, {"type": "ContainersReady", "status": "True", "lastTransitionTime": %[2]q},
		{"type": "Ready", "status": "True", "lastTransitionTime": %[2]q}]}}`
	return c.patchPod(ctx, fmt.Appendf(nil, patch, address(c.next()), time.Now().Format(time.RFC3339)), "status")
}

func (c *mixClient) annotatePod(ctx context.Context) error {
	return c.patchPod(ctx, fmt.Appendf(nil, `{"metadata": {"annotations": {"example.com/revision": "%d"}}}`, c.next()))
}

func (c *mixClient) reportDeploymentStatus(ctx context.Context, deployment *appsv1.Deployment) (*appsv1.Deployment, error) {
	n, replicas := c.next(), *deployment.Spec.Replicas
	ready := int32(n) % (replicas + 1)
	deployment.Status = appsv1.DeploymentStatus{
		ObservedGeneration: deployment.Generation, Replicas: replicas, UpdatedReplicas: replicas,
		ReadyReplicas: ready, AvailableReplicas: ready, UnavailableReplicas: replicas - ready,
		Conditions: []appsv1.DeploymentCondition{{
			Type: appsv1.DeploymentProgressing, Status: corev1.ConditionTrue, LastUpdateTime: metav1.Now(),
			Reason: "ReplicaSetUpdated", Message: fmt.Sprintf(`ReplicaSet "%s-%x" is progressing.`, deployment.Name, n),
		}},
	}
	return c.client.AppsV1().Deployments(deployment.Namespace).UpdateStatus(ctx, deployment, metav1.UpdateOptions{})
}

func (c *mixClient) scale(ctx context.Context, deployment *appsv1.Deployment) (*appsv1.Deployment, error) {
	scale, err := c.client.AppsV1().Deployments(deployment.Namespace).UpdateScale(ctx, deployment.Name, &autoscalingv1.Scale{
		ObjectMeta: metav1.ObjectMeta{Name: deployment.Name, Namespace: deployment.Namespace},
		Spec:       autoscalingv1.ScaleSpec{Replicas: *deployment.Spec.Replicas%10 + 1},
	}, metav1.UpdateOptions{})
	if err != nil {
		return nil, err
	}
	deployment.ResourceVersion = scale.ResourceVersion
	deployment.Spec.Replicas = &scale.Spec.Replicas
	return deployment, nil
}

// updateEndpoints adds an endpoint, and drops the oldest of more than five.
func (c *mixClient) updateEndpoints(ctx context.Context, slice *discoveryv1.EndpointSlice) (*discoveryv1.EndpointSlice, error) {
	n := c.next()
	slice.Endpoints = append(slice.Endpoints[max(len(slice.Endpoints)-4, 0):], discoveryv1.Endpoint{
		Addresses: []string{address(n)}, Conditions: discoveryv1.EndpointConditions{Ready: new(true)}, NodeName: &c.nodes[n%len(c.nodes)].Name,
		TargetRef: &corev1.ObjectReference{Kind: "Pod", Namespace: slice.Namespace, Name: fmt.Sprintf("%s-%x", slice.Name, n)},
	})
	return c.client.DiscoveryV1().EndpointSlices(slice.Namespace).Update(ctx, slice, metav1.UpdateOptions{})
}

func (c *mixClient) reportNodeStatus(ctx context.Context, node *corev1.Node) (*corev1.Node, error) {
	const patch = `{"status": {"allocatable": {"memory": "%dKi"}, "conditions": [{"type": "Ready", "status": "True", "lastHeartbeatTime": %q}]}}`
	return c.client.CoreV1().Nodes().PatchStatus(ctx, node.Name, fmt.Appendf(nil, patch, 60<<20+c.next(), time.Now().Format(time.RFC3339)))
}
