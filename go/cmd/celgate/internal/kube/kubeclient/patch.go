package kubeclient

import (
	"io"
	"reflect"
	"sync"

	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/cli-runtime/pkg/resource"
	clientscheme "k8s.io/client-go/kubernetes/scheme"
	apiregistrationv1 "k8s.io/kube-aggregator/pkg/apis/apiregistration/v1"
	"k8s.io/kubectl/pkg/cmd/apply"
	"k8s.io/kubectl/pkg/scheme"
)

// registerKinds adds all built-in kinds to kubectl's scheme. Kubectl learns how to merge lists from the server's OpenAPI schemas.
// Without them it reads the tags of Go types, from which these schemas are generated, but its scheme lacks some groups.
// The scheme has no lock, so every use of kubectl's libraries calls this first.
var registerKinds = sync.OnceFunc(func() {
	scheme.Scheme.AddKnownTypes(apiextensionsv1.SchemeGroupVersion, &apiextensionsv1.CustomResourceDefinition{})
	scheme.Scheme.AddKnownTypes(apiregistrationv1.SchemeGroupVersion, &apiregistrationv1.APIService{})
	for kind, goType := range clientscheme.Scheme.AllKnownTypes() {
		if !scheme.Scheme.Recognizes(kind) {
			scheme.Scheme.AddKnownTypeWithName(kind, reflect.New(goType).Interface().(runtime.Object))
		}
	}
})

// Update changes an object from the state in one file to that in another, with the three-way merge of `kubectl apply`.
// Unlike Apply it writes no annotation, and sends a request even if nothing changes. If before is nil, the original
// state comes from the object's last-applied-configuration annotation.
func (c *Client) Update(before, object *unstructured.Unstructured) (Result, error) {
	if c.Replace {
		replaced, err := c.helper("kubectl-replace").Replace(object.GetNamespace(), object.GetName(), true, object.DeepCopy())
		return Result{Object: replaced}, err
	}
	helper := c.helper("kubectl-patch")
	current, err := resource.NewHelper(c.rest, c.mapping).Get(object.GetNamespace(), object.GetName())
	if err != nil {
		return Result{}, err
	}
	if before != nil {
		if err := setOriginal(current, before); err != nil {
			return Result{}, err
		}
	}
	modified, err := object.MarshalJSON()
	if err != nil {
		return Result{}, err
	}
	patcher := &apply.Patcher{Mapping: c.mapping, Helper: helper, Overwrite: true}
	patch, updated, err := patcher.Patch(current, modified, "", object.GetNamespace(), object.GetName(), io.Discard)
	if err == nil && string(patch) == "{}" {
		updated, err = helper.Patch(object.GetNamespace(), object.GetName(), types.MergePatchType, patch, nil)
	}
	return Result{Object: updated}, err
}

// setOriginal makes the patcher treat file as the last applied configuration. Server-populated fields are stripped from
// it, so that the patch does not remove them if the new file omits them.
func setOriginal(current runtime.Object, file *unstructured.Unstructured) error {
	file = file.DeepCopy()
	for _, field := range []string{
		"uid", "resourceVersion", "generation", "creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds", "managedFields",
	} {
		unstructured.RemoveNestedField(file.Object, "metadata", field)
	}
	original, err := file.MarshalJSON()
	if err != nil {
		return err
	}
	accessor, err := meta.Accessor(current)
	if err != nil {
		return err
	}
	lastApplied := labels.Set{corev1.LastAppliedConfigAnnotation: string(original)}
	accessor.SetAnnotations(labels.Merge(accessor.GetAnnotations(), lastApplied))
	return nil
}
