package main

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

func TestPullRequestExampleIsAsDocumented(t *testing.T) {
	page, err := os.ReadFile("../../../docs/checking/changes.md")
	if err != nil {
		t.Fatal(err)
	}
	example := exec.Command("sh", "../../../examples/pull-request/try.sh")
	example.Env = append(os.Environ(), "CELGATE=celgate")
	output, err := example.CombinedOutput()
	_, changes, _ := strings.Cut(string(output), "Changes:\n")
	changes, _, _ = strings.Cut(changes, "\n\n")
	if example.ProcessState.ExitCode() != 1 || !strings.Contains(string(page), "Changes:\n"+changes+"\n```") {
		t.Errorf("docs/checking/changes.md has other changes than the example (%v):\n%s", err, output)
	}
}
