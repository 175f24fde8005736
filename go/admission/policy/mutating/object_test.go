package mutating

import (
	"fmt"
	"reflect"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/conversion"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
)

// An object can share memory with oldObject or with an informer's cache, and so does its conversion.
func TestSharedMemoryStaysAsItIs(t *testing.T) {
	shallow := runtime.NewScheme()
	shallow.AddKnownTypes(corev1.SchemeGroupVersion, &corev1.Pod{})
	if err := shallow.AddConversionFunc(&corev1.Pod{}, &corev1.Pod{}, func(in, out any, _ conversion.Scope) error {
		*out.(*corev1.Pod) = *in.(*corev1.Pod)
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	shared := pod()
	shared.TypeMeta = metav1.TypeMeta{}
	shared.ManagedFields = []metav1.ManagedFieldsEntry{{Time: new(metav1.Unix(1e9, 1)), FieldsV1: metav1.NewFieldsV1(`{"f:b":{},"f:a":{}}`)}}
	before := shared.DeepCopy()
	admit := func(plugin admission.MutationInterface) metav1.ObjectMeta {
		object := *shared
		if err := plugin.Admit(t.Context(), create(&object, "Pod", "pods"), admission.NewObjectInterfacesFromScheme(shallow)); err != nil {
			t.Fatal(err)
		}
		return object.ObjectMeta
	}
	p := start(t, policy("a", fmt.Sprintf(addLabel, "a"))...)
	if ours, theirs := admit(p.celgate), admit(p.upstream); !reflect.DeepEqual(ours, theirs) {
		t.Errorf("celgate: %v\nupstream: %v", ours, theirs)
	}
	if !reflect.DeepEqual(shared, before) {
		t.Errorf("shared memory has changed: %v", shared.ObjectMeta)
	}
}
