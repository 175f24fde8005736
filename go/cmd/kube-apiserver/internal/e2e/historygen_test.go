package e2e

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
)

// history is a sequence of states of some objects. It has its own API group, names and labels, so that many can run on one server.
type history struct {
	name   string
	random *rand.Rand
	// webhooks is the server of admission and conversion webhooks.
	webhooks *historyWebhooks

	// crds are those that exist, by kind.
	crds map[string]*crdSpec
	// objects are all others that exist, by slot.
	objects map[string]*historyObject
	// resolved has the paramKinds that are in use, with the CRD that upstream has found when the use began.
	resolved map[paramUse]*crdSpec
	// dropped counts steps that were generated again, as upstream's result would depend on timing.
	dropped int

	// log has all changes so far.
	log []string
}

// historyObject is an object with its path.
type historyObject struct {
	path    string
	content fields
	// static objects are in manifests.
	static bool
	// paramVersion is the version of a policy's paramKind if that is Limit. policy is the slot of a binding's policy.
	paramVersion, policy string
}

type fields = map[string]any

// historyChange deletes an object, writes one, or does both in this order.
type historyChange struct{ remove, put *historyObject }

// paramUse is a version of Limit as the paramKind of one plugin. Each plugin has its own informers.
type paramUse struct{ plugin, version string }

// Limits are params. Policies and webhooks intercept Widgets.
const limitKind, widgetKind = "Limit", "Widget"

var (
	customKinds    = []string{limitKind, widgetKind}
	crdVersions    = []string{"v1", "v2"}
	policyPlugins  = []string{"Validating", "Mutating"}
	policySlots    = []string{"p0", "p1"}
	bindingSlots   = []string{"b0", "b1"}
	namespaceSlots = []string{"a", "b"}
	// objectNames are those of stored custom resources, by kind.
	objectNames = map[string][]string{limitKind: {"x", "y"}, widgetKind: {"stored"}}
)

func newHistory(seed uint64, number int, webhooks *historyWebhooks) *history {
	return &history{
		name: fmt.Sprint("h", number), random: rand.New(rand.NewPCG(seed, uint64(number))), webhooks: webhooks,
		crds: map[string]*crdSpec{}, objects: map[string]*historyObject{}, resolved: map[paramUse]*crdSpec{},
	}
}

func (h *history) group() string { return h.name + ".example.com" }

func (h *history) oneIn(n int) bool { return h.random.IntN(n) == 0 }

func (h *history) pick(from ...string) string { return oneOf(h.random, from) }

// changeCRDs generates a step that creates, changes, deletes or recreates CRDs. The objects of a CRD that is deleted are returned
// in first: if the server deleted them, it could close the watches of params before they have seen that.
func (h *history) changeCRDs() (first, changes []historyChange) {
	for _, kind := range customKinds {
		before := h.crds[kind]
		var change historyChange
		switch choice := h.random.IntN(10); {
		case kind == widgetKind && h.oneIn(2): // the schemas of changed CRDs are most of the servers' work
			continue
		case before == nil && choice == 0, before != nil && choice < 2:
			continue
		case before == nil:
			h.crds[kind] = h.newCRD(kind)
		case choice < 5:
			h.crds[kind] = h.changedCRD(before)
		case choice < 9:
			change.remove = h.crdObject(before)
			h.crds[kind] = h.newCRD(kind)
		default:
			change.remove = h.crdObject(before)
			delete(h.crds, kind)
		}
		if after := h.crds[kind]; after != nil {
			change.put = h.crdObject(after)
		}
		changes = append(changes, change)
		for _, slot := range slices.Sorted(maps.Keys(h.objects)) {
			if object := h.objects[slot]; change.remove != nil && object.content["kind"] == kind {
				first = append(first, historyChange{remove: h.asServed(object, before)})
				delete(h.objects, slot)
			}
		}
	}
	h.resolve()
	return first, changes
}

// changeObjects generates a step that changes all other kinds of objects, each object at most once.
func (h *history) changeObjects() []historyChange {
	before := h.objects
	for {
		s := &objectStep{history: h, untouched: maps.Clone(before)}
		h.objects = maps.Clone(before)
		s.generate()
		if !s.dependsOnTiming() {
			h.resolve()
			return s.changes
		}
		h.dropped++
	}
}

// objectStep collects the changes of one step.
type objectStep struct {
	*history
	changes []historyChange
	// untouched are the objects that the step leaves alone.
	untouched map[string]*historyObject
}

