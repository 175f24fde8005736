package main

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"
)

func watch(t *testing.T, ctx context.Context, script string) (out, errs string, err error) {
	t.Helper()
	var outText, errText bytes.Buffer
	d := &display{out: &outText, err: &errText, interval: time.Hour, width: func() int { return 0 }}
	err = run(ctx, []string{"sh", "-c", script}, &lister{module: t.TempDir()}, d)
	return outText.String(), errText.String(), err
}

func TestOtherOutputIsPassedOn(t *testing.T) {
	out, errs, err := watch(t, t.Context(), `
		printf '   Compiling syn v2.0.1\n    Building [=>   ] 3/61: syn\r\033[K' >&2
		printf 'error[E0425]: cannot find value\n\n  --> lib.rs:1:1\n' >&2
		echo 'go: downloading k8s.io/api v0.37.2' >&2
		echo 'a verdict'
		printf 'no newline'`)
	if err != nil {
		t.Fatal(err)
	}
	if want := "error[E0425]: cannot find value\n\n  --> lib.rs:1:1\n"; errs != want {
		t.Errorf("stderr %q, want %q", errs, want)
	}
	if want := "a verdict\nno newline\n"; out != want {
		t.Errorf("stdout %q, want %q", out, want)
	}
}

func TestExitCodeIsTheBuilds(t *testing.T) {
	_, _, err := watch(t, t.Context(), "exit 7")
	var exit interface{ ExitCode() int }
	if !errors.As(err, &exit) || exit.ExitCode() != 7 {
		t.Errorf("error %v, want exit code 7", err)
	}
}

func TestFailedTargetStopsTheOthers(t *testing.T) {
	// Under `make test`, this make would warn about the jobs of the outer one.
	t.Setenv("MAKEFLAGS", "")
	t.Setenv("MFLAGS", "")
	makefile := filepath.Join(t.TempDir(), "Makefile")
	if err := os.WriteFile(makefile,
		[]byte("all: broken long\nbroken:\n\t@echo 'error: why' >&2; sleep 0.2; exit 3\nlong:\n\t@sleep 60\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	start := time.Now()
	_, errs, err := watch(t, t.Context(), "make -j2 -f "+makefile)
	if !errors.Is(err, errFailed) || time.Since(start) > 30*time.Second {
		t.Errorf("error %v after %s, want %v at once", err, time.Since(start), errFailed)
	}
	if lines := strings.Split(strings.TrimSpace(errs), "\n"); lines[0] != "error: why" || !strings.Contains(lines[len(lines)-1], "broken") {
		t.Errorf("stderr %q, want the error and the failed target last", errs)
	}
}

func TestAllProcessesOfTheBuildStop(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	alive := filepath.Join(t.TempDir(), "alive")
	go func() {
		for {
			if _, err := os.Stat(alive); err == nil {
				cancel()
				return
			}
			time.Sleep(10 * time.Millisecond)
		}
	}()
	// The grandchild ignores SIGTERM.
	_, _, err := watch(t, ctx, `(trap '' TERM; while :; do echo >>`+alive+`; sleep 0.05; done) & wait`)
	if !errors.Is(err, context.Canceled) {
		t.Fatalf("error %v, want %v", err, context.Canceled)
	}
	size := func() int64 {
		info, err := os.Stat(alive)
		if err != nil {
			t.Fatal(err)
		}
		return info.Size()
	}
	time.Sleep(200 * time.Millisecond)
	before := size()
	time.Sleep(300 * time.Millisecond)
	if after := size(); after != before {
		t.Error("a grandchild still runs")
	}
}

func TestStatus(t *testing.T) {
	start := time.Now()
	listed := false
	b := &build{started: start, list: func() { listed = true }}
	if got := b.status(start); got != "building for 0:00" {
		t.Errorf("%q before anything is known", got)
	}
	for _, text := range []string{"    Building [=====>     ] 34/61: syn, serde", "runtime", "usage"} {
		if !b.read(text) {
			t.Errorf("%q is not taken for progress", text)
		}
	}
	if !listed {
		t.Error("the packages are not listed once go compiles")
	}
	w := &work{positions: map[string]int{}}
	w.add("runtime", 1_000_000)
	w.add("fmt", 0)
	w.add("k8s.io/api/core/v1", 3_000_000)
	w.add("net/http", 6_000_000)
	if others := b.plan(w); len(others) != 1 || others[0] != "usage" {
		t.Errorf("%q are no packages, want usage", others)
	}
	if b.read("usage") {
		t.Error("a word that is no package is taken for progress")
	}
	b.compile("k8s.io/api/core/v1", start.Add(30*time.Second))
	b.compile("k8s.io/api/core/v1", start.Add(31*time.Second))
	// 3 MB took 30 s, so 6 MB and linking remain.
	want := "building for 0:30: 34 of 61 Rust crates, 2 of 3 Go packages, about 3 min left"
	if got := b.status(start.Add(30 * time.Second)); got != want {
		t.Errorf("%q, want %q", got, want)
	}
	if got := b.status(start.Add(2 * time.Minute)); strings.Contains(got, "left") {
		t.Errorf("an estimate while Go waits: %q", got)
	}
}

func TestWorkIsListed(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{"go.mod": "module example.com/m\n", "main.go": "package main\n\nimport _ \"errors\"\n\nfunc main() {}\n"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	w, err := (&lister{module: dir, packages: "."}).list(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	last := len(w.weights) - 1
	if w.positions["example.com/m"] != last || w.weights[last] < 50 {
		t.Errorf("%v with weights %v, want the program last, with the weight of its source", w.positions, w.weights)
	}
	if _, known := w.positions["errors"]; !known {
		t.Error("what the program imports is missing")
	}
}

func TestCachedPackagesAreSkipped(t *testing.T) {
	w := &work{positions: map[string]int{}}
	for i := range 3 * reordering {
		w.add(strconv.Itoa(i), 10)
	}
	if packages, weight := w.compile(reordering + 7); packages != 8 || weight != 80 {
		t.Errorf("%d packages of weight %d are done, want 8 and 80", packages, weight)
	}
	if packages, _ := w.compile(3); packages != 0 {
		t.Errorf("%d packages are done again", packages)
	}
	if packages, _ := w.compile(3*reordering - 1); packages != 3*reordering-8 {
		t.Errorf("%d packages are done with the last one, want all others", packages)
	}
}

func TestStatusIsReplacedOnATerminal(t *testing.T) {
	var screen bytes.Buffer
	d := &display{out: &screen, err: &screen, width: func() int { return 10 }}
	d.show("a status that is too long")
	d.print(line{text: "an error", to: &screen})
	if want := "\ra status " + eraseLine + "\r" + eraseLine + "an error\n"; screen.String() != want {
		t.Errorf("%q, want %q", screen.String(), want)
	}
	d = &display{out: io.Discard, err: &screen, width: func() int { return 0 }}
	screen.Reset()
	d.show("a status")
	if screen.String() != "a status\n" {
		t.Errorf("%q without a terminal", screen.String())
	}
}
