package harness

import (
	"encoding/json"
	"fmt"
	"reflect"

	appsv1 "k8s.io/api/apps/v1"
	appsv1beta1 "k8s.io/api/apps/v1beta1"
	autoscalingv1 "k8s.io/api/autoscaling/v1"
	extensionsv1beta1 "k8s.io/api/extensions/v1beta1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
)

// WidgetKind is a custom kind with the versions v1, v2 and v3. Conversion to v3 always fails, and to v2 if spec.onlyV1 is true.
const WidgetKind = "Widget"

// Objects returns the object interfaces of a small API server with client-go's types, and Widgets of example.com in
// the given versions. All versions of Deployments are equivalent resources, as are those of Widgets.
func Objects(widgets ...string) admission.ObjectInterfaces {
	equivalents := runtime.NewEquivalentResourceRegistryWithIdentity(func(resource schema.GroupResource) string {
		if resource == extensionsv1beta1.Resource("deployments") {
			resource = appsv1.Resource("deployments")
		}
		return resource.String()
	})
	for _, version := range widgets {
		gv := schema.GroupVersion{Group: "example.com", Version: version}
		equivalents.RegisterKindFor(gv.WithResource("widgets"), "", gv.WithKind(WidgetKind))
	}
	for _, gv := range []schema.GroupVersion{appsv1beta1.SchemeGroupVersion, appsv1.SchemeGroupVersion, extensionsv1beta1.SchemeGroupVersion} {
		equivalents.RegisterKindFor(gv.WithResource("deployments"), "", gv.WithKind("Deployment"))
		equivalents.RegisterKindFor(gv.WithResource("deployments"), "status", gv.WithKind("Deployment"))
	}
	equivalents.RegisterKindFor(appsv1.SchemeGroupVersion.WithResource("deployments"), "scale", autoscalingv1.SchemeGroupVersion.WithKind("Scale"))
	equivalents.RegisterKindFor(appsv1beta1.SchemeGroupVersion.WithResource("deployments"), "scale", appsv1beta1.SchemeGroupVersion.WithKind("Scale"))
	equivalents.RegisterKindFor(extensionsv1beta1.SchemeGroupVersion.WithResource("deployments"), "scale",
		extensionsv1beta1.SchemeGroupVersion.WithKind("Scale"))
	// A version without a kind.
	equivalents.RegisterKindFor(schema.GroupVersionResource{Group: "apps", Version: "v0", Resource: "deployments"}, "", schema.GroupVersionKind{})
	scheme := clientgoscheme.Scheme
	return &admission.RuntimeObjectInterfaces{
		ObjectCreater:            &creater{scheme}, // a pointer, as in an API server, because then conversion reuses objects
		ObjectTyper:              scheme,
		ObjectDefaulter:          Defaulter,
		ObjectConvertor:          convertor{scheme},
		EquivalentResourceMapper: equivalents,
	}
}

// creater also makes unstructured Widgets, which the scheme does not know.
type creater struct{ *runtime.Scheme }

// New implements runtime.ObjectCreater.
func (c *creater) New(kind schema.GroupVersionKind) (runtime.Object, error) {
	if kind.Kind != WidgetKind {
		return c.Scheme.New(kind)
	}
	object := &unstructured.Unstructured{}
	object.SetGroupVersionKind(kind)
	return object, nil
}

// convertor also converts Widgets. It writes the version into their spec.
type convertor struct{ *runtime.Scheme }

// Convert implements runtime.ObjectConvertor.
func (c convertor) Convert(in, out, context any) error {
	if sameThing(in, out) {
		// Like an internal object, the result keeps its kind, which may be empty.
		kind := out.(runtime.Object).GetObjectKind().GroupVersionKind()
		defer func() { out.(runtime.Object).GetObjectKind().SetGroupVersionKind(kind) }()
		into := reflect.ValueOf(out).Elem()
		if reflect.TypeOf(in) == reflect.TypeOf(out) {
			into.Set(reflect.ValueOf(in.(runtime.Object).DeepCopyObject()).Elem())
			return nil
		}
		data, err := json.Marshal(in)
		if err != nil {
			return err
		}
		into.SetZero()
		return json.Unmarshal(data, out)
	}
	from, ok := in.(*unstructured.Unstructured)
	to, outOK := out.(*unstructured.Unstructured)
	if !ok || !outOK {
		return c.Scheme.Convert(in, out, context)
	}
	kind := to.GroupVersionKind()
	onlyV1, _, _ := unstructured.NestedBool(from.Object, "spec", "onlyV1")
	if kind.Version == "v3" || kind.Version == "v2" && onlyV1 {
		return fmt.Errorf("conversion webhook for %s failed: no", kind)
	}
	same := from.GroupVersionKind() == kind
	to.Object = from.DeepCopy().Object
	to.SetGroupVersionKind(kind)
	if same {
		return nil
	}
	return unstructured.SetNestedField(to.Object, kind.Version, "spec", "convertedTo")
}

// sameThing reports whether two objects are of one type, or are both Deployments or Scales. These have the same fields.
func sameThing(in, out any) bool {
	if _, custom := in.(*unstructured.Unstructured); custom {
		return false
	}
	return reflect.TypeOf(in) == reflect.TypeOf(out) || isDeployment(in) && isDeployment(out) || isScale(in) && isScale(out)
}

func isDeployment(object any) bool {
	switch object.(type) {
	case *appsv1.Deployment, *appsv1beta1.Deployment, *extensionsv1beta1.Deployment:
		return true
	}
	return false
}

func isScale(object any) bool {
	switch object.(type) {
	case *autoscalingv1.Scale, *appsv1beta1.Scale, *extensionsv1beta1.Scale:
		return true
	}
	return false
}
