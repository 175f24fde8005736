package main

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// build is the progress of a build, as read from its output.
type build struct {
	started time.Time
	// list starts to list the packages.
	list func()

	compiled, crates     int // by cargo
	downloads            int // of Go modules
	packages, ofPackages int
	// unsure has lines that look like packages, until the packages are known.
	unsure []string
	work   *work
	rate   rate
}

var (
	// cargoBar is cargo's progress bar: "Building [=====>     ] 34/61: syn, serde".
	cargoBar = regexp.MustCompile(`^ *Building \[[=> ]*\] (\d+)/(\d+)`)
	// cargoSteps matches the other lines in which cargo reports progress.
	cargoSteps = regexp.MustCompile(`^ +(?:Adding|Blocking|Compiling|Downloaded|Downloading|Finished|Fetch|Locking|Updating) `)
	importPath = regexp.MustCompile(`^[a-zA-Z0-9][\w.~+-]*(?:/[\w.~+-]+)*$`)
)

// read processes a line of output, and returns whether it contains only progress.
func (b *build) read(text string) bool {
	if bar := cargoBar.FindStringSubmatch(text); bar != nil {
		b.compiled, _ = strconv.Atoi(bar[1]) // digits
		b.crates, _ = strconv.Atoi(bar[2])
		return true
	}
	switch {
	case cargoSteps.MatchString(text):
		if strings.HasPrefix(strings.TrimSpace(text), "Finished ") {
			b.compiled = b.crates // the bar ends before the last crate
		}
		return true
	case strings.HasPrefix(text, "go: downloading "):
		b.downloads++
		return true
	case !importPath.MatchString(text):
		return false
	case b.work == nil:
		// Go has loaded the module, so its packages can be listed now.
		b.list()
		b.unsure = append(b.unsure, text)
		return true
	}
	return b.compile(text, time.Now())
}

// compile records that go compiles a package. It returns false if the package does not belong to the build.
func (b *build) compile(path string, now time.Time) bool {
	position, known := b.work.positions[path]
	if !known {
		return false
	}
	if packages, weight := b.work.compile(position); packages > 0 {
		b.packages += packages
		b.rate.done(weight, now)
	}
	return true
}

// plan sets the packages to compile. It returns the lines that looked like packages but are not.
func (b *build) plan(w *work) (others []string) {
	b.work = w
	for _, weight := range w.weights {
		if weight > 0 {
			b.ofPackages++
			b.rate.total += weight
		}
	}
	for _, path := range b.unsure {
		if !b.compile(path, b.started) {
			others = append(others, path)
		}
	}
	b.unsure = nil
	return others
}

// status returns a description of the progress.
func (b *build) status(now time.Time) string {
	var parts []string
	if b.crates > 0 && b.compiled < b.crates {
		parts = append(parts, fmt.Sprintf("%d of %d Rust crates", b.compiled, b.crates))
	}
	switch {
	case b.ofPackages > 0 && b.packages == b.ofPackages:
		parts = append(parts, "linking")
	case b.ofPackages > 0:
		parts = append(parts, fmt.Sprintf("%d of %d Go packages", b.packages, b.ofPackages))
	case b.downloads > 0:
		parts = append(parts, fmt.Sprintf("%d Go modules downloaded", b.downloads))
	}
	status := "building for " + clock(now.Sub(b.started))
	if len(parts) > 0 {
		status += ": " + strings.Join(parts, ", ")
	}
	if left, known := b.rate.left(now); known {
		status += fmt.Sprintf(", about %d min left", int(math.Ceil(left.Minutes())))
	}
	return status
}

// clock formats a duration as minutes and seconds.
func clock(d time.Duration) string {
	seconds := int(d.Round(time.Second).Seconds())
	return fmt.Sprintf("%d:%02d", seconds/60, seconds%60)
}
