// Command progress runs a build that uses cargo and go, and shows its progress:
//
//	progress --module=go/cmd/kube-apiserver -- make -j4 server
//
// On a terminal it updates one line. Elsewhere it prints a line now and then. It passes on the build's output without
// the lines in which cargo and go list packages and downloads. If a target of make fails, it stops the others, so that
// the error is the last output.
package main

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"
)

var errFailed = errors.New("a target failed")

// stopTimeout is how long the build may take to stop.
const stopTimeout = 5 * time.Second

func main() {
	list := lister{}
	flag.StringVar(&list.module, "module", ".", "the `directory` of the Go module to build")
	flag.StringVar(&list.flags, "build-flags", "", "the build `flags` for go")
	flag.StringVar(&list.packages, "packages", ".", "the `packages` to build, separated by spaces")
	flag.Usage = func() {
		fmt.Fprint(flag.CommandLine.Output(), "usage: progress [flags] COMMAND [ARGUMENT...]\n\nRuns a build and shows its progress.\n\n")
		flag.PrintDefaults()
	}
	flag.Parse()
	if flag.NArg() == 0 {
		flag.Usage()
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP)
	err := run(ctx, flag.Args(), &list, newDisplay(os.Stdout, os.Stderr))
	stop()
	var exit *exec.ExitError
	switch {
	case err == nil:
	case errors.Is(err, errFailed):
		os.Exit(2) // make's exit code; make has printed the error
	case errors.Is(err, context.Canceled):
		os.Exit(130)
	case errors.As(err, &exit) && exit.ExitCode() > 0:
		os.Exit(exit.ExitCode())
	default:
		fmt.Fprintln(os.Stderr, "progress:", err)
		os.Exit(1)
	}
}

// run runs the build and shows its progress. When ctx ends, it stops all processes of the build.
func run(ctx context.Context, args []string, list *lister, d *display) error {
	building, end := context.WithCancel(ctx)
	defer end()
	lines := make(chan line)
	out, errs := &splitter{lines: lines, to: d.out}, &splitter{lines: lines, to: d.err}
	command := newCommand(building, args, out, errs)
	if err := command.Start(); err != nil {
		return err
	}
	exited := make(chan error, 1)
	go func() { exited <- command.Wait() }()

	listed := make(chan *work, 1)
	b := &build{started: time.Now(), list: sync.OnceFunc(func() {
		go func() {
			// The build itself reports such an error.
			if w, err := list.list(building); err == nil {
				listed <- w
			}
		}()
	})}
	ticks := time.NewTicker(d.interval)
	defer ticks.Stop()
	failed := false
	for {
		select {
		case l := <-lines:
			if failed {
				continue // errors of processes that were stopped
			}
			if !b.read(l.text) {
				d.print(l)
			}
			if failed = isFailure(l.text); failed {
				end()
			}
		case w := <-listed:
			for _, text := range b.plan(w) {
				d.print(line{text: text, to: d.err})
			}
		case <-ticks.C:
			d.show(b.status(time.Now()))
		case err := <-exited:
			d.clear()
			if err != nil || ctx.Err() != nil {
				// Processes may ignore SIGTERM.
				_ = syscall.Kill(-command.Process.Pid, syscall.SIGKILL) // an error means that no process is left
			}
			switch {
			case ctx.Err() != nil:
				return ctx.Err()
			case failed:
				return errFailed
			}
			for _, s := range []*splitter{out, errs} {
				if len(s.rest) > 0 {
					d.print(line{text: string(s.rest), to: s.to})
				}
			}
			return err
		}
	}
}

// newCommand returns the build's command, which ctx stops.
func newCommand(ctx context.Context, args []string, out, errs io.Writer) *exec.Cmd {
	command := exec.CommandContext(ctx, args[0], args[1:]...)
	// Cargo shows the number of crates only in its progress bar.
	command.Env = append(os.Environ(), "CARGO_TERM_PROGRESS_WHEN=always", "CARGO_TERM_PROGRESS_WIDTH=100")
	// A process group, because make does not forward signals to the processes of its recipes.
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	command.Cancel = func() error { return syscall.Kill(-command.Process.Pid, syscall.SIGTERM) }
	command.WaitDelay = stopTimeout
	command.Stdout, command.Stderr = out, errs
	return command
}

// isFailure reports whether make reports a failed target.
func isFailure(text string) bool {
	_, message, found := strings.Cut(text, ": *** [")
	return found && strings.Contains(message, "] ")
}

// line is a line of output with its destination.
type line struct {
	text string
	to   io.Writer
}

// splitter splits its input into lines.
type splitter struct {
	lines chan<- line
	to    io.Writer
	rest  []byte
}

// eraseLine makes a terminal erase the rest of the line. Cargo writes it before it replaces its progress bar.
const eraseLine = "\x1b[K"

// Write implements io.Writer.
func (s *splitter) Write(data []byte) (int, error) {
	s.rest = append(s.rest, data...)
	for {
		end := bytes.IndexAny(s.rest, "\r\n")
		if end < 0 {
			return len(data), nil
		}
		text := strings.ReplaceAll(string(s.rest[:end]), eraseLine, "")
		// The progress bar ends with a carriage return, as does the command that erases it.
		if s.rest[end] == '\n' || strings.TrimSpace(text) != "" {
			s.lines <- line{text: text, to: s.to}
		}
		s.rest = s.rest[end+1:]
	}
}
