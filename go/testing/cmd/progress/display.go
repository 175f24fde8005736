package main

import (
	"fmt"
	"io"
	"os"
	"time"

	"golang.org/x/term"
)

// display shows a build's status below its output.
type display struct {
	out, err io.Writer
	interval time.Duration
	// width returns the terminal's width, 0 if there is no terminal.
	width func() int
	shown bool
}

// newDisplay returns a display on the terminal. Without a terminal, it prints the status to err now and then.
func newDisplay(out, err *os.File) *display {
	d := &display{out: out, err: err, interval: 30 * time.Second, width: func() int { return 0 }}
	if term.IsTerminal(int(out.Fd())) && term.IsTerminal(int(err.Fd())) {
		d.interval = 250 * time.Millisecond
		d.width = func() int {
			width, _, sizeErr := term.GetSize(int(err.Fd()))
			if sizeErr != nil || width < 2 {
				return 80
			}
			return width
		}
	}
	return d
}

// print prints a line of the build's output.
func (d *display) print(l line) {
	d.clear()
	fmt.Fprintln(l.to, l.text)
}

// show replaces the status.
func (d *display) show(status string) {
	width := d.width()
	if width == 0 {
		fmt.Fprintln(d.err, status)
		return
	}
	// The status must fit on one line to be replaced.
	fmt.Fprintf(d.err, "\r%s%s", status[:min(len(status), width-1)], eraseLine)
	d.shown = true
}

// clear removes the status from the terminal.
func (d *display) clear() {
	if d.shown {
		fmt.Fprintf(d.err, "\r%s", eraseLine)
		d.shown = false
	}
}
