package comparison

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// This file is for what one version cannot build. Its objects are then neither new nor gone.

// ownFailures returns the failures of a pass that another lacks.
func (c *Comparison) ownFailures(own, others []*verdict) []*verdict {
	describe := func(v *verdict) string { return cmp.Or(unitOf(v), c.origin(v)) + v.Fingerprint }
	shared := lists.Index(lists.Filter(others, isFailure), describe)
	return lists.Filter(own, func(v *verdict) bool { return isFailure(v) && shared[describe(v)] == nil })
}

// mended returns the verdicts of the base with a fault that their parts no longer have.
func (p *pair) mended(hasFault func(*verdict) bool) []*verdict {
	remaining := lists.Index(lists.Filter(p.fresh, hasFault), partOf)
	return lists.Filter(p.base, func(v *verdict) bool { return hasFault(v) && remaining[v.Part] == nil })
}

func isRefused(v *verdict) bool {
	return (v.Decision == cluster.Denied || v.Cause == cause.UnknownKind) && !v.IsDormant
}

// mendedRefusals returns the mended objects that the base could not deploy.
func (p *pair) mendedRefusals() []*verdict {
	return lists.Filter(p.mended(isRefused), func(v *verdict) bool { return !p.journals[v.Part].Has(v.Response) })
}

// mendedStops returns those at which a unit of the base has stopped, before its further steps.
func (p *pair) mendedStops() []*verdict {
	return lists.Filter(p.mendedRefusals(), func(v *verdict) bool { return v.Step != 0 })
}

// matchStopped finds the objects whose state is not known, as their unit fails in the base, or does not run.
func (p *pair) matchStopped() {
	byUnit := lists.Index(p.base, unitOf)
	fresh := lists.Index(p.fresh, partOf)
	for _, old := range lists.Filter(p.base, func(v *verdict) bool { return v.IsDormant && !p.isRelease(v.Part) }) {
		failsInSecondRun := old.IsRejected() && old.Operation == settings.Update
		if next := fresh[old.Part]; (next == nil || !next[0].IsDormant) && (p.journals[old.Part].Has(old.Response) || failsInSecondRun) {
			p.doubtfulParts[old.Part] = doubt{reason: "in the base, " + unitOf(old) + " has no objects other than hooks, and may never have been synced"}
		}
	}
	for _, stop := range p.mendedRefusals() {
		for _, old := range byUnit[unitOf(stop)] {
			isEdited := fresh[old.Part] != nil && fresh[old.Part][0].Fingerprint != old.Fingerprint
			switch stays := p.journals[old.Part].Has(old.Response); {
			case stop.StopsUnit && stays && isEdited:
				p.doubtfulParts[old.Part] = doubt{reason: "the base may never have been applied, as it fails at " + stop.Object(), isFromRepair: true}
			case stop.Step == 0:
			case fresh[old.Part] == nil && isHook(old) && !stays:
				p.doubtfulParts[old.Part] = doubt{reason: "the sync of the base fails at " + stop.Object() + ", and may leave this hook", isFromRepair: true}
			case fresh[old.Part] == nil:
				if old.Step > stop.Step {
					p.doubtfulParts[old.Part] = doubt{reason: "the sync of the base fails before it, at " + stop.Object(), isFromRepair: true}
				}
			case stays && old.Step > stop.Step:
				p.unknownParts[old.Part] = "the sync of the base fails before it, at " + stop.Object()
			case isHook(old) && old.Decision == cluster.Admitted:
				p.unknownParts[old.Part] = "the sync of the base fails at " + stop.Object() + ", so it is not known whether it leaves this hook"
			}
		}
	}
}

// isAppliedAnyway reports whether the base has stored an object although it has the same finding.
func (p *pair) isAppliedAnyway(v *verdict) bool {
	old := cmp.Or(p.predecessors[v], v)
	return isRefused(old) && old.Message == v.Message && p.journals[old.Part].Has(old.Response)
}

// matchBehindStops finds the objects behind a step at which their unit fails in both versions, and that the change moves before
// that step, or removes.
func (p *pair) matchBehindStops() {
	stopsOf := func(pass []*verdict) map[string][]*verdict {
		return lists.Index(lists.Filter(pass, func(v *verdict) bool { return isRefused(v) && v.Step != 0 && !p.isAppliedAnyway(v) }), unitOf)
	}
	oldStops := stopsOf(p.base)
	stops := stopsOf(p.fresh)
	doubtIfBehind := func(old *verdict, part, unit string) {
		stop := lists.Find(oldStops[unitOf(old)], func(stop *verdict) bool { return stop.Step < old.Step })
		if stop != nil && len(stops[unit]) > 0 && old.Decision == cluster.Admitted && p.doubtfulParts[part].reason == "" {
			p.doubtfulParts[part] = doubt{reason: "the sync of the base fails before it, at " + stop.Object()}
		}
	}
	for v, old := range p.predecessors {
		if !slices.ContainsFunc(stops[unitOf(v)], func(stop *verdict) bool { return stop.Step < v.Step }) {
			doubtIfBehind(old, v.Part, unitOf(v))
		}
	}
	for _, old := range lists.Filter(p.base, func(old *verdict) bool { return p.current.parts[old.Part] == nil && !isHook(old) }) {
		doubtIfBehind(old, old.Part, unitOf(old))
	}
}

// doubt says why the cluster may not have the base's version of an object.
type doubt struct {
	reason string
	// isFromRepair is true if the change mends what has kept the base from being deployed.
	isFromRepair bool
}