func (s *objectStep) generate() {
	var namespaces []string
	for _, slot := range namespaceSlots {
		// The objects in a namespace outlive it, as the servers have no controllers.
		s.vary(slot, 8, func() *historyObject { return s.namespace(slot) })
		if s.objects[slot] != nil {
			namespaces = append(namespaces, s.name+"-"+slot)
		}
	}
	for _, namespace := range namespaces {
		s.vary("ConfigMap "+namespace, 3, func() *historyObject { return s.configMapParam(namespace) })
	}
	for _, kind := range customKinds {
		crd := s.crds[kind]
		if crd == nil {
			continue
		}
		for _, namespace := range crd.scopeOf(namespaces) {
			for _, name := range objectNames[kind] {
				s.vary(kind+" "+namespace+"/"+name, 3, func() *historyObject { return s.customObject(crd, namespace, name) })
			}
		}
	}
	for _, plugin := range policyPlugins {
		for _, slot := range policySlots {
			s.vary(plugin+slot, 8, func() *historyObject { return s.policy(plugin, slot) })
		}
		// An operator who has changed a CRD is likely to install its policies again.
		unbinds := s.isStale() && !s.oneIn(3)
		for _, slot := range bindingSlots {
			if !unbinds {
				s.vary(plugin+slot, 4, func() *historyObject { return s.binding(plugin, slot) })
			} else if binding := s.objects[plugin+slot]; binding != nil {
				s.record(plugin+slot, historyChange{remove: binding})
			}
		}
	}
	s.vary("webhook", 3, func() *historyObject { return s.webhook(false) })
	// Each change of the manifests compiles all of them, so only some histories have any.
	if s.objects["static"] != nil || s.oneIn(12) {
		s.vary("static", 2, s.staticObjects)
	}
}

// vary probably creates the object of a slot if there is none. Otherwise it changes, deletes or recreates it one time in rarity.
func (s *objectStep) vary(slot string, rarity int, generate func() *historyObject) {
	before := s.objects[slot]
	var change historyChange
	switch choice := s.random.IntN(5); {
	case before == nil && choice == 0, before != nil && !s.oneIn(rarity):
		return
	case before == nil || choice < 2:
		change.put = generate()
	case choice < 4:
		change.remove = before
	default:
		change = historyChange{remove: before, put: generate()}
	}
	if change.remove != nil {
		if crd := s.crds[fmt.Sprint(before.content["kind"])]; crd != nil {
			change.remove = s.asServed(before, crd)
		}
	}
	s.record(slot, change)
}

func (s *objectStep) record(slot string, change historyChange) {
	delete(s.untouched, slot)
	delete(s.objects, slot)
	if change.put != nil {
		s.objects[slot] = change.put
	}
	s.changes = append(s.changes, change)
}

// dependsOnTiming reports whether the step may leave a paramKind unused for a moment, while its CRD is no longer as it was resolved.
// Upstream looks at the policies once a second, so it resolves the kind again only by chance.
func (s *objectStep) dependsOnTiming() bool {
	throughout := paramUses(s.untouched)
	for use := range paramUses(s.objects) {
		if found := s.resolved[use]; found != nil && !throughout[use] && !found.mapsAs(s.crds[limitKind], use.version) {
			return true
		}
	}
	return false
}

// paramUses returns the versions of Limit that bound policies name.
func paramUses(objects map[string]*historyObject) map[paramUse]bool {
	uses := map[paramUse]bool{}
	for _, plugin := range policyPlugins {
		for _, slot := range bindingSlots {
			if binding := objects[plugin+slot]; binding != nil {
				if policy := objects[plugin+binding.policy]; policy != nil && policy.paramVersion != "" {
					uses[paramUse{plugin, policy.paramVersion}] = true
				}
			}
		}
	}
	return uses
}

// resolve follows upstream's policy source. It serves only to know when the servers have settled, and which steps to leave out.
func (h *history) resolve() {
	uses := paramUses(h.objects)
	maps.DeleteFunc(h.resolved, func(use paramUse, _ *crdSpec) bool { return !uses[use] })
	for use := range uses {
		if crd := h.crds[limitKind]; h.resolved[use] == nil && crd.serves(use.version) {
			h.resolved[use] = crd
		}
	}
}

// watches returns the numbers of watches of params that a settled server has, by version/plural.
func (h *history) watches() map[string]int {
	watches := map[string]int{}
	for use, found := range h.resolved {
		if crd := h.crds[limitKind]; crd.serves(use.version) && crd.plural == found.plural {
			watches[use.version+"/"+crd.plural]++
		}
	}
	return watches
}

// isStale reports whether upstream uses a paramKind whose CRD is no longer as it was resolved.
func (h *history) isStale() bool {
	for use, found := range h.resolved {
		if !found.mapsAs(h.crds[limitKind], use.version) {
			return true
		}
	}
	return false
}
