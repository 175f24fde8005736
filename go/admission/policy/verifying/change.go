package verifying

import (
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/celgate/celgate/go/internal/answer"
)

// change is what a plugin for MutatingAdmissionPolicies has made of a request.
type change struct {
	// object stays as it is. It may be nil.
	object runtime.Object
	// again says that the plugin asked for a second pass. Only the first pass can.
	again bool
}

// differencesTo compares Go values: validation and later plugins can tell objects apart that are equal as JSON, or for equality.Semantic.
func (c *change) differencesTo(ours *change) []answer.Difference {
	return append(answer.Diff("object", c.object, ours.object), answer.Diff("reinvocation", c.again, ours.again)...)
}
