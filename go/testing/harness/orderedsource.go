package harness

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"
	"k8s.io/client-go/informers"
)

// storedObject is a policy or a binding.
type storedObject interface {
	metav1.Object
	runtime.Object
}

// policyKind is all that differs between the kinds of policies. P is the API type of a policy, B that of a binding, and E
// what upstream compiles a policy to.
type policyKind[P, B storedObject, E generic.Evaluator] struct {
	policies, bindings schema.GroupVersionResource
	policyAccessor     func(P) generic.PolicyAccessor
	bindingAccessor    func(B) generic.BindingAccessor
	compile            func(P) (E, error)
	// isFirst says which policies come before the others. It may be nil.
	isFirst func(P) bool
}

// orderedSource makes the hooks that upstream's source makes of the API's policies, but sorted by name.
type orderedSource[P, B storedObject, E generic.Evaluator] struct {
	*policyKind[P, B, E]
	state    *State
	compiled map[string]compiledUpstream[E]
	// scopes has the scopes of paramKinds that were found. An entry stays as long as a bound policy names the kind.
	scopes map[schema.GroupVersionKind]meta.RESTScope
}

type compiledUpstream[E generic.Evaluator] struct {
	version   string
	evaluator E
}

func newOrderedSource[P, B storedObject, E generic.Evaluator](state *State, kind *policyKind[P, B, E]) *orderedSource[P, B, E] {
	return &orderedSource[P, B, E]{
		policyKind: kind, state: state, compiled: map[string]compiledUpstream[E]{}, scopes: map[schema.GroupVersionKind]meta.RESTScope{},
	}
}

// hooks returns the policies of now.
func (s *orderedSource[P, B, E]) hooks() (hooks []generic.PolicyHook[P, B, E], err error) {
	policies, bindings := list[P](s.state, s.policies), list[B](s.state, s.bindings)
	slices.SortFunc(policies, s.compare)
	slices.SortFunc(bindings, byName)
	named := map[schema.GroupVersionKind]bool{}
	known := map[string]bool{}
	for _, policy := range policies {
		known[policy.GetName()] = true
		hook := generic.PolicyHook[P, B, E]{Policy: policy, DynamicClient: s.state.dynamicClient(), RESTMapper: s.state.restMapper()}
		var kind *schema.GroupVersionKind
		if paramKind := s.policyAccessor(policy).GetParamKind(); paramKind != nil {
			version, err := schema.ParseGroupVersion(paramKind.APIVersion)
			if err != nil {
				continue
			}
			kind = new(version.WithKind(paramKind.Kind))
		}
		for _, binding := range bindings {
			if s.bindingAccessor(binding).GetPolicyName().Name == policy.GetName() {
				hook.Bindings = append(hook.Bindings, binding)
			}
		}
		if len(hook.Bindings) == 0 {
			continue
		}
		if kind != nil {
			named[*kind] = true
		}
		hook.ParamInformer, hook.ParamScope, hook.ConfigurationError = s.params(kind)
		if hook.Evaluator, err = s.evaluator(policy); err != nil {
			return nil, err
		}
		hooks = append(hooks, hook)
	}
	maps.DeleteFunc(s.compiled, func(name string, _ compiledUpstream[E]) bool { return !known[name] })
	maps.DeleteFunc(s.scopes, func(kind schema.GroupVersionKind, _ meta.RESTScope) bool { return !named[kind] })
	return hooks, nil
}

func (s *orderedSource[P, B, E]) compare(a, b P) int {
	if s.isFirst != nil && s.isFirst(a) != s.isFirst(b) {
		if s.isFirst(a) {
			return -1
		}
		return 1
	}
	return byName(a, b)
}

// params returns what upstream's source finds for a paramKind.
func (s *orderedSource[P, B, E]) params(kind *schema.GroupVersionKind) (informers.GenericInformer, meta.RESTScope, error) {
	if kind == nil {
		return nil, nil, nil
	}
	resource, _ := meta.UnsafeGuessKindToResource(*kind)
	if scope, found := s.scopes[*kind]; found {
		return s.state.params(resource), scope, nil
	}
	mapping, err := s.state.restMapper().RESTMapping(kind.GroupKind(), kind.Version)
	if err != nil {
		return nil, nil, unknownKindError{*kind}
	}
	s.scopes[*kind] = mapping.Scope
	return s.state.params(mapping.Resource), mapping.Scope, nil
}

func (s *orderedSource[P, B, E]) evaluator(policy P) (E, error) {
	name, version := policy.GetName(), policy.GetResourceVersion()
	if known, found := s.compiled[name]; found && known.version == version {
		return known.evaluator, nil
	}
	evaluator, err := s.compile(policy)
	if err == nil {
		s.compiled[name] = compiledUpstream[E]{version, evaluator}
	}
	return evaluator, err
}

type unknownKindError struct{ kind schema.GroupVersionKind }

func (e unknownKindError) Error() string {
	return "failed to find resource referenced by paramKind: '" + e.kind.String() + "'"
}
