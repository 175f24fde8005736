package worker

import (
	"encoding/gob"
	"sync"
)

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
