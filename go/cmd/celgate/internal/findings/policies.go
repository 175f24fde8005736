package findings

import (
	"fmt"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/policyset"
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
	// isCluster is true while the verdicts are those on a whole cluster, whose policies need no warning.
	isCluster bool
	// idle are the policies for kinds that are skipped for the lack of a CRD.
	idle []string
}

func (p *policyUse) addVerdict(v *cluster.Verdict) {
	p.isCluster = v.Cluster != ""
	for _, policy := range v.IdlePolicies {
		p.idle = appendNew(p.idle, fmt.Sprintf("%s (%s)", policy, v.Kind))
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
	}
	if hasOwn && !p.isCluster {
		p.withOwn = appendNew(p.withOwn, name)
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
