package policies

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission/plugin/manifest/metrics"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/tools/cache"
)

// Kind is all that differs between the kinds of policies. P is the API type of a policy, and B that of a binding.
type Kind[P, B Object] struct {
	// Name is the kind of the policies. Their bindings' kind is the same with "Binding" after it.
	Name string
	// ManifestType is the type of static policies in upstream's metrics.
	ManifestType metrics.ManifestType

	// NewPolicyAccessor and NewBindingAccessor adapt the objects to upstream's generic code.
	NewPolicyAccessor  func(P) generic.PolicyAccessor
	NewBindingAccessor func(B) generic.BindingAccessor

	// PolicySpec and BindingSpec return the spec that the core reads, as a value that encoding/json can marshal.
	PolicySpec  func(P) any
	BindingSpec func(B) any

	// Policies and Bindings return the informer and the lister of the objects.
	Policies func(informers.SharedInformerFactory) (cache.SharedIndexInformer, Lister[P])
	Bindings func(informers.SharedInformerFactory) (cache.SharedIndexInformer, Lister[B])

	// BareParams says that expressions read params as their informer delivers them. Otherwise built-in params are converted to
	// maps with apiVersion and kind, as by upstream's validating dispatcher.
	BareParams bool

	// IsFirst says which of the API's policies are evaluated before the others. It may be nil.
	IsFirst func(P) bool
	// IsReinvoked says which policies can mutate in a request's second pass. It is nil if policies do not mutate.
	IsReinvoked func(P) bool
	// NewState makes what the plugin keeps for each version of a policy. It may be nil.
	NewState func(P) any

	// Published observes a published snapshot, for metrics. It may be nil.
	Published func(published *Snapshot[P, B])
}

// Object is a pointer to a policy or to a binding.
type Object interface {
	comparable
	metav1.Object
	runtime.Object
}

// Lister is what client-go's listers of cluster-scoped objects have in common.
type Lister[O Object] interface {
	List(selector labels.Selector) ([]O, error)
	Get(name string) (O, error)
}

// Hook is a policy with its bindings, params and compiled form.
type Hook[P, B Object] = generic.PolicyHook[P, B, *Evaluator]
