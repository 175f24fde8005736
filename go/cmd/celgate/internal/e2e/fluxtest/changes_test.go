package fluxtest

import (
	"cmp"
	"maps"
	"reflect"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/celgate/celgate/go/cmd/celgate/internal/e2e/storedtest"
)

// recordChange lets the controllers deploy the second version of a case over the first.
func (c *cluster) recordChange(tc *testCase, source *object) []entry {
	for id, ready := range c.settle() {
		if ready.Status != metav1.ConditionTrue {
			c.Fatalf("%s fails in the first version: %s", id, ready.Message)
		}
	}
	before := c.deployed()
	git(tc.repository, "update-ref", "HEAD", secondTag)
	patch := []byte(`{"metadata": {"annotations": {"reconcile.fluxcd.io/requestedAt": "now"}}}`)
	must(c.resourceOf(source).Patch(c.Context(), source.GetName(), types.MergePatchType, patch, metav1.PatchOptions{}))
	entries := c.results()
	after := c.deployed()
	all := maps.Clone(before)
	maps.Copy(all, after)
	for _, id := range slices.Sorted(maps.Keys(all)) {
		if id != storedtest.ID(source) {
			entries = append(entries, entry{Object: id, Owner: ownerOf(all[id]), Effect: effectOf(before[id], after[id])})
		}
	}
	return entries
}

func (c *cluster) deployed() map[string]*object {
	objects := map[string]*object{}
	for _, o := range c.list("") {
		if isDeployed(o) {
			objects[storedtest.ID(o)] = o
		}
	}
	return objects
}

func effectOf(before, after *object) string {
	switch {
	case before == nil:
		return "created"
	case after == nil:
		return "deleted"
	case before.GetUID() != after.GetUID():
		return "recreated"
	case !reflect.DeepEqual(withoutState(before), withoutState(after)):
		return "updated"
	}
	return "unchanged"
}

// compareEffects leaves out the units that fail, as celgate goes on where Flux stops. It returns the entries without the
// stored objects that celgate need not print, as no request changes them.
func (c *comparison) compareEffects(entries []entry) []entry {
	isUntouched := map[string]bool{}
	extra := maps.Clone(c.effects)
	for _, e := range entries {
		delete(extra, e.Object)
		isUntouched[e.Object] = e.Effect == "unchanged" && c.effects[e.Object] != "" && c.stored[e.Object] == nil
		switch own := c.effects[e.Object]; {
		case e.Effect == "":
		case own == e.Effect, own == "orphaned" && e.Effect == "unchanged":
			c.counts["objects "+own+" in both"]++
		case c.failures[e.Owner] != nil:
			c.counts["effects skipped, as their unit fails"]++
		default:
			c.differs(cmp.Or(e.Owner, e.Object), "%s is %s, but celgate says %q", e.Object, e.Effect, own)
		}
	}
	for id, effect := range extra {
		if effect != "unchanged" {
			c.differs(id, "only celgate says that it is %s", effect)
		}
	}
	return slices.DeleteFunc(slices.Clone(entries), func(e entry) bool { return e.Stored != nil && isUntouched[storedtest.ID(e.Stored)] })
}
