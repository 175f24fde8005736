package helmtest

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"github.com/celgate/celgate/go/cmd/celgate/internal/e2e/storedtest"
)

// comparison is a run of a case.
type comparison struct {
	*testing.T
	*testCase
	cluster        *cluster
	dir, serverDir string
	helm           *recording
	// counts says what was compared, normalized and skipped.
	counts map[string]int
}

// result is an element of celgate's JSON output.
type result struct {
	Kind, Namespace, Name, Operation, Decision, Message, Release, Phase string
	Excepted, Unchanged                                                 bool
	Pod                                                                 *result
}

func (r result) id() string { return r.Kind + " " + r.Namespace + "/" + r.Name }

func (c *comparison) run(t *testing.T) {
	c.T = t
	c.dir = must(os.MkdirTemp("", "helmtest"))
	defer c.finish()
	c.counts["cases"]++
	for name, chart := range c.charts {
		check(os.CopyFS(filepath.Join(c.dir, name), chart))
	}
	c.helm = c.record(1)
	if c.helm.OldError != "" {
		c.counts["upgrade skipped, as Helm cannot install the old chart"]++
		t.Skipf("skipped: Helm cannot install the old chart: %.300s", c.helm.OldError)
	}
	if c.helm.Error == "" {
		c.counts[c.action()+" succeeds"]++
	} else {
		c.counts[c.action()+" fails"]++
		t.Logf("helm: %.600s", c.helm.Error)
	}
	writeFile(filepath.Join(c.dir, "celgate.yaml"), fmt.Sprintf("charts: [%s]\n", must(json.Marshal(c.Release))))
	writeFile(filepath.Join(c.dir, "existing.json"), fmt.Sprintf(`{"apiVersion": "v1", "kind": "List", "items": %s}`, must(json.Marshal(c.helm.Existing))))
	if c.HasPolicies {
		writeFile(filepath.Join(c.dir, "new", "policies.yaml"), policies)
	}
	stored := parseObjects(c.celgate("yaml"))
	var report struct{ Results []result }
	if err := json.Unmarshal([]byte(c.celgate("json")), &report); err != nil {
		t.Fatalf("celgate's JSON output: %s", err)
	}
	c.compareCause(report.Results)
	c.compareOperations(report.Results)
	c.compareObjects(stored)
}

// finish keeps the files of a failed case. After a panic the state of the cluster is unknown, so the next case starts another.
func (c *comparison) finish() {
	if problem := recover(); problem != nil {
		c.Errorf("%v\n%s", problem, debug.Stack())
		c.cluster.stop()
	}
	if !c.Failed() {
		check(os.RemoveAll(c.dir))
		return
	}
	c.counts["cases with differences"]++
	c.Logf("to reproduce: cd %s && celgate %s", c.dir, strings.Join(c.celgateArgs("yaml"), " "))
}

// celgate compares the exit status with Helm's decision, and returns the output.
func (c *comparison) celgate(format string) string {
	want := 0
	if len(c.helm.Denials) > 0 || refusedByClient.MatchString(c.helm.Error) || c.isCRDLate {
		want = 1
	} else if c.helm.Error != "" {
		want = 2
	}
	got := execute(os.Getenv("CELGATE_COMMAND"), c.dir, []string{"HOME=" + c.dir}, c.celgateArgs(format))
	if got.status != want {
		c.Fatalf("exit status %d, want %d\n%.1500s", got.status, want, got.stderr)
	}
	return got.stdout
}

var (
	// helmContext is what Helm puts before a cause.
	helmContext = regexp.MustCompile(`^((INSTALLATION|UPGRADE) FAILED: |[uU]nable to continue with \w+: |unable to build kubernetes objects from [\w ]+: |` +
		`failed (pre|post)-install: |(pre|post)-upgrade hooks failed: |warning: Hook \S+ \S+ failed: )+`)
	// refusedByClient matches the denials of an object that do not come from the server.
	refusedByClient = regexp.MustCompile(`invalid ownership metadata|resource name may not be empty`)
	unknownKind     = regexp.MustCompile(`no matches for kind "(\w+)" in version "(.*?)"`)
	word            = regexp.MustCompile(`\w+`)
)

// compareCause requires that one finding has each cause.
func (c *comparison) compareCause(results []result) {
	causes := c.helm.Denials
	if len(causes) == 0 && c.helm.Error != "" {
		causes = []string{helmContext.ReplaceAllString(c.helm.Error, "")}
	}
	if kinds := unknownKind.FindAllStringSubmatch(c.helm.Error, -1); kinds != nil && !c.isCRDLate {
		causes = nil
		for _, match := range kinds {
			c.counts["causes in celgate's own words for an unknown kind"]++
			causes = append(causes, fmt.Sprintf("unknown: kind %s of %s", match[1], match[2]))
		}
	}
	var messages []string
	for _, r := range results {
		for finding := &r; finding != nil; finding = finding.Pod {
			if finding.Decision != "admitted" && !finding.Excepted {
				messages = append(messages, finding.Message)
			}
		}
	}
	for _, cause := range causes {
		c.counts["causes compared"]++
		if !slices.ContainsFunc(messages, func(message string) bool { return hasCause(message, cause) }) {
			c.Errorf("no finding has the cause %.1000q: %.1000q", cause, messages)
		}
	}
}

