package argotest

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/e2e/pairtest"
	"github.com/celgate/celgate/go/cmd/celgate/internal/e2e/storedtest"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// comparison is a run of a pair.
type comparison struct {
	*testing.T
	*pair
	*recording
	report
	// counts says what was compared, normalized and skipped.
	counts map[string]int
}

func (c *comparison) compare() {
	c.runCelgate()
	if namespace := id("Namespace", "", pairtest.Prefix(c.number)+"-b"); c.isEmptied(namespace) {
		c.compareLoss(namespace)
		return
	}
	c.compareStatus()
	ids := sets.KeySet(c.Old.Objects).Union(sets.KeySet(c.New.Objects)).Union(sets.KeySet(c.results))
	for name, sync := range c.New.Syncs {
		c.compareSync(name, sync)
		for _, r := range sync.Resources {
			ids.Insert(id(r.Kind, r.Namespace, r.Name))
		}
	}
	for _, id := range sets.List(ids) {
		if strings.HasPrefix(id, "Application ") {
			if r := c.results[id]; r.Decision != "admitted" {
				c.Errorf("%s is %s: %s", id, r.Decision, r.Message)
			}
		} else {
			c.compareObject(c.fateOf(id))
		}
	}
}

// isEmptied reports whether the second commit has deleted a namespace that an Application still deploys to.
func (c *comparison) isEmptied(namespace string) bool {
	before := c.Old.Objects[namespace]
	after := c.New.Objects[namespace]
	isUsed := strings.Contains(fmt.Sprint(c.new.applications), "namespace: "+pairtest.Prefix(c.number)+"-b")
	return isUsed && before != nil && (after == nil || after.GetUID() != before.GetUID())
}

// compareLoss wants only the warning that all objects are lost. Which of them return is a race with the retries.
func (c *comparison) compareLoss(namespace string) {
	c.counts["pairs compared only in the deletion of a namespace that is in use"]++
	if r := c.results[namespace]; r.Effect.Type != "deleted" || len(r.Warnings) == 0 {
		c.Errorf("%s is %q with the warnings %q, want deleted with a warning", namespace, r.Effect.Type, r.Warnings)
	}
}

func (s state) fails(application string) bool {
	return s.Syncs[application] != nil && s.Syncs[application].Error != ""
}

var lacksPrerequisite = regexp.MustCompile(`could not find the requested resource|no matches for kind|namespaces \S+ not found`)

// isExcused reports whether celgate need not see the failure of an Application. It goes on after the failure of another,
// and expects no sync after a change of the Application that has no bearing on which objects are replaced.
func (c *comparison) isExcused(name string) bool {
	if lacksPrerequisite.MatchString(c.New.Syncs[name].Error) {
		return slices.ContainsFunc(c.order, func(other string) bool { return other != name && c.New.fails(other) })
	}
	for _, r := range c.results {
		if taker := r.application(); taker != name && c.New.fails(taker) && strings.Contains(c.New.Syncs[name].Error, strconv.Quote(r.Name)+" is forbidden") {
			return true // it must delete an object that the other has not taken over
		}
	}
	for id, before := range c.Old.Objects {
		if giver := ownerOf(before); giver != name && c.New.fails(giver) && strings.Contains(c.New.Syncs[name].Error, path.Base(id)+`"`) {
			return true // it must replace an object that the other has not pruned
		}
	}
	toggles := func(option string) bool {
		return strings.Contains(c.old.applications[name], option) != strings.Contains(c.new.applications[name], option)
	}
	replacesOthers := toggles("Replace=true") || toggles("ApplyOutOfSyncOnly=true") && strings.Contains(c.new.inputsOf(name), "Replace=true")
	return c.New.Syncs[name].WasRequested && c.old.objects[name] == c.new.objects[name] && !replacesOthers
}

// compareStatus checks that a change that breaks a working cluster fails. compareSync finds the false failures.
func (c *comparison) compareStatus() {
	c.counts[fmt.Sprint("exit status ", c.status)]++
	switch {
	case slices.ContainsFunc(c.order, c.Old.fails):
		c.counts["bases that fail"]++
	case c.status != 0 || len(c.unchecked) > 0:
	case !slices.ContainsFunc(c.order, func(name string) bool { return c.New.fails(name) && !c.isExcused(name) }):
	case slices.ContainsFunc(slices.Collect(maps.Values(c.results)), func(r result) bool { return r.Decision == "denied" && r.Existing }):
		c.counts["exit status 0, as celgate reports that the base fails a second sync, too"]++
	default:
		c.Error("only the second commit fails in Argo CD, but the exit status is 0")
	}
}

