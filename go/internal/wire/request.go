package wire

import (
	"reflect"
	"unsafe"

	admissionv1 "k8s.io/api/admission/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
)

// partialRequest is written without kind and resource: these depend on the policy's match, and the core adds them.
type partialRequest admissionv1.AdmissionRequest

var requestNode = planWithout(reflect.TypeFor[partialRequest](), "kind", "resource")

// requestPointers is what an encoder's AdmissionRequest points to.
type requestPointers struct {
	kind     metav1.GroupVersionKind
	resource metav1.GroupVersionResource
	dryRun   bool
}

// SetRequest makes the root for the request what upstream's CreateAdmissionRequest
// (k8s.io/apiserver/pkg/admission/plugin/cel) makes of the attributes, as far as the projection takes it, without kind
// and resource.
func (e *Encoder) SetRequest(attrs admission.Attributes, projection *Projection) {
	r, p := &e.request, &e.requestPointers
	e.hasRequest = true
	*p = requestPointers{
		kind:     metav1.GroupVersionKind(attrs.GetKind()),
		resource: metav1.GroupVersionResource(attrs.GetResource()),
		dryRun:   attrs.IsDryRun(),
	}
	*r = partialRequest{
		SubResource:        attrs.GetSubresource(),
		RequestKind:        &p.kind,
		RequestResource:    &p.resource,
		RequestSubResource: attrs.GetSubresource(),
		Name:               attrs.GetName(),
		Namespace:          attrs.GetNamespace(),
		Operation:          admissionv1.Operation(attrs.GetOperation()),
		DryRun:             &p.dryRun,
		Options:            runtime.RawExtension{Object: attrs.GetOperationOptions()},
	}
	if user := attrs.GetUserInfo(); user != nil {
		extra := user.GetExtra()
		r.UserInfo = authenticationv1.UserInfo{
			Username: user.GetName(),
			UID:      user.GetUID(),
			Groups:   user.GetGroups(),
			// ExtraValue is []string, so the maps are the same in memory.
			Extra: *(*map[string]authenticationv1.ExtraValue)(unsafe.Pointer(&extra)),
		}
	}
	if projection == nil {
		e.setRoot(RootRequest, e.value(requestNode, unsafe.Pointer(r), RootRequest+1, 1, e.typed))
		return
	}
	e.setRoot(RootRequest, e.read(projection.reading(requestNode.typ), unsafe.Pointer(r), RootRequest+1, 1))
}

func (e *Encoder) clearRequest() {
	if !e.hasRequest {
		return
	}
	e.hasRequest = false
	e.request = partialRequest{}
	e.requestPointers = requestPointers{}
}
