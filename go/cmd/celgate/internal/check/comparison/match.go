package comparison

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// identity identifies an object in a cluster. All failures have the zero value.
type identity = cluster.ObjectID

func identityOf(v *verdict) identity {
	if v.Entry.Document == nil {
		return identity{}
	}
	object := v.Entry.Document.Object
	id := identity{GroupKind: v.GroupVersionKind().GroupKind(), Namespace: v.Namespace, Name: cmp.Or(object.GetName(), object.GetGenerateName())} // v.Name may be hidden
	if strings.Contains(id.Namespace, secrets.Hidden) {
		id.Namespace = cmp.Or(object.GetNamespace(), id.Namespace)
	}
	if v.Role == deployment.Record {
		id.Name = "" // it has the revision
	}
	return id
}

// partIdentity identifies an object within a part.
type partIdentity struct {
	part string
	identity
}

func partIdentityOf(v *verdict) partIdentity { return partIdentity{v.Part, identityOf(v)} }

// matches relates the verdicts of the pass fresh to those of the pass base.
type matches struct {
	predecessors  map[*verdict]*verdict
	oldByIdentity map[identity][]*verdict
	// moved are the predecessors from other parts or deployments. gone are the objects that have no successor.
	moved, gone []*verdict
	// unseen have no successor either, but the part of the checked version that is not known may have them.
	unseen []*verdict
	// unknownParts says why some releases are not compared. unknownNames are objects that may only seem to be renamed.
	unknownParts map[string]string
	unknownNames sets.Set[identity]
	// doubtfulParts are the objects that may not exist. Their updates and deletions are tried anyway.
	doubtfulParts map[string]doubt
}

// origin tells apart several versions of one object in a deployment.
func (c *Comparison) origin(v *verdict) string {
	return fmt.Sprint(v.Chain, c.locate(v.File), isHook(v))
}

// counterparts returns for verdicts those of another pass that have the same key, preferring the same origin. Each is used once.
func counterparts[Key comparable](c *Comparison, own, others []*verdict, keyOf func(*verdict) Key) map[*verdict]*verdict {
	found := map[*verdict]*verdict{}
	candidates := lists.Index(others, keyOf)
	hasSameManifest := func(a, b *verdict) bool { return a.Fingerprint == b.Fingerprint }
	hasSameOrigin := func(a, b *verdict) bool { return c.origin(a) == c.origin(b) }
	isSame := func(a, b *verdict) bool {
		return hasSameManifest(a, b) && c.locate(a.File) == c.locate(b.File) && hasSameOrigin(a, b)
	}
	for key, group := range lists.Index(own, keyOf) {
		maps.Copy(found, deployer.Match(group, candidates[key], isSame, hasSameOrigin, hasSameManifest, func(_, _ *verdict) bool { return true }))
	}
	return found
}

// match sets the matches of a pair.
func (c *Comparison) match(p *pair) {
	// An applied object may move anywhere. One that leaves a release is Helm's to delete.
	applied := lists.Filter(p.base, func(v *verdict) bool { return v.Entry.Document != nil && !p.isRelease(v.Part) })
	existing := lists.Index(applied, identityOf)
	p.matches = matches{predecessors: counterparts(c, p.fresh, p.base, partIdentityOf), oldByIdentity: lists.Index(p.base, identityOf)}
	c.matchUnknownScopes(p)
	taken := sets.New(slices.Collect(maps.Values(p.predecessors))...)
	isPlain := p.deployment().IsShared()
	present := lists.Index(lists.Filter(p.fresh, isManaged), identityOf)
	for _, v := range lists.Filter(p.fresh, func(v *verdict) bool { return p.predecessors[v] == nil }) {
		candidates := inClusterOf(v, existing)
		isAlternative := isPlain && (len(candidates) > 1 || !c.base.IsDirectory) // with --old, several files may update one object
		if len(candidates) == 0 || isAlternative {
			candidates = c.adopt(p, v)
		}
		if len(candidates) == 0 {
			continue
		}
		if old := candidates[len(candidates)-1]; !isManaged(v) || !p.isPrunedFirst(old, inClusterOf(old, present)) {
			p.predecessors[v] = old
			p.moved = append(p.moved, old)
		}
	}

	c.matchUnknown(p, taken)
	listed := sets.New[partIdentity]()
	broken := c.ownFailures(p.fresh, p.base)
	for _, old := range p.base {
		successors := inClusterOf(old, present)
		hasSuccessor := taken.Has(old) || !isPlain && !p.isRelease(old.Part) && len(successors) > 0 && !p.isPrunedFirst(old, successors)
		mayRemain := old.Accumulates || isHook(old) && p.doubtfulParts[old.Part].reason != ""
		wasCreated := !old.IsRejected() || old.Operation == settings.Update
		if mayRemain && wasCreated && p.transition.Deletes(old.Delivery) { // only the deletion of its unit touches it
			p.gone = append(p.gone, old)
			continue
		}
		if hasSuccessor || listed.Has(partIdentityOf(old)) || !c.isLeftBehind(p, old) {
			continue
		}
		listed.Insert(partIdentityOf(old))
		switch failure := c.hiddenBy(p, old, broken); {
		case failure != nil && !failure.Entry.Failure.IsUnchecked: // the check fails anyway
		case failure != nil, p.unknownParts[old.Part] != "":
			p.unseen = append(p.unseen, old)
		case !p.unknownNames.Has(identityOf(old)):
			p.gone = append(p.gone, old)
		}
	}
	p.matchReleased()
}

