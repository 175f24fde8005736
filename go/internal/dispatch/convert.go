package dispatch

import (
	"reflect"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
)

// version is an API version in which the core reads object and oldObject. An object is needed only until its record is
// written. So the targets of conversions are reused: making one costs more than converting.
type version struct {
	kind schema.GroupVersionKind
	// apiVersion is the kind's group and version as in objects.
	apiVersion string
	// isRequested says that it is the version of the plan's requests.
	isRequested bool
	// spare has *target.
	spare sync.Pool
}

// target is an object to convert others into.
type target struct {
	object runtime.Object
	// creater made it. Another creater may make another type of the same kind.
	creater runtime.ObjectCreater
	// empty is the struct that the object points to if it was zero at first, so that it can be zeroed again. Otherwise
	// it is invalid.
	empty reflect.Value
}

func newVersion(kind schema.GroupVersionKind) *version {
	return &version{kind: kind, apiVersion: kind.GroupVersion().String()}
}

// convert converts an object as admission.ConvertToGVK does, nil to nil. Pass used to release once the object has been
// read.
func (v *version) convert(object runtime.Object, o admission.ObjectInterfaces) (converted runtime.Object, used *target, err error) {
	if object == nil || v.isOf(object.GetObjectKind()) {
		return object, nil, nil
	}
	t, err := v.target(o.GetObjectCreater())
	if err != nil {
		return nil, nil, err
	}
	if err := o.GetObjectConvertor().Convert(object, t.object, nil); err != nil {
		return nil, nil, err
	}
	t.object.GetObjectKind().SetGroupVersionKind(v.kind)
	return t.object, t, nil
}

// isOf reports whether an object already has this version. Comparing texts first saves parsing them for most objects.
func (v *version) isOf(kind schema.ObjectKind) bool {
	said, ok := kind.(*metav1.TypeMeta)
	return ok && said.APIVersion == v.apiVersion && said.Kind == v.kind.Kind || kind.GroupVersionKind() == v.kind
}

func (v *version) target(creater runtime.ObjectCreater) (*target, error) {
	if t, ok := v.spare.Get().(*target); ok && t.creater == creater {
		return t, nil
	}
	object, err := creater.New(v.kind)
	if err != nil {
		return nil, err
	}
	t := &target{object: object, creater: creater}
	// Others may not be comparable.
	if reflect.TypeOf(creater).Kind() == reflect.Pointer {
		if value := reflect.Indirect(reflect.ValueOf(object)); value.Kind() == reflect.Struct && value.CanSet() && value.IsZero() {
			t.empty = value
		}
	}
	return t, nil
}

// release keeps a target, which may be nil, for another request.
func (v *version) release(t *target) {
	if t != nil && t.empty.IsValid() {
		t.empty.SetZero()
		v.spare.Put(t)
	}
}
