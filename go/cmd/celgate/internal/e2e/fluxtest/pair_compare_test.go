package fluxtest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"reflect"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/e2e/pairtest"
	"github.com/celgate/celgate/go/cmd/celgate/internal/e2e/storedtest"
)

// pairComparison is a run of a pair.
type pairComparison struct {
	*testing.T
	*pair
	*pairRecording
	repository string
	// counts says what was compared, normalized and skipped.
	counts           map[string]int
	differsOnPurpose bool
}

// report is what one check says about a pair.
type report struct {
	flag   string
	status int
	// denials and unchecked are by unit, effects by object.
	denials            map[string][]string
	unchecked, effects map[string]string
	// doomed has the unchanged objects that celgate denies.
	doomed map[string]bool
}

func (c *pairComparison) compare() {
	if hasFailure(c.Old) {
		c.counts["bases that fail"]++
	}
	counts := c.counts
	for _, flag := range []string{"--full", "--full=false"} {
		r := c.check(flag)
		c.compareStatus(r)
		for _, id := range sets.List(sets.KeySet(c.New.Errors).Union(sets.KeySet(r.denials))) {
			c.compareUnit(r, id)
		}
		for _, id := range sets.List(sets.KeySet(c.Old.Objects).Union(sets.KeySet(c.New.Objects)).Union(sets.KeySet(r.effects))) {
			c.compareEffect(r, id)
		}
		if flag == "--full" {
			c.compareStored(r)
		}
		c.counts = map[string]int{} // only the full check counts
	}
	c.counts = counts
}

func (c *pairComparison) finish() {
	if problem := recover(); problem != nil {
		c.Errorf("%v\n%s", problem, debug.Stack())
	}
	switch {
	case c.Failed():
		c.counts["pairs that differ"]++
		c.Logf("to reproduce, pass -test.artifacts. Then: cd %s && celgate check --base HEAD~", c.repository)
	case c.differsOnPurpose:
		c.counts["pairs that agree, except for an intended difference"]++
	case c.counts[uncheckedUnits] > 0:
		c.counts["pairs that agree, except for what celgate reports as not checked"]++
	default:
		c.counts["pairs that agree"]++
	}
}

const uncheckedUnits = "units that celgate reports as not checked"

func (c *pairComparison) celgate(flags ...string) (output []byte, status int) {
	command := exec.Command(os.Getenv("CELGATE_COMMAND"), append([]string{"check", "--base=" + firstTag}, flags...)...)
	command.Dir = c.repository
	command.Env = []string{"HOME=" + c.repository + "/.git", "PATH=" + os.Getenv("PATH"), "GOGC=1000"}
	var stderr strings.Builder
	command.Stderr = &stderr
	output, err := command.Output()
	if status = command.ProcessState.ExitCode(); status != 0 && status != 1 && len(output) == 0 {
		c.Fatalf("%s: %s\n%s", command, err, &stderr)
	}
	return output, status
}

func (c *pairComparison) check(flag string) *report {
	text, status := c.celgate(flag, "--output=json")
	r := &report{flag, status, map[string][]string{}, map[string]string{}, map[string]string{}, map[string]bool{}}
	var output struct {
		Results []finding
		Summary struct{ Unchecked []finding }
	}
	check(json.Unmarshal(text, &output))
	unitOf := func(f finding) string {
		return strings.Replace(f.unit(), "flux-system/flux-system", pairtest.Prefix(c.number)+"/root", 1)
	}
	for _, f := range output.Results {
		id := f.Kind + " " + f.Namespace + "/" + f.Name
		if f.Effect.Type != "" && !isUnit(f.Kind) && cmp.Or(c.old.owners[id], c.new.owners[id]) != "" {
			r.addEffect(id, f.Effect.Type)
		}
		switch {
		case isUnit(f.Kind) && f.Effect.Type == "orphaned" && f.Warnings != nil && c.New.Errors[id] != "":
			r.unchecked[id] = "a warning says that it fails"
		case f.Decision == "admitted" || f.Excepted: // only hooks that do not run are excepted
		case strings.HasPrefix(f.Effect.Reason, "it could not be created again") && c.New.Errors[unitOf(f)] == "":
			c.tolerate("celgate denies an object that Flux leaves alone, as it could not be created again")
			r.doomed[id] = true
		case f.Decision == "denied" || f.Cause == "build-failed" || f.Cause == "unknown-kind":
			r.denials[unitOf(f)] = append(r.denials[unitOf(f)], id+": "+f.Message)
		default:
			r.unchecked[unitOf(f)] = f.Cause + ": " + f.Message
		}
	}
	for _, f := range output.Summary.Unchecked {
		if f.What != "pod" {
			r.unchecked[unitOf(f)] = f.Cause + ": " + f.Message
		}
	}
	return r
}

