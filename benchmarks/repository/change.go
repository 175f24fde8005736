package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// runChanges measures `check --base` on a change of one line in each layout.
func runChanges(binary, dir string, rounds int) error {
	binary, err := filepath.Abs(binary)
	if err != nil {
		return err
	}
	for _, l := range layouts {
		if err := l.commit(filepath.Join(dir, l.name)); err != nil {
			return fmt.Errorf("%s: %w", l.name, err)
		}
	}
	fmt.Println("| repository | seconds, median (range) | with --full |\n| --- | ---: | ---: |")
	for _, l := range layouts {
		var cells []string
		for _, flag := range []string{"--full=false", "--full"} {
			seconds := make([]float64, rounds)
			for round := range rounds {
				if seconds[round], err = timeChange(binary, filepath.Join(dir, l.name), flag); err != nil {
					return fmt.Errorf("%s: %w", l.name, err)
				}
			}
			slices.Sort(seconds)
			cells = append(cells, fmt.Sprintf("%.1f (%.1f to %.1f)", seconds[rounds/2], seconds[0], seconds[rounds-1]))
		}
		fmt.Printf("| %s | %s |\n", l.name, strings.Join(cells, " | "))
	}
	return nil
}

// commit writes a git repository whose second commit scales one Deployment.
func (l layout) commit(dir string) error {
	if err := os.RemoveAll(dir); err != nil {
		return err
	}
	files := l.files()
	changed := map[string]string{l.changed: strings.Replace(files[l.changed], "replicas: 1", "replicas: 2", 1)}
	for _, version := range []map[string]string{files, changed} {
		if err := errors.Join(writeFiles(dir, version), git(dir, "init"), git(dir, "add", "."), git(dir, "commit", "--message=Deploy")); err != nil {
			return err
		}
	}
	return git(dir, "remote", "add", "origin", repositoryURL)
}

func git(dir string, args ...string) error {
	command := exec.Command("git", append([]string{"-C", dir, "-c", "user.name=bench", "-c", "user.email=bench@example.com"}, args...)...)
	command.Env = []string{"GIT_CONFIG_NOSYSTEM=1"}
	if output, err := command.CombinedOutput(); err != nil {
		return fmt.Errorf("git %s: %w: %s", args[0], err, output)
	}
	return nil
}

// timeChange returns the seconds of a check, which must find the change.
func timeChange(binary, dir, flag string) (float64, error) {
	command := exec.Command(binary, "check", "--base=HEAD~", "--strict", flag, "-o", "json", ".")
	command.Dir = dir
	command.Stderr = os.Stderr
	began := time.Now()
	output, err := command.Output()
	seconds := time.Since(began).Seconds()
	var report struct {
		Results []struct {
			Kind   string
			Effect struct{ Type string }
		}
	}
	if err := errors.Join(err, json.Unmarshal(output, &report)); err != nil {
		return 0, err
	}
	var effects []string
	for _, result := range report.Results {
		if result.Effect.Type != "unchanged" {
			effects = append(effects, result.Kind+" "+result.Effect.Type)
		}
	}
	if !slices.Equal(effects, []string{"Deployment updated"}) {
		return 0, fmt.Errorf("the effects are %q, want one updated Deployment", effects)
	}
	return seconds, nil
}
