// Package worker runs tasks in child processes of the command. A task is untrusted work, such as a kustomize build, or
// work that needs global state of its own. A worker is limited in memory and time, has no network unless that is allowed,
// and ends with its parent, together with the programs that it has started.
package worker

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"
)

// Limits restrict a worker.
type Limits struct {
	// Memory is in bytes. Time is for each task.
	Memory int64
	Time   time.Duration
	// Network is true if the worker and its programs may use the network.
	Network bool
}

// Task is a function that runs in a worker. Its request and its reply travel as JSON.
type Task[Request, Reply any] struct{ name string }

// handlers has the functions of all tasks by name.
var handlers = map[string]func(context.Context, json.RawMessage) (any, error){}

// Register declares a task. It must initialize a package variable, so that both processes know the task.
func Register[Request, Reply any](name string, do func(context.Context, *Request) (*Reply, error)) Task[Request, Reply] {
	handlers[name] = func(ctx context.Context, message json.RawMessage) (any, error) {
		request := new(Request)
		if err := json.Unmarshal(message, request); err != nil {
			return nil, fmt.Errorf("decoding the request for %s: %w", name, err)
		}
		return do(ctx, request)
	}
	return Task[Request, Reply]{name}
}

// Run runs the task in one of a pool's workers.
func (t Task[Request, Reply]) Run(ctx context.Context, pool *Pool, request *Request) (*Reply, error) {
	reply := &result[*Reply]{}
	if err := pool.exchange(ctx, call[*Request]{t.name, request}, reply); err != nil {
		return nil, fmt.Errorf("%s %w", t.name, err)
	}
	if reply.Error != "" {
		return nil, errors.New(reply.Error)
	}
	return reply.Reply, nil
}

// call and result are the messages of the protocol. The parent sends Limits first.
type call[Request any] struct {
	Task    string
	Request Request
}

type result[Reply any] struct {
	Reply Reply
	Error string
}
