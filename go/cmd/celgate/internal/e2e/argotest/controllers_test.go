package argotest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/dynamic/dynamicinformer"
	"k8s.io/client-go/tools/cache"
)

// startControllers fakes the controllers for which Argo CD waits. They ignore errors, which mean that the object has
// changed or is gone.
func (c *cluster) startControllers() {
	informers := dynamicinformer.NewDynamicSharedInformerFactory(c.client, 0)
	for kind, reconcile := range map[string]func(*object){
		"apps/v1/Deployment": c.rollOut, "batch/v1/Job": c.complete, "v1/PersistentVolumeClaim": c.bind, "v1/Namespace": c.finalize,
	} {
		resource, _ := meta.UnsafeGuessKindToResource(reference(kind, "", "").GroupVersionKind())
		must(informers.ForResource(resource).Informer().AddEventHandler(cache.ResourceEventHandlerFuncs{
			AddFunc:    func(o any) { reconcile(o.(*object)) },
			UpdateFunc: func(_, o any) { reconcile(o.(*object)) },
		}))
	}
	informers.Start(c.ctx.Done())
}

func (c *cluster) rollOut(deployment *object) {
	replicas, _, _ := unstructured.NestedInt64(deployment.Object, "spec", "replicas")
	_ = c.patch(deployment, fmt.Sprintf(`{"status": {"observedGeneration": %d, "replicas": %d,
		"updatedReplicas": %[2]d, "readyReplicas": %[2]d, "availableReplicas": %[2]d}}`, deployment.GetGeneration(), replicas), "status")
}

func (c *cluster) complete(job *object) {
	if succeeded, _, _ := unstructured.NestedInt64(job.Object, "status", "succeeded"); succeeded == 0 {
		_ = c.patch(job, fmt.Sprintf(`{"status": {"startTime": %q, "completionTime": %[1]q, "succeeded": 1,
			"conditions": [{"type": "SuccessCriteriaMet", "status": "True"}, {"type": "Complete", "status": "True"}]}}`,
			time.Now().UTC().Format(time.RFC3339)), "status")
	}
}

const claimProtection = "kubernetes.io/pvc-protection"

func (c *cluster) bind(claim *object) {
	if claim.GetDeletionTimestamp() == nil {
		_ = c.patch(claim, `{"spec": {"volumeName": "volume"}}`)
		_ = c.patch(claim, `{"status": {"phase": "Bound"}}`, "status")
		return
	}
	claim = claim.DeepCopy()
	claim.SetFinalizers(slices.DeleteFunc(claim.GetFinalizers(), func(name string) bool { return name == claimProtection }))
	_, _ = c.resourceOf(claim).Update(c.ctx, claim, metav1.UpdateOptions{})
}

func (c *cluster) finalize(namespace *object) {
	if namespace.GetDeletionTimestamp() == nil {
		return
	}
	prefix, _, _ := strings.Cut(namespace.GetName(), "-")
	for _, o := range c.list(prefix) {
		if o.GetNamespace() == namespace.GetName() {
			c.discard(o)
		}
	}
	namespace = namespace.DeepCopy()
	namespace.SetFinalizers(nil)
	delete(namespace.Object, "spec")
	_, _ = c.resourceOf(namespace).Update(c.ctx, namespace, metav1.UpdateOptions{}, "finalize")
}
