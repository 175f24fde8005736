// Package policyset provides a common view of validating and mutating policies and their bindings.
package policyset

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/tools/cache"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/internal/ordered"
	"github.com/celgate/celgate/go/internal/trace"
)

// Policy is a ValidatingAdmissionPolicy or a MutatingAdmissionPolicy.
type Policy struct {
	Name     string
	Mutating bool
	// Spec of a mutating policy has the fields that both kinds have in common.
	Spec      v1.ValidatingAdmissionPolicySpec
	Mutations []v1.Mutation
	// Bindings are sorted by name.
	Bindings []*Binding
	// Object is the policy in its API type.
	Object runtime.Object

	// validationReads caches ReadsOfValidation.
	validationReads sync.Map
}

// Binding is a binding of either kind.
type Binding struct {
	Name     string
	Mutating bool
	Spec     v1.ValidatingAdmissionPolicyBindingSpec
	Object   runtime.Object
}

// NewPolicy returns the view of a policy of either kind, without bindings.
func NewPolicy(object runtime.Object) *Policy {
	if p, ok := object.(*v1.MutatingAdmissionPolicy); ok {
		return &Policy{Name: p.Name, Mutating: true, Mutations: p.Spec.Mutations, Object: p, Spec: v1.ValidatingAdmissionPolicySpec{
			ParamKind: p.Spec.ParamKind, MatchConstraints: p.Spec.MatchConstraints, MatchConditions: p.Spec.MatchConditions,
			Variables: p.Spec.Variables, FailurePolicy: p.Spec.FailurePolicy,
		}}
	}
	p := object.(*v1.ValidatingAdmissionPolicy)
	return &Policy{Name: p.Name, Spec: p.Spec, Object: p}
}

// NewBinding returns the view of a binding of either kind.
func NewBinding(object runtime.Object) *Binding {
	if b, ok := object.(*v1.MutatingAdmissionPolicyBinding); ok {
		return &Binding{Name: b.Name, Mutating: true, Object: b, Spec: v1.ValidatingAdmissionPolicyBindingSpec{
			PolicyName: b.Spec.PolicyName, ParamRef: b.Spec.ParamRef, MatchResources: b.Spec.MatchResources,
		}}
	}
	b := object.(*v1.ValidatingAdmissionPolicyBinding)
	return &Binding{Name: b.Name, Spec: b.Spec, Object: b}
}

// Kind returns the kind of the policy.
func (p *Policy) Kind() string { return kind(p.Mutating) }

// Kind returns the kind of the binding.
func (b *Binding) Kind() string { return kind(b.Mutating) + "Binding" }

func kind(mutating bool) string {
	if mutating {
		return "MutatingAdmissionPolicy"
	}
	return "ValidatingAdmissionPolicy"
}

// Binding returns the binding with the given name, or nil.
func (p *Policy) Binding(name string) *Binding {
	return lists.Find(p.Bindings, func(b *Binding) bool { return b.Name == name })
}

// Set has the policies of a server.
type Set struct {
	// Policies are in the order in which they are evaluated.
	Policies []*Policy
	// Orphans are the bindings whose policy does not exist.
	Orphans []*Binding
	byName  map[key]*Policy
}

type key struct {
	name     string
	mutating bool
}

// Read returns the policies that informers have now.
func Read(factory informers.SharedInformerFactory) *Set {
	api := factory.Admissionregistration().V1()
	both := func(mutating, validating cache.SharedIndexInformer) []any {
		return slices.Concat(mutating.GetStore().List(), validating.GetStore().List())
	}
	s := &Set{byName: map[key]*Policy{}}
	for _, object := range both(api.MutatingAdmissionPolicies().Informer(), api.ValidatingAdmissionPolicies().Informer()) {
		p := NewPolicy(object.(runtime.Object))
		s.Policies = append(s.Policies, p)
		s.byName[key{p.Name, p.Mutating}] = p
	}
	slices.SortFunc(s.Policies, func(a, b *Policy) int { return cmp.Or(cmp.Compare(a.rank(), b.rank()), cmp.Compare(a.Name, b.Name)) })

	var bindings []*Binding
	for _, object := range both(api.MutatingAdmissionPolicyBindings().Informer(), api.ValidatingAdmissionPolicyBindings().Informer()) {
		bindings = append(bindings, NewBinding(object.(runtime.Object)))
	}
	slices.SortStableFunc(bindings, func(a, b *Binding) int { return cmp.Compare(a.Name, b.Name) })
	for _, b := range bindings {
		if p := s.byName[key{b.Spec.PolicyName, b.Mutating}]; p != nil {
			p.Bindings = append(p.Bindings, b)
		} else {
			s.Orphans = append(s.Orphans, b)
		}
	}
	return s
}

