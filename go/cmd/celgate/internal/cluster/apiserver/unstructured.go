package apiserver

import (
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// customCreater creates empty custom resources.
type customCreater struct{}

// New implements runtime.ObjectCreater.
func (customCreater) New(kind schema.GroupVersionKind) (runtime.Object, error) {
	object := &unstructured.Unstructured{}
	object.SetGroupVersionKind(kind)
	return object, nil
}

// customConvertor converts custom resources whose versions differ only in their name. The server would call a webhook
// for others.
type customConvertor struct{ runtime.ObjectConvertor }

// Convert implements runtime.ObjectConvertor.
func (customConvertor) Convert(in, out, _ any) error {
	source, sourceOK := in.(*unstructured.Unstructured)
	target, targetOK := out.(*unstructured.Unstructured)
	if !sourceOK || !targetOK {
		return fmt.Errorf("%T is not a custom resource", in)
	}
	kind := target.GroupVersionKind()
	target.Object = runtime.DeepCopyJSON(source.Object)
	target.SetGroupVersionKind(kind)
	return nil
}
