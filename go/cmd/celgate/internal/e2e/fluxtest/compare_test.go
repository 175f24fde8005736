package fluxtest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/celgate/celgate/go/cmd/celgate/internal/e2e/storedtest"
)

// finding is a result of celgate's JSON output, or something unchecked.
type finding struct {
	Kind, Namespace, Name, Decision, Cause, Message, What string
	Chain                                                 []struct{ Kind, Namespace, Name string }
	Warnings                                              []any
	Excepted                                              bool
	Effect                                                struct{ Type, Reason string }
}

func (f finding) unit() string {
	if len(f.Chain) == 0 {
		return rootUnit
	}
	last := f.Chain[len(f.Chain)-1]
	return last.Kind + " " + last.Namespace + "/" + last.Name
}

// comparison has celgate's answers. Its maps are by unit, except for counts, stored and effects.
type comparison struct {
	failures, unchecked, differences map[string][]string
	stored                           map[string]*object
	effects                          map[string]string
	// counts says what was compared, normalized and skipped.
	counts map[string]int
}

func compare(t *testing.T, tc *testCase, entries []entry) {
	mirror := httptest.NewServer(newOrigin(tc))
	defer mirror.Close()
	replacement := originHost + "=%[1]s://" + mirror.Listener.Addr().String()
	tc.celgate(t, "pull", fmt.Sprintf("--mirror=%[1]s://"+replacement, "http"), fmt.Sprintf("--mirror=%[1]s://"+replacement, "oci"))
	args := []string{"check", "--complete"}
	if tc.hasBase {
		args = append(args, "--base="+firstTag, "--full")
	}
	var existing []*object
	for _, e := range entries {
		if e.Existing != nil {
			existing = append(existing, e.Existing)
		}
	}
	if existing != nil {
		file := filepath.Join(tc.dir, "existing.json")
		writeFile(file, must(json.Marshal(map[string]any{"apiVersion": "v1", "kind": "List", "items": existing})))
		args = append(args, "--old="+file, "--policies="+file)
	}
	c := newComparison(t, tc.celgate(t, append(args, "--output=json", "cluster")...), tc.celgate(t, append(args, "--output=yaml", "cluster")...))
	// A failed build may have had namespaces and roles, so celgate misses them only in a check without such a build.
	if passed := c.filesOfMissedFailures(tc, entries); passed != nil {
		alone := newComparison(t, tc.celgate(t, slices.Concat(args, passed, []string{"--output=json"})...), nil)
		delete(alone.failures, rootUnit) // the files are also checked without their namespace
		maps.Copy(c.failures, alone.failures)
	}
	c.compareObjects(c.compareEffects(entries), c.compareUnits(t, entries))
	c.report(t, tc.known)
}

// celgate ignores the exit status, as each case has units that fail.
func (tc *testCase) celgate(t *testing.T, args ...string) []byte {
	command := exec.Command(os.Getenv("CELGATE_COMMAND"), args...)
	command.Dir = tc.repository
	command.Env = []string{"HOME=" + tc.dir, "PATH=" + os.Getenv("PATH")}
	var stderr strings.Builder
	command.Stderr = &stderr
	output, err := command.Output()
	if args[0] == "check" && len(output) == 0 {
		t.Fatalf("celgate %s: %v\n%s", args, err, &stderr)
	}
	return output
}

func newComparison(t *testing.T, report, objects []byte) *comparison {
	c := &comparison{map[string][]string{}, map[string][]string{}, map[string][]string{}, map[string]*object{}, map[string]string{}, map[string]int{}}
	var output struct {
		Results []finding
		Summary struct{ Unchecked []finding }
	}
	if err := json.Unmarshal(report, &output); err != nil {
		t.Fatalf("celgate's JSON output: %s", err)
	}
	for _, f := range output.Results {
		if f.Effect.Type != "" {
			c.effects[f.Kind+" "+f.Namespace+"/"+f.Name] = f.Effect.Type
		}
		if f.Decision != "admitted" {
			c.failures[f.unit()] = append(c.failures[f.unit()], cmp.Or(f.Cause, f.Decision)+": "+f.Message)
		}
	}
	for _, f := range output.Summary.Unchecked {
		if f.What != "pod" {
			c.unchecked[f.unit()] = append(c.unchecked[f.unit()], f.Cause+": "+f.Message)
		}
	}
	for _, o := range must(storedtest.Parse(string(objects))) {
		c.stored[storedtest.ID(o)] = withoutState(o)
	}
	return c
}

