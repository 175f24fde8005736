package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// releaseSet is a file that lists releases. Its format gets the name of each.
type releaseSet struct {
	title                string
	releases             int
	file, header, format string
}

var releaseSets = []releaseSet{
	{"releases", 100, "celgate.yaml", "charts:\n", "- {path: %[1]s, release: %[1]s, namespace: %[1]s, createNamespace: true}\n"},
	{"HelmReleases in one cluster", 80, "cluster.yaml", "", `---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: %[1]s, namespace: flux-system}
spec:
  interval: 1h
  releaseName: %[1]s
  targetNamespace: %[1]s
  install: {createNamespace: true}
  chart: {spec: {chart: %[1]s, sourceRef: {kind: GitRepository, name: flux-system}}}
`},
}

// runCharts measures releases of the charts in a directory. Each release has its own copy and namespace.
func runCharts(binary, charts, dir string, rounds int) error {
	found, _ := filepath.Glob(filepath.Join(charts, "*", "Chart.yaml"))
	if len(found) == 0 {
		return fmt.Errorf("%s has no charts", charts)
	}
	for _, set := range releaseSets {
		if err := set.write(dir, found); err != nil {
			return err
		}
		if err := set.run(binary, dir, rounds); err != nil {
			return err
		}
	}
	return nil
}

func (set releaseSet) write(dir string, chartFiles []string) error {
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(filepath.Join(dir, ".git"), 0o777)); err != nil {
		return err
	}
	text := []byte(set.header)
	for i := range set.releases {
		name := fmt.Sprint("release-", i)
		if err := os.CopyFS(filepath.Join(dir, name), os.DirFS(filepath.Dir(chartFiles[i*len(chartFiles)/set.releases]))); err != nil {
			return err
		}
		text = fmt.Appendf(text, set.format, name)
	}
	return os.WriteFile(filepath.Join(dir, set.file), text, 0o666)
}

func (set releaseSet) run(binary, dir string, rounds int) error {
	for round := range rounds + 1 {
		command := exec.Command(binary, "check", "--no-ignore", "-o", "json", dir)
		s, err := measure(command, round == rounds)
		if s == nil || s.Admitted == 0 { // some public charts fail with their default values, so the exit status may be any
			return errors.Join(errors.New("no object is admitted"), err)
		}
		if round < rounds {
			fmt.Printf("%d %s: %.1f s, %d objects admitted, %d denied, %d undecided\n", set.releases, set.title, s.seconds, s.Admitted, s.Denied, s.Undecided)
		} else {
			fmt.Printf("peak memory of all processes: %d MB\n", s.bytes/1e6)
		}
	}
	return nil
}