func (c *comparison) compareSync(name string, sync *syncResult) {
	var denials []string
	for id, r := range c.results {
		switch {
		case r.application() != name || r.Decision == "admitted" || c.unchecked[id]:
		case sync.Error == "" && r.Phase != "" && (r.Phase == "SyncFail" || sync.WasSkipped):
			c.counts["denials skipped, as the hook does not run"]++
		case sync.Error == "" && r.isHypothetical():
			c.counts["denials skipped, as they say that an unchanged object could not be created again"]++
		case !sync.WasSkipped || !r.Existing:
			denials = append(denials, id+": "+r.Message)
		}
	}
	if sync.WasRequested {
		c.counts["syncs that the test has requested"]++
	}
	switch {
	case sync.Error == "" && denials == nil:
		c.counts["Applications that succeed in both"]++
	case sync.Error == "":
		c.Errorf("only celgate fails %s: %.400q", name, denials)
	case denials != nil:
		c.counts["Applications that fail in both"]++
	case c.old.inputsOf(name) == c.new.inputsOf(name) && c.Old.fails(name):
		c.counts["Applications skipped, as they are unchanged and failed before"]++
	case slices.ContainsFunc(sync.Resources, func(r resourceResult) bool { return r.hasFailed() && c.unchecked[id(r.Kind, r.Namespace, r.Name)] }),
		strings.Contains(sync.Error, "ComparisonError") && c.hasUnchecked(name):
		c.counts["Applications that fail for an object that celgate reports as not checked"]++
	case c.failsInRace(name):
		c.counts["Applications that fail to recreate or replace an object in a race that celgate reports"]++
	case c.isExcused(name):
		c.counts["Applications skipped, as they need another that fails, or only the requested sync fails"]++
	default:
		c.Errorf("only Argo CD fails %s: %.500q", name, sync.Error)
	}
}

// failsInRace reports whether a retry has failed for an object that it recreates or replaces, and celgate has reported that risk.
func (c *comparison) failsInRace(application string) bool {
	return c.racing[application] && slices.ContainsFunc(c.New.Syncs[application].Resources, func(r resourceResult) bool {
		return r.hasFailed() && (strings.Contains(r.Message, "must not be deleted") || strings.Contains(r.Message, "error when replacing"))
	})
}

func (c *comparison) hasUnchecked(application string) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(c.unchecked)), func(id string) bool { return c.results[id].application() == application })
}

// fate is what the second commit has done to an object.
type fate struct {
	id, application string
	before, after   *object
	// sync is that of the Application, which has or had the object. sent has its results for the object, one for each phase.
	sync *syncResult
	sent []resourceResult
}

func ownerOf(o *object) string {
	if o == nil {
		return ""
	}
	owner, _, _ := strings.Cut(o.GetAnnotations()["argocd.argoproj.io/tracking-id"], ":")
	return owner
}

func (c *comparison) fateOf(object string) fate {
	f := fate{id: object, before: c.Old.Objects[object], after: c.New.Objects[object]}
	f.application = cmp.Or(ownerOf(f.after), ownerOf(f.before))
	isSame := func(r resourceResult) bool { return id(r.Kind, r.Namespace, r.Name) == object }
	for name, sync := range c.New.Syncs {
		if f.application == "" && slices.ContainsFunc(sync.Resources, isSame) {
			f.application = name
		}
	}
	if r, isReported := c.results[object]; isReported {
		f.application = r.application()
	}
	f.sync = cmp.Or(c.New.Syncs[f.application], &syncResult{})
	f.sent = lists.Filter(f.sync.Resources, isSame)
	return f
}

func (f fate) isHook() bool { return len(f.sent) > 0 && f.sent[0].HookType != "" }

// isRepeated reports whether a retry has met what the first attempt has created.
func (f fate) isRepeated() bool { return f.isHook() || f.before == nil && f.after != nil }

// effects returns the correct effects.
func (f fate) effects() []string {
	switch {
	case f.isHook() && strings.HasSuffix(f.id, "-"): // its name is generated
		return []string{"created", "recreated"}
	case f.isHook() && f.after == nil && f.before == nil:
		return []string{"created"}
	case f.isHook() && f.after == nil: // it is deleted once it has succeeded
		return []string{"recreated", "updated", "unchanged"}
	case f.before == nil && f.after == nil:
		return []string{"unchanged"}
	case f.before == nil:
		return []string{"created"}
	case f.after == nil:
		return []string{"deleted"}
	case f.before.GetUID() != f.after.GetUID() && ownerOf(f.before) != ownerOf(f.after): // the Applications race
		return []string{"recreated", "updated"}
	case f.before.GetUID() != f.after.GetUID():
		return []string{"recreated"}
	case reflect.DeepEqual(withoutGeneration(f.before), withoutDefault(f.after)) && !reflect.DeepEqual(withoutGeneration(f.before), withoutGeneration(f.after)):
		return []string{"updated", "unchanged", "orphaned"} // the server adds the new default of a CRD when it reads
	case !reflect.DeepEqual(withoutGeneration(f.before), withoutGeneration(f.after)):
		return []string{"updated"}
	}
	return []string{"unchanged", "orphaned"}
}

