package jsonpatch

import (
	"context"
	"fmt"
	"testing"

	admissionv1 "k8s.io/api/admission/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/apiserver/pkg/admission"
	plugincel "k8s.io/apiserver/pkg/admission/plugin/cel"
	"k8s.io/apiserver/pkg/admission/plugin/policy/mutating/patch"
	"k8s.io/apiserver/pkg/cel/mutation"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"

	"github.com/celgate/celgate/go/internal/celgo"
)

// scheme has the built-in types and some of their defaults, whose functions are not in client-go.
var scheme = func() *runtime.Scheme {
	s := runtime.NewScheme()
	utilruntime.Must(clientgoscheme.AddToScheme(s))
	s.AddTypeDefaultingFunc(&corev1.Pod{}, func(object any) {
		spec := &object.(*corev1.Pod).Spec
		if spec.RestartPolicy == "" {
			spec.RestartPolicy = corev1.RestartPolicyAlways
		}
		for i := range spec.Containers {
			if c := &spec.Containers[i]; c.ImagePullPolicy == "" {
				c.ImagePullPolicy = corev1.PullIfNotPresent
			}
		}
	})
	return s
}()

var interfaces = admission.NewObjectInterfacesFromScheme(scheme)

// patchOf is an expression whose result is a patch.
type patchOf []Operation

func (p patchOf) CompilationErrors() []error { return nil }

func (p patchOf) ForInput(context.Context, *admission.VersionedAttributes, *admissionv1.AdmissionRequest,
	plugincel.OptionalVariableBindings, *corev1.Namespace, int64) (plugincel.EvaluationResult, int64, error) {
	list := make([]celgo.Val, len(p))
	for i, o := range p {
		v := &mutation.JSONPatchVal{Op: o.Op, Path: o.Path, From: o.From}
		if o.HasValue {
			v.Val = celgo.ValueOf(o.Value)
		}
		list[i] = v
	}
	return plugincel.EvaluationResult{EvalResult: celgo.ValueOf(list)}, 0, nil
}

// upstream is upstream's own patcher. It turns panics into errors.
func upstream(object runtime.Object, operations []Operation) (result runtime.Object, err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("panic: %v", r)
		}
	}()
	kind := object.GetObjectKind().GroupVersionKind()
	attributes := admission.NewAttributesRecord(object, nil, kind, "", "", schema.GroupVersionResource{}, "", admission.Create, nil, false, nil)
	versioned := &admission.VersionedAttributes{Attributes: attributes, VersionedKind: kind}
	versioned.VersionedObject.Set(object)
	return patch.NewJSONPatcher(patchOf(operations)).Patch(context.Background(),
		patch.Request{VersionedAttributes: versioned, ObjectInterfaces: interfaces}, 0)
}

// finish does what upstream's dispatcher does with a patcher's result.
func finish(t testing.TB, object runtime.Object, kind schema.GroupVersionKind) runtime.Object {
	t.Helper()
	if _, ok := object.(*unstructured.Unstructured); !ok {
		var err error
		if object, err = scheme.ConvertToVersion(object, kind.GroupVersion()); err != nil {
			t.Fatal(err)
		}
	}
	scheme.Default(object)
	return object
}
