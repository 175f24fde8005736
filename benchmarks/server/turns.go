package main

import (
	"context"
	"fmt"
	"slices"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/celgate/celgate/go/testing/testserver"
)

// contender is a server that is measured in turns with others. It is paused between its turns.
type contender struct {
	name   string
	server *testserver.Server
	// send sends requests for the given time, and returns their latencies.
	send func(ctx context.Context, duration time.Duration) ([]time.Duration, error)
}

// round is the sum of a server's turns in one round.
type round struct {
	cpu, elapsed time.Duration
	// latencies has an entry for each request.
	latencies []time.Duration
}

const (
	// warmUp is how long a server is under load before its first pause.
	warmUp = 5 * time.Second
	// wakeUp is how long a server is under load after a long pause, before it is measured. In this time it opens its
	// watches and connections again.
	wakeUp = 500 * time.Millisecond
	// turnsPerRound is the number of turns that each server has in a round. Turns are short, so that other load on the
	// machine slows all servers equally.
	turnsPerRound = 25
)

// measureRound lets the contenders take turns until each has run for the given time, and returns the round of each.
func measureRound(ctx context.Context, contenders []contender, duration time.Duration) ([]round, error) {
	var order []int
	for n, c := range contenders {
		if _, err := c.takeTurn(ctx, wakeUp); err != nil {
			return nil, err
		}
		order = append(order, n)
	}
	rounds := make([]round, len(contenders))
	for range turnsPerRound {
		for _, n := range order {
			turn, err := contenders[n].takeTurn(ctx, duration/turnsPerRound)
			if err != nil {
				return nil, err
			}
			rounds[n].add(turn)
		}
		slices.Reverse(order) // so that no server always comes first
	}
	return rounds, nil
}

// takeTurn resumes the server, measures it under load, and pauses it again.
func (c contender) takeTurn(ctx context.Context, duration time.Duration) (r round, err error) {
	if err := c.resume(); err != nil {
		return r, err
	}
	before, err := cpuTime(c.server.PID())
	if err != nil {
		return r, err
	}
	began := time.Now()
	if r.latencies, err = c.send(ctx, duration); err != nil {
		return r, fmt.Errorf("%s: %w", c.name, err)
	}
	r.elapsed = time.Since(began)
	after, err := cpuTime(c.server.PID())
	if err != nil {
		return r, err
	}
	r.cpu = after - before
	return r, syscall.Kill(c.server.PID(), syscall.SIGSTOP)
}

func (c contender) resume() error { return syscall.Kill(c.server.PID(), syscall.SIGCONT) }

// stop resumes the server, as a paused process cannot exit, and stops it.
func (c contender) stop() {
	_ = c.resume()
	c.server.Stop()
}

func (r *round) add(turn round) {
	r.cpu += turn.cpu
	r.elapsed += turn.elapsed
	r.latencies = append(r.latencies, turn.latencies...)
}

// cpuMs returns the CPU time per request in milliseconds.
func (r *round) cpuMs() float64 { return milliseconds(r.cpu) / float64(len(r.latencies)) }

// cpuTime returns the CPU time that a process has used. It works only on Linux.
func cpuTime(pid int) (time.Duration, error) {
	// The ID that clock_getcpuclockid(3) returns for the CPU-time clock of a process.
	clock := int32(^pid<<3 | 2)
	var t unix.Timespec
	if err := unix.ClockGettime(clock, &t); err != nil {
		return 0, fmt.Errorf("CPU time of process %d: %w", pid, err)
	}
	return time.Duration(t.Nano()), nil
}
