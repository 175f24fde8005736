//go:build unix

package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
)

// TestSignalsEndTheCommand sends signals while the command waits for a pipe, also if a shell has started it in the background.
func TestSignalsEndTheCommand(t *testing.T) {
	const withBase = `git init -q; git add .; git -c user.name=test -c user.email=test@example.com commit -qm test
		exec celgate check --base HEAD --with - .`
	for _, test := range []struct {
		name, script string
		signal       syscall.Signal
	}{
		{"SIGINT", "exec celgate check -", syscall.SIGINT},
		{"SIGTERM", "exec celgate check -", syscall.SIGTERM},
		{"ignored SIGINT", "trap '' INT; exec celgate check -", syscall.SIGINT},
		{"SIGTERM with a base", withBase, syscall.SIGTERM},
		{"ignored SIGINT with a base", "trap '' INT; " + withBase, syscall.SIGINT},
	} {
		t.Run(test.name, func(t *testing.T) {
			command := exec.CommandContext(t.Context(), "sh", "-c", test.script)
			temporary := t.TempDir()
			command.Dir = writeFiles(t, t.TempDir(), map[string]string{"map.yaml": manifestsToCommit["bad/map.yaml"]})
			command.Env = append(os.Environ(), "TMPDIR="+temporary, "GIT_CONFIG_GLOBAL=/dev/null")
			stdin, err := command.StdinPipe()
			if err == nil {
				err = command.Start()
			}
			if err == nil {
				_, err = stdin.Write(make([]byte, 4<<20)) // more than a pipe holds, so the command is reading
			}
			if err == nil {
				err = command.Process.Signal(test.signal)
			}
			if err != nil {
				t.Fatal(err)
			}
			_ = command.Wait()
			if status := command.ProcessState.Sys().(syscall.WaitStatus); status.Signal() != test.signal && status.ExitStatus() != 128+int(test.signal) {
				t.Errorf("the command has ended with %s", command.ProcessState)
			}
			if err := os.Remove(temporary); err != nil {
				t.Error(err)
			}
		})
	}
}

const suiteFiles = `policies: [policy.yaml]
tests: [{object: {apiVersion: v1, kind: ConfigMap, metadata: {name: c}}, expect: denied}]
`

const suitePolicy = `apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: none-%[1]d}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}]}
  validations: [{expression: "object.metadata.name == 'c%[1]d'"}]
---
{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: b}, ` +
	`spec: {policyName: none-%[1]d, validationActions: [Deny]}}
`

// TestSuitesAreFreed compares the peak memory for 20 suites with that for 200.
func TestSuitesAreFreed(t *testing.T) {
	peak := func(suites int) int64 {
		root := t.TempDir()
		for i := range suites {
			dir := filepath.Join(root, fmt.Sprint(i))
			if err := errors.Join(os.Mkdir(dir, 0o700), os.WriteFile(filepath.Join(dir, "celgate-test.yaml"), []byte(suiteFiles), 0o600),
				os.WriteFile(filepath.Join(dir, "policy.yaml"), fmt.Appendf(nil, suitePolicy, i), 0o600)); err != nil {
				t.Fatal(err)
			}
		}
		command := exec.Command("celgate", "test", root)
		command.Env = append(os.Environ(), "GOGC=") // make sets it
		if output, err := command.CombinedOutput(); err != nil {
			t.Fatalf("%s\n%s", err, output)
		}
		return command.ProcessState.SysUsage().(*syscall.Rusage).Maxrss
	}
	if few, many := peak(20), peak(200); 2*many > 3*few {
		t.Errorf("20 suites take %d, and 200 take %d", few, many)
	}
}
