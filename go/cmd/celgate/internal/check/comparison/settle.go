package comparison

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// settlement turns the verdicts of all passes over a pair into its results.
type settlement struct {
	*Comparison
	*pair
	// failures are those that only the base has.
	failures []*verdict
}

// settle sets the results of a pair, in the order of the parts.
func (c *Comparison) settle(p *pair) {
	s := &settlement{c, p, c.ownFailures(p.base, p.fresh)}
	// A release whose inputs differ only in what no template reads is not upgraded, unless that is a trigger.
	upgraded := differingParts(p.repeat, p.update).Union(p.differing)
	maps.DeleteFunc(p.updated, func(id string, _ sets.Empty) bool {
		return p.isRelease(id) && !upgraded.Has(id) && p.old.part(id).Trigger == p.current.part(id).Trigger && !c.upgradesAlways(p) && !c.changesMethod(p)
	})

	updates := lists.Filter(p.update, func(v *verdict) bool { return p.updated.Has(v.Part) && !isRemoval(v) })
	fresh := counterparts(c, updates, p.fresh, partIdentityOf)
	repeat := counterparts(c, updates, p.repeat, partIdentityOf)
	waiting := lists.Index(updates, partOf)
	for _, v := range slices.Concat(p.fresh, updates) {
		if !p.updated.Has(v.Part) {
			p.results = append(p.results, s.withoutUpdate(v))
		}
		for _, update := range waiting[v.Part] {
			p.results = append(p.results, s.afterUpdate(versions{base: p.predecessors[fresh[update]], repeat: repeat[update], fresh: fresh[update], update: update}))
		}
		delete(waiting, v.Part)
	}
	for _, v := range lists.Filter(p.update, isRemoval) {
		if p.updated.Has(v.Part) && !p.unknownNames.Has(identityOf(v)) {
			p.results = append(p.results, s.removal(v))
		}
	}
	p.settleMoves()
	p.dropBlocked()
	p.settleContents()
	for _, v := range p.results {
		c.addOldSecrets(p, v)
		warnAboutLoss(v)
		p.settleDoubt(v)
		if len(v.Risks) > 0 {
			v.Except(c.New.Target.Request.Exceptions)
		}
	}
	c.hideSecrets(p)
	s.reportUnbuiltBase()
	s.warnAboutUnseen()
}

// dropBlocked removes the results of the units that a deletion blocks. They were built as if the deleted object were unknown.
func (p *pair) dropBlocked() {
	units := sets.New[string]()
	deletions := sets.New[string]()
	for _, v := range p.results {
		if isFailure(v) && v.Entry.Failure.IsFromDeletion && !v.Excepted {
			units.Insert(unitOf(v))
			deletions.Insert(v.Part)
		}
	}
	isBlocked := func(u deployment.Unit) bool { return units.Has(u.String()) }
	p.results = slices.DeleteFunc(p.results, func(v *verdict) bool {
		return !deletions.Has(v.Part) && slices.ContainsFunc(v.Chain, isBlocked)
	})
}

// isRemoval is false for the deletion with which a tool begins to recreate an object.
func isRemoval(v *verdict) bool {
	if v.Effect != nil {
		return v.HasEffect(deployment.Deleted) || v.Removal.Effect != ""
	}
	return v.Operation == settings.Delete && v.Release != "" && !isHook(v)
}

// withoutUpdate completes a verdict of the pass fresh, for a part that is unchanged or in a new deployment.
func (s *settlement) withoutUpdate(v *verdict) *verdict {
	old := s.predecessors[v]
	s.markExisting(v, old)
	switch {
	case v.Entry.Failure != nil:
		s.describeFailure(v)
	case old == nil && s.old.parts[v.Part] == nil, s.unknownParts[v.Part] != "":
		v.Effect = s.creation(v)
	case s.isRetried(old, v):
		v.Effect = &assessment.Effect{Type: deployment.Created, Reason: hookReason(v)}
	default:
		asUnchanged(v)
	}
	return v
}

// isRetried reports whether a controller can now apply an object that it could not in the base, which may be nil.
func (s *settlement) isRetried(old, v *verdict) bool {
	wasMissing := old != nil && old.Decision == cluster.Denied && !s.journals[old.Part].Has(old.Response)
	return wasMissing && v.Decision == cluster.Admitted && len(v.Chain) > 0 && !v.IsDormant && !s.isRelease(v.Part)
}

// asUnchanged lets a verdict of the pass fresh stand for an object that stays as it is.
func asUnchanged(v *verdict) {
	v.Effect = &assessment.Effect{Type: deployment.NoEffect}
	switch {
	case v.Decision == cluster.Denied && isNewlyRejected(v):
		v.Effect.Reason = "it could not be created again after this change"
	case v.Pod != nil && v.Pod.Decision == cluster.Denied && isNewlyRejected(v.Pod):
		v.Effect.Reason = "its Pods could not be replaced after this change"
	}
	v.MarkUnchanged()
}

