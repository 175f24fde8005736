package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

const releases = 100

// runCharts measures releases of the charts in a directory. Each release has its own copy and namespace.
func runCharts(binary, charts, dir string, rounds int) error {
	found, _ := filepath.Glob(filepath.Join(charts, "*", "Chart.yaml"))
	if len(found) == 0 {
		return fmt.Errorf("%s has no charts", charts)
	}
	if err := os.RemoveAll(dir); err != nil {
		return err
	}
	settings := []byte("charts:\n")
	for i := range releases {
		name := fmt.Sprint("release-", i)
		if err := os.CopyFS(filepath.Join(dir, name), os.DirFS(filepath.Dir(found[i*len(found)/releases]))); err != nil {
			return err
		}
		settings = fmt.Appendf(settings, "- {path: %[1]s, release: %[1]s, namespace: %[1]s, createNamespace: true}\n", name)
	}
	config := filepath.Join(dir, "celgate.yaml")
	if err := os.WriteFile(config, settings, 0o666); err != nil {
		return err
	}
	for round := range rounds + 1 {
		command := exec.Command(binary, "check", "--config", config, "--no-ignore", "-o", "json", dir)
		s, err := measure(command, round == rounds)
		if s == nil || s.Admitted == 0 { // some public charts fail with their default values, so the exit status may be any
			return errors.Join(errors.New("no object is admitted"), err)
		}
		if round < rounds {
			fmt.Printf("%d releases: %.1f s, %d objects admitted, %d denied, %d undecided\n", releases, s.seconds, s.Admitted, s.Denied, s.Undecided)
		} else {
			fmt.Printf("peak memory of all processes: %d MB\n", s.bytes/1e6)
		}
	}
	return nil
}