// addEffect joins the two effects on an object that a release deletes, and another unit creates.
func (r *report) addEffect(id, effect string) {
	if sets.New(r.effects[id], effect).Equal(sets.New("deleted", "created")) {
		effect = "recreated"
	}
	r.effects[id] = effect
}

func hasFailure(s state) bool { return cmp.Or(slices.Collect(maps.Values(s.Errors))...) != "" }

func (c *pairComparison) compareStatus(r *report) {
	c.counts[fmt.Sprint("exit status ", r.status)]++
	if !hasFailure(c.Old) && hasFailure(c.New) && r.status == 0 && len(r.unchecked) == 0 {
		c.Errorf("%s: only the second commit fails in Flux, but the exit status is 0", r.flag)
	}
}

// isStopped reports whether a unit or one above it fails in a state, or waits.
func (c *pairComparison) isStopped(s state, id string) bool {
	return id != "" && (s.Errors[id] != "" || c.isStopped(s, c.parentOf(id)))
}

func (c *pairComparison) parentOf(id string) string {
	return cmp.Or(c.new.owners[id], c.old.owners[id])
}

var (
	missingPrerequisite = regexp.MustCompile(`no matches for kind|namespaces "[^"]*" not found`)
	// consequence matches the errors that the failure of another unit can cause.
	consequence = regexp.MustCompile(missingPrerequisite.String() + `|^DependencyNotReady|not declared in schema|already allocated`)
)

// tolerate counts a difference that is intended.
func (c *pairComparison) tolerate(difference string) {
	c.counts["intended: "+difference]++
	c.differsOnPurpose = true
}

func (c *pairComparison) compareUnit(r *report, id string) {
	failure := c.New.Errors[id]
	fails := func(other string) bool { return c.New.Errors[other] != "" }
	failsInBoth := func(other string) bool { return r.denials[other] != nil && fails(other) }
	switch {
	case failsInBoth(id):
		c.counts["units that fail in both"]++
	case c.isStopped(c.New, c.parentOf(id)):
		c.counts["units skipped, as their parent fails"]++
	case r.unchecked[id] != "" && r.denials[id] == nil:
		c.counts[uncheckedUnits]++
	case failure == "" && r.denials[id] == nil:
		c.counts["units that succeed in both"]++
	case failure == "" && !slices.ContainsFunc(r.denials[id], c.isOtherThanWonRace):
		c.tolerate("celgate denies a swap of node ports with force, which Flux has won by a race")
	case failure == "":
		c.Errorf("%s: only celgate fails %s: %.400q", r.flag, id, r.denials[id])
	case consequence.MatchString(failure) && slices.ContainsFunc(slices.Collect(maps.Keys(r.denials)), failsInBoth),
		slices.ContainsFunc(c.formerOwners(id, failure), failsInBoth):
		c.counts["units skipped, as they may wait for a unit that fails in both"]++
	case consequence.MatchString(failure) && slices.ContainsFunc(slices.Collect(maps.Keys(r.unchecked)), fails):
		c.counts["units skipped, as they may wait for a failed unit that celgate reports as not checked"]++
	case missingPrerequisite.MatchString(failure) && missingPrerequisite.MatchString(c.Old.Errors[id]):
		c.tolerate("both commits deadlock, but celgate assumes that an earlier one has deployed the CRD or namespace")
	case r.flag != "--full" && c.Old.Errors[id] != "": // the full check has compared it
	default:
		c.Errorf("%s: only Flux fails %s: %.400q", r.flag, id, failure)
	}
}

