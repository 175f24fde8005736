package main

import (
	"errors"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
)

func TestMain(m *testing.M) {
	testscript.Main(m, map[string]func(){"celgate": main})
}

// TestCommands runs the scripts of testdata. Each has its files, its commands and what they print.
func TestCommands(t *testing.T) {
	testscript.Run(t, testscript.Params{
		Dir: "testdata", RequireExplicitExec: true, UpdateScripts: *update,
		Cmds: map[string]func(*testscript.TestScript, bool, []string){"status": status},
		Setup: func(env *testscript.Env) error {
			self, err := exec.LookPath("celgate")
			env.Setenv("PATH_WITHOUT_TOOLS", filepath.Dir(self))
			return err
		},
	})
}

// TestSharedCases runs the scripts of ../shared/cases/repositories, beside the project.
func TestSharedCases(t *testing.T) {
	scripts, _ := filepath.Glob("../../../../shared/cases/repositories/*/run.sh") // the pattern is valid
	if len(scripts) == 0 {
		t.Skip("skipped: there is no ../shared beside the project")
	}
	for _, script := range scripts {
		t.Run(filepath.Base(filepath.Dir(script)), func(t *testing.T) {
			t.Parallel()
			command := exec.Command("bash", script)
			command.Env = append(os.Environ(), "CELGATE=celgate")
			if output, err := command.CombinedOutput(); err != nil {
				t.Errorf("%s\n%s", err, output)
			}
		})
	}
}

var update = flag.Bool("update", false, "write what the scripts' commands print into their files")

// status runs celgate with the arguments after the first, which is the exit status that it must have.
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
}
