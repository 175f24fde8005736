// Package worker runs tasks in child processes of the command. A task is untrusted work, such as a kustomize build, or
// work that needs global state of its own. A worker is limited in memory and time, has no network unless that is allowed,
// and ends with its parent, together with the programs that it has started.
package worker

import (
	"context"
	"encoding/gob"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"time"
)

// Limits restrict a worker.
type Limits struct {
	// Memory is in bytes. Time is for each task.
	Memory int64
	Time   time.Duration
	// Network is true if the worker and its programs may use the network.
	Network bool
	// Logs is true if the worker sends a debug log. The pool sets it.
	Logs bool
}

// Task is a function that runs in a worker. Its request and its reply travel as JSON.
type Task[Request, Reply any] struct{ name string }

// tasks has the functions of all tasks by name.
var tasks = map[string]func(context.Context, []byte) ([]byte, error){}

// Register declares a task. It must initialize a package variable, so that both processes know the task.
func Register[Request, Reply any](name string, do func(context.Context, *Request) (*Reply, error)) Task[Request, Reply] {
	tasks[name] = func(ctx context.Context, encoded []byte) ([]byte, error) {
		request := new(Request)
		if err := json.Unmarshal(encoded, request); err != nil {
			return nil, fmt.Errorf("decoding the request for %s: %w", name, err)
		}
		reply, err := do(ctx, request)
		if err != nil {
			return nil, err
		}
		return json.Marshal(reply)
	}
	return Task[Request, Reply]{name}
}

// Run runs the task in one of a pool's workers. It needs a handler for each callback that the task calls.
func (t Task[Request, Reply]) Run(ctx context.Context, pool *Pool, request *Request, handlers ...Handler) (reply *Reply, err error) {
	encoded, err := json.Marshal(request)
	if err != nil {
		return nil, fmt.Errorf("encoding the request for %s: %w", t.name, err)
	}
	defer pool.acquire()()
	started := time.Now()
	defer func() { logTask(ctx, t.name, started, reply, err != nil) }()
	result, err := pool.exchange(ctx, message{Name: t.name, Value: encoded}, handlers)
	if err != nil {
		return nil, fmt.Errorf("%s %w", t.name, err)
	}
	if result.Error != "" {
		return nil, errors.New(result.Error)
	}
	if err := json.Unmarshal(result.Value.([]byte), &reply); err != nil {
		return nil, fmt.Errorf("decoding the reply of %s: %w", t.name, err)
	}
	return reply, nil
}

// message calls the task or callback with a name. Without a name, it answers the latest call. The parent sends Limits first.
type message struct {
	Name  string
	Value any
	Error string
}

// Callback is a function of the parent that a task can call. Its request and its reply travel as gob, so they must be plain data.
type Callback[Request, Reply any] struct{ name string }

// NewCallback declares a callback. It must initialize a package variable, so that both processes know the types.
func NewCallback[Request, Reply any](name string) Callback[Request, Reply] {
	gob.Register(*new(Request))
	gob.Register(*new(Reply))
	return Callback[Request, Reply]{name}
}

// Handler answers a callback during one task.
type Handler struct {
	name string
	do   func(any) (any, error)
}

// Handle returns a handler for Task.Run. An error ends the task. The time in do does not count against the task's limit.
func (c Callback[Request, Reply]) Handle(do func(Request) (Reply, error)) Handler {
	return Handler{c.name, func(request any) (any, error) { return do(request.(Request)) }}
}

// calling makes the callbacks of a worker take turns.
var calling sync.Mutex

// Call is for a running task. It is safe for concurrent use.
func (c Callback[Request, Reply]) Call(request Request) Reply {
	calling.Lock()
	defer calling.Unlock()
	parent.send(message{Name: c.name, Value: request})
	return (<-parent.replies).(Reply)
}

// Event is a callback without a reply, for which the task does not wait. The parent handles events and callbacks in order.
type Event[Value any] struct{ name string }

// NewEvent is like NewCallback.
func NewEvent[Value any](name string) Event[Value] {
	gob.Register(*new(Value))
	return Event[Value]{name}
}

// Handle is like Callback.Handle.
func (e Event[Value]) Handle(do func(Value) error) Handler {
	return Handler{e.name, func(value any) (any, error) { return nil, do(value.(Value)) }}
}

// Send is for a running task. It is safe for concurrent use.
func (e Event[Value]) Send(value Value) {
	calling.Lock()
	defer calling.Unlock()
	parent.send(message{Name: e.name, Value: value})
}

// HandlerError is the error of a handler, as opposed to one of the task.
type HandlerError struct{ Err error }

func (e *HandlerError) Error() string { return "was stopped: " + e.Err.Error() }

func (e *HandlerError) Unwrap() error { return e.Err }