// formerOwners returns the units from which the objects in a failure's message move to a unit.
func (c *pairComparison) formerOwners(unit, failure string) (owners []string) {
	for id, owner := range c.new.owners {
		if _, name, _ := strings.Cut(id, "/"); owner == unit && strings.Contains(failure, `"`+name+`"`) {
			owners = append(owners, c.old.owners[id])
		}
	}
	return owners
}

// isOtherThanWonRace is false for a denial of a node port that Flux has got by recreating the Service.
func (c *pairComparison) isOtherThanWonRace(denial string) bool {
	id, message, _ := strings.Cut(denial, ": ")
	return !strings.Contains(message, "already allocated") || c.effects(id)[0] != "recreated"
}

// reasonToSkip is not empty for an object that Flux may not have reached. celgate goes on where Flux stops.
func (c *pairComparison) reasonToSkip(r *report, id string) string {
	owners := []string{c.old.owners[id], c.new.owners[id]}
	switch {
	case slices.ContainsFunc(owners, func(u string) bool { return c.isStopped(c.New, u) || r.denials[u] != nil || r.unchecked[u] != "" }):
		return "their unit fails or is not checked"
	case r.doomed[id]:
		return "celgate denies them"
	case c.isStopped(c.Old, owners[0]), c.isStopped(c.Old, c.parentOf(owners[1])):
		return "their unit fails in the base"
	}
	return ""
}

// effects returns the correct effects.
func (c *pairComparison) effects(id string) []string {
	before := c.Old.Objects[id]
	after := c.New.Objects[id]
	switch {
	case before == nil && after == nil && c.isHook(id): // it may have been deleted once it had succeeded
		return []string{"unchanged", "created"}
	case after == nil && c.new.briefHooks[id]:
		return []string{"deleted", "recreated", "updated", "unchanged"}
	case before == nil && after == nil:
		return []string{"unchanged"}
	}
	switch effect := effectOf(before.DeepCopy(), after.DeepCopy()); {
	case effect == "unchanged":
		return []string{effect, "orphaned"}
	case before != nil && after != nil && c.new.owners[id] != "" && c.old.owners[id] != c.new.owners[id]: // the units race
		return []string{"updated", "recreated"}
	default:
		return []string{effect}
	}
}

func (c *pairComparison) isHook(id string) bool { return c.new.hooks[id] || c.old.hooks[id] }

func (c *pairComparison) compareEffect(r *report, id string) {
	effect := cmp.Or(r.effects[id], "unchanged")
	if reason := c.reasonToSkip(r, id); reason != "" {
		c.counts["objects skipped, as "+reason]++
	} else if want := c.effects(id); slices.Contains(want, effect) {
		c.counts["effect: "+effect]++
	} else {
		c.Errorf("%s: %s is %s, want %s", r.flag, id, effect, want)
	}
}

func (c *pairComparison) compareStored(r *report) {
	text, _ := c.celgate(r.flag, "--output=yaml")
	stored := map[string]*object{}
	for _, o := range must(storedtest.Parse(string(text))) {
		stored[storedtest.ID(o)] = withoutState(o)
	}
	for id, o := range c.New.Objects {
		want := withoutState(o.DeepCopy())
		switch got := stored[id]; {
		case c.reasonToSkip(r, id) != "":
		case got != nil:
			c.counts["objects compared"]++
			got.SetGeneration(want.GetGeneration()) // retries and races raise it
			for _, difference := range storedtest.Differences(got, want, want, fmt.Sprint(c.new.files), c.counts) {
				c.Error(difference)
			}
		case !reflect.DeepEqual(c.Old.Objects[id], o):
			c.Errorf("%s is stored, but not printed", id)
		}
	}
}
