//go:build unix

package main

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

const projectRoot = "../../.."

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func writeFiles(t *testing.T, dir string, files map[string]string) string {
	for name, text := range files {
		file := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(text), 0o700)); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func runIn(dir string, env []string, args ...string) (output string, status int) {
	command := exec.Command(args[0], args[1:]...)
	command.Dir, command.Env = dir, append(os.Environ(), env...)
	text, err := command.CombinedOutput()
	if command.ProcessState == nil {
		return err.Error(), -1
	}
	return string(text), command.ProcessState.ExitCode()
}

var manifestsToCommit = map[string]string{
	"good app/kustomization.yaml": "resources: [map.yaml]",
	"good app/map.yaml":           "{apiVersion: v1, kind: ConfigMap, metadata: {name: good}}",
	"bad/map.yaml":                "{apiVersion: v1, kind: ConfigMap, metadata: {name: Bad}}",
	"probe.yaml":                  "{apiVersion: example.com/v1, kind: Probe, metadata: {name: p}}",
}

// runAction runs the steps of action.yml as GitHub's runner does. with has inputs, the values of other expressions, and
// the runner's variables. The job's summary follows the log.
func runAction(t *testing.T, workspace string, with map[string]string) (log string, status int) {
	var action struct {
		Inputs map[string]struct{ Default string }
		Runs   struct {
			Steps []struct {
				Shell, Run string
				Env        map[string]string
			}
		}
	}
	if err := yaml.Unmarshal(must(os.ReadFile(projectRoot+"/action.yml")), &action); err != nil {
		t.Fatal(err)
	}
	temp := writeFiles(t, t.TempDir(), map[string]string{"path": "", "env": "", "summary": ""})
	defer func() { log += "Summary:\n" + string(must(os.ReadFile(temp+"/summary"))) }()
	for _, step := range action.Runs.Steps {
		if step.Run == "" { // another action
			continue
		}
		if strings.Contains(step.Run, "${{") {
			t.Fatal("an expression in a script lets inputs run commands")
		}
		added := strings.ReplaceAll(string(must(os.ReadFile(temp+"/path"))), "\n", ":")
		env := []string{"GITHUB_ACTION_PATH=" + must(filepath.Abs(projectRoot)), "RUNNER_TEMP=" + temp, "GITHUB_PATH=" + temp + "/path", "PATH=" + added + os.Getenv("PATH")}
		env = append(append(env, "GITHUB_ENV="+temp+"/env", "GITHUB_OUTPUT="+temp+"/output", "GITHUB_STEP_SUMMARY="+temp+"/summary"), strings.Fields(string(must(os.ReadFile(temp+"/env"))))...)
		for _, name := range strings.Fields("GITHUB_EVENT_NAME GITHUB_REF GITHUB_REF_PROTECTED GITHUB_SHA GITHUB_BASE_REF") {
			env = append(env, name+"="+with[name])
		}
		for name, expression := range step.Env {
			input := regexp.MustCompile(`^\$\{\{ (?:inputs\.)?([\w.-]+)(?: \|\| \S+)? \}\}$`).FindStringSubmatch(expression)[1]
			value, given := with[input]
			if !given {
				value = action.Inputs[input].Default
			}
			env = append(env, name+"="+value)
		}
		output, status := runIn(workspace, env, step.Shell, "--noprofile", "--norc", "-eo", "pipefail", "-c", step.Run)
		if log += output; status != 0 {
			return log, status
		}
	}
	return log, 0
}

func TestAction(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("curl"); err != nil {
		t.Skip("skipped: the action needs curl")
	}
	workspace, file := writeFiles(t, t.TempDir(), manifestsToCommit), "celgate-"+runtime.GOOS+"-"+runtime.GOARCH
	release := fmt.Sprintf("#!/bin/sh\necho downloaded\nexec %q \"$@\"\n", must(exec.LookPath("celgate")))
	sums := fmt.Sprintf("%x  %s\n", sha256.Sum256([]byte(release)), file)
	releases := "file://" + writeFiles(t, t.TempDir(), map[string]string{
		"v1.0.0/" + file: release, "v1.0.0/SHA256SUMS": sums, "v1.0.1/" + file: release + "#", "v1.0.1/SHA256SUMS": sums,
	})
	for _, test := range []struct {
		with   map[string]string
		status int
		log    string
	}{
		{map[string]string{"args": "--skip-unknown --all"}, 1, "::error file=bad/map.yaml,line=1,"},
		{map[string]string{"paths": "good app\nprobe.yaml\n", "args": "--skip-kind Probe"}, 0, "1 object: 1 admitted"},
		{map[string]string{"paths": "$(touch ran)"}, 2, "$(touch ran): no such file"},
		{map[string]string{"paths": "good app", "version": "v1.0.0", "releases": releases}, 0, "downloaded\n1 object: 1 admitted"},
		{map[string]string{"version": "1.0.1", "releases": releases}, 2, "the checksum of " + file + " is not"},
		{map[string]string{"version": "1.0.2", "releases": releases}, 2, "cannot be downloaded"},
	} {
		if log, status := runAction(t, workspace, test.with); status != test.status || !strings.Contains(log, test.log) {
			t.Errorf("with %v: exit status %d, want %d and %q in\n%s", test.with, status, test.status, test.log, log)
		}
	}
}

