package mutating_test

import (
	"fmt"

	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/namespace/lifecycle"

	"github.com/celgate/celgate/go/admission/policy/mutating"
)

// A server that assembles its own set of plugins registers this one in place of upstream's.
// A name can be registered only once, so start with an empty set. celgate.NewPlugins returns a complete one.
func ExampleRegister() {
	plugins := admission.NewPlugins()
	lifecycle.Register(plugins)
	mutating.Register(plugins)
	fmt.Println(plugins.Registered())
	// Output: [MutatingAdmissionPolicy NamespaceLifecycle]
}
