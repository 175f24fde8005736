package findings

import (
	"fmt"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

type policyName struct {
	name     string
	mutating bool
}

// policyUse tracks where policies are in force, and which have seen an object.
type policyUse struct {
	// inForce has the bound policies. The value is true for those that apply to all deployments.
	inForce     map[policyName]bool
	matched     map[policyName]bool
	ineffective policyset.Ineffective
	// withOwn are the deployments that have policies of their own. hasOthers is true if there are others.
	withOwn   []string
	hasOthers bool
	// isCluster is true while the verdicts are those on a whole cluster.
	isCluster bool
	// ofClusters are the policies that only clusters have. outside has a file for each resource that is admitted elsewhere.
	ofClusters []*policyset.Policy
	outside    map[schema.GroupResource]string
	// idle are the policies for kinds that are skipped for the lack of a CRD.
	idle []string
}

func (p *policyUse) addVerdict(v *assessment.Verdict) {
	p.isCluster = v.Cluster != ""
	if !p.isCluster && v.Decision == cluster.Admitted {
		resource, _ := meta.UnsafeGuessKindToResource(v.GroupVersionKind())
		p.outside[resource.GroupResource()] = v.File
	}
	for _, policy := range v.IdlePolicies {
		p.idle = lists.AppendNew(p.idle, fmt.Sprintf("%s (%s)", policy, v.Kind))
	}
	for ; v != nil; v = v.Pod {
		for _, e := range v.Evaluated.Trace.Evaluations {
			p.matched[policyName{e.Policy, e.Mutating}] = true
		}
	}
}

func (p *policyUse) addDeployment(name string, policies *policyset.Set, hasObjects bool) {
	p.ineffective.Add(policies)
	hasOwn := false
	for _, policy := range policies.InForce() {
		key := policyName{policy.Name, policy.Mutating}
		p.inForce[key] = p.inForce[key] || name == ""
		hasOwn = hasOwn || !p.inForce[key]
		if p.isCluster && !p.inForce[key] {
			p.ofClusters = append(p.ofClusters, policy)
		}
	}
	if hasOwn && !p.isCluster {
		p.withOwn = lists.AppendNew(p.withOwn, name)
	} else if hasObjects {
		p.hasOthers = true
	}
}

// ScopeWarnings says if policies apply only to some deployments. Finish adds them to Warnings.
func (s *Summary) ScopeWarnings() []string { return s.policies.scopeWarnings() }

func (p *policyUse) scopeWarnings() []string {
	if len(p.withOwn) == 0 || !p.hasOthers {
		return nil
	}
	return []string{"the policies deployed by " + display.Names(p.withOwn) +
		" apply only to the objects that are deployed with them. Pass their files with -p to apply them to all"}
}

// warnings names the policies that have matched nothing only if their objects may be among those that were not rendered.
func (p *policyUse) warnings(hasUnseenObjects bool) []string {
	warnings := append(p.ineffective.Warnings(), p.scopeWarnings()...)
	if missed := p.missedByClusters(); len(missed) > 0 {
		warnings = append(warnings, "the policies of a cluster do not apply to files that neither Flux nor Argo CD deploys, such as "+
			display.FirstNames(missed, maxFiles)+". Pass the policies with -p to apply them to all")
	}
	if len(p.idle) > 0 {
		warnings = append(warnings, "these policies are for skipped objects, and need their CRDs: "+display.Names(p.idle))
	}
	var unmatched []string
	for policy := range p.inForce {
		if !p.matched[policy] {
			unmatched = append(unmatched, policy.name)
		}
	}
	if hasUnseenObjects && len(unmatched) > 0 {
		slices.Sort(unmatched)
		warnings = append(warnings, fmt.Sprintf("%s matched none of the checked objects: %s",
			display.Count(len(unmatched), "policy has", "policies have"), display.FirstNames(unmatched, 3)))
	}
	return warnings
}

// missedByClusters returns files outside the clusters with resources that the clusters' policies are for.
func (p *policyUse) missedByClusters() (names []string) {
	for resource, file := range p.outside {
		matches := func(rule v1.NamedRuleWithOperations) bool {
			return sets.New(rule.APIGroups...).HasAny("*", resource.Group) && sets.New(rule.Resources...).HasAny("*", resource.Resource)
		}
		for _, policy := range p.ofClusters {
			if constraints := policy.Spec.MatchConstraints; constraints != nil && slices.ContainsFunc(constraints.ResourceRules, matches) {
				names = lists.AppendNew(names, file)
			}
		}
	}
	slices.Sort(names)
	return names
}

// AddForeignPolicies lists the policies of other engines as not checked, each once. It must follow the verdicts, as the policies
// count as existing only if nothing changes that they could reject.
func (s *Summary) AddForeignPolicies(policies []*manifests.Document, hasNewContext bool) {
	isExisting := !s.Comparison.IsZero() && len(s.Comparison.Effects) == 0 && !s.Comparison.hasUnknown && !hasNewContext
	seen := map[[4]string]bool{}
	for _, d := range policies {
		kind := d.Object.GroupVersionKind()
		hidden := secrets.Of(d.Secrets)
		u := &Unchecked{Place: d.Place, Cause: cause.OtherEngine, What: "policy", BuiltFrom: d.BuiltFrom, Existing: isExisting,
			APIVersion: d.Object.GetAPIVersion(), Kind: kind.Kind, Name: hidden.Hide(d.Object.GetName())}
		if u.Kind == "Policy" || u.Kind == "CleanupPolicy" || strings.HasPrefix(u.Kind, "Namespaced") { // tools give the other kinds a namespace, too
			u.Namespace = hidden.Hide(d.Object.GetNamespace())
		}
		if key := [4]string{u.File, u.Kind, u.Namespace, u.Name}; !seen[key] {
			seen[key] = true
			subject := settings.Subject{File: u.File, BuiltFrom: u.BuiltFrom, Namespace: u.Namespace, Name: u.Name, Kinds: []schema.GroupVersionKind{kind}}
			s.record(u, s.settings.Exceptions.About(subject).OfCause(u.Cause))
		}
	}
}
