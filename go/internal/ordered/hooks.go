package ordered

import (
	"cmp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"
	upstream "k8s.io/apiserver/pkg/admission/plugin/policy/mutating"
)

// Hooks returns a copy of hooks in the order of celgate's plugins. Static policies come first, as they are. Those for which
// isFirst holds follow, then the others, each group by name. Their bindings and params are sorted by name. isFirst may be nil.
func Hooks[P, B object, E any](hooks []generic.PolicyHook[P, B, E], isFirst func(P) bool) []generic.PolicyHook[P, B, E] {
	static := 0
	for static < len(hooks) && isStatic(hooks[static].Policy) {
		static++
	}
	hooks = slices.Clone(hooks)
	api := hooks[static:]
	slices.SortFunc(api, func(a, b generic.PolicyHook[P, B, E]) int { return compare(a.Policy, b.Policy, isFirst) })
	for i := range api {
		hook := &api[i]
		hook.Bindings = slices.SortedFunc(slices.Values(hook.Bindings), func(a, b B) int { return compare(a, b, nil) })
		if hook.ParamInformer != nil {
			hook.ParamInformer = sortedInformer{hook.ParamInformer}
		}
	}
	return hooks
}

// object is a policy or a binding.
type object interface {
	metav1.Object
	runtime.Object
}

func isStatic(policy object) bool {
	return strings.HasSuffix(policy.GetName(), ".static.k8s.io") && policy.GetResourceVersion() == ""
}

func compare[O object](a, b O, isFirst func(O) bool) int {
	if isFirst == nil || isFirst(a) == isFirst(b) {
		return cmp.Compare(a.GetName(), b.GetName())
	}
	if isFirst(a) {
		return -1
	}
	return 1
}

// Compare returns which of two MutatingAdmissionPolicies comes first.
func Compare(a, b *upstream.Policy) int { return compare(a, b, IsFirst) }

// IsFirst reports whether a policy comes before those for which it does not hold.
func IsFirst(policy *upstream.Policy) bool { return len(policy.Spec.MatchConditions) > 0 }