func (c *comparison) filesOfMissedFailures(tc *testCase, entries []entry) (files []string) {
	for _, e := range entries {
		kind, name, hasFile := strings.Cut(e.Unit, " flux-system/")
		if hasFile && e.Error != "" && c.failures[e.Unit] == nil && c.unchecked[e.Unit] == nil && tc.known[e.Unit] == "" {
			files = append(files, tc.fileOf(kind, name))
		}
	}
	return files
}

func (c *comparison) differs(unit, format string, args ...any) {
	c.differences[unit] = append(c.differences[unit], fmt.Sprintf(format, args...))
}

var sourceFailure = regexp.MustCompile(`^(SourceNotReady:|ArtifactFailed: Source artifact not found)`)

// compareUnits returns the units whose objects cannot be compared. After a failure, celgate goes on where Flux stops.
func (c *comparison) compareUnits(t *testing.T, entries []entry) (skipped map[string]bool) {
	skipped = map[string]bool{rootUnit: true}
	for _, e := range entries {
		switch failures := c.failures[e.Unit]; {
		case e.Unit == "":
			continue
		case failures != nil && e.Error != "":
			c.counts["units that fail in both"]++
			t.Logf("%s fails in both:\n%.300q\n%.300q", e.Unit, e.Error, failures)
		case failures != nil:
			c.differs(e.Unit, "only celgate fails: %.400q", failures)
		case strings.HasPrefix(strings.Join(c.unchecked[e.Unit], ""), "needs-download") && sourceFailure.MatchString(e.Error):
			c.counts["units whose source neither can download"]++
		case c.unchecked[e.Unit] != nil:
			c.differs(e.Unit, "unchecked: %.400q. Flux has the error %.400q", c.unchecked[e.Unit], e.Error)
		case e.Error != "":
			c.differs(e.Unit, "only Flux fails: %.400q", e.Error)
		default:
			c.counts["units that succeed in both"]++
			continue
		}
		skipped[e.Unit] = true
	}
	return skipped
}

func (c *comparison) compareObjects(entries []entry, skipped map[string]bool) {
	extra := maps.Clone(c.stored)
	for _, e := range entries {
		if e.Stored == nil {
			continue
		}
		id := storedtest.ID(e.Stored)
		unit := cmp.Or(ownerOf(e.Stored), id)
		delete(extra, id)
		switch {
		case skipped[unit]:
			c.counts["objects skipped, as their unit fails or differs"]++
		case c.stored[id] == nil:
			c.differs(unit, "only Flux stores %s", id)
		default:
			c.counts["objects compared"]++
			for _, difference := range storedtest.Differences(c.stored[id], e.Stored, e.Stored, "", c.counts) {
				c.differs(unit, "%s", difference)
			}
		}
	}
	for id, o := range extra {
		if unit := cmp.Or(ownerOf(o), id); !skipped[unit] {
			c.differs(unit, "only celgate stores %s", id)
		}
	}
}

func (c *comparison) report(t *testing.T, known map[string]string) {
	for _, unit := range slices.Sorted(maps.Keys(c.differences)) {
		differences := strings.Join(c.differences[unit], "\n")
		if known[unit] == "" {
			t.Errorf("%s differs: %s", unit, differences)
		} else {
			c.counts["units with a known difference"]++
		}
	}
	for unit := range known {
		if c.differences[unit] == nil {
			t.Errorf("%s no longer differs: remove it from /differences.yaml", unit)
		}
	}
	for _, what := range slices.Sorted(maps.Keys(c.counts)) {
		t.Logf("%8d %s", c.counts[what], what)
	}
}
