package e2e

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	coreinformers "k8s.io/client-go/informers/core/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"
)

// node sends the requests of a kubelet, as its user, but runs no containers.
type node struct {
	name   string
	client kubernetes.Interface
}

// startNode registers a node, which then works until ctx ends.
func (p *controlPlane) startNode(ctx context.Context, t *testing.T, all *sync.WaitGroup, name string) {
	t.Helper()
	asNode := rest.CopyConfig(p.admin)
	asNode.ContentType = runtime.ContentTypeProtobuf
	asNode.Impersonate = rest.ImpersonationConfig{UserName: "system:node:" + name, Groups: []string{"system:nodes"}}
	n := &node{name: name, client: kubernetes.NewForConfigOrDie(asNode)}
	// Public policies make Pods select the labels foo and color, and spread them by the label zone.
	labels := map[string]string{corev1.LabelHostname: name, corev1.LabelOSStable: "linux", "foo": "bar", "color": "orange", "zone": name}
	object := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: labels}}
	if _, err := n.client.CoreV1().Nodes().Create(ctx, object, metav1.CreateOptions{}); err != nil {
		t.Fatal(err)
	}
	all.Go(func() {
		for ; ctx.Err() == nil; pause(ctx, 5*time.Second) {
			n.reportReady(ctx)
		}
	})
	all.Go(func() { n.runPods(ctx) })
}

func (n *node) reportReady(ctx context.Context) {
	const resources = `{"cpu": "1000", "memory": "4Ti", "pods": "1000"}`
	status := fmt.Sprintf(`{"status": {"capacity": %s, "allocatable": %[1]s, "conditions": [{"type": "Ready", "status": "True", "lastHeartbeatTime": %q}]}}`,
		resources, time.Now().UTC().Format(time.RFC3339))
	_, _ = n.client.CoreV1().Nodes().PatchStatus(ctx, n.name, []byte(status)) // the next heartbeat tries again
}

func (n *node) runPods(ctx context.Context) {
	pods := coreinformers.NewFilteredPodInformer(n.client, metav1.NamespaceAll, 0, nil, func(options *metav1.ListOptions) {
		options.FieldSelector = "spec.nodeName=" + n.name
	})
	queue := workqueue.NewTypedDelayingQueue[string]()
	context.AfterFunc(ctx, queue.ShutDown)
	enqueue := func(pod any) { queue.Add(cache.MetaObjectToName(pod.(*corev1.Pod)).String()) }
	// It fails only if the informer has stopped.
	_, _ = pods.AddEventHandler(cache.ResourceEventHandlerFuncs{AddFunc: enqueue, UpdateFunc: func(_, pod any) { enqueue(pod) }})
	go pods.RunWithContext(ctx)

	for key, stopped := queue.Get(); !stopped; key, stopped = queue.Get() {
		if pod, exists, _ := pods.GetStore().GetByKey(key); exists {
			// NotFound is retried, too: after a restart, NodeRestriction returns it until the server's informer has the Pod.
			if err := n.advance(ctx, pod.(*corev1.Pod)); err != nil {
				queue.AddAfter(key, time.Second)
			}
		}
		queue.Done(key)
	}
}

// advance takes a Pod to its next phase. Pods that do not restart succeed at once.
func (n *node) advance(ctx context.Context, pod *corev1.Pod) error {
	pods := n.client.CoreV1().Pods(pod.Namespace)
	report := func(phase corev1.PodPhase, ready corev1.ConditionStatus) error {
		status := fmt.Sprintf(`{"metadata": {"uid": %q}, "status": {"phase": %q, "podIP": "10.244.0.%d",
			"conditions": [{"type": "Ready", "status": %q, "lastTransitionTime": %q}]}}`,
			pod.UID, phase, pod.UID[0], ready, time.Now().UTC().Format(time.RFC3339))
		_, err := pods.Patch(ctx, pod.Name, types.StrategicMergePatchType, []byte(status), metav1.PatchOptions{}, "status")
		return err
	}
	deleted := pod.DeletionTimestamp != nil
	switch phase := pod.Status.Phase; {
	case phase == corev1.PodPending && !deleted:
		return report(corev1.PodRunning, corev1.ConditionTrue)
	case phase != corev1.PodSucceeded && (deleted || pod.Spec.RestartPolicy != corev1.RestartPolicyAlways):
		return report(corev1.PodSucceeded, corev1.ConditionFalse)
	case deleted && *pod.DeletionGracePeriodSeconds > 0:
		return pods.Delete(ctx, pod.Name, metav1.DeleteOptions{GracePeriodSeconds: new(int64), Preconditions: &metav1.Preconditions{UID: &pod.UID}})
	}
	return nil
}
