package audit

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/webhook/predicates/rules"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/live"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
)

// Target is a resource whose objects are read.
type Target struct {
	live.Resource
	Equivalent runtime.EquivalentResourceMapper
	// Updates is true if a policy matches UPDATE. Created holds the policies that match only CREATE.
	Updates bool
	Created map[*policyset.Policy]bool
	// Mutated is true if a mutating policy matches.
	Mutated bool
	// direct is the number of policies that name the resource's version.
	direct int
}

// Targets returns the resources whose objects the server's policies can match. Resources that cannot be read become
// problems of the cluster.
func Targets(ctx context.Context, cluster *live.Cluster, server *apiserver.Server, o Options) (found []*Target, warnings []string, err error) {
	known, err := cluster.Resources(ctx)
	if err != nil {
		return nil, nil, err
	}
	kinds, err := named(known, o.Kinds)
	if err != nil {
		return nil, nil, err
	}
	if o.Namespace != "" && len(cluster.Problems()) == 0 && !server.HasNamespace(o.Namespace) {
		return nil, nil, fmt.Errorf("cluster %s has no namespace %s", cluster.Name, o.Namespace)
	}
	inForce := server.Policies().InForce()
	for _, group := range slices.Sorted(maps.Keys(known.Failed)) {
		if len(kinds) == 0 && mayMatch(inForce, group) {
			cluster.Add(known.Failed[group])
		} else {
			warnings = append(warnings, known.Failed[group].Error()+". The audit does not need them")
		}
	}
	found = targets(inForce, known, kinds, o.Namespace != "")
	for _, t := range found {
		if _, err := server.Find(t.Kind); err != nil && t.Mutated {
			t.Mutated = false
			cluster.Add(fmt.Errorf("mutating policies are not evaluated for %s, whose schema celgate does not have", t.GroupResource()))
		}
	}
	return found, warnings, nil
}

// EachPage calls do for each page of objects, while it reads the next. A read error other than a timeout becomes a problem
// of the cluster.
func (t *Target) EachPage(ctx context.Context, cluster *live.Cluster, namespace string, typed bool, do func(live.Page) error) error {
	running, ctx := errgroup.WithContext(ctx)
	running.SetLimit(1)
	for page, err := range cluster.Pages(ctx, t.Resource, live.Selection{Namespace: namespace}, typed) {
		if err != nil {
			if failed := running.Wait(); failed != nil || live.IsTimeout(err) {
				return cmp.Or(failed, err)
			}
			cluster.Add(err)
			return nil
		}
		running.Go(func() error { return do(page) })
	}
	return running.Wait()
}

// targets returns the resources that policies can match, each in the version that most policies name. If wanted is not
// empty, it limits the result to the resources that the user named.
func targets(policies []*policyset.Policy, known *live.Resources, wanted []schema.GroupResource, namespaced bool) []*Target {
	var found []*Target
	chosen := map[schema.GroupResource]*Target{}
	for _, resource := range known.All {
		name := resource.GroupResource()
		if !resource.Writable || !resource.Namespaced && namespaced || len(wanted) > 0 && !slices.Contains(wanted, name) || exempt(resource.Kind) {
			continue
		}
		t := targetOf(policies, known, resource)
		switch earlier := chosen[name]; {
		case !t.Updates && len(t.Created) == 0:
		case earlier == nil && !hasEquivalent(known, resource, chosen):
			chosen[name] = t
			found = append(found, t)
		case earlier != nil && t.direct > earlier.direct:
			*earlier = *t
		}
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
	return kind.Group == admissionregistrationv1.GroupName && strings.Contains(kind.Kind, "AdmissionPolicy")
}

// hasEquivalent reports whether an equivalent resource has already been chosen.
func hasEquivalent(known *live.Resources, resource live.Resource, chosen map[schema.GroupResource]*Target) bool {
	return slices.ContainsFunc(known.Equivalent.EquivalentResourcesFor(resource.GroupVersionResource, ""), func(other schema.GroupVersionResource) bool {
		return chosen[other.GroupResource()] != nil
	})
}

// targetOf returns how policies match a resource.
func targetOf(policies []*policyset.Policy, known *live.Resources, resource live.Resource) *Target {
	t := &Target{Resource: resource, Equivalent: known.Equivalent, Created: map[*policyset.Policy]bool{}}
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
				t.Updates = true
			} else {
				t.Created[policy] = true
			}
			t.Mutated = t.Mutated || policy.Mutating
			if i == 0 {
				t.direct++
			}
			break
		}
	}
	return t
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
