package main

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
)

// TestComparisons runs the scripts of testdata/comparisons. Each commits a repository, and then tries changes to it.
func TestComparisons(t *testing.T) {
	runScripts(t, testscript.Params{
		Dir: "testdata/comparisons", RequireExplicitExec: true,
		Cmds: map[string]func(*testscript.TestScript, bool, []string){"status": status, "edit": edit, "commit": commitAll, "pad": pad, "try": tryChange},
	})
}

func commitAll(ts *testscript.TestScript, _ bool, _ []string) {
	ts.Check(ts.Exec("sh", "-ec", "git init -q; git add -A; git -c user.name=test -c user.email=test@example.com commit -qm base"))
}

// pad writes so many objects to a file that only the affected parts of its deployment are checked.
func pad(ts *testscript.TestScript, _ bool, args []string) {
	var text []byte
	for i := range 100 {
		text = fmt.Appendf(text, "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: pad%d}\n", i)
	}
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), text, 0o600))
}

// tryChange checks the working tree, with and without --full, and then resets it. The arguments are the exit status, and
// all effects and new findings.
func tryChange(ts *testscript.TestScript, _ bool, args []string) {
	want := slices.Sorted(slices.Values(args[1:]))
	for _, full := range []string{"--full", "--full=false"} {
		status(ts, false, []string{args[0], "check", "--base", "HEAD", full, "-o", "json", "."})
		if got := effectsIn(ts); !slices.Equal(got, want) {
			ts.Fatalf("%s: got %q", full, got)
		}
	}
	output := ts.ReadFile("stdout")
	ts.Check(ts.Exec("sh", "-ec", "git reset -q --hard; git clean -qfd -e .tmp"))
	fmt.Fprint(ts.Stdout(), output)
}

func effectsIn(ts *testscript.TestScript) (effects []string) {
	type result struct {
		Name, Decision string
		Existing       bool
		Warnings       []string
		Effect         assessment.Effect
		Pod            *result
	}
	var output struct{ Results []result }
	ts.Check(json.Unmarshal([]byte(ts.ReadFile("stdout")), &output))
	for _, r := range output.Results {
		line := r.Name + " " + string(r.Effect.Type)
		add := func(word string, holds bool) {
			if holds {
				line += " " + word
			}
		}
		add(r.Decision, r.Decision != "admitted" && !r.Existing)
		add("warned", len(r.Warnings) > 0 && !r.Existing)
		add("pod", r.Pod != nil && r.Pod.Decision != "admitted" && !r.Pod.Existing)
		add("restarts", r.Effect.Restarts)
		if !strings.HasSuffix(line, " unchanged") {
			effects = append(effects, strings.TrimSpace(line))
		}
	}
	slices.Sort(effects)
	return effects
}