// inClusterOf returns the verdicts on the same object. Several units with one name are for different clusters.
func inClusterOf(v *verdict, all map[identity][]*verdict) []*verdict {
	return lists.Filter(all[identityOf(v)], func(other *verdict) bool {
		return other.Part == v.Part || unitOf(v) == "" || unitOf(other) != unitOf(v)
	})
}

// unitOf returns "" unless Flux or Argo CD deploy the object.
func unitOf(v *verdict) string {
	if len(v.Chain) == 0 {
		return ""
	}
	return v.Chain[len(v.Chain)-1].String()
}

// matchUnknownScopes matches the objects that one version does not send, as it lacks the CRD or refuses them. Their
// namespaces are then as written, and neither defaulted nor removed.
func (c *Comparison) matchUnknownScopes(p *pair) {
	taken := sets.New(slices.Collect(maps.Values(p.predecessors))...)
	withoutNamespace := func(v *verdict) partIdentity {
		id := partIdentityOf(v)
		id.Namespace = ""
		return id
	}
	own := lists.Filter(p.fresh, func(v *verdict) bool { return p.predecessors[v] == nil })
	for v, old := range counterparts(c, own, lists.Filter(p.base, func(v *verdict) bool { return !taken.Has(v) }), withoutNamespace) {
		if v.Namespace == "" || old.Namespace == "" {
			p.predecessors[v] = old
		}
	}
}

// isLeftBehind reports whether an object of the base is in the cluster, and is the user's concern.
func (c *Comparison) isLeftBehind(p *pair, old *verdict) bool {
	switch {
	case old.Entry.Document == nil, old.Entry.Excluded, old.Role == deployment.Record:
		return false
	case isHook(old) && (!old.Stays || !p.journals[old.Part].Has(old.Response)):
		return false
	case old.Cause == cause.UnknownKind, old.Decision == cluster.Denied && !p.journals[old.Part].Has(old.Response):
		return false
	}
	return !c.isExcluded(old.File)
}

// isExcluded reports whether the checked version excludes a file of either version.
func (c *Comparison) isExcluded(name string) bool {
	return c.New.Workspace.Settings.Exclude.Match(c.locate(name))
}

func isHook(v *verdict) bool { return v.Role == deployment.Hook }

// collectOrphans follows the passes base and fresh over the changed deployments of kubectl and Helm.
func (c *Comparison) collectOrphans() {
	var all []*verdict
	for _, p := range c.pairs {
		if p.offersOrphans() {
			c.match(p)
			all = append(all, p.gone...)
		}
		if p.scope() != deployer.Cluster {
			c.mended = append(c.mended, c.ownFailures(p.base, p.fresh)...)
			c.broken = append(c.broken, c.ownFailures(p.fresh, p.base)...)
			if p.current.Deployment == nil {
				c.unpairedFailures = append(c.unpairedFailures, lists.Filter(p.base, isFailure)...)
			}
		}
	}
	c.orphans = lists.Index(all, identityOf)
}

// offersOrphans reports whether another deployment may take over what this one leaves behind. A release that the settings
// do not name may never have been installed.
func (p *pair) offersOrphans() bool {
	return p.scope() == deployer.Objects || p.current.Deployment == nil && p.old.IsNamed
}

// adopt returns the orphans that an object replaces. Of several, those from the same file count.
func (c *Comparison) adopt(p *pair, v *verdict) []*verdict {
	candidates := c.orphans[identityOf(v)]
	if p.scope() == deployer.Release { // a release that is not paired may be for another cluster
		candidates = lists.Filter(candidates, func(old *verdict) bool { return old.Release == "" })
	}
	if len(candidates) == 0 {
		return nil
	}
	c.adopted.Store(identityOf(v), true)
	for _, fits := range []func(*verdict) bool{
		func(old *verdict) bool { return old.Fingerprint == v.Fingerprint },
		func(old *verdict) bool { return c.locate(old.File) == c.locate(v.File) },
	} {
		if found := lists.Filter(candidates, fits); len(found) > 0 {
			candidates = found
		}
	}
	if old := candidates[len(candidates)-1]; old.Fingerprint != v.Fingerprint {
		from := c.base.Rename(cmp.Or(old.BuiltFrom, "plain files"))
		p.warnings = append(p.warnings, fmt.Sprintf("objects that move from %s to %s are taken to stay in one cluster", from, cmp.Or(p.current.Name, "plain files")))
	}
	return candidates
}

func isFailure(v *verdict) bool { return v.Entry.Failure != nil }

// isInOtherFile reports whether a failure is in another file than a verdict, and that file is not renamed.
func (c *Comparison) isInOtherFile(failure, v *verdict) bool {
	return c.locate(failure.File) != c.locate(v.File) && files.Exists(c.locate(failure.File))
}
