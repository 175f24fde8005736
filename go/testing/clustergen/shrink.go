package clustergen

import (
	"context"
	"slices"

	v1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/celgate/celgate/go/testing/harness"
)

// shrink reduces a script while compare finds that the same parts of an outcome differ.
func shrink(ctx context.Context, script *harness.Script, difference *harness.Difference,
	compare func(*harness.Script) (*harness.Difference, error)) (*harness.Script, *harness.Difference) {
	s := &shrinker{ctx: ctx, compare: compare, best: script, difference: difference}
	s.steps()
	for changed := true; changed && ctx.Err() == nil; {
		changed = false
		// A reduced script has fewer edits, so i may be past the end.
		for i := 0; ; i++ {
			edits := edits(s.best)
			if i >= len(edits) {
				break
			}
			if s.try(edits[i]) {
				changed, i = true, i-1
			}
		}
	}
	return s.best, s.difference
}

type shrinker struct {
	ctx        context.Context
	compare    func(*harness.Script) (*harness.Difference, error)
	best       *harness.Script
	difference *harness.Difference
}

// edit changes a script. It returns false if there was nothing to change.
type edit func(*harness.Script) bool

// try keeps an edit if the script still has the difference.
func (s *shrinker) try(e edit) bool {
	copied := clone(s.best)
	if s.ctx.Err() != nil || !e(copied) || len(copied.Steps) == 0 {
		return false
	}
	difference, err := s.compare(copied)
	if err != nil || difference == nil || difference.What != s.difference.What {
		return false
	}
	s.best, s.difference = copied, difference
	return true
}

// steps removes requests, at first many at a time.
func (s *shrinker) steps() {
	if at := s.difference.Step; at >= 0 {
		s.try(func(script *harness.Script) bool { script.Steps = script.Steps[:at+1]; return true })
	}
	for size := len(s.best.Steps); size > 0; size /= 2 {
		for at := 0; at < len(s.best.Steps); {
			end := min(at+size, len(s.best.Steps))
			if !s.try(withoutSteps(at, end, false)) && !s.try(withoutSteps(at, end, true)) {
				at = end
			}
		}
	}
}

// withoutSteps removes requests. If keep is set, their changes move to the next request.
func withoutSteps(at, end int, keep bool) edit {
	return func(script *harness.Script) bool {
		var changes []harness.Change
		for _, step := range script.Steps[at:end] {
			changes = append(changes, step.Changes...)
		}
		if keep && (end == len(script.Steps) || len(changes) == 0) {
			return false
		}
		if keep {
			script.Steps[end].Changes = append(changes, script.Steps[end].Changes...)
		}
		script.Steps = slices.Delete(script.Steps, at, end)
		return true
	}
}

func clone(script *harness.Script) *harness.Script {
	cluster := *script.Cluster
	cluster.Policies, cluster.Bindings, cluster.Namespaces = copies(cluster.Policies), copies(cluster.Bindings), copies(cluster.Namespaces)
	cluster.Mutating, cluster.MutatingBindings = copies(cluster.Mutating), copies(cluster.MutatingBindings)
	cluster.Params, cluster.Kinds = slices.Clone(cluster.Params), slices.Clone(cluster.Kinds)
	if cluster.Static != nil {
		cluster.Static = cluster.Static.DeepCopy()
	}
	copied := &harness.Script{Cluster: &cluster}
	for _, step := range script.Steps {
		request := *step.Request
		copiedStep := harness.Step{Name: step.Name, Request: &request}
		for _, change := range step.Changes {
			if change.Apply != nil {
				change.Apply = change.Apply.DeepCopyObject()
			}
			if change.Static != nil {
				change.Static = change.Static.DeepCopy()
			}
			copiedStep.Changes = append(copiedStep.Changes, change)
		}
		copied.Steps = append(copied.Steps, copiedStep)
	}
	return copied
}

func copies[T interface{ DeepCopy() T }](objects []T) []T {
	var copied []T
	for _, object := range objects {
		copied = append(copied, object.DeepCopy())
	}
	return copied
}

