// Package git reads local repositories with the git in PATH. It changes none, contacts no server, and runs no hook or filter.
package git

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
)

// maxOutput bounds a listing. A tiny repository can list billions of files.
const maxOutput = 128 << 20

// repositoryVariable matches the variables with which a git hook would lead git into the user's repository.
var repositoryVariable = regexp.MustCompile(`^GIT_(DIR|WORK_TREE|COMMON_DIR|INDEX_FILE|SHALLOW_FILE|QUARANTINE_PATH|\w*OBJECT_DIRECTOR\w*)=`)

// Environment returns the environment without the variables that select a repository.
func Environment() []string { return slices.DeleteFunc(os.Environ(), repositoryVariable.MatchString) }

// Run returns the output of a command in a directory.
func Run(dir string, args ...string) (string, error) { return runWithInput(dir, "", args...) }

func runWithInput(dir, input string, args ...string) (string, error) {
	var output strings.Builder
	err := stream(dir, input, args, func(from io.Reader) error {
		size, err := io.Copy(&output, io.LimitReader(from, maxOutput+1))
		if size > maxOutput {
			return errTooLarge
		}
		return err
	})
	if err != nil {
		return "", err
	}
	return output.String(), nil
}

// stream passes the output of a command to read, and ends the command if that fails.
func stream(dir, input string, args []string, read func(io.Reader) error) error {
	options := []string{"-c", "core.fsmonitor=false", "-c", "core.hooksPath=" + os.DevNull, "-c", "core.excludesFile=" + os.DevNull, "-C", dir}
	command := exec.Command("git", append(options, args...)...)
	// A git that does not know GIT_NO_LAZY_FETCH finds no protocol to fetch with.
	command.Env = append(Environment(), "GIT_NO_LAZY_FETCH=1", "GIT_ALLOW_PROTOCOL=none", "GIT_OPTIONAL_LOCKS=0")
	command.Stdin = strings.NewReader(input)
	var messages bytes.Buffer
	command.Stderr = &messages
	output, err := command.StdoutPipe()
	if err != nil {
		return fmt.Errorf("starting git: %w", err)
	}
	if err := command.Start(); err != nil {
		return err
	}
	if err := read(output); err != nil {
		_ = command.Process.Kill() // it may have ended
		_ = command.Wait()         // err is the cause
		return err
	}
	err = command.Wait()
	if firstLine, _, _ := strings.Cut(messages.String(), "\n"); err != nil && firstLine != "" {
		return errors.New(firstLine)
	}
	return err
}

// line returns the output of a command that prints one line, or "" if it fails.
func line(dir string, args ...string) string {
	output, _ := Run(dir, args...)
	return strings.TrimSpace(output)
}

// Records splits the output of a command with -z.
func Records(output string) []string {
	return strings.FieldsFunc(output, func(r rune) bool { return r == 0 })
}
