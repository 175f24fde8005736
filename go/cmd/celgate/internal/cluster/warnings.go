package cluster

import (
	"fmt"
	"slices"
	"strings"
)

// Warnf adds a warning for the summary.
func (c *Cluster) Warnf(format string, args ...any) { c.Warn(fmt.Sprintf(format, args...)) }

// Warn adds warnings for the summary.
func (c *Cluster) Warn(warnings ...string) {
	for _, warning := range warnings {
		if !slices.Contains(c.warnings, warning) {
			c.warnings = append(c.warnings, warning)
		}
	}
}

// Warnings returns why the cluster has less than the user may expect. Those about bindings are in package policyset.
func (c *Cluster) Warnings() []string {
	warnings := slices.Clone(c.warnings)
	var problems []string
	if c.live != nil {
		problems = c.live.Problems()
	}
	if paths := c.description.PolicyPaths; len(paths) > 0 && len(c.server.Policies().Policies) == 0 && len(problems) == 0 {
		warnings = append(warnings, "there is no policy in "+strings.Join(paths, ", "))
	}
	if !c.description.PoliciesOnly {
		for _, problem := range problems {
			warnings = append(warnings, fmt.Sprintf("cluster %s could not be read completely: %s", c.live.Name, problem))
		}
	}
	return warnings
}
