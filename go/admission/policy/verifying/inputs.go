package verifying

import (
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"

	"github.com/celgate/celgate/go/internal/policies"
)

// recording has the policies and params by which upstream's engine has decided a request.
type recording interface {
	// replay decides a copy of the request by them again, in celgate's order. Upstream's metrics leave it out.
	replay(ctx context.Context, a admission.Attributes, o admission.ObjectInterfaces) error
	// agreesWith reports whether celgate's engine had the same versions of all that can concern the request.
	agreesWith(ours *policies.Inputs, a admission.Attributes, o admission.ObjectInterfaces) bool
	// policyNames returns the policies whose constraints match the request.
	policyNames(a admission.Attributes, o admission.ObjectInterfaces) []string
}

// noPolicies is the recording of a request that upstream's plugin has not dispatched.
type noPolicies struct{}

func (noPolicies) replay(context.Context, admission.Attributes, admission.ObjectInterfaces) error {
	return nil
}

func (noPolicies) agreesWith(*policies.Inputs, admission.Attributes, admission.ObjectInterfaces) bool {
	return true
}

func (noPolicies) policyNames(admission.Attributes, admission.ObjectInterfaces) []string { return nil }

// upstreamInputs is the recording of a dispatched request.
type upstreamInputs[P, B policies.Object, E any] struct {
	*recorder[P, B, E]
	hooks  []generic.PolicyHook[P, B, E]
	params map[schema.GroupVersionKind]*paramReads
	// namespace is the resourceVersion of the request's namespace. Both engines read it from one cache, at different times.
	namespace string
}

// recordingParams returns a copy of the hooks that reads params through the recording.
func (u *upstreamInputs[P, B, E]) recordingParams(hooks []generic.PolicyHook[P, B, E]) []generic.PolicyHook[P, B, E] {
	hooks = slices.Clone(hooks)
	for i := range hooks {
		hook := &hooks[i]
		if hook.ParamInformer == nil {
			continue
		}
		paramKind := u.engine.policyAccessor(hook.Policy).GetParamKind()
		kind := schema.FromAPIVersionAndKind(paramKind.APIVersion, paramKind.Kind)
		if u.params[kind] == nil {
			u.params[kind] = newParamReads(hook.ParamInformer, hook.DynamicClient)
		}
		hook.ParamInformer, hook.DynamicClient = u.params[kind], u.params[kind]
	}
	return hooks
}

func (u *upstreamInputs[P, B, E]) agreesWith(ours *policies.Inputs, a admission.Attributes, o admission.ObjectInterfaces) bool {
	for kind, params := range ours.Params {
		if reads := u.params[kind]; reads != nil && !reads.agreeWith(params) {
			return false
		}
	}
	hooks, dispatched := ours.Hooks.([]policies.Hook[P, B])
	return u.namespace == u.namespaceVersion(a) &&
		(!dispatched || reflect.DeepEqual(matchingPolicies(u.recorder, u.hooks, a, o), matchingPolicies(u.recorder, hooks, a, o)))
}

func (u *upstreamInputs[P, B, E]) policyNames(a admission.Attributes, o admission.ObjectInterfaces) []string {
	return slices.Sorted(maps.Keys(matchingPolicies(u.recorder, u.hooks, a, o)))
}

// heldPolicy is all of a hook that decisions depend on.
type heldPolicy struct {
	spec               any
	bindingSpecs       map[string]any
	configurationError string
}

// matchingPolicies returns the policies whose constraints may match a request, by name. Changes of other policies do not excuse
// a difference.
func matchingPolicies[P, B policies.Object, E, Evaluator any](
	r *recorder[P, B, E], hooks []generic.PolicyHook[P, B, Evaluator], a admission.Attributes, o admission.ObjectInterfaces,
) map[string][]heldPolicy {
	held := map[string][]heldPolicy{}
	for _, hook := range hooks {
		if matches, _, _, err := r.matcher.DefinitionMatches(a, o, r.engine.policyAccessor(hook.Policy)); err == nil && !matches {
			continue
		}
		policy := heldPolicy{spec: specOf(hook.Policy), bindingSpecs: map[string]any{}, configurationError: fmt.Sprint(hook.ConfigurationError)}
		for _, binding := range hook.Bindings {
			policy.bindingSpecs[binding.GetName()] = specOf(binding)
		}
		// A static policy can have the name of one in the API.
		held[hook.Policy.GetName()] = append(held[hook.Policy.GetName()], policy)
	}
	return held
}

// specOf returns the spec of a policy or binding. Versions would not do: static policies have none, and a new status changes
// nothing.
func specOf(object any) any { return reflect.ValueOf(object).Elem().FieldByName("Spec").Interface() }
