package main

import (
	"context"
	"errors"

	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes"

	"github.com/celgate/celgate/go/benchmarks/realistic"
)

// mixNodes is the number of nodes in the mix of writes, and of Deployments and EndpointSlices.
const mixNodes = 50

// mixObjects are the objects that a client updates, as the server last returned them. The server generates all names.
type mixObjects struct {
	templates                []*corev1.Pod
	nodes                    []*corev1.Node
	nodeLeases, leaderLeases []*coordinationv1.Lease
	deployments              []*appsv1.Deployment
	endpointSlices           []*discoveryv1.EndpointSlice
}

// create stores a number of nodes, and as many applications with the Pods of the requests.
func (m *mixObjects) create(ctx context.Context, client kubernetes.Interface, requests []realistic.Request, count int) error {
	for _, request := range requests {
		pod := &corev1.Pod{}
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(request.Object.Object, pod); err != nil {
			return err
		}
		pod.GenerateName = pod.Name + "-"
		pod.Name = ""
		m.templates = append(m.templates, pod)
	}
	for i := range count {
		if err := errors.Join(m.addNode(ctx, client), m.addApplication(ctx, client, m.templates[i%len(m.templates)])); err != nil {
			return err
		}
	}
	leader, err := createLease(ctx, client, metav1.ObjectMeta{GenerateName: "controller-", Namespace: metav1.NamespaceSystem})
	m.leaderLeases = append(m.leaderLeases, leader)
	return err
}

func (m *mixObjects) addNode(ctx context.Context, client kubernetes.Interface) error {
	capacity := corev1.ResourceList{"cpu": resource.MustParse("16"), "memory": resource.MustParse("64Gi"), "pods": resource.MustParse("110")}
	node, err := client.CoreV1().Nodes().Create(ctx, &corev1.Node{
		ObjectMeta: metav1.ObjectMeta{GenerateName: "node-", Labels: map[string]string{corev1.LabelOSStable: "linux", corev1.LabelArchStable: "amd64"}},
		Status:     corev1.NodeStatus{Capacity: capacity},
	}, metav1.CreateOptions{})
	if err != nil {
		return err
	}
	lease, err := createLease(ctx, client, metav1.ObjectMeta{
		Name: node.Name, Namespace: corev1.NamespaceNodeLease,
		OwnerReferences: []metav1.OwnerReference{{APIVersion: "v1", Kind: "Node", Name: node.Name, UID: node.UID}},
	})
	m.nodes = append(m.nodes, node)
	m.nodeLeases = append(m.nodeLeases, lease)
	return err
}

func createLease(ctx context.Context, client kubernetes.Interface, metadata metav1.ObjectMeta) (*coordinationv1.Lease, error) {
	spec := coordinationv1.LeaseSpec{HolderIdentity: new(metadata.GenerateName + metadata.Name), LeaseDurationSeconds: new(int32(40))}
	return client.CoordinationV1().Leases(metadata.Namespace).Create(ctx, &coordinationv1.Lease{ObjectMeta: metadata, Spec: spec}, metav1.CreateOptions{})
}

// addApplication stores a Deployment of a Pod, and an EndpointSlice.
func (m *mixObjects) addApplication(ctx context.Context, client kubernetes.Interface, pod *corev1.Pod) error {
	metadata := metav1.ObjectMeta{GenerateName: pod.GenerateName, Labels: pod.Labels}
	deployment, deploymentErr := client.AppsV1().Deployments(pod.Namespace).Create(ctx, &appsv1.Deployment{ObjectMeta: metadata, Spec: appsv1.DeploymentSpec{
		Replicas: new(int32(3)), Selector: &metav1.LabelSelector{MatchLabels: pod.Labels},
		Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: pod.Labels, Annotations: pod.Annotations}, Spec: pod.Spec},
	}}, metav1.CreateOptions{})
	slice, sliceErr := client.DiscoveryV1().EndpointSlices(pod.Namespace).Create(ctx, &discoveryv1.EndpointSlice{
		ObjectMeta: metadata, AddressType: discoveryv1.AddressTypeIPv4, Ports: []discoveryv1.EndpointPort{{Name: new("http"), Port: new(int32(8080))}},
	}, metav1.CreateOptions{})
	m.deployments = append(m.deployments, deployment)
	m.endpointSlices = append(m.endpointSlices, slice)
	return errors.Join(deploymentErr, sliceErr)
}