// hasCause reports whether a message has all words of a cause. Their order is that of a map in some messages.
func hasCause(message, cause string) bool {
	return len(without(word.FindAllString(varying.ReplaceAllString(cause, ""), -1), word.FindAllString(message, -1))) == 0
}

// without returns the elements of a that remain after each element of b has removed one.
func without(a, b []string) []string {
	a = slices.Clone(a)
	for _, element := range b {
		if i := slices.Index(a, element); i >= 0 {
			a = slices.Delete(a, i, i+1)
		}
	}
	return a
}

// compareOperations compares the deletions, and the order of the writes. Helm writes the objects of a kind concurrently,
// so their names are left to compareObjects.
func (c *comparison) compareOperations(results []result) {
	phases := []string{"crds", "namespace", "pre-" + c.action(), c.action(), "post-" + c.action()}
	var deleted, got, want, gotKinds, wantKinds []string
	for _, r := range results {
		switch {
		case r.Decision != "admitted" || !slices.Contains(phases, r.Phase) || r.Unchanged && c.helm.Untouched[r.id()] != nil:
		case !strings.HasSuffix(r.Release, c.Release.Name):
			c.Errorf("%s has the release %q", r.id(), r.Release)
		case c.IsUpgrade && r.Phase == "crds":
			c.counts["results skipped, as an upgrade only tries crds/"]++
		case r.Operation == "DELETE":
			deleted = append(deleted, r.id())
		default:
			got = append(got, fmt.Sprint(r.Operation, " ", r.Kind, " hook=", strings.Contains(r.Phase, "-")))
			gotKinds = append(gotKinds, r.Kind)
		}
	}
	for _, w := range c.helm.Writes {
		want = append(want, fmt.Sprint(w.Operation, " ", w.Object.GetKind(), " hook=", strings.Contains(hookEvents(w.Object), "-"+c.action())))
		wantKinds = append(wantKinds, w.Object.GetKind())
	}
	c.counts["deletions compared"] += len(c.helm.Deleted)
	c.compareSets("deletions", deleted, c.helm.Deleted)
	c.compareSets("writes", got, want)
	if c.helm.Error == "" && !c.Failed() && !slices.Equal(gotKinds, wantKinds) {
		c.Errorf("the order of writes is %s, want %s", gotKinds, wantKinds)
	}
}

// compareSets allows further elements if Helm has failed, as celgate goes on where Helm stops.
func (c *comparison) compareSets(what string, got, want []string) {
	missing := without(want, got)
	extra := without(got, want)
	if len(missing) > 0 || len(extra) > 0 && c.helm.Error == "" {
		c.Errorf("%s: only Helm has %q, and only celgate has %q", what, missing, extra)
	}
}

// compareObjects compares the stored objects. If any differ, a second run of Helm shows which values are random.
func (c *comparison) compareObjects(stored []*object) {
	want := c.helm.expectedObjects(stored)
	counts := map[string]int{}
	differences := c.differences(stored, want, want, counts)
	if len(differences) > 0 {
		if again := c.record(2).expectedObjects(stored); len(again) == len(want) {
			clear(counts)
			differences = c.differences(stored, want, again, counts)
		}
	}
	maps.Copy(c.counts, counts)
	if len(differences) > 0 {
		c.Errorf("%d differences in stored objects:\n%s", len(differences), strings.Join(differences[:min(len(differences), 10)], "\n"))
	}
}

// differences takes the objects of two runs of Helm in the same order.
func (c *comparison) differences(stored, want, again []*object, counts map[string]int) (found []string) {
	stored = sortedByID(stored)
	isExpected := func(o *object) bool {
		return slices.ContainsFunc(want, func(w *object) bool { return storedtest.ID(w) == storedtest.ID(o) })
	}
	for n, expected := range want {
		hasRandomName := storedtest.ID(expected) != storedtest.ID(again[n])
		i := slices.IndexFunc(stored, func(o *object) bool {
			return storedtest.ID(o) == storedtest.ID(expected) || hasRandomName && o.GetKind() == expected.GetKind() && !isExpected(o)
		})
		if i < 0 {
			found = append(found, storedtest.ID(expected)+" is missing")
			continue
		}
		counts["objects compared"]++
		found = append(found, storedtest.Differences(stored[i], expected, again[n], c.helm.ServiceRequests, counts)...)
		stored = slices.Delete(stored, i, i+1)
	}
	for _, o := range stored {
		if c.helm.Error == "" {
			found = append(found, storedtest.ID(o)+" is not written by Helm")
		} else {
			counts["objects skipped, as Helm has stopped before them"]++
		}
	}
	return found
}
