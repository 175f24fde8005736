package worker

import (
	"context"
	"encoding/gob"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"sync/atomic"
	"time"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/debuglog"
)

// Pool has up to a fixed number of workers, which it starts when they are needed. It is safe for concurrent use.
type Pool struct {
	limits Limits
	// busy has an element for each running task.
	busy chan struct{}
	// reserve is like busy. It is nil unless the pool is from WithReserve.
	reserve     chan struct{}
	idle        chan *process
	usedReserve *atomic.Bool
}

// NewPool returns a pool, which must be closed. In a pool of size 1, a task sees the state that earlier tasks have left.
func NewPool(size int, limits Limits) *Pool {
	return &Pool{limits: limits, busy: make(chan struct{}, size), idle: make(chan *process, size+1)}
}

// WithReserve returns a pool with the same workers and one more, for tasks that the handlers of all running tasks may be waiting
// for. Only one such pool may exist at a time. release ends the extra worker.
func (p *Pool) WithReserve() (larger *Pool, release func()) {
	larger = new(*p)
	larger.reserve = make(chan struct{}, 1)
	larger.usedReserve = new(atomic.Bool)
	return larger, func() {
		if !larger.usedReserve.Load() { // the others have filled their caches
			return
		}
		select {
		case worker := <-p.idle:
			worker.stop()
		default:
		}
	}
}

// Close ends the workers. All tasks must have returned.
func (p *Pool) Close() {
	for len(p.idle) > 0 {
		(<-p.idle).stop()
	}
}

// acquire waits until another task may run.
func (p *Pool) acquire() (release func()) {
	select {
	case p.busy <- struct{}{}:
		return func() { <-p.busy }
	case p.reserve <- struct{}{}:
		p.usedReserve.Store(true)
		return func() { <-p.reserve }
	}
}

// exchange sends a call to a worker and returns its result. Its errors complete a sentence that begins with the task.
func (p *Pool) exchange(ctx context.Context, call message, handlers []Handler) (*message, error) {
	if ctx.Err() != nil {
		return nil, fmt.Errorf("was cancelled: %w", ctx.Err())
	}
	worker, err := p.take()
	if err != nil {
		return nil, fmt.Errorf("cannot start: %w", err)
	}
	for remaining := p.limits.Time; ; {
		started := time.Now()
		answer, err := p.turn(ctx, worker, call, remaining)
		if err != nil {
			return nil, err
		}
		if answer.Name == "" {
			p.idle <- worker
			return answer, nil
		}
		remaining -= time.Since(started)
		if answer.Name == logEvent {
			debuglog.Relay(answer.Value.([]byte))
			call = message{}
			continue
		}
		handler := handlers[slices.IndexFunc(handlers, func(h Handler) bool { return h.name == answer.Name })]
		reply, err := handler.do(answer.Value)
		if err != nil {
			worker.stop()
			return nil, &HandlerError{err}
		}
		call = message{Value: reply}
	}
}

// turn sends a message and waits for the next one. It stops the worker if that fails.
func (p *Pool) turn(ctx context.Context, worker *process, sent message, timeout time.Duration) (*message, error) {
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	spare := context.AfterFunc(limited, worker.kill)
	answer := &message{}
	var err error
	if sent.Value != nil { // an event has no reply
		err = worker.calls.Encode(sent)
	}
	if err == nil {
		err = worker.results.Decode(answer)
	}
	inTime := spare()
	if inTime && err == nil {
		return answer, nil
	}
	status := worker.stop()
	switch {
	case ctx.Err() != nil:
		return nil, fmt.Errorf("was cancelled: %w", ctx.Err())
	case !inTime:
		return nil, fmt.Errorf("takes more than %s, which is the limit. --worker-timeout raises it", p.limits.Time)
	case status == exitOutOfMemory:
		return nil, fmt.Errorf("needs more than %d MiB of memory, which is the limit. --worker-memory raises it", p.limits.Memory>>20)
	}
	return nil, fmt.Errorf("has crashed, perhaps at its limit of %d MiB of memory. --worker-memory raises it", p.limits.Memory>>20)
}

func (p *Pool) take() (*process, error) {
	select {
	case worker := <-p.idle:
		return worker, nil
	default:
		return start(p.limits)
	}
}

// process is the parent's side of a worker.
type process struct {
	command *exec.Cmd
	calls   *gob.Encoder
	results *gob.Decoder
}

// start starts a worker. Its stderr is discarded, because libraries quote their input there.
func start(limits Limits) (*process, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	command := exec.Command(self, argument)
	command.SysProcAttr = ownProcessGroup()
	// The stacks of threads count as memory, and a pool already has a worker for each core.
	command.Env = append(os.Environ(), "GOMAXPROCS=2")
	command.Env = append(command.Env, "TZ=UTC") // for the dates in charts
	calls, err := command.StdinPipe()
	if err != nil {
		return nil, err
	}
	results, err := command.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := command.Start(); err != nil {
		return nil, err
	}
	worker := &process{command, gob.NewEncoder(calls), gob.NewDecoder(results)}
	limits.Logs = debuglog.IsEnabled()
	if err := worker.calls.Encode(limits); err != nil {
		worker.stop()
		return nil, err
	}
	return worker, nil
}

func (p *process) kill() { killGroup(p.command.Process.Pid) }

// stop ends the worker, and returns its exit status if it had ended by itself.
func (p *process) stop() int {
	p.kill()
	_ = p.command.Wait() // the status tells the same
	return p.command.ProcessState.ExitCode()
}
