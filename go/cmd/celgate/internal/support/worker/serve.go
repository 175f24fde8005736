package worker

import (
	"cmp"
	"context"
	"encoding/gob"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"time"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/debuglog"
)

// argument makes the program a worker.
const argument = "internal-worker"

// exitOutOfMemory is the exit status of a worker at its memory limit.
const exitOutOfMemory = 3

// ServeIfRequested does not return if this process is a worker. A program that uses a Pool calls it first.
func ServeIfRequested() {
	if len(os.Args) != 2 || os.Args[1] != argument {
		return
	}
	calls := gob.NewDecoder(input())
	parent = link{gob.NewEncoder(os.Stdout), make(chan any)}
	os.Stdout = os.Stderr // what libraries print must not mix with results
	var limits Limits
	if calls.Decode(&limits) != nil {
		os.Exit(1)
	}
	if limits.Logs {
		debuglog.Enable(logWriter{}, "worker", os.Getpid())
	}
	confine(limits)
	go watchMemory(limits.Memory)
	// Reading goes on during a task. The pipe ends when the parent does, even if it is killed.
	for {
		var next message
		if calls.Decode(&next) != nil {
			killGroup(os.Getpid())
			os.Exit(0)
		}
		if next.Name == "" {
			parent.replies <- next.Value
		} else {
			go answer(next)
		}
	}
}

// parent is the worker's side of its pipes.
var parent link

type link struct {
	out *gob.Encoder
	// replies has the answers to callbacks.
	replies chan any
}

func (l link) send(m message) {
	if l.out.Encode(m) != nil {
		os.Exit(1)
	}
}

func answer(call message) {
	reply, err := tasks[call.Name](context.Background(), call.Value.([]byte))
	if err != nil {
		parent.send(message{Error: cmp.Or(err.Error(), "failed")})
	} else {
		parent.send(message{Value: reply})
	}
}

// watchMemory ends the process when Go's runtime holds more than limit bytes.
func watchMemory(limit int64) {
	debug.SetMemoryLimit(limit / 4 * 3) // garbage must not count
	samples := []metrics.Sample{{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}}
	for range time.Tick(20 * time.Millisecond) {
		metrics.Read(samples)
		if samples[0].Value.Uint64()-samples[1].Value.Uint64() > uint64(limit) {
			os.Exit(exitOutOfMemory)
		}
	}
}
