// Command repository measures `celgate check` on generated repositories of kustomize overlays, on Helm charts, or on a change.
package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/celgate/celgate/go/testing/measurement"
)

func main() {
	binary := flag.String("celgate", "bin/celgate", "the command to measure")
	rounds := flag.Int("rounds", 3, "number of runs for each size")
	out := flag.String("out", "benchmarks/results", "directory for the results; with an empty name, nothing is written")
	dir := flag.String("dir", "build/bench-repository", "directory for the generated files")
	charts := flag.String("charts", "", "directory with charts to measure instead of overlays; the result is only printed")
	change := flag.Bool("change", false, "measure --base on a change of one line; the result is only printed")
	flag.Parse()
	var err error
	switch {
	case *change:
		err = runChanges(*binary, filepath.Join(*dir, "change"), *rounds)
	case *charts != "":
		err = runCharts(*binary, *charts, filepath.Join(*dir, "charts"), *rounds)
	default:
		err = run(*binary, *dir, *out, *rounds)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "repository:", err)
		os.Exit(1)
	}
}

func run(binary, dir, out string, rounds int) error {
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return err
	}
	policies := filepath.Join(dir, "policies.yaml")
	count, err := writePolicies(policies)
	if err != nil {
		return err
	}
	var table strings.Builder
	origin := measurement.NewOrigin()
	fmt.Fprintf(&table, introduction, origin.Commit, origin.Date, origin.Machine, rounds)
	fmt.Fprintln(&table, "| overlays | objects | Pods | policies | seconds, median (range) | memory of all processes, MB |\n| ---: | ---: | ---: | ---: | ---: | ---: |")
	for _, overlays := range []int{50, 500} {
		repository := filepath.Join(dir, fmt.Sprint(overlays))
		if err := writeFiles(repository, overlayFiles(overlays)); err != nil {
			return err
		}
		var seconds []float64
		var s *sample
		for round := range rounds + 1 { // reading a process's memory slows it down, so that has its own run
			command := exec.Command(binary, "check", "--no-config", "--pods", "-o", "json", "-p", policies, repository)
			if s, err = measure(command, round == rounds); err != nil {
				return err
			}
			if s.Admitted != overlays*objectsPerOverlay {
				return fmt.Errorf("%d objects are admitted, want %d", s.Admitted, overlays*objectsPerOverlay)
			}
			seconds = append(seconds, s.seconds)
		}
		seconds = seconds[:rounds]
		slices.Sort(seconds)
		fmt.Fprintf(&table, "| %d | %d | %d | %d | %.1f (%.1f to %.1f) | %d |\n",
			overlays, overlays*objectsPerOverlay, s.Pods.Checked, count, seconds[rounds/2], seconds[0], seconds[rounds-1], s.bytes/1e6)
	}
	if fmt.Print(table.String()); out == "" {
		return nil
	}
	return os.WriteFile(filepath.Join(out, "repository.md"), []byte(table.String()), 0o666)
}

const introduction = `# The command on a repository

Measured by ` + "`make bench-repository`" + ` at commit %s on %s, %s.

Each application has a base and two overlays with a namespace, labels, an image, a generated ConfigMap and a patch. The policies are public ones for the
Pod Security Standards, and admit all objects and Pods. Times are of the whole command, in %d runs. Memory is the peak of the proportional set sizes,
in a further run.

`

// sample is the summary of a run, with its time and memory.
type sample struct {
	Admitted, Denied, Undecided int
	Pods                        struct{ Checked int }
	seconds                     float64
	bytes                       int
}

func measure(command *exec.Cmd, withMemory bool) (*sample, error) {
	var output bytes.Buffer
	command.Stdout, command.Stderr = &output, os.Stderr
	began := time.Now()
	if err := command.Start(); err != nil {
		return nil, err
	}
	ended, result := make(chan error), struct{ Summary sample }{}
	go func() { ended <- command.Wait() }()
	for ticks := time.Tick(200 * time.Millisecond); ; {
		select {
		case <-ticks:
			if withMemory {
				result.Summary.bytes = max(result.Summary.bytes, memoryOf(fmt.Sprint(command.Process.Pid)))
			}
		case err := <-ended:
			result.Summary.seconds = time.Since(began).Seconds()
			err = errors.Join(err, json.Unmarshal(output.Bytes(), &result))
			return &result.Summary, err
		}
	}
}

// memoryOf returns the resident memory of a process and its children. The code that they share counts once.
func memoryOf(pid string) (total int) {
	status, _ := os.ReadFile("/proc/" + pid + "/smaps_rollup") // it may have ended
	if _, rest, found := strings.Cut(string(status), "Pss:"); found {
		_, _ = fmt.Sscan(rest, &total)
		total <<= 10
	}
	lists, _ := filepath.Glob("/proc/" + pid + "/task/*/children")
	for _, list := range lists {
		children, _ := os.ReadFile(list)
		for child := range strings.FieldsSeq(string(children)) {
			total += memoryOf(child)
		}
	}
	return total
}