// edits returns all edits that reduce a script, the most effective ones first.
func edits(script *harness.Script) (all []edit) {
	cluster := script.Cluster
	removing(&all, len(cluster.Policies), func(s *harness.Script, i int) { s.Cluster.Policies = slices.Delete(s.Cluster.Policies, i, i+1) })
	removing(&all, len(cluster.Bindings), func(s *harness.Script, i int) { s.Cluster.Bindings = slices.Delete(s.Cluster.Bindings, i, i+1) })
	removing(&all, len(cluster.Mutating), func(s *harness.Script, i int) { s.Cluster.Mutating = slices.Delete(s.Cluster.Mutating, i, i+1) })
	removing(&all, len(cluster.MutatingBindings), func(s *harness.Script, i int) {
		s.Cluster.MutatingBindings = slices.Delete(s.Cluster.MutatingBindings, i, i+1)
	})
	if cluster.Static != nil {
		all = append(all, staticEdits(cluster.Static, func(s *harness.Script) *harness.Static { return s.Cluster.Static })...)
	}
	removing(&all, len(cluster.Params), func(s *harness.Script, i int) { s.Cluster.Params = slices.Delete(s.Cluster.Params, i, i+1) })
	removing(&all, len(cluster.Namespaces), func(s *harness.Script, i int) { s.Cluster.Namespaces = slices.Delete(s.Cluster.Namespaces, i, i+1) })
	removing(&all, len(cluster.Kinds), func(s *harness.Script, i int) { s.Cluster.Kinds = slices.Delete(s.Cluster.Kinds, i, i+1) })
	for i := range script.Steps {
		all = append(all, withoutSteps(i, i+1, false), withoutSteps(i, i+1, true))
		removing(&all, len(script.Steps[i].Changes), func(s *harness.Script, j int) { s.Steps[i].Changes = slices.Delete(s.Steps[i].Changes, j, j+1) })
		all = append(all, requestEdits(i)...)
	}
	for i := range cluster.Policies {
		all = append(all, policyEdits(cluster.Policies[i], func(s *harness.Script) runtime.Object { return s.Cluster.Policies[i] })...)
	}
	for i := range cluster.Bindings {
		all = append(all, bindingEdits(func(s *harness.Script) runtime.Object { return s.Cluster.Bindings[i] })...)
	}
	for i, step := range script.Steps {
		if len(script.Steps) == 1 && step.Request.Object != nil && len(cluster.Mutating)+len(cluster.MutatingBindings) > 0 {
			all = append(all, objectEdits(i, step.Request.Object)...)
		}
	}
	for i := range cluster.Mutating {
		all = append(all, mutatingEdits(cluster.Mutating[i], func(s *harness.Script) runtime.Object { return s.Cluster.Mutating[i] })...)
	}
	for i := range cluster.MutatingBindings {
		all = append(all, mutatingBindingEdits(func(s *harness.Script) runtime.Object { return s.Cluster.MutatingBindings[i] })...)
	}
	for i := range script.Steps {
		for j, change := range script.Steps[i].Changes {
			get := func(s *harness.Script) runtime.Object { return s.Steps[i].Changes[j].Apply }
			if change.Static != nil {
				all = append(all, staticEdits(change.Static, func(s *harness.Script) *harness.Static { return s.Steps[i].Changes[j].Static })...)
			}
			switch object := change.Apply.(type) {
			case *v1.ValidatingAdmissionPolicy:
				all = append(all, policyEdits(object, get)...)
			case *v1.ValidatingAdmissionPolicyBinding:
				all = append(all, bindingEdits(get)...)
			case *v1.MutatingAdmissionPolicy:
				all = append(all, mutatingEdits(object, get)...)
			case *v1.MutatingAdmissionPolicyBinding:
				all = append(all, mutatingBindingEdits(get)...)
			}
		}
	}
	return all
}

func removing(all *[]edit, n int, remove func(*harness.Script, int)) {
	for i := range n {
		*all = append(*all, func(s *harness.Script) bool { remove(s, i); return true })
	}
}

// clearing sets a field to its zero value.
func clearing[T comparable](field func(*harness.Script) *T) edit {
	return func(s *harness.Script) bool {
		var zero T
		at := field(s)
		changed := *at != zero
		*at = zero
		return changed
	}
}

func requestEdits(i int) []edit {
	return []edit{
		clearing(func(s *harness.Script) *runtime.Object { return &s.Steps[i].Request.OldObject }),
		clearing(func(s *harness.Script) *runtime.Object { return &s.Steps[i].Request.Object }),
		clearing(func(s *harness.Script) *runtime.Object { return &s.Steps[i].Request.Options }),
		clearing(func(s *harness.Script) *bool { return &s.Steps[i].Request.DryRun }),
		clearing(func(s *harness.Script) *bool { return &s.Steps[i].Request.Ended }),
		clearing(func(s *harness.Script) *string { return &s.Steps[i].Request.Subresource }),
		clearing(func(s *harness.Script) *harness.Reinvocation { return &s.Steps[i].Request.Reinvocation }),
		func(s *harness.Script) bool {
			had := s.Steps[i].Request.User != nil
			s.Steps[i].Request.User = nil
			return had
		},
	}
}