func (p *Policy) rank() int {
	switch mutating, ok := p.Object.(*v1.MutatingAdmissionPolicy); {
	case !ok:
		return 2
	case ordered.IsFirst(mutating):
		return 0
	}
	return 1
}

// Of returns the policy of an evaluation, or nil if the policy took effect after the set was read.
func (s *Set) Of(e *trace.Evaluation) *Policy { return s.byName[key{e.Policy, e.Mutating}] }

// InForce returns the policies that have a binding.
func (s *Set) InForce() []*Policy {
	return lists.Filter(s.Policies, func(p *Policy) bool { return len(p.Bindings) > 0 })
}

// MayMatch reports whether a policy in force has a rule for a resource that exists in one group only.
func (s *Set) MayMatch(resource schema.GroupResource) bool {
	matches := func(rule v1.NamedRuleWithOperations) bool {
		return sets.New(rule.APIGroups...).HasAny("*", resource.Group) && slices.ContainsFunc(rule.Resources, func(pattern string) bool {
			name, _, _ := strings.Cut(pattern, "/")
			return name == "*" || name == resource.Resource
		})
	}
	return slices.ContainsFunc(s.InForce(), func(p *Policy) bool {
		constraints := p.Spec.MatchConstraints
		return constraints == nil || len(constraints.ResourceRules) == 0 || slices.ContainsFunc(constraints.ResourceRules, matches)
	})
}

// Names returns the sorted names of all policies.
func (s *Set) Names() []string {
	names := lists.Map(s.Policies, func(p *Policy) string { return p.Name })
	slices.Sort(names)
	return slices.Compact(names)
}

// Ineffective collects the policies without a binding, and the bindings without their policy.
type Ineffective struct{ Unbound, Orphans []string }

// Add adds those of a set.
func (i *Ineffective) Add(s *Set) {
	for _, policy := range s.Policies {
		if len(policy.Bindings) == 0 {
			i.Unbound = lists.AppendNew(i.Unbound, policy.Name)
		}
	}
	for _, binding := range s.Orphans {
		i.Orphans = lists.AppendNew(i.Orphans, fmt.Sprintf("%s (policyName %s)", binding.Name, binding.Spec.PolicyName))
	}
}

// Warnings names them.
func (i *Ineffective) Warnings() (warnings []string) {
	if len(i.Unbound) > 0 {
		warnings = append(warnings, "policies without a binding have no effect: "+display.Names(i.Unbound))
	}
	if len(i.Orphans) > 0 {
		warnings = append(warnings, "bindings without their policy have no effect: "+display.Names(i.Orphans))
	}
	return warnings
}

// IsForeignGroup reports whether an API group belongs to Kyverno or Gatekeeper.
func IsForeignGroup(group string) bool {
	return group == "kyverno.io" || group == "policies.kyverno.io" || strings.HasSuffix(group, ".gatekeeper.sh")
}

// IsForeign reports whether a kind is a policy of Kyverno or Gatekeeper, which celgate does not evaluate.
func IsForeign(kind schema.GroupKind) bool {
	isOfGatekeeper := slices.Contains([]string{"templates.gatekeeper.sh", "constraints.gatekeeper.sh", "mutations.gatekeeper.sh"}, kind.Group)
	return isOfGatekeeper || IsForeignGroup(kind.Group) && strings.HasSuffix(kind.Kind, "Policy")
}
