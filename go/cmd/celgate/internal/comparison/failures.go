package comparison

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/lists"
)

// This file is for what one version cannot build. Its objects are then neither new nor gone.

// ownFailures returns the failures of a pass that another lacks.
func (c *Comparison) ownFailures(own, others []*cluster.Verdict) []*cluster.Verdict {
	describe := func(v *cluster.Verdict) string { return c.origin(v) + v.Digest }
	shared := groupBy(lists.Filter(others, isFailure), describe)
	return lists.Filter(own, func(v *cluster.Verdict) bool { return isFailure(v) && shared[describe(v)] == nil })
}

// hiddenBy returns a failure of the other version because of which that may lack an object, or nil.
func (c *Comparison) hiddenBy(p *pair, v *cluster.Verdict, failures []*cluster.Verdict) *cluster.Verdict {
	if len(v.Chain) > 0 { // an entry point that cannot be read hides its units
		for _, failure := range slices.Concat(c.mended, c.broken) {
			lacksCluster := p.old.Deployment == nil || p.current.Deployment == nil
			if lacksCluster || c.locate(failure.File) == c.locate(v.Chain[0].File) {
				return failure
			}
		}
	}
	for _, failure := range failures {
		isItsUnit := func(u deployment.Unit) bool { return u.String() == unitOf(failure) }
		switch {
		case len(failure.Chain) > 0 && !slices.ContainsFunc(v.Chain, isItsUnit):
		case p.deployment().IsShared() && c.isInOtherFile(failure, v):
		default:
			return failure
		}
	}
	return nil
}

func (c *Comparison) firstLine(failure *cluster.Verdict) string {
	line, _, _ := strings.Cut(c.base.Rename(failure.Secrets.Hide(failure.Message)), "\n")
	return line
}

// describeFailure lets a failure count if it keeps a change from being checked, and is no mistake of the base.
func (s *settlement) describeFailure(v *cluster.Verdict) {
	v.Effect = &cluster.Effect{Type: cluster.NoEffect}
	switch failure := v.Entry.Failure; {
	case !s.changed.Has(v.Part):
	case failure.Needs != "" || failure.IsUnchecked:
		v.Existing = false
	case v.Existing && (!s.deployment().IsShared() || s.Comparison.base.Differs(s.locate(v.File))):
		v.Effect = &cluster.Effect{Type: cluster.UnknownEffect, Reason: "the change is not checked, as the base fails in the same way"}
	}
}

// reportUnbuiltBase warns about the failures of the base. One that the user can mend, as by a download, is a finding.
func (s *settlement) reportUnbuiltBase() {
	for _, v := range s.failures {
		if failure := v.Entry.Failure; failure.Cause == cause.NeedsDownload && !failure.IsUnchecked {
			v = new(*v) // other pairs read the original
			v.Hint = "This is in the base. Run `celgate pull` with the same --old or --base"
			v.Effect = &cluster.Effect{Type: cluster.NoEffect}
			s.rename(v)
			s.results = append(s.results, v)
			continue
		}
		owner := cmp.Or(unitOf(v), s.Comparison.base.Rename(v.File))
		s.warnings = append(s.warnings, fmt.Sprintf("objects of %s may be checked as new, and deletions missed, as its base is not fully known: %s", owner, s.firstLine(v)))
	}
}
