package mutating

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"

	"github.com/celgate/celgate/go/internal/serverversion"
	"github.com/celgate/celgate/go/internal/trace"
	"github.com/celgate/celgate/go/internal/wire"
)

// unstructuredViews holds object and oldObject as unstructured content. A field is nil if expressions read the Go value.
//
// Upstream's mutations read unstructured content until a match condition is evaluated. Its LazyObject caches that content until
// the object is replaced, so later expressions read it too. They then compare quantities as strings, for example.
type unstructuredViews struct{ object, oldObject runtime.Object }

// hasLateConditions reports whether match conditions follow a mutation that reads unstructured content. This requires a static
// policy, because among API policies those with conditions run first.
func hasLateConditions(steps []wire.Entry) bool {
	first := slices.IndexFunc(steps, func(step wire.Entry) bool { return step.Plain })
	return first >= 0 && serverversion.HasTypedValues() && slices.ContainsFunc(steps[first:], func(step wire.Entry) bool { return !step.Plain })
}

// readTyped makes upstream's expressions read the Go values, as they do after a match condition.
func (o *object) readTyped() {
	//lint:ignore SA1019 upstream's match conditions set it, too
	o.VersionedObject.UseSchemalessTypeRef, o.VersionedOldObject.UseSchemalessTypeRef = true, true
}

// cacheViews records what upstream has cached after a mutation. A failed mutation does not replace the object.
func (o *object) cacheViews(step *wire.Entry, failed bool, fallback trace.Fallback) {
	// Upstream converts nothing for an expression that does not compile. Only the fallback knows whether it does.
	converts := fallback != trace.FallbackCompilation
	if step.Plain {
		o.views.oldObject = unstructuredView(&o.VersionedOldObject, converts)
	}
	if !failed {
		o.views.object = nil
	} else if step.Plain {
		o.views.object = unstructuredView(&o.VersionedObject, converts)
	}
}

// unstructuredView returns the unstructured content that a LazyObject has cached, or nil. With converts, it has the LazyObject
// convert and cache the content first, so that the fallback sees it too.
func unstructuredView(object *admission.LazyObject, converts bool) runtime.Object {
	if !converts {
		object = new(*object)
		//lint:ignore SA1019 it keeps the copy from converting
		object.UseSchemalessTypeRef = true
	}
	if value, err := object.CELValue(); err == nil && value != nil {
		if content, ok := value.Value().(map[string]any); ok {
			return &unstructured.Unstructured{Object: content}
		}
	}
	return nil
}
