package upgrade

import (
	"fmt"
	"regexp"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// comparison collects the differences between two versions.
type comparison struct {
	from, to kubeversion.Minor
	// subjects are in the order of their first deployment.
	subjects []*subject
	byDigest map[string]*subject
	// hasObjects is true if the user has supplied objects. A policy that no request reaches is then only a warning.
	hasObjects bool

	changes  []*Change
	byKey    map[changeKey]*Change
	summary  *Summary
	patterns map[string]*regexp.Regexp
}

func newComparison(from, to kubeversion.Minor) *comparison {
	return &comparison{
		from: from, to: to, summary: &Summary{From: from, To: to},
		byDigest: map[string]*subject{}, byKey: map[changeKey]*Change{}, patterns: map[string]*regexp.Regexp{},
	}
}

func (c *comparison) note(note string) { c.summary.General = append(c.summary.General, note) }

// warn adds warnings about the inputs, each once.
func (c *comparison) warn(warnings ...string) {
	c.summary.Warnings = lists.AppendNew(c.summary.Warnings, warnings...)
}

// addUnknown reports an input that cannot be compared. fix may be empty.
func (c *comparison) addUnknown(place manifests.Place, object, reason, fix string) {
	c.add(&Change{Place: place, Change: Unknown, Object: object, Text: reason, Explanation: Explanation{Fix: fix}})
}

// finish completes the summary, and sorts the changes.
func (c *comparison) finish() {
	subjects := slices.DeleteFunc(slices.Clone(c.subjects), c.isCompletedElsewhere)
	var unbound, definitions, unreached []string
	for _, s := range subjects {
		c.checkSyntax(s)
		definitions = lists.AppendNew(definitions, s.definition)
		if !s.reached {
			unreached = lists.AppendNew(unreached, s.definition)
		}
		if len(s.Bindings) == 0 {
			unbound = lists.AppendNew(unbound, s.Name)
		}
	}
	c.summary.Policies = len(definitions)
	c.summary.Typical = len(unreached)
	if len(unbound) > 0 && c.hasObjects {
		c.warn("policies without a binding are tried on typical objects, but not on yours: " + display.Names(unbound))
	}
	c.reportGaps(subjects)
	slices.SortStableFunc(c.changes, compareChanges)
	for _, change := range c.changes {
		c.locate(change)
		c.summary.count(change)
	}
	c.addGeneralNotes()
	if c.summary.Decisions == 0 && c.summary.Risks > 0 {
		c.note("other requests may get other decisions. With --fail-on=warn, these changes give the exit status 1")
	}
	if c.summary.Requests > 0 {
		c.note(fmt.Sprintf(
			"for both versions, built-in kinds are defaulted and validated by the code of %s, with their feature gates as far as it knows them", kubeversion.Built))
	}
}
