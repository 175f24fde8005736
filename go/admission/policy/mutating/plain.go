package mutating

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"

	"github.com/celgate/celgate/go/internal/wire"
)

// plainViews are object and oldObject as unstructured content; nil where expressions read the Go value.
//
// Upstream's mutations read unstructured content until a match condition is evaluated. Its LazyObject keeps that content
// until the object is replaced, so later expressions read it, too. They then compare quantities as text, for instance.
type plainViews struct{ object, oldObject runtime.Object }

// hasLateConditions reports whether match conditions follow a mutation that reads unstructured content. It takes a static
// policy, as of the API's policies those with conditions come first.
func hasLateConditions(steps []wire.Entry) bool {
	first := slices.IndexFunc(steps, func(step wire.Entry) bool { return step.Plain })
	return first >= 0 && slices.ContainsFunc(steps[first:], func(step wire.Entry) bool { return !step.Plain })
}

// keepViews notes what upstream keeps after a mutation. One that fails does not replace the object.
func (o *object) keepViews(step *wire.Entry, failed bool) {
	if step.Plain {
		o.views.oldObject = plainView(&o.VersionedOldObject)
	}
	if !failed {
		o.views.object = nil
	} else if step.Plain {
		o.views.object = plainView(&o.VersionedObject)
	}
}

// plainView converts an object, which then keeps the content for upstream's evaluator, too.
func plainView(object *admission.LazyObject) runtime.Object {
	if value, err := object.CELValue(); err == nil && value != nil {
		if content, ok := value.Value().(map[string]any); ok {
			return &unstructured.Unstructured{Object: content}
		}
	}
	return nil
}
