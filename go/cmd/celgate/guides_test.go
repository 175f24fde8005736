package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const checkoutRoot = "../../.."

var (
	// codeBlock matches the language and text of a block, and the text of a block without a language that directly follows.
	codeBlock = regexp.MustCompile("(?m)^```(\\w+)\n((?:[^`]|`[^`])*)```\n(?:\n```\n((?:[^`]|`[^`])*)```\n)?")
	// fileComment matches a line such as "# base/web.yaml".
	fileComment = regexp.MustCompile(`^# (\S+\.yaml)\n$`)
	// runsCelgate leaves out other commands, such as `make demo` in the README.
	runsCelgate = regexp.MustCompile(`(?m)^((bin/)?celgate |examples/)`)
)

// TestGuides follows each page from top to bottom, as a reader does who starts in an empty directory:
//
//   - In a yaml block, a comment with only a file name begins that file.
//   - An sh block is run if a block without a language follows. That block is its output, where … stands for any text within a line.
//   - Commands that name examples/ run in the checkout instead.
func TestGuides(t *testing.T) {
	for _, page := range []string{
		"README.md",
		"docs/checking/applicationsets.md",
		"docs/checking/argo-cd.md",
		"docs/checking/changes.md",
		"docs/checking/charts.md",
		"docs/checking/flux.md",
		"docs/checking/gitops.md",
		"docs/checking/policies.md",
		"docs/checking/repositories.md",
	} {
		t.Run(filepath.Base(page), func(t *testing.T) {
			t.Parallel()
			markdown, err := os.ReadFile(filepath.Join(checkoutRoot, page))
			if err != nil {
				t.Fatal(err)
			}
			dir := t.TempDir()
			examples := 0
			for _, block := range codeBlock.FindAllStringSubmatch(string(markdown), -1) {
				language, text, output := block[1], block[2], block[3]
				switch {
				case language == "yaml":
					writeShownFiles(t, dir, text)
				case language == "sh" && output != "" && runsCelgate.MatchString(text):
					runShownCommands(t, dir, text, output)
					examples++
				}
			}
			if examples == 0 {
				t.Errorf("%s has no command with its output", page)
			}
		})
	}
}

func writeShownFiles(t *testing.T, dir, block string) {
	contents := map[string]string{}
	path := ""
	for line := range strings.Lines(block) {
		if name := fileComment.FindStringSubmatch(line); name != nil {
			path = filepath.Join(dir, name[1])
		}
		if path != "" {
			contents[path] += line
		}
	}
	for path, content := range contents {
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

func runShownCommands(t *testing.T, dir, commands, shown string) {
	// TestMain has put the command into PATH.
	shell := exec.Command("sh", "-ec", strings.ReplaceAll(commands, "bin/celgate", "celgate"))
	shell.Env = append(os.Environ(), "CELGATE=celgate", "CELGATE_CACHE="+t.TempDir(), "KUBECONFIG="+os.DevNull)
	shell.Dir = dir
	if strings.Contains(commands, "examples/") {
		shell.Dir = checkoutRoot
	}
	// Most examples show a finding, so their exit status is not 0.
	output, err := shell.CombinedOutput()
	want := regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(shown), "…", ".*") + "\n?$")
	if !want.Match(output) {
		t.Errorf("%sprints (%v):\n%s\nbut the page shows:\n%s", commands, err, output, shown)
	}
}

// TestGuides compares only the output of the example. Its denied update must also fail the check.
func TestPullRequestExampleFails(t *testing.T) {
	example := exec.Command("sh", filepath.Join(checkoutRoot, "examples/pull-request/try.sh"))
	example.Env = append(os.Environ(), "CELGATE=celgate")
	if output, err := example.CombinedOutput(); example.ProcessState.ExitCode() != 1 {
		t.Errorf("the example must exit with status 1 (%v):\n%s", err, output)
	}
}
