package comparison

import (
	"context"
	"reflect"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// fewObjects is the size up to which all applied objects of a changed deployment are checked. That takes little time, and
// tells the user about its existing findings.
const fewObjects = 100

// tryChanged finds out how far the change reaches. Only installing a release tells its CRDs, which other deployments may
// borrow, and only applying tells which objects kubectl leaves behind.
func (c *Comparison) tryChanged(ctx context.Context) error {
	params := c.paramKinds()
	for _, p := range c.pairs {
		p.hasNewContext = p.changesAny(func(kind string) bool { return cluster.Declares(kind) || params.Has(kind) }, params)
		c.HasNewContext = c.HasNewContext || p.changesAny(func(kind string) bool { return kind == deployment.DefinitionKind }, params)
	}
	c.HasNewContext = c.HasNewContext || c.pairs[0].hasNewContext
	early := lists.Filter(c.pairs, func(p *pair) bool { return len(p.changed) > 0 && p.scope() != deployer.Cluster })
	for _, p := range slices.Collect(c.each(ctx, early, c.try)) {
		if p.err != nil {
			return p.err
		}
		isDefinition := func(v *verdict) bool { return v.Kind == deployment.DefinitionKind }
		c.HasNewContext = c.HasNewContext || !haveSameManifests(lists.Filter(p.base, isDefinition), lists.Filter(p.fresh, isDefinition))
	}
	return nil
}

// dropsPrerequisite reports whether the passes have shown that a release drops an object that others may need.
func (p *pair) dropsPrerequisite() bool {
	of := func(all []*verdict) sets.Set[identity] {
		return sets.KeySet(lists.Index(lists.Filter(all, func(v *verdict) bool { return cluster.Declares(v.Kind) }), identityOf))
	}
	return !of(p.fresh).IsSuperset(of(p.base))
}

// paramKinds returns the kinds of the params of all known policies.
func (c *Comparison) paramKinds() sets.Set[string] {
	kinds := sets.New(c.New.Target.Cluster.ParamKinds()...)
	for _, p := range c.pairs {
		for _, part := range p.current.parts {
			for _, m := range lists.Filter(part.Objects, func(m deployment.Manifest) bool { return strings.HasSuffix(m.Kind.Kind, "AdmissionPolicy") }) {
				kind, _, _ := unstructured.NestedString(decode(m), "spec", "paramKind", "kind")
				kinds.Insert(kind)
			}
		}
	}
	return kinds
}

func decode(m deployment.Manifest) (object map[string]any) {
	_ = utiljson.Unmarshal([]byte(m.JSON), &object) // it was encoded from such a map
	return object
}

// changesAny reports whether objects of some kinds differ in a way that matters to others. Charts put their version into
// the labels of all objects, but only those of a namespace or a param have an effect.
func (p *pair) changesAny(counts func(kind string) bool, params sets.Set[string]) bool {
	isEqual := func(a, b deployment.Manifest) bool {
		if a.JSON == b.JSON || a.Kind.Kind == "Namespace" || params.Has(a.Kind.Kind) {
			return a.JSON == b.JSON
		}
		return reflect.DeepEqual(withoutVersionLabels(decode(a)), withoutVersionLabels(decode(b)))
	}
	of := func(part *deployment.Part) []deployment.Manifest {
		return lists.Filter(part.Objects, func(m deployment.Manifest) bool { return counts(m.Kind.Kind) })
	}
	return slices.ContainsFunc(sets.List(p.changed), func(id string) bool { return !slices.EqualFunc(of(p.old.part(id)), of(p.current.part(id)), isEqual) })
}

func withoutVersionLabels(object map[string]any) map[string]any {
	for _, label := range []string{"helm.sh/chart", "chart", "app.kubernetes.io/version"} {
		unstructured.RemoveNestedField(object, "metadata", "labels", label)
	}
	return object
}

// having returns the IDs of the parts that have a certain object in either version.
func (p *pair) having(holds func(deployment.Manifest) bool) []string {
	return lists.Filter(p.ids().UnsortedList(), func(id string) bool {
		return slices.ContainsFunc(p.old.part(id).Objects, holds) || slices.ContainsFunc(p.current.part(id).Objects, holds)
	})
}

// affectsAll reports whether another policy, param or the like can reject more in any part.
func (c *Comparison) affectsAll(p *pair) bool { return c.HasNewContext || p.hasNewContext }

// selection returns the IDs of the parts that the change can affect, as far as that is known without deploying.
func (c *Comparison) selection(p *pair) sets.Set[string] {
	if c.IsFull || c.affectsAll(p) {
		return p.ids()
	}
	selected := p.changed.Clone()
	// A new object may have the name of one that only installing a release shows.
	withNewObjects := sets.New[string]()
	for id := range p.changed.Difference(sets.KeySet(p.old.parts)) {
		withNewObjects.Insert(lists.Map(p.current.part(id).Objects, func(m deployment.Manifest) string { return m.Namespace })...)
	}
	for id, part := range p.current.parts {
		isCheap := len(p.changed) > 0 && len(p.current.parts) <= fewObjects && !part.IsRelease
		mayHaveNewParams := len(c.pairs[0].changed) > 0 && part.MayHaveParams != nil && part.MayHaveParams()
		isLookedUp := func(kind string) bool {
			return slices.Contains(part.LooksUp, kind) || slices.Contains(part.LooksUp, deployment.AnyKind)
		}
		mayFindOthers := len(part.LooksUp) > 0 && p.changesAny(isLookedUp, nil) || p.changed.HasAny(part.After...)
		mayConflict := part.Namespace != "" && withNewObjects.Has(part.Namespace)
		if isCheap || mayHaveNewParams || mayFindOthers || mayConflict || p.changed.Has(part.RunsWith) || part.MayHaveForeignPolicies {
			selected.Insert(id)
		}
	}
	if rivals := p.having(claimsAddress); selected.HasAny(rivals...) || slices.ContainsFunc(selected.UnsortedList(), p.isRelease) {
		selected.Insert(rivals...)
	}
	return selected
}

// prerequisites returns the IDs of the earlier releases whose objects the passes may have missed. What a release has for the
// whole cluster, such as a CRD or a namespace, is known without installing it.
func (p *pair) prerequisites() []string {
	touched := differingParts(p.base, p.fresh).Union(p.changed)
	// namespaces has "" for a part that may need any object.
	namespaces := map[string][]string{}
	for _, v := range slices.Concat(p.base, p.fresh) {
		looksUp := len(p.old.part(v.Part).LooksUp)+len(p.current.part(v.Part).LooksUp) > 0
		switch {
		case v.Cause == cause.NeedsDownload || v.Cause == cause.NoCRD:
		case isFailure(v), v.Decision != cluster.Admitted, v.Pod != nil && v.Pod.Decision != cluster.Admitted:
			namespaces[v.Part] = lists.AppendNew(namespaces[v.Part], "")
		case !touched.Has(v.Part):
		case looksUp, v.Namespace == metav1.NamespaceSystem: // many charts have objects there
			namespaces[v.Part] = lists.AppendNew(namespaces[v.Part], "")
		default:
			namespaces[v.Part] = lists.AppendNew(namespaces[v.Part], v.Namespace)
		}
	}
	var found []string
	for id, used := range namespaces {
		reaches := func(release *deployment.Part) bool {
			return release.MayReach != nil && slices.ContainsFunc(used, release.MayReach)
		}
		found = append(found, lists.Filter(p.releasesBefore([]string{id}), func(earlier string) bool {
			return slices.Contains(used, "") || reaches(p.current.part(earlier)) || reaches(p.old.part(earlier))
		})...)
	}
	return append(found, p.releasesBefore(found)...)
}

// releasesBefore returns the IDs of the releases that some parts come after, in either version. What these have is known
// only once they are installed.
func (p *pair) releasesBefore(ids []string) (found []string) {
	for _, id := range ids {
		found = append(append(found, p.old.part(id).After...), p.current.part(id).After...)
	}
	return found
}

// claimsAddress reports whether an object is a Service that can conflict with others.
func claimsAddress(m deployment.Manifest) bool {
	return m.Kind.Kind == "Service" && deployer.FixedAddresses(m.JSON) != nil
}

// possibleStops returns the IDs of the objects of each unit in which an object moves or is removed, as one of them may fail before it.
func (p *pair) possibleStops() []string {
	fresh := lists.Index(p.fresh, partOf)
	units := sets.New[string]()
	for _, old := range p.base {
		if next := fresh[old.Part]; old.Step != 0 && (next == nil || next[0].Step != old.Step || unitOf(next[0]) != unitOf(old)) {
			units.Insert(p.old.part(old.Part).Unit, p.current.part(old.Part).Unit)
		}
	}
	units.Delete("")
	return lists.Filter(p.ids().UnsortedList(), func(id string) bool { return units.HasAny(p.old.part(id).Unit, p.current.part(id).Unit) })
}

// requestedBy returns the IDs of the parts whose objects Helm has looked up or taken over.
func (p *pair) requestedBy(pass *deployer.Pass) []string {
	return p.having(func(m deployment.Manifest) bool {
		asks := func(namespace, name string) bool {
			_, ok := pass.Requested.Load(cluster.ObjectID{GroupKind: m.Kind, Namespace: namespace, Name: name})
			return ok
		}
		return asks(m.Namespace, m.Name) || asks(m.Namespace, "") || asks("", m.Name) || asks("", "")
	})
}

func (p *pair) countUnaffected() (count int) {
	for id, part := range p.current.parts {
		switch {
		case p.selected.Has(id) || id == deployment.Unsent:
		case part.IsRelease:
			count++
		default:
			count += len(part.Objects)
		}
	}
	return count
}