// afterUpdate returns the verdict on an object that the pass update has sent.
func (s *settlement) afterUpdate(o versions) *verdict {
	v := o.update
	s.markExisting(v, s.precedents(o)...)
	if v.Entry.Failure != nil {
		s.describeFailure(v)
		return v
	}
	v.Effect = s.effectOf(o)
	o.countFailedRecreation()
	if v.Existing && v.Decision == cluster.Denied && !v.Excepted && v.Release != "" && v.Effect.Type == deployment.NoEffect {
		s.warnings = append(s.warnings, fmt.Sprintf("the upgrade of %s fails for an existing finding on %s, which --verbose shows", v.BuiltFrom, v.Object()))
	}
	if v.Decision == cluster.Denied && o.fresh != nil && o.fresh.Decision == cluster.Admitted && s.deployment().IsShared() && s.IsLoose(v.File) {
		v.ReduceToWarning("no cluster in celgate.yaml deploys this file, so this fails only if someone applies it again. " +
			"To make it count, name it or use --strict")
	}
	if o.fresh == nil || v.Decision != cluster.Admitted || v.Operation == settings.Create {
		return v
	}
	if s.abandoned.Has(v.Part) && !s.isRelease(v.Part) && !reflect.DeepEqual(storedContent(v), storedContent(o.fresh)) {
		v.Race = "if what has deployed it deletes it first, it is created anew, and gets other fields"
	}
	// An update can pass where a creation fails: no request may be sent, and validation tolerates old values.
	s.markExisting(o.fresh, o.base)
	switch isSame := v.Effect.Type == deployment.NoEffect || o.base != nil && o.base.Fingerprint == o.fresh.Fingerprint; {
	case isSame && isNewlyRejected(o.fresh), v.Effect.Type == deployment.NoEffect && len(s.findingsOf(v.Response)) == 0 && (v.Unchanged || o.fresh.Existing):
		if len(s.findingsOf(o.fresh.Response)) == 0 {
			v.Pod = cmp.Or(v.Pod, o.fresh.Pod)
			break
		}
		asUnchanged(o.fresh)
		return o.fresh
	case o.fresh.Decision == cluster.Denied && isNewlyRejected(o.fresh):
		v.Secrets.AddAll(o.fresh.Secrets)
		v.Risks = append(v.Risks, "the update passes, but the object could not be created again: "+o.fresh.Stable(o.fresh.Message))
		v.Existing = false
	}
	return v
}

// countFailedRecreation makes a denial new if the change deletes a running object, which then does not come back. That is
// not so for an object that the tool recreates whenever it deploys.
func (o versions) countFailedRecreation() {
	isRecreated := func(v *verdict) bool { return v != nil && v.HasEffect(deployment.Recreated) }
	if !isRecreated(o.update) || isHook(o.update) || isRecreated(o.repeat) {
		return
	}
	for v := o.update; v != nil; v = v.Pod {
		v.Existing = v.Existing && v.Decision != cluster.Denied
	}
}

// precedents returns the verdicts whose findings are not new in an update.
func (s *settlement) precedents(o versions) []*verdict {
	switch v := o.update; {
	case o.fresh == nil && o.repeat != nil: // its name is random, or has the revision
		return fromSameTemplate(v, s.pair.base)
	case o.base != nil && len(o.base.Chain) == 0 && len(v.Chain) > 0 && s.old.Deployment != nil:
		return nil // a cluster begins to deploy files, which may have been unused
	case s.differing.Has(v.Part) || s.isRelease(v.Part):
		return []*verdict{o.base}
	}
	return []*verdict{o.base, o.repeat}
}

func fromSameTemplate(v *verdict, all []*verdict) []*verdict {
	return lists.Filter(all, func(old *verdict) bool {
		return old.Part == v.Part && old.Template == v.Template && old.Kind == v.Kind
	})
}

// isOnlyInUpgrades reports whether any upgrade has an object that an install lacks, unless it replaces one with another name.
func (s *settlement) isOnlyInUpgrades(o versions) bool {
	v := o.update
	return o.repeat != nil && o.repeat.Fingerprint == v.Fingerprint && !isHook(v) && !slices.ContainsFunc(fromSameTemplate(v, s.pair.update), isRemoval)
}

