package worker

import (
	"context"
	"encoding/json"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"time"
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
	calls := json.NewDecoder(os.Stdin)
	results := json.NewEncoder(os.Stdout)
	os.Stdout = os.Stderr // what libraries print must not mix with results
	var limits Limits
	if calls.Decode(&limits) != nil {
		os.Exit(1)
	}
	confine(limits)
	go watchMemory(limits.Memory)
	// Reading goes on during a task. The pipe ends when the parent does, even if it is killed.
	for {
		var next call[json.RawMessage]
		if calls.Decode(&next) != nil {
			killGroup(os.Getpid())
			os.Exit(0)
		}
		go answer(next, results)
	}
}

func answer(c call[json.RawMessage], results *json.Encoder) {
	reply, err := handlers[c.Task](context.Background(), c.Request)
	outcome := result[any]{Reply: reply}
	if err != nil {
		outcome = result[any]{Error: err.Error()}
	}
	if results.Encode(outcome) != nil {
		os.Exit(1)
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
