package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// work has the packages of a build, in go's order.
type work struct {
	positions map[string]int
	// weights has the estimated cost of compiling each package, 0 if it is done.
	weights []int64
	// skipped is the position up to which all packages are done. Some were in the build cache: go list cannot tell
	// that if one of their imports must be compiled.
	skipped int
}

// add adds a package.
func (w *work) add(path string, weight int64) {
	w.positions[path] = len(w.weights)
	w.weights = append(w.weights, weight)
}

// compile records that go compiles a package. It returns how many packages are done because of that, and their weight.
func (w *work) compile(position int) (packages int, weight int64) {
	done := func(i int) {
		if w.weights[i] > 0 {
			packages, weight = packages+1, weight+w.weights[i]
			w.weights[i] = 0
		}
	}
	done(position)
	end := position - reordering
	if position == len(w.weights)-1 {
		end = position // the program itself
	}
	for ; w.skipped < end; w.skipped++ {
		done(w.skipped)
	}
	return packages, weight
}

const (
	// reordering is how far go may deviate from the order, as it compiles what is ready.
	reordering = 100
	// importWeight is the cost of each direct or indirect import, in bytes of source. Source size and imports together
	// explain two thirds of the differences in compile time.
	importWeight = 380
	// linkWeight is the cost of linking after the last package.
	linkWeight = 10_000_000
)

// lister lists the packages to build.
type lister struct{ module, flags, packages string }

// listFormat has fields separated by tabs, with the files last.
const listFormat = `{{.ImportPath}}	{{.Stale}}	{{.StaleReason}}	{{len .Deps}}	{{.Dir}}` +
	`{{range .GoFiles}}	{{.}}{{end}}{{range .CgoFiles}}	{{.}}{{end}}`

// list runs go list.
func (l *lister) list(ctx context.Context) (*work, error) {
	args := append([]string{"list", "-deps", "-f", listFormat}, strings.Fields(l.flags)...)
	command := exec.CommandContext(ctx, "go", append(args, strings.Fields(l.packages)...)...)
	command.Dir = l.module
	output, err := command.Output()
	if err != nil {
		return nil, err
	}
	return readWork(string(output))
}

// readWork parses the output of go list.
func readWork(list string) (*work, error) {
	w := &work{positions: map[string]int{}}
	for text := range strings.Lines(list) {
		fields := strings.Split(strings.TrimSuffix(text, "\n"), "\t")
		if len(fields) < 5 {
			return nil, fmt.Errorf("go list: %q", text)
		}
		path, stale, reason, dir, files := fields[0], fields[1], fields[2], fields[4], fields[5:]
		if stale != "true" || strings.Contains(reason, "available in build cache") {
			w.add(path, 0)
			continue
		}
		imported, err := strconv.ParseInt(fields[3], 10, 64)
		if err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		weight := 1 + importWeight*imported
		for _, file := range files {
			if info, err := os.Stat(filepath.Join(dir, file)); err == nil {
				weight += info.Size()
			}
		}
		w.add(path, weight)
	}
	return w, nil
}

// rate estimates the remaining time from recent progress.
type rate struct {
	total, finished int64
	moments         []moment
}

// moment is the finished work at a time.
type moment struct {
	at       time.Time
	finished int64
}

const (
	// rateWindow is the period that the estimate uses. It is short, as cargo needs half of the machine at first.
	rateWindow = 2 * time.Minute
	// rateStart is the minimum period for an estimate.
	rateStart = 15 * time.Second
)

// done adds finished work.
func (r *rate) done(weight int64, now time.Time) {
	r.finished += weight
	r.moments = append(r.moments, moment{now, r.finished})
	for len(r.moments) > 2 && now.Sub(r.moments[1].at) > rateWindow {
		r.moments = r.moments[1:]
	}
}

// left returns the estimated remaining time, if there is one.
func (r *rate) left(now time.Time) (time.Duration, bool) {
	if len(r.moments) < 2 || r.finished >= r.total {
		return 0, false
	}
	first, last := r.moments[0], r.moments[len(r.moments)-1]
	elapsed := now.Sub(first.at)
	// While Go waits for the core, the estimate would only grow.
	isStalled := now.Sub(last.at) > 20*time.Second
	if elapsed < rateStart || last.finished == first.finished || isStalled {
		return 0, false
	}
	perByte := float64(elapsed) / float64(last.finished-first.finished)
	return time.Duration(perByte * float64(r.total+linkWeight-r.finished)), true
}
