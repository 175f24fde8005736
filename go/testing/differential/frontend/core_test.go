package frontend

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

// core passes lines to a program and returns its output, which has the core's results. An environment variable names
// the program.
func core(t *testing.T, variable string, input []string, arguments ...string) []string {
	t.Helper()
	program := os.Getenv(variable)
	if program == "" {
		t.Skipf("nothing is compared: %s names no program. `make test-differential` builds it", variable)
	}
	command := exec.Command(program, arguments...)
	command.Stdin = strings.NewReader(strings.Join(input, "\n") + "\n")
	command.Stderr = os.Stderr
	output, err := command.Output()
	if err != nil {
		t.Fatalf("%s: %v", program, err)
	}
	return strings.Split(strings.TrimSuffix(string(output), "\n"), "\n")
}

// moduleDir returns the directory of a module's source.
func moduleDir(t *testing.T, module string) string {
	t.Helper()
	dir, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", module).Output()
	if err != nil {
		t.Fatalf("find %s: %v", module, err)
	}
	return strings.TrimSpace(string(dir))
}
