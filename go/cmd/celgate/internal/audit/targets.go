package audit

import (
	"fmt"
	"slices"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/webhook/predicates/rules"

	"github.com/celgate/celgate/go/cmd/celgate/internal/live"
	"github.com/celgate/celgate/go/cmd/celgate/internal/policyset"
)

// target is a resource whose objects are read.
type target struct {
	live.Resource
	// updates is true if a policy matches UPDATE. created holds the policies that match only CREATE.
	updates bool
	created map[*policyset.Policy]bool
	// mutated is true if a mutating policy matches.
	mutated bool
}

// targets returns the resources that policies can match, each in the version that most policies name. If wanted is not
// empty, it limits the result to the resources that the user named.
func targets(policies []*policyset.Policy, known *live.Resources, wanted []schema.GroupResource, namespaced bool) []*target {
	var found []*target
	best := map[schema.GroupResource]int{}
	chosen := map[schema.GroupResource]*target{}
	for _, resource := range known.All {
		name := resource.GroupResource()
		if !resource.Writable || !resource.Namespaced && namespaced || len(wanted) > 0 && !slices.Contains(wanted, name) || exempt(resource.Kind) {
			continue
		}
		t, direct := targetOf(policies, known, resource)
		if !t.updates && len(t.created) == 0 {
			continue
		}
		if chosen[name] == nil {
			if hasEquivalent(known, resource, chosen) {
				continue
			}
			chosen[name] = t
			found = append(found, t)
		} else if direct > best[name] {
			*chosen[name] = *t
		} else {
			continue
		}
		best[name] = direct
	}
	return found
}

// mayMatch reports whether a rule of any policy covers an API group.
func mayMatch(policies []*policyset.Policy, group string) bool {
	return slices.ContainsFunc(policies, func(p *policyset.Policy) bool {
		return p.Spec.MatchConstraints != nil &&
			slices.ContainsFunc(p.Spec.MatchConstraints.ResourceRules, func(rule admissionregistrationv1.NamedRuleWithOperations) bool {
				return slices.Contains(rule.APIGroups, group) || slices.Contains(rule.APIGroups, "*")
			})
	})
}

// exempt reports whether a kind is exempt from all policies, so that a broken policy can always be repaired.
func exempt(kind schema.GroupVersionKind) bool {
	request := admission.NewAttributesRecord(nil, nil, kind, "", "", schema.GroupVersionResource{}, "", "", nil, false, nil)
	return rules.IsExemptAdmissionConfigurationResource(request) &&
		kind.Kind != "ValidatingWebhookConfiguration" && kind.Kind != "MutatingWebhookConfiguration"
}

// hasEquivalent reports whether an equivalent resource has already been chosen.
func hasEquivalent(known *live.Resources, resource live.Resource, chosen map[schema.GroupResource]*target) bool {
	return slices.ContainsFunc(known.Equivalent.EquivalentResourcesFor(resource.GroupVersionResource, ""), func(other schema.GroupVersionResource) bool {
		return chosen[other.GroupResource()] != nil
	})
}

// targetOf returns how policies match a resource. direct is the number of policies that name its version.
func targetOf(policies []*policyset.Policy, known *live.Resources, resource live.Resource) (t *target, direct int) {
	t = &target{Resource: resource, created: map[*policyset.Policy]bool{}}
	for _, policy := range policies {
		constraints := policy.Spec.MatchConstraints
		if constraints == nil {
			continue
		}
		candidates := []schema.GroupVersionResource{resource.GroupVersionResource}
		if constraints.MatchPolicy == nil || *constraints.MatchPolicy != admissionregistrationv1.Exact {
			candidates = append(candidates, known.Equivalent.EquivalentResourcesFor(resource.GroupVersionResource, "")...)
		}
		for i, candidate := range candidates {
			updates := matches(constraints, candidate, resource, admission.Update)
			if !updates && !matches(constraints, candidate, resource, admission.Create) {
				continue
			}
			if updates {
				t.updates = true
			} else {
				t.created[policy] = true
			}
			t.mutated = t.mutated || policy.Mutating
			if i == 0 {
				direct++
			}
			break
		}
	}
	return t, direct
}

func matches(
	constraints *admissionregistrationv1.MatchResources, name schema.GroupVersionResource, resource live.Resource, operation admission.Operation,
) bool {
	namespace := ""
	if resource.Namespaced {
		namespace = "any"
	}
	request := admission.NewAttributesRecord(nil, nil, resource.Kind, namespace, "", name, "", operation, nil, false, nil)
	matching := func(rule admissionregistrationv1.NamedRuleWithOperations) bool {
		return (&rules.Matcher{Rule: rule.RuleWithOperations, Attr: request}).Matches()
	}
	return slices.ContainsFunc(constraints.ResourceRules, matching) &&
		!slices.ContainsFunc(constraints.ExcludeResourceRules, func(rule admissionregistrationv1.NamedRuleWithOperations) bool {
			return len(rule.ResourceNames) == 0 && matching(rule)
		})
}

// named returns the resources of --kinds.
func named(known *live.Resources, words []string) ([]schema.GroupResource, error) {
	var all []schema.GroupResource
	for _, word := range words {
		found := known.Named(word)
		if len(found) == 0 {
			return nil, fmt.Errorf("--kinds: the cluster has no %q. `kubectl api-resources` lists its resources", word)
		}
		all = append(all, found...)
	}
	return all, nil
}