// settleDoubt is for the update or deletion of an object that may not exist. A repair does not fail for a denial that a
// creation lacks.
func (p *pair) settleDoubt(v *verdict) {
	d, isDoubtful := p.doubtfulParts[v.Part]
	if !isDoubtful || isFailure(v) {
		return
	}
	if !isRemoval(v) || v.IsRejected() {
		v.Effect = &assessment.Effect{Type: deployment.UnknownEffect, Reason: d.reason}
	}
	if d.isFromRepair && v.IsRejected() && !slices.ContainsFunc(p.fresh, func(fresh *verdict) bool { return fresh.Part == v.Part && fresh.IsRejected() }) {
		v.ReduceToWarning("this fails only if the cluster has the object from an earlier commit: " + d.reason)
	}
}

// hiddenBy returns a failure of the other version because of which that may lack an object, or nil.
func (c *Comparison) hiddenBy(p *pair, v *verdict, failures []*verdict) *verdict {
	if len(v.Chain) > 0 { // an entry point that cannot be read hides its units
		for _, failure := range slices.Concat(c.mended, c.broken) {
			lacksCluster := p.old.Deployment == nil || p.current.Deployment == nil
			if lacksCluster || c.locate(failure.File) == c.locate(v.Chain[0].File) {
				return failure
			}
		}
	}
	if p.old.Deployment == nil && len(c.unpairedFailures) > 0 { // without objects, a renamed deployment is not recognized
		return c.unpairedFailures[0]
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

// matchUnknown finds the objects that cannot be compared, as only one version knows a value. They are neither updated nor gone.
func (c *Comparison) matchUnknown(p *pair, taken sets.Set[*verdict]) {
	p.unknownParts = map[string]string{}
	p.doubtfulParts = map[string]doubt{}
	for _, v := range slices.Concat(c.ownFailures(p.base, p.fresh), c.ownFailures(p.fresh, p.base)) {
		isItsObject := func(other *verdict) bool { return other.Part == v.Part && !isFailure(other) }
		isUnknown := v.Entry.Failure.Cause == cause.UnknownVariable || v.Entry.Failure.Cause == cause.NeedsDownload
		if isUnknown && p.isRelease(v.Part) && slices.ContainsFunc(p.base, isItsObject) && slices.ContainsFunc(p.fresh, isItsObject) {
			p.unknownParts[v.Part] = "a version of its release is not fully known: " + c.firstLine(v)
		}
	}
	p.matchStopped()
	p.matchBehindStops()
	p.unknownNames = sets.New[identity]()
	added := lists.Filter(p.fresh, func(v *verdict) bool { return p.predecessors[v] == nil && !isFailure(v) })
	for _, old := range lists.Filter(p.base, func(old *verdict) bool { return !taken.Has(old) && !isFailure(old) }) {
		for _, v := range added {
			if v.Kind == old.Kind && (mayHaveNameOf(old, v) || mayHaveNameOf(v, old)) && identityOf(v) != identityOf(old) {
				p.unknownNames.Insert(identityOf(old), identityOf(v))
			}
		}
	}
}

// mayHaveNameOf reports whether some values of its unknown variables give an object the name of another.
func mayHaveNameOf(v, other *verdict) bool {
	nameOf := func(d *manifests.Document) string { return d.Object.GetNamespace() + "/" + d.Object.GetName() }
	return len(v.Entry.Document.Unresolved) > 0 && manifests.MayExpandTo(nameOf(v.Entry.Document), nameOf(other.Entry.Document))
}

func (c *Comparison) firstLine(failure *verdict) string {
	line, _, _ := strings.Cut(c.base.Rename(failure.Secrets.Hide(failure.Message)), "\n")
	return line
}

// describeFailure lets a failure count if it keeps a change from being checked, and is no mistake of the base.
func (s *settlement) describeFailure(v *verdict) {
	v.Effect = &assessment.Effect{Type: deployment.NoEffect}
	switch failure := v.Entry.Failure; {
	case !s.changed.Has(v.Part):
	case failure.Needs != "" || failure.IsUnchecked:
		v.Existing = false
	case v.Existing && (!s.deployment().IsShared() || s.Comparison.base.Differs(s.locate(v.File))):
		v.Effect = &assessment.Effect{Type: deployment.UnknownEffect, Reason: "the change is not checked, as the base fails in the same way"}
	}
}

// reportUnbuiltBase warns about the failures of the base. A missing download may be gone for good, and the change its mend.
func (s *settlement) reportUnbuiltBase() {
	for _, v := range s.failures {
		owner := cmp.Or(unitOf(v), s.Comparison.base.Rename(v.File))
		warning := fmt.Sprintf("objects of %s may be checked as new, and deletions missed, as its base is not fully known: %s",
			owner, s.firstLine(v))
		if v.Cause == cause.NeedsDownload {
			warning += ". If it still exists, run `celgate pull` with the same --old or --base"
		}
		s.warnings = append(s.warnings, warning)
	}
}

// warnAboutUnseen names the objects whose deletion would be a loss first.
func (s *settlement) warnAboutUnseen() {
	isPrecious := func(old *verdict) bool { return losses[old.GroupVersionKind().GroupKind().String()] != "" }
	groups := lists.Index(s.unseen, isPrecious)
	names := lists.Map(append(groups[true], groups[false]...), (*verdict).Object)
	if len(s.unseen) > 0 {
		s.warnings = append(s.warnings, "these objects may be deleted, as what deploys them is not fully known after this change: "+display.Names(names))
	}
}
