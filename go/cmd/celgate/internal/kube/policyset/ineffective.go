package policyset

import (
	"fmt"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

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
