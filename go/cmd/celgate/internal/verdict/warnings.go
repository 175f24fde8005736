package verdict

import (
	"fmt"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/policyset"
)

// UnboundWarning begins the warning about policies without a binding.
const UnboundWarning = "policies without a binding have no effect: "

// Warnings returns why less is checked than the user may expect.
func (c *Checker) Warnings() []string {
	warnings := slices.Clone(c.warnings)
	policies := c.server.Policies()
	unbound, orphans := slices.Clone(c.targets.unbound), slices.Clone(c.targets.orphans)
	for _, policy := range policies.Policies {
		if len(policy.Bindings) == 0 {
			unbound = append(unbound, policy.Name)
		}
	}
	for _, orphan := range orphansOf(policies) {
		orphans = appendNew(orphans, orphan)
	}
	if len(unbound) > 0 {
		warnings = append(warnings, UnboundWarning+display.Names(unbound))
	}
	warnings = append(warnings, c.targets.warnings()...)
	if len(c.idle) > 0 {
		warnings = append(warnings, "these policies are for skipped objects, and need their CRDs: "+display.Names(c.idle))
	}
	if len(orphans) > 0 {
		warnings = append(warnings, "bindings without their policy have no effect: "+display.Names(orphans))
	}
	if len(c.cluster.Policies) > 0 && len(policies.Policies) == 0 && (c.live == nil || len(c.live.Problems()) == 0) {
		warnings = append(warnings, "there is no policy in "+display.Printable(strings.Join(c.cluster.Policies, ", ")))
	}
	if c.live == nil && c.cluster.Connection.IsSet() {
		warnings = append(warnings, fmt.Sprintf("no cluster is read, and the answers are those of %s. Add -p cluster or -w cluster", kubeversion.Current()))
	}
	if c.live != nil && len(c.cluster.Policies) == 0 {
		warnings = append(warnings, "the cluster's policies are not used. Add them with -p cluster")
	}
	if c.live != nil && !c.cluster.PoliciesOnly {
		for _, problem := range c.live.Problems() {
			warnings = append(warnings, fmt.Sprintf("cluster %s could not be read completely: %s", c.live.Name, problem))
		}
	}
	return warnings
}

// orphansOf describes the bindings without their policy.
func orphansOf(policies *policyset.Set) (orphans []string) {
	for _, binding := range policies.Orphans {
		orphans = append(orphans, fmt.Sprintf("%s (policyName %s)", binding.Name, binding.Spec.PolicyName))
	}
	return orphans
}
