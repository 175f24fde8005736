package main

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// breakages are what can happen to the lines of a file, at one line.
var breakages = map[string]func(lines []string, at int) []string{
	"delete":    func(lines []string, at int) []string { return slices.Delete(lines, at, at+1) },
	"duplicate": func(lines []string, at int) []string { return slices.Insert(lines, at, lines[at]) },
	"indent":    inLine("", "  "),
	"outdent":   inLine("  ", ""),
	"tab":       inLine("  ", "\t"),
	"misspell":  inLine(":", "x:"),
	"join":      inLine(": ", ":"),
	"unclose":   inLine(": ", `: "`),
	"list":      inLine(": ", ": ["),
	"indent the rest": func(lines []string, at int) []string {
		for i := at; i < len(lines) && lines[i] != "---"; i++ {
			lines[i] = "  " + lines[i]
		}
		return lines
	},
}

func inLine(old, replacement string) func([]string, int) []string {
	return func(lines []string, at int) []string {
		lines[at] = strings.Replace(lines[at], old, replacement, 1)
		return lines
	}
}

// secretMark matches the secrets of the repository, also in base64.
var secretMark = regexp.MustCompile(`.{0,200}(Mark[A-Z]\w*\d|TWFya)`)

// ordinaryField matches the secrets that are written in other objects than Secrets. `-o yaml` prints these objects
// whole.
var ordinaryField = regexp.MustCompile(`Mark(Address4|Repository9|Values10|Release11|Renderer12)`)

var commands = []string{
	"check -o text", "check -o json", "check -o junit", "check -o sarif", "check -o github", "check -o markdown", "check -o yaml",
	"check --all", "explain -o text", "explain -o json", "explain --tree",
}

// TestNoOutputHasSecrets changes a repository with secrets in all their places, and breaks one of its lines.
func TestNoOutputHasSecrets(t *testing.T) {
	archive, err := txtar.ParseFile("testdata/secrets/repository.txtar")
	if err != nil {
		t.Fatal(err)
	}
	seed, _ := strconv.ParseUint(cmp.Or(os.Getenv("CELGATE_SEED"), "1"), 10, 64)
	rounds, _ := strconv.Atoi(cmp.Or(os.Getenv("CELGATE_BREAKAGES"), "22"))
	random := rand.New(rand.NewPCG(seed, 0))
	for round := range rounds {
		changed := &txtar.Archive{Files: slices.Clone(archive.Files)}
		for i, file := range changed.Files {
			changed.Files[i].Data = regexp.MustCompile(`(?m)(version: |VERSION=|example/)v1$`).ReplaceAll(file.Data, []byte("${1}v2"))
		}
		broken := &changed.Files[random.IntN(len(changed.Files))]
		lines := strings.Split(strings.TrimSpace(string(broken.Data)), "\n")
		at := random.IntN(len(lines))
		how := slices.Sorted(maps.Keys(breakages))[random.IntN(len(breakages))]
		broken.Data = []byte(strings.Join(breakages[how](lines, at), "\n") + "\n")
		t.Run(fmt.Sprintf("%s %s:%d", how, broken.Name, at+1), func(t *testing.T) {
			t.Parallel()
			output := checkChange(t, archive, changed, commands[round%len(commands)])
			if commands[round%len(commands)] == "check -o yaml" {
				output = ordinaryField.ReplaceAllString(output, "")
			}
			if found := secretMark.FindString(output); found != "" {
				t.Errorf("the output has a secret: %s", found)
			}
			if !strings.Contains(output, "postgres://"+secrets.Hidden) && !strings.HasPrefix(broken.Name, "plain/") {
				t.Errorf("the output lacks the change of the ConfigMap:\n%s", output)
			}
		})
	}
}

// checkChange returns all that a command writes about a change, and the report of `check --base`.
func checkChange(t *testing.T, base, changed *txtar.Archive, subcommand string) string {
	dir := t.TempDir()
	run := func(files *txtar.Archive, script string) ([]byte, error) {
		for _, file := range files.Files {
			name := filepath.Join(dir, "repo", file.Name)
			if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, file.Data, 0o600)); err != nil {
				t.Fatal(err)
			}
		}
		command := exec.CommandContext(t.Context(), "sh", "-c", script)
		command.Dir = filepath.Join(dir, "repo")
		command.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + dir}
		return command.CombinedOutput()
	}
	output, err := run(base, "git init -q && git remote add origin https://git.example/team/repo && git add -A && "+
		"git -c user.name=test -c user.email=test@example.com commit -qm base")
	if err == nil {
		report := "celgate check --base HEAD --verbose --report ../report.md "
		flags, isCheck := strings.CutPrefix(subcommand, "check")
		if !isCheck {
			flags = "; celgate " + subcommand + " --base HEAD ."
		}
		output, err = run(changed, report+flags+"; cat ../report.md")
	}
	if err != nil {
		t.Fatalf("%s: %s", err, output)
	}
	return string(output)
}
