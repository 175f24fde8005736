package main

import (
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/rogpeppe/go-internal/diff"
	"github.com/rogpeppe/go-internal/testscript"
)

// runScripts runs scripts once, or CELGATE_RUNS times. They then get one and four threads in turn, and must print the
// same each time.
func runScripts(t *testing.T, params testscript.Params) {
	runs, _ := strconv.Atoi(os.Getenv("CELGATE_RUNS"))
	if runs < 2 {
		testscript.Run(t, params)
		return
	}
	first := &sync.Map{}
	for run := range runs {
		own := params
		own.Setup = func(env *testscript.Env) error {
			env.Setenv("GOMAXPROCS", []string{"1", "4"}[run%2])
			for _, name := range []string{"GIT_AUTHOR_DATE", "GIT_COMMITTER_DATE"} { // for the same commits
				env.Setenv(name, "2026-01-01T00:00:00Z")
			}
			if params.Setup == nil {
				return nil
			}
			return params.Setup(env)
		}
		t.Run(strconv.Itoa(run+1), func(t *testing.T) { testscript.RunT(transcript{T: t, first: first}, own) })
	}
}

// transcript compares the log of a script with that of its first run.
type transcript struct {
	*testing.T
	script string
	first  *sync.Map
}

// Run implements testscript.T.
func (t transcript) Run(script string, do func(testscript.T)) {
	t.T.Run(script, func(own *testing.T) { do(transcript{own, script, t.first}) })
}

// Verbose implements testscript.T. The log then has all that the commands print.
func (transcript) Verbose() bool { return true }

// incidental matches what testscript logs about the environment and the duration of steps, and the times of --debug.
var incidental = regexp.MustCompile(`(?m)\A(?:[^>#\n].*\n|\n)*| \([\d.]+s\)$|^time=.*\n`)

// Log implements testscript.T.
func (t transcript) Log(args ...any) {
	log := incidental.ReplaceAllString(fmt.Sprint(args...), "")
	first, _ := t.first.LoadOrStore(t.script, log)
	if first != log {
		t.Errorf("the output differs from that of the first run:\n%s", diff.Diff("first", []byte(first.(string)), "now", []byte(log)))
	} else if strings.Contains(log, "\nFAIL: ") {
		t.T.Log(log)
	}
}