func withoutGeneration(o *object) *object {
	o = o.DeepCopy()
	o.SetGeneration(0)
	return o
}

func withoutDefault(o *object) *object {
	o = withoutGeneration(o)
	if colour, _, _ := unstructured.NestedString(o.Object, "spec", "colour"); colour == "red" {
		unstructured.RemoveNestedField(o.Object, "spec", "colour")
	}
	return o
}

func (c *comparison) compareObject(f fate) {
	r, isReported := c.results[f.id]
	isDenied := r.Decision == "denied"
	failure := slices.IndexFunc(f.sent, func(r resourceResult) bool { return f.sync.Error != "" && r.hasFailed() })
	switch {
	case c.unchecked[f.id]:
		c.counts["objects that celgate reports as not checked"]++
	case c.shared[f.id]:
		c.counts["namespaces skipped, as they are shared"]++
	case strings.HasSuffix(f.id, "-") && len(f.sent) == 0 && !isReported:
		c.counts["objects skipped, as celgate does not know the generated names of old hooks"]++
	case failure >= 0 && isDenied:
		c.counts["objects that fail in both"]++
	case failure >= 0 && isReported && !f.isRepeated() && !c.isExcused(f.application) && !c.failsInRace(f.application):
		c.Errorf("only Argo CD fails %s: %.400q", f.id, f.sent[failure].Message)
	case f.sync.Error != "" && (len(f.sent) == 0 || f.isHook() || failure >= 0):
		c.counts["objects skipped, as their sync has failed"]++
	case isDenied && len(f.sent) > 0 && !r.isHypothetical():
		c.Errorf("only celgate fails %s: %.400q", f.id, r.Message)
	case isDenied: // compareSync has judged it
	case r.Phase != "" && c.racing[f.application]: // only the first attempt may have run it
		c.counts["hooks skipped, as celgate reports a race in their sync"]++
	case r.Phase == "SyncFail" && c.Old.fails(f.application):
		c.counts["hooks skipped, as only the failure of the base has run them"]++
	case f.before == nil && c.leavesFailedBase(f):
		c.counts["objects skipped, as they leave an Application whose base has never deployed them"]++
	case !isReported && f.before == nil && f.after != nil && f.after.GetKind() == "Namespace" && len(f.after.GetLabels()) == 1:
		c.counts["namespaces skipped, as celgate lists those of CreateNamespace=true only if they have metadata"]++
	default:
		c.compareEffect(f, cmp.Or(r.Effect.Type, "unchanged"))
	}
}

func (c *comparison) leavesFailedBase(f fate) bool {
	_, name, _ := strings.Cut(f.id, "/")
	return slices.ContainsFunc(c.order, func(old string) bool {
		has := func(version *commit) bool {
			return strings.Contains(version.objects[old], "name: "+name+",") || strings.Contains(version.objects[old], "generateName: "+name+",")
		}
		isUndeployed := c.Old.fails(old) || c.Old.Syncs[old] != nil && c.Old.Syncs[old].WasSkipped
		return isUndeployed && has(c.old) && (!has(c.new) || f.after == nil)
	})
}

// isOnlyOfRequest reports whether celgate expects no sync, as the change edits only the Application, or that has only hooks.
func (c *comparison) isOnlyOfRequest(f fate) bool {
	isManaged := func(r resourceResult) bool { return r.HookType == "" && r.Kind != "Namespace" }
	return f.sync.WasRequested && (c.old.objects[f.application] == c.new.objects[f.application] || !slices.ContainsFunc(f.sync.Resources, isManaged))
}

func (c *comparison) compareEffect(f fate, effect string) {
	if effect == "unchanged" && f.effects()[0] != "unchanged" && c.isOnlyOfRequest(f) {
		c.counts["effects skipped, as only the sync that the test has requested has them"]++
		return
	}
	if !slices.Contains(f.effects(), effect) {
		c.Errorf("%s is %s, want %s", f.id, effect, f.effects())
		return
	}
	c.counts["effect: "+effect]++
	stored := c.stored[f.id]
	switch {
	case f.after == nil || len(f.sent) == 0 || effect == "orphaned" || strings.HasSuffix(f.id, "-"):
	case c.results[f.id].Phase == "SyncFail" && f.sync.Error == "":
		c.counts["stored hooks skipped, as they do not run"]++
	case stored == nil && effect != "unchanged":
		c.Errorf("%s is stored, but not printed", f.id)
	case stored != nil:
		c.counts["objects compared"]++
		want := withoutGeneration(f.after)
		if differences := storedtest.Differences(withoutGeneration(stored), want, want, c.new.objects[ownerOf(want)], c.counts); differences != nil {
			c.Errorf("differences in a stored object:\n%s", strings.Join(differences[:min(len(differences), 5)], "\n"))
		}
	}
}
