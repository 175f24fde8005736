package dispatch

import (
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/klog/v2"

	"github.com/celgate/celgate/go/internal/wire"
)

// Encoder returns an encoder for a request's record. Return it with Put.
func (plan *Plan) Encoder() *wire.Encoder { return wire.Get(wire.RequestRoots(len(plan.versions))) }

// Encode writes the request record with the roots that the plan needs (docs/record-format.md, "The request record").
func (plan *Plan) Encode(e *wire.Encoder, namespaces *Namespaces, a admission.Attributes, o admission.ObjectInterfaces) {
	plan.EncodeChanged(e, namespaces, a, o, nil)
}

// Changed returns object and oldObject in a version, nil for those that are the request's.
type Changed func(schema.GroupVersionKind) (object, oldObject runtime.Object)

// EncodeChanged is Encode while policies change the object. Selectors still see the labels that it had.
func (plan *Plan) EncodeChanged(e *wire.Encoder, namespaces *Namespaces, a admission.Attributes, o admission.ObjectInterfaces, changed Changed) {
	if plan.Needs.Request {
		e.SetRequest(a, plan.read.Request)
	}
	namespaces.encode(e, plan.Needs, a)
	if plan.Needs.ObjectLabels {
		encodeLabels(e, wire.RootObjectLabels, a.GetObject())
		encodeLabels(e, wire.RootOldObjectLabels, a.GetOldObject())
	}
	for i := range plan.versions {
		plan.encodeVersion(e, i, a, o, changed)
	}
}

// encodeLabels writes an object's labels, null if objectSelectors cannot see any.
func encodeLabels(e *wire.Encoder, root int, object runtime.Object) {
	if object != nil {
		accessor, err := meta.Accessor(object)
		if err == nil {
			e.SetLabels(root, accessor.GetLabels())
			return
		}
		klog.V(5).InfoS("Accessing metadata failed", "object", object, "err", err)
	}
	e.SetNull(root)
}

// encodeVersion writes object and oldObject in the i-th version. Upstream converts both before it evaluates anything,
// oldObject first. If one conversion fails, both are errors.
func (plan *Plan) encodeVersion(e *wire.Encoder, i int, a admission.Attributes, o admission.ObjectInterfaces, changed Changed) {
	version := plan.versions[i]
	var object, oldObject, current, currentOld runtime.Object
	if changed != nil {
		current, currentOld = changed(version.kind)
	}
	if plan.Needs.OldObject {
		oldObject = a.GetOldObject()
	}
	if plan.Needs.Object {
		object = a.GetObject()
	}
	oldObject, oldTarget, err := plan.convert(version, oldObject, o)
	switch {
	case err != nil:
	case current != nil && plan.Needs.Object: // in the version already, whatever kind a policy may have written into it
		encodeObject(e, wire.RootObject(i), current, plan.read.Object)
	default:
		var target *target
		if object, target, err = plan.convert(version, object, o); err == nil {
			encodeObject(e, wire.RootObject(i), object, plan.read.Object)
			version.release(target)
		}
	}
	if err != nil {
		text := fmt.Sprintf("failed to convert object version: %v", err)
		e.SetError(wire.RootObject(i), text)
		e.SetError(wire.RootOldObject(i), text)
		return
	}
	if currentOld != nil && plan.Needs.OldObject {
		oldObject = currentOld
	}
	encodeObject(e, wire.RootOldObject(i), oldObject, plan.read.OldObject)
	version.release(oldTarget)
}

// convert is version.convert, or upstream's conversion in plain mode.
func (plan *Plan) convert(v *version, object runtime.Object, o admission.ObjectInterfaces) (runtime.Object, *target, error) {
	if !plan.PlainMode || object == nil {
		return v.convert(object, o)
	}
	converted, err := admission.ConvertToGVK(object, v.kind, o)
	return converted, nil, err
}

func encodeObject(e *wire.Encoder, root int, object runtime.Object, projection *wire.Projection) {
	if object == nil {
		e.SetNull(root)
		return
	}
	e.SetProjected(root, object, projection)
}
