package dispatch

import (
	"reflect"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/apis/example"
	"k8s.io/apiserver/pkg/apis/example/install"
	examplev1 "k8s.io/apiserver/pkg/apis/example/v1"
)

// Whatever an object was used for before, it has nothing of that.
func TestConvert(t *testing.T) {
	scheme := runtime.NewScheme()
	install.Install(scheme)
	objects := admission.NewObjectInterfacesFromScheme(scheme)
	v := newVersion(examplev1.SchemeGroupVersion.WithKind("Pod"))

	full := &example.Pod{Spec: example.PodSpec{NodeName: "node", NodeSelector: map[string]string{"a": "b"}}}
	full.Name, full.Labels = "full", map[string]string{"c": "d"}
	bare := &example.Pod{}
	bare.Name = "bare"
	reused := 0
	for i := range 100 {
		object := []*example.Pod{full, bare}[i%2]
		want, err := admission.ConvertToGVK(object, v.kind, objects)
		if err != nil {
			t.Fatal(err)
		}
		last := v.spare.Get()
		if last != nil {
			reused++
			v.spare.Put(last)
		}
		got, used, err := v.convert(object, objects)
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Fatalf("%+v, %v; want %+v", got, err, want)
		}
		v.release(used)
	}
	if reused == 0 {
		t.Error("no object was used again")
	}
	if full.Name != "full" || full.Spec.NodeSelector["a"] != "b" || full.Labels["c"] != "d" {
		t.Errorf("the request's own object has changed: %+v", full)
	}

	// One that is there already is given back as it is.
	there := &examplev1.Pod{}
	there.SetGroupVersionKind(v.kind)
	got, used, err := v.convert(there, objects)
	if got != there || used != nil || err != nil {
		t.Errorf("%v, %v, %v", got, used, err)
	}
	if got, _, err := v.convert(nil, objects); got != nil || err != nil {
		t.Errorf("nil becomes %v, %v", got, err)
	}
}

// creater makes objects that are not empty.
type creater struct{ runtime.ObjectCreater }

func (creater) New(kind schema.GroupVersionKind) (runtime.Object, error) {
	created := &unstructured.Unstructured{}
	created.SetGroupVersionKind(kind)
	return created, nil
}

// What is not an empty struct at first cannot be used again.
func TestConvertIntoWhatIsNotEmpty(t *testing.T) {
	v := newVersion(examplev1.SchemeGroupVersion.WithKind("Pod"))
	for _, c := range []runtime.ObjectCreater{creater{}, &creater{}} {
		created, err := v.target(c)
		if err != nil || created.empty.IsValid() {
			t.Errorf("%+v, %v", created, err)
		}
		v.release(created)
		if created.object.GetObjectKind().GroupVersionKind() != v.kind {
			t.Error("it was emptied")
		}
	}
}
