package worker

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
)

// Pool has up to a fixed number of workers, which it starts when they are needed. It is safe for concurrent use.
type Pool struct {
	limits Limits
	// busy has an element for each running task.
	busy chan struct{}
	idle chan *process
}

// NewPool returns a pool, which must be closed. In a pool of size 1, a task sees the state that earlier tasks have left.
func NewPool(size int, limits Limits) *Pool {
	return &Pool{limits: limits, busy: make(chan struct{}, size), idle: make(chan *process, size)}
}

// Close ends the workers. All tasks must have returned.
func (p *Pool) Close() {
	for len(p.idle) > 0 {
		(<-p.idle).stop()
	}
}

// exchange sends a message to a worker and reads its answer. Its errors complete a sentence that begins with the task.
func (p *Pool) exchange(ctx context.Context, message, answer any) error {
	p.busy <- struct{}{}
	defer func() { <-p.busy }()
	if ctx.Err() != nil {
		return fmt.Errorf("was cancelled: %w", ctx.Err())
	}
	worker, err := p.take()
	if err != nil {
		return fmt.Errorf("cannot start: %w", err)
	}
	limited, cancel := context.WithTimeout(ctx, p.limits.Time)
	defer cancel()
	spare := context.AfterFunc(limited, worker.kill)
	err = worker.calls.Encode(message)
	if err == nil {
		err = worker.results.Decode(answer)
	}
	inTime := spare()
	if inTime && err == nil {
		p.idle <- worker
		return nil
	}
	status := worker.stop()
	switch {
	case ctx.Err() != nil:
		return fmt.Errorf("was cancelled: %w", ctx.Err())
	case !inTime:
		return fmt.Errorf("takes more than %s, which is the limit. --worker-timeout raises it", p.limits.Time)
	case status == exitOutOfMemory:
		return fmt.Errorf("needs more than %d MiB of memory, which is the limit. --worker-memory raises it", p.limits.Memory>>20)
	}
	return fmt.Errorf("has crashed, perhaps at its limit of %d MiB of memory. --worker-memory raises it", p.limits.Memory>>20)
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
	calls   *json.Encoder
	results *json.Decoder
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
	worker := &process{command, json.NewEncoder(calls), json.NewDecoder(results)}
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
