package harness

import (
	"context"
	"errors"
	"fmt"
	"time"

	v1 "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clienttesting "k8s.io/client-go/testing"
)

// settleTime is how long plugins may take to see a change, and upstream to find celgate's order.
const settleTime = 2 * time.Minute

// reorder makes upstream's source list its policies and bindings again, in a new random order. The binding has no policy.
var reorder = Change{Apply: &v1.ValidatingAdmissionPolicyBinding{
	ObjectMeta: metav1.ObjectMeta{Name: "reorder"},
	Spec:       v1.ValidatingAdmissionPolicyBindingSpec{PolicyName: "absent"},
}}

// Apply changes the cluster's API server. It ignores changes of served kinds, and cannot hide a change from informers.
func (c *Cluster) Apply(change Change) error {
	if change.Static != nil {
		return c.manifests.set(change.Static)
	}
	if change.Delete != nil {
		return c.each(change.Delete, func(tracker clienttesting.ObjectTracker, resource schema.GroupVersionResource, object metav1.Object) error {
			err := tracker.Delete(resource, object.GetNamespace(), object.GetName())
			if apierrors.IsNotFound(err) {
				return nil
			}
			return err
		})
	}
	if change.Apply == nil {
		return nil
	}
	c.version++
	return c.each(change.Apply, func(tracker clienttesting.ObjectTracker, resource schema.GroupVersionResource, object metav1.Object) error {
		object.SetResourceVersion(fmt.Sprint(c.version))
		err := tracker.Create(resource, object.(runtime.Object), object.GetNamespace())
		if apierrors.IsAlreadyExists(err) {
			err = tracker.Update(resource, object.(runtime.Object), object.GetNamespace())
		}
		return err
	})
}

// each calls do with an object for each client that has it. Typed objects are in the dynamic client, too.
func (c *Cluster) each(object runtime.Object, do func(clienttesting.ObjectTracker, schema.GroupVersionResource, metav1.Object) error) error {
	copied, err := asUnstructured(object)
	if err != nil {
		return err
	}
	resource, _ := meta.UnsafeGuessKindToResource(copied.GroupVersionKind())
	if _, custom := object.(*unstructured.Unstructured); custom {
		return do(c.dynamic, resource, copied)
	}
	typed, err := meta.Accessor(object.DeepCopyObject())
	if err != nil {
		return err
	}
	return errors.Join(do(c.Client.Tracker(), resource, typed), do(c.dynamic, resource, copied))
}

// CompareReal runs a script with both plugins and their own informers and timers. After each change it waits until
// both agree, which may take many tries as upstream has a random order. Callers shorten upstream's refresh interval.
func CompareReal(ctx context.Context, script *Script) (*Difference, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	script.Cluster.setVersions()
	pair, err := StartPair(ctx, script.Cluster)
	if err != nil {
		return nil, err
	}
	for i := range script.Steps {
		step := &script.Steps[i]
		for _, change := range step.Changes {
			for _, cluster := range []*Cluster{pair.Upstream, pair.Celgate} {
				if err := cluster.Apply(change); err != nil {
					return nil, err
				}
			}
		}
		difference := "not tried"
		for deadline := time.Now().Add(settleTime); difference != "" && time.Now().Before(deadline) && ctx.Err() == nil; {
			if _, difference = pair.Do(ctx, step.Request.Copy()); difference != "" {
				if err := pair.Upstream.Apply(reorder); err != nil {
					return nil, err
				}
				pair.Upstream.version = pair.Celgate.version // later params get the same resourceVersion in both
				time.Sleep(10 * time.Millisecond)
			}
		}
		if difference != "" {
			return &Difference{Step: i, What: "real sources", Text: difference}, nil
		}
	}
	return nil, nil
}
