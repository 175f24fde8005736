package dispatch

import (
	"bytes"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/klog/v2"

	"github.com/celgate/celgate/go/internal/wire"
)

// Request is a request while one plugin decides it, with its record. Release ends it.
type Request struct {
	Versions
	// record is nil before the first Encode.
	record *wire.Encoder
}

// NewRequest begins a request.
func NewRequest(a admission.Attributes, o admission.ObjectInterfaces) Request {
	return Request{Versions: Versions{Attributes: a, Interfaces: o}}
}

// Release gives the record's memory back.
func (r *Request) Release() {
	if r.record != nil {
		r.record.Put()
		r.record = nil
	}
}

// Views returns what expressions read in place of object and oldObject in a version, nil for the objects themselves.
type Views func(schema.GroupVersionKind) (object, oldObject runtime.Object)

// Encode writes the request record with the roots that the plan needs (docs/reference/record-format.md, "The request record"), and
// reports whether it differs from the previous one. Selectors see the request's own labels, whatever policies have changed.
// views may be nil.
func (r *Request) Encode(plan *Plan, namespaces *Namespaces, views Views) (differs bool) {
	a, e := r.Attributes, wire.Get(wire.RequestRoots(len(plan.versions)))
	if plan.Needs.Request {
		e.SetRequest(a, plan.read.Request)
	}
	namespaces.encode(e, plan.Needs, a)
	if plan.Needs.ObjectLabels {
		encodeLabels(e, wire.RootObjectLabels, a.GetObject())
		encodeLabels(e, wire.RootOldObjectLabels, a.GetOldObject())
	}
	for i, version := range plan.versions {
		switch converted := r.Converted(version.kind); {
		case converted != nil:
			plan.encodeConverted(e, i, converted, views)
		case !plan.PlainMode && r.convertsInProcess(version):
			plan.encodeOwnVersion(e, i, a, r.Interfaces)
		}
	}
	differs = r.record == nil || !bytes.Equal(r.record.Bytes(), e.Bytes())
	r.Release()
	r.record = e
	return differs
}

// convertsInProcess reports whether the objects get into a version without a webhook, and so need not wait for the core's
// question. That holds for the request's own version: built-in objects are converted by generated code, and custom
// resources have it already.
func (r *Request) convertsInProcess(v *version) bool {
	needsWebhook := func(object runtime.Object) bool {
		custom, ok := object.(*unstructured.Unstructured)
		return ok && !v.isOf(custom)
	}
	return v.isRequested && !needsWebhook(r.Attributes.GetObject()) && !needsWebhook(r.Attributes.GetOldObject())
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

// encodeConverted writes object and oldObject in the i-th version, as policies have left them.
func (plan *Plan) encodeConverted(e *wire.Encoder, i int, converted *admission.VersionedAttributes, views Views) {
	var object, oldObject runtime.Object
	if views != nil {
		object, oldObject = views(converted.VersionedKind)
	}
	if object == nil {
		object = converted.VersionedObject.Object()
	}
	if oldObject == nil {
		oldObject = converted.VersionedOldObject.Object()
	}
	object, oldObject = plan.needed(object, oldObject)
	encodeObject(e, wire.RootObject(i), object, plan.read.Object)
	encodeObject(e, wire.RootOldObject(i), oldObject, plan.read.OldObject)
}

// encodeOwnVersion converts object and oldObject to the i-th version, and writes them. Upstream converts oldObject first. If
// one conversion fails, both are errors.
func (plan *Plan) encodeOwnVersion(e *wire.Encoder, i int, a admission.Attributes, o admission.ObjectInterfaces) {
	version := plan.versions[i]
	object, oldObject := plan.needed(a.GetObject(), a.GetOldObject())
	oldObject, oldTarget, err := version.convert(oldObject, o)
	var target *target
	if err == nil {
		object, target, err = version.convert(object, o)
	}
	if err != nil {
		e.SetError(wire.RootObject(i), conversionFailure(err))
		e.SetError(wire.RootOldObject(i), conversionFailure(err))
		return
	}
	encodeObject(e, wire.RootObject(i), object, plan.read.Object)
	encodeObject(e, wire.RootOldObject(i), oldObject, plan.read.OldObject)
	version.release(target)
	version.release(oldTarget)
}

// needed returns nil in place of the objects that the plan does not read.
func (plan *Plan) needed(object, oldObject runtime.Object) (_, _ runtime.Object) {
	if !plan.Needs.Object {
		object = nil
	}
	if !plan.Needs.OldObject {
		oldObject = nil
	}
	return object, oldObject
}

// conversionFailure returns the text that the core gets for an error of a conversion.
func conversionFailure(err error) string { return "failed to convert object version: " + err.Error() }

func encodeObject(e *wire.Encoder, root int, object runtime.Object, projection *wire.Projection) {
	if object == nil {
		e.SetNull(root)
		return
	}
	e.SetProjected(root, object, projection)
}