// policyEdits returns edits of the policy that get finds in a script.
func policyEdits(policy *v1.ValidatingAdmissionPolicy, get func(*harness.Script) runtime.Object) (all []edit) {
	spec := func(s *harness.Script) *v1.ValidatingAdmissionPolicySpec {
		return &get(s).(*v1.ValidatingAdmissionPolicy).Spec
	}
	removing(&all, len(policy.Spec.Validations), func(s *harness.Script, i int) { spec(s).Validations = slices.Delete(spec(s).Validations, i, i+1) })
	removing(&all, len(policy.Spec.MatchConditions), func(s *harness.Script, i int) {
		spec(s).MatchConditions = slices.Delete(spec(s).MatchConditions, i, i+1)
	})
	removing(&all, len(policy.Spec.AuditAnnotations), func(s *harness.Script, i int) {
		spec(s).AuditAnnotations = slices.Delete(spec(s).AuditAnnotations, i, i+1)
	})
	removing(&all, len(policy.Spec.Variables), func(s *harness.Script, i int) { spec(s).Variables = slices.Delete(spec(s).Variables, i, i+1) })
	for i := range policy.Spec.Validations {
		all = append(all,
			clearing(func(s *harness.Script) *string { return &spec(s).Validations[i].MessageExpression }),
			clearing(func(s *harness.Script) *string { return &spec(s).Validations[i].Message }),
			clearing(func(s *harness.Script) **metav1.StatusReason { return &spec(s).Validations[i].Reason }))
	}
	all = append(all, clearing(func(s *harness.Script) **v1.ParamKind { return &spec(s).ParamKind }))
	return append(all, matchEdits(func(s *harness.Script) *v1.MatchResources { return spec(s).MatchConstraints })...)
}

// staticEdits returns edits of the manifests that get finds in a script.
func staticEdits(static *harness.Static, get func(*harness.Script) *harness.Static) (all []edit) {
	removing(&all, len(static.Policies), func(s *harness.Script, i int) { get(s).Policies = slices.Delete(get(s).Policies, i, i+1) })
	removing(&all, len(static.Bindings), func(s *harness.Script, i int) { get(s).Bindings = slices.Delete(get(s).Bindings, i, i+1) })
	for i, policy := range static.Policies {
		all = append(all, policyEdits(policy, func(s *harness.Script) runtime.Object { return get(s).Policies[i] })...)
	}
	for i := range static.Bindings {
		all = append(all, bindingEdits(func(s *harness.Script) runtime.Object { return get(s).Bindings[i] })...)
	}
	return append(all, staticMutatingEdits(static, get)...)
}

func bindingEdits(get func(*harness.Script) runtime.Object) []edit {
	spec := func(s *harness.Script) *v1.ValidatingAdmissionPolicyBindingSpec {
		return &get(s).(*v1.ValidatingAdmissionPolicyBinding).Spec
	}
	return append([]edit{
		clearing(func(s *harness.Script) **v1.MatchResources { return &spec(s).MatchResources }),
		clearing(func(s *harness.Script) **v1.ParamRef { return &spec(s).ParamRef }),
		func(s *harness.Script) bool {
			actions := &spec(s).ValidationActions
			long := len(*actions) > 1
			*actions = (*actions)[:min(1, len(*actions))]
			return long
		},
	}, matchEdits(func(s *harness.Script) *v1.MatchResources { return spec(s).MatchResources })...)
}

func matchEdits(get func(*harness.Script) *v1.MatchResources) []edit {
	selector := func(field func(*v1.MatchResources) **metav1.LabelSelector) edit {
		return func(s *harness.Script) bool {
			match := get(s)
			if match == nil || *field(match) == nil || len((*field(match)).MatchLabels)+len((*field(match)).MatchExpressions) == 0 {
				return false
			}
			*field(match) = &metav1.LabelSelector{}
			return true
		}
	}
	return []edit{
		selector(func(match *v1.MatchResources) **metav1.LabelSelector { return &match.NamespaceSelector }),
		selector(func(match *v1.MatchResources) **metav1.LabelSelector { return &match.ObjectSelector }),
		func(s *harness.Script) bool {
			match := get(s)
			if match == nil || len(match.ExcludeResourceRules) == 0 {
				return false
			}
			match.ExcludeResourceRules = nil
			return true
		},
		func(s *harness.Script) bool {
			match := get(s)
			if match == nil || len(match.ResourceRules) < 2 {
				return false
			}
			match.ResourceRules = match.ResourceRules[1:]
			return true
		},
		func(s *harness.Script) bool {
			match := get(s)
			if match == nil || len(match.ResourceRules) < 2 {
				return false
			}
			match.ResourceRules = match.ResourceRules[:len(match.ResourceRules)-1]
			return true
		},
	}
}
