package pairtest

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// Files has texts by their paths.
type Files = map[string]string

// Repository is a git repository in which a test runs celgate.
type Repository struct {
	*testing.T
	Dir string
}

// NewRepository commits versions. The directory is removed with the test, unless that fails.
func NewRepository(t *testing.T, remote string, versions ...Files) *Repository {
	dir, err := os.MkdirTemp("", "pairtest")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("to reproduce: cd %s && celgate check --base HEAD~ .", dir)
		} else if err := os.RemoveAll(dir); err != nil {
			t.Error(err)
		}
	})
	r := &Repository{t, dir}
	r.run("git", "init", "--initial-branch=main")
	r.run("git", "remote", "add", "origin", remote)
	for _, files := range versions {
		r.run("git", "rm", "-r", "--ignore-unmatch", ".")
		if err := Write(dir, files); err != nil {
			t.Fatal(err)
		}
		r.run("git", "add", ".")
		r.run("git", "-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "--allow-empty", "--message=Deploy")
	}
	return r
}

// Write puts files below a directory.
func Write(dir string, files Files) error {
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			return err
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			return err
		}
	}
	return nil
}

// Check returns the output and the exit status of CELGATE_COMMAND for the last commit.
func (r *Repository) Check(flags ...string) (string, int) {
	return r.run(os.Getenv("CELGATE_COMMAND"), append([]string{"check", "--base=HEAD~", "."}, flags...)...)
}

// run ends the test if git fails, or if another program fails without output.
func (r *Repository) run(program string, args ...string) (string, int) {
	command := exec.Command(program, args...)
	command.Dir = r.Dir
	command.Env = []string{"HOME=" + filepath.Join(r.Dir, ".git"), "PATH=" + os.Getenv("PATH"), "GIT_CONFIG_NOSYSTEM=1", "GOGC=1000"}
	var stderr strings.Builder
	command.Stderr = &stderr
	output, err := command.Output()
	status := command.ProcessState.ExitCode()
	if err != nil && (program == "git" || status != 1 && len(output) == 0) {
		r.Fatalf("%s: %s\n%s", command, err, &stderr)
	}
	return string(output), status
}
