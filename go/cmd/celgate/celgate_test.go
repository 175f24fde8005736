package main

import (
	"errors"
	"flag"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
)

func TestMain(m *testing.M) {
	testscript.Main(m, map[string]func(){"celgate": main})
}

// TestCommands runs the scripts of testdata. Each has its files, its commands and what they print.
func TestCommands(t *testing.T) {
	runScripts(t, testscript.Params{
		Dir: "testdata", RequireExplicitExec: true, UpdateScripts: *update, Condition: coreCondition,
		Cmds: map[string]func(*testscript.TestScript, bool, []string){"status": status, "edit": edit},
		Setup: func(env *testscript.Env) error {
			self, err := exec.LookPath("celgate")
			env.Setenv("PATH_WITHOUT_TOOLS", filepath.Dir(self))
			return err
		},
	})
}

// coreCondition gives scripts the condition [core], which does not hold in the build that macOS gets.
func coreCondition(name string) (bool, error) {
	if name != "core" {
		return false, fmt.Errorf("unknown condition %q", name)
	}
	return apiserver.Engine() == "celgate", nil
}

var update = flag.Bool("update", false, "write what the scripts' commands print into their files, and the generated docs")

// status runs celgate with the arguments after the first, which is the exit status that it must have. JSON output must follow the schema.
func status(ts *testscript.TestScript, _ bool, args []string) {
	code := 0
	if err := ts.Exec("celgate", args[1:]...); err != nil {
		exited, ok := errors.AsType[*exec.ExitError](err)
		if !ok {
			ts.Fatalf("%s", err)
		}
		code = exited.ExitCode()
	}
	if strconv.Itoa(code) != args[0] {
		ts.Fatalf("exit status %d, want %s", code, args[0])
	}
	if slices.Contains(args, "--tree") {
		args[1] = "tree"
	}
	if output := ts.ReadFile("stdout"); strings.Contains(strings.Join(args, " "), "-o json") {
		ts.Check(validateOutput(args[1], output))
	}
}
