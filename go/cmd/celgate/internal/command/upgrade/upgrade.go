// Package upgrade finds what changes for admission policies between two versions of Kubernetes.
//
// It reads no input and sends no request. The caller adds the policies of each deployment with NewScope, passes what both
// versions do with the user's objects to Scope.Compare, then passes typical objects to Scope.CompareTypical, and calls
// Finish. Causes are looked up by patterns. A few changes that requests may miss are found in the text of policies.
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

// Comparison collects the differences between two versions.
type Comparison struct {
	from, to kubeversion.Minor
	// subjects are in the order of their first deployment.
	subjects   []*subject
	byDigest   map[string]*subject
	hasObjects bool

	changes  []*Change
	byKey    map[changeKey]*Change
	summary  *Summary
	patterns map[string]*regexp.Regexp
}

// New returns an empty comparison.
func New(from, to kubeversion.Minor) *Comparison {
	return &Comparison{
		from: from, to: to, summary: &Summary{From: from, To: to},
		byDigest: map[string]*subject{}, byKey: map[changeKey]*Change{}, patterns: map[string]*regexp.Regexp{},
	}
}

// IsEmpty reports whether there are neither policies nor changes.
func (c *Comparison) IsEmpty() bool { return len(c.subjects)+len(c.changes) == 0 }

// MarkObjects records that the user has supplied objects. A policy that no request reaches is then only a warning.
func (c *Comparison) MarkObjects() { c.hasObjects = true }

// HasObjects reports whether MarkObjects was called.
func (c *Comparison) HasObjects() bool { return c.hasObjects }

// Requests returns how many requests for the user's objects have been compared.
func (c *Comparison) Requests() int { return c.summary.Requests }

// Skip counts an object that the user has excluded.
func (c *Comparison) Skip() { c.summary.Skipped++ }

// Note adds a note to the summary.
func (c *Comparison) Note(note string) { c.summary.General = append(c.summary.General, note) }

// Warn adds warnings about the inputs, each once.
func (c *Comparison) Warn(warnings ...string) {
	c.summary.Warnings = lists.AppendNew(c.summary.Warnings, warnings...)
}

// AddUnknown reports an input that cannot be compared. fix may be empty.
func (c *Comparison) AddUnknown(place manifests.Place, object, reason, fix string) {
	c.add(&Change{Place: place, Change: Unknown, Object: object, Text: reason, Explanation: Explanation{Fix: fix}})
}

// Finish ends the comparison and returns the changes, the most serious first.
func (c *Comparison) Finish() ([]*Change, *Summary) {
	subjects := slices.DeleteFunc(slices.Clone(c.subjects), c.isCompletedElsewhere)
	var unbound, definitions, unreached []string
	for _, s := range subjects {
		c.checkSyntax(s)
		definitions = lists.AppendNew(definitions, s.definition)
		if !s.reached {
			unreached = lists.AppendNew(unreached, s.definition)
		}
		if len(s.policy.Bindings) == 0 {
			unbound = lists.AppendNew(unbound, s.policy.Name)
		}
	}
	c.summary.Policies = len(definitions)
	c.summary.Typical = len(unreached)
	if len(unbound) > 0 && c.hasObjects {
		c.Warn("policies without a binding are tried on typical objects, but not on yours: " + display.Names(unbound))
	}
	c.reportGaps(subjects)
	sortChanges(c.changes)
	for _, change := range c.changes {
		c.locate(change)
		c.summary.count(change)
	}
	c.summary.General = append(c.summary.General, c.generalNotes()...)
	if c.summary.Decisions == 0 && c.summary.Risks > 0 {
		c.Note("other requests may get other decisions. With --fail-on=warn, these changes give the exit status 1")
	}
	if c.summary.Requests > 0 {
		c.Note(fmt.Sprintf(
			"for both versions, built-in kinds are defaulted and validated by the code of %s, with their feature gates as far as it knows them", kubeversion.Built))
	}
	return c.changes, c.summary
}