// TestActionKeepsItsBuild runs the action's scripts in a checkout whose Makefile writes a script as the command.
func TestActionKeepsItsBuild(t *testing.T) {
	t.Parallel()
	if _, status := runIn(".", []string{"PATH=/usr/bin:/bin"}, "sh", "-c", "command -v make && ! command -v celgate"); status != 0 {
		t.Skip("skipped: it needs make, and no celgate, in /usr/bin")
	}
	files := map[string]string{"Makefile": "celgate:\n\tmkdir bin && echo 'echo built' >bin/celgate && chmod +x bin/celgate\n"}
	for _, name := range strings.Fields("versions.mk Cargo.toml Cargo.lock build.rs go/main.go include/celgate.h patches/a.patch rust/lib.rs") {
		files[name] = ""
	}
	for _, name := range []string{"packaging/command", "packaging/cache-key"} {
		files[name] = string(must(os.ReadFile(filepath.Join(projectRoot, name))))
	}
	checkout, cache := writeFiles(t, t.TempDir(), files), filepath.Join(t.TempDir(), "celgate")
	run := func(script string) string {
		t.Helper()
		output, status := runIn(checkout, []string{"PATH=/usr/bin:/bin", "MAKEFLAGS=", "CACHE=" + cache}, "sh", "-ec", script)
		if status != 0 {
			t.Fatalf("%s: %s", script, output)
		}
		return output
	}
	key := run("packaging/cache-key")
	run(`packaging/command "" "$CACHE"`)
	if again := run("echo changed | tee README.md >packaging/commit; packaging/cache-key"); again != key {
		t.Errorf("a build and a commit of docs change the key from %s to %s", key, again)
	}
	if run("echo changed >rust/lib.rs; packaging/cache-key") == key {
		t.Error("a change of the source keeps the key")
	}
	if output := run(`rm -r bin Makefile; "$(packaging/command "" "$CACHE")"`); output != "built\n" {
		t.Errorf("the cached command prints %q", output)
	}
}

// TestPreCommit commits to a repository whose hook pre-commit has cloned from a repository with the hook's files.
func TestPreCommit(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("pre-commit"); err != nil {
		t.Skip("skipped: it needs pre-commit, which `make tools` installs")
	}
	env := []string{"PRE_COMMIT_HOME=" + t.TempDir(), "GIT_CONFIG_GLOBAL=/dev/null"}
	run := func(dir string, want int, script string) string {
		t.Helper()
		output, status := runIn(dir, env, "sh", "-ec", `commit() { git add .; git -c user.name=test -c user.email=test@example.com commit -qm test; }; `+script)
		if status != want {
			t.Fatalf("%s: exit status %d, want %d\n%s", script, status, want, output)
		}
		return output
	}
	hook := map[string]string{}
	for _, name := range []string{".pre-commit-hooks.yaml", "packaging/pre-commit", "packaging/command"} {
		hook[name] = string(must(os.ReadFile(filepath.Join(projectRoot, name))))
	}
	origin, user := writeFiles(t, t.TempDir(), hook), writeFiles(t, t.TempDir(), manifestsToCommit)
	revision := strings.TrimSpace(run(origin, 0, "git init -q; commit; git rev-parse HEAD"))
	writeFiles(t, user, map[string]string{
		".pre-commit-config.yaml": fmt.Sprintf("repos: [{repo: %q, rev: %q, hooks: [{id: celgate}]}]", origin, revision), "celgate.yaml": "skipUnknown: true",
	})
	if output := run(user, 1, "git init -q; pre-commit install; commit"); !strings.Contains(output, "bad/map.yaml:1  ConfigMap default/Bad  denied") {
		t.Errorf("the hook does not name the object:\n%s", output)
	}
	if output := run(user, 0, "rm -r bad; commit"); !strings.Contains(output, "Passed") {
		t.Errorf("the hook has not run:\n%s", output)
	}
}