func (s *settlement) effectOf(o versions) *assessment.Effect {
	v := o.update
	isCreation := v.Operation == settings.Create || v.Operation == settings.Delete
	exists := o.base != nil && (s.journals[o.base.Part].Has(o.base.Response) || slices.Contains(s.moved, o.base))
	isUnknown := o.base != nil && !exists && o.base.Cause != "" && o.base.Cause != cause.UnknownKind
	switch {
	case v.IsDormant && v.Role == deployment.InstalledOnce && (o.base == nil || o.base.Fingerprint != v.Fingerprint):
		return &assessment.Effect{Type: deployment.NoEffect, Reason: "Helm does not apply changes in crds/ when it upgrades"}
	case v.IsDormant, v.Entry.Excluded, v.Role == deployment.Record:
		return &assessment.Effect{Type: deployment.NoEffect}
	case o.base == nil && (v.Unchanged || s.isOnlyInUpgrades(o)):
		return &assessment.Effect{Type: deployment.NoEffect}
	case o.base == nil:
		return s.creation(v)
	case isCreation && isUnknown && o.base.Fingerprint == v.Fingerprint:
		return &assessment.Effect{Type: deployment.NoEffect}
	case isCreation && isUnknown && v.Cause == "":
		return &assessment.Effect{Type: deployment.UnknownEffect, Reason: "its old version has no verdict"}
	case isCreation && !exists && v.Decision == cluster.Admitted:
		return &assessment.Effect{Type: deployment.Created, Reason: hookReason(v)}
	}
	effect := o.describe()
	if o.mayKeepFields(effect) {
		return &assessment.Effect{Type: deployment.UnknownEffect, Reason: "with its sync options, the fields that this change removes may stay"}
	}
	if isCreation && exists && len(effect.Fields) == 0 && v.OldFields == deployer.MayMissRemovals && o.base.Fingerprint != v.Fingerprint {
		return &assessment.Effect{Type: deployment.UnknownEffect, Reason: "the change only restates defaults, so that ApplyOutOfSyncOnly may leave it out"}
	}
	if isCreation && exists {
		effect.Type = deployment.Recreated
		effect.Reason = hookReason(v)
	}
	if v.Effect != nil {
		effect.Reason = cmp.Or(v.Effect.Reason, effect.Reason)
	}
	return effect
}

// mayKeepFields reports whether the tool may leave the fields that an update removes, or resets to their defaults.
func (o versions) mayKeepFields(effect *assessment.Effect) bool {
	v := o.update
	if len(effect.Fields) == 0 || v.OldFields == deployer.RemovesFields {
		return false
	}
	removed := len(lists.Filter(effect.Fields, func(f assessment.FieldChange) bool { return f.New == nil }))
	written := field{base: storedContent(o.base), update: manifestContent(v)}.differences()
	setsNothing := !slices.ContainsFunc(written, func(f field) bool { return f.update != nil })
	if v.OldFields == deployer.MayMissDefaults {
		return setsNothing && removed < len(effect.Fields)
	}
	return setsNothing || removed == len(effect.Fields) || removed > 0 && v.OldFields == deployer.MayKeepFields && v.Decision == cluster.Admitted
}

func hookReason(v *verdict) string {
	if !isHook(v) {
		return ""
	}
	return "it is a " + v.Phase + " hook"
}

// creation returns the effect on an object that the base is not known to have.
func (s *settlement) creation(v *verdict) *assessment.Effect {
	failure := s.hiddenBy(s.pair, v, s.failures)
	switch {
	case v.IsDormant || v.Entry.Excluded || v.Role == deployment.Record:
		return &assessment.Effect{Type: deployment.NoEffect}
	case s.unknownParts[v.Part] != "":
		return &assessment.Effect{Type: deployment.UnknownEffect, Reason: s.unknownParts[v.Part]}
	case s.unknownNames.Has(identityOf(v)):
		return &assessment.Effect{Type: deployment.UnknownEffect, Reason: "the base may have it, as a name depends on an unknown variable"}
	case failure != nil:
		return &assessment.Effect{Type: deployment.UnknownEffect, Reason: "the base cannot be built: " + s.firstLine(failure)}
	case s.Comparison.base.Lacks(s.locate(v.File)):
		return &assessment.Effect{Type: deployment.UnknownEffect, Reason: "the base lacks the files of its submodule"}
	case s.WasExcluded(s.locate(v.File)):
		return &assessment.Effect{Type: deployment.UnknownEffect, Reason: "the settings of the base exclude its file"}
	case v.Operation == settings.Update:
		return &assessment.Effect{Type: deployment.Updated, Reason: "it exists, although this deployment of the base lacks it"}
	}
	return &assessment.Effect{Type: deployment.Created, Reason: hookReason(v)}
}

// removal completes the verdict on an object that only the base has.
func (s *settlement) removal(v *verdict) *verdict {
	v.Effect = cmp.Or(v.Effect, &assessment.Effect{Type: deployment.Deleted, Reason: leftRelease})
	if v.Decision == cluster.Undecided { // a denied deletion is always new
		s.markExisting(v, s.oldByIdentity[identityOf(v)]...)
	}
	s.rename(v)
	return v
}

// rename replaces the names of the base's files, which may be temporary.
func (c *Comparison) rename(v *verdict) {
	v.Delivery = v.Renamed(c.base.Rename)
	v.Effect.Reason = c.base.Rename(v.Effect.Reason)
}
