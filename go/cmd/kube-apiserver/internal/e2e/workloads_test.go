package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
)

// stepTimeout includes a restart of the server, and the time for which controllers then back off.
const stepTimeout = 5 * time.Minute

// team owns a namespace, in which it rolls out, scales and deletes workloads.
type team struct {
	cluster   *cluster
	namespace string
	workloads []*unstructured.Unstructured
	cycles    atomic.Int64
}

func newTeam(c *cluster, namespace string, workloads []*unstructured.Unstructured) *team {
	tm := &team{cluster: c, namespace: namespace}
	for _, workload := range workloads {
		workload = workload.DeepCopy()
		workload.SetNamespace(namespace)
		tm.workloads = append(tm.workloads, workload)
	}
	return tm
}

// cycle takes the workloads through their life. It repeats requests that fail, as the server may be restarting.
func (tm *team) cycle(ctx context.Context) error {
	for _, step := range []func(context.Context, *unstructured.Unstructured) error{
		tm.create, tm.awaitRollout, tm.changeImage, tm.awaitRollout, tm.scale, tm.awaitRollout, tm.checkPods, tm.remove, tm.awaitRemoval,
	} {
		for _, workload := range tm.workloads {
			if err := step(ctx, workload); err != nil {
				events := tm.cluster.call(http.MethodGet, "/api/v1/namespaces/"+tm.namespace+"/events?fieldSelector=type=Warning&limit=3", "", nil)
				return fmt.Errorf("%s: %w\nwarnings: %s", objectPath(workload), err, events.body)
			}
		}
	}
	tm.cycles.Add(1)
	return nil
}

// until repeats a request until its response is accepted.
func until(ctx context.Context, what string, request func() response, accept func(response) bool) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	for {
		got := request()
		if accept(got) {
			return nil
		}
		if pause(ctx, 500*time.Millisecond); ctx.Err() != nil {
			return fmt.Errorf("%s: %w; the last response was %v", what, ctx.Err(), got)
		}
	}
}

func succeeded(got response) bool { return got.code/100 == 2 }

func (tm *team) request(method, path, contentType, body string) func() response {
	return func() response { return tm.cluster.call(method, path, contentType, []byte(body)) }
}

func (tm *team) create(ctx context.Context, workload *unstructured.Unstructured) error {
	return until(ctx, "apply", func() response { return tm.cluster.put(workload) }, succeeded)
}

func (tm *team) changeImage(ctx context.Context, workload *unstructured.Unstructured) error {
	if workload.GetAPIVersion() != "apps/v1" {
		return nil
	}
	const patch = `{"spec": {"template": {"spec": {"containers": [{"name": "main", "image": "ghcr.io/example/next:2"}]}}}}`
	return until(ctx, "change the image", tm.request(http.MethodPatch, objectPath(workload), "application/strategic-merge-patch+json", patch), succeeded)
}

func (tm *team) scale(ctx context.Context, workload *unstructured.Unstructured) error {
	replicas, scalable := map[string]int{"Deployment": 6, "StatefulSet": 1}[workload.GetKind()]
	if !scalable {
		return nil
	}
	patch := fmt.Sprintf(`{"spec": {"replicas": %d}}`, replicas)
	return until(ctx, "scale", tm.request(http.MethodPatch, objectPath(workload)+"/scale", "application/merge-patch+json", patch), succeeded)
}

func (tm *team) awaitRollout(ctx context.Context, workload *unstructured.Unstructured) error {
	return until(ctx, "roll out", tm.request(http.MethodGet, objectPath(workload), "", ""), rolledOut)
}

// rolledOut reports whether a response has a workload whose Pods are all up to date, and ready or completed.
func rolledOut(got response) bool {
	var workload struct {
		Kind     string
		Metadata struct{ Generation int }
		Spec     struct{ Replicas, Completions int }
		Status   struct {
			ObservedGeneration, Replicas, UpdatedReplicas, ReadyReplicas int
			UpdatedNumberScheduled, NumberReady, Succeeded               int
		}
	}
	if !succeeded(got) || json.Unmarshal([]byte(got.body), &workload) != nil {
		return false
	}
	spec, status := workload.Spec, workload.Status
	observed := status.ObservedGeneration == workload.Metadata.Generation
	switch workload.Kind {
	case "Service":
		return true
	case "Job":
		return status.Succeeded == spec.Completions
	case "DaemonSet":
		return observed && status.UpdatedNumberScheduled == nodeCount && status.NumberReady == nodeCount
	}
	return observed && status.Replicas == spec.Replicas && status.UpdatedReplicas == spec.Replicas && status.ReadyReplicas == spec.Replicas
}

func (tm *team) podsOf(workload *unstructured.Unstructured) func() response {
	return tm.request(http.MethodGet, "/api/v1/namespaces/"+tm.namespace+"/pods?labelSelector=app="+workload.GetName(), "", "")
}

// checkPods checks that the policy last-writer has changed the scheduler's binding and the node's status update.
func (tm *team) checkPods(ctx context.Context, workload *unstructured.Unstructured) error {
	var pods corev1.PodList
	decoded := func(got response) bool { return succeeded(got) && json.Unmarshal([]byte(got.body), &pods) == nil }
	if err := until(ctx, "list the Pods", tm.podsOf(workload), decoded); err != nil {
		return err
	}
	for _, pod := range pods.Items {
		mutated := pod.Annotations["writer-of-binding"] == "system:kube-scheduler" && strings.HasPrefix(pod.Annotations["writer-of-status"], "system:")
		if pod.Status.Phase == corev1.PodRunning && !mutated {
			return fmt.Errorf("the Pod %s has missed a mutation: its annotations are %v", pod.Name, pod.Annotations)
		}
	}
	return nil
}

func (tm *team) remove(ctx context.Context, workload *unstructured.Unstructured) error {
	options := fmt.Sprintf(`{"propagationPolicy": %q}`, []string{"Foreground", "Background"}[tm.cycles.Load()%2])
	return until(ctx, "delete", tm.request(http.MethodDelete, objectPath(workload), runtime.ContentTypeJSON, options), func(got response) bool {
		return succeeded(got) || got.code == http.StatusNotFound
	})
}

func (tm *team) awaitRemoval(ctx context.Context, workload *unstructured.Unstructured) error {
	gone := func(got response) bool { return got.code == http.StatusNotFound }
	if err := until(ctx, "disappear", tm.request(http.MethodGet, objectPath(workload), "", ""), gone); err != nil {
		return err
	}
	return until(ctx, "lose its Pods", tm.podsOf(workload), func(got response) bool { return strings.Contains(got.body, `"items":[]`) })
}
