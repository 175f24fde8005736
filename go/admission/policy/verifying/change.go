package verifying

import (
	"reflect"

	"k8s.io/apimachinery/pkg/runtime"
)

// change is what a plugin for MutatingAdmissionPolicies has made of a request.
type change struct {
	// object stays as it is. It may be nil.
	object runtime.Object
	// again says that the plugin asked for a second pass. Only the first pass can.
	again bool
}

func (c *change) differencesTo(ours *change) (differences []string) {
	// Validation and later plugins can tell objects apart that are equal as JSON, or for equality.Semantic.
	if !reflect.DeepEqual(c.object, ours.object) {
		differences = append(differences, "object")
	}
	if c.again != ours.again {
		differences = append(differences, "reinvocation")
	}
	return differences
}
