package worker

import (
	"context"
	"time"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/debuglog"
)

// The reply of a task tells the debug log more if it implements these interfaces.
type (
	counted  interface{ ObjectCount() int }
	fallible interface{ HasFailed() bool }
)

// logTask logs a task that has ended. A task whose reply has one of the interfaces must return a reply or an error.
func logTask(ctx context.Context, name string, started time.Time, reply any, failed bool) {
	attributes := []any{"step", name}
	if reply, ok := reply.(counted); ok && !failed {
		attributes = append(attributes, "objects", reply.ObjectCount())
	}
	if reply, ok := reply.(fallible); ok && !failed {
		failed = reply.HasFailed()
	}
	debuglog.Done(ctx, "build", started, append(attributes, "failed", failed)...)
}

// logEvent names the messages with a line of a worker's debug log. Every task may send them.
const logEvent = "debug log"

// logWriter sends a worker's debug log to the parent, as its stderr is discarded.
type logWriter struct{}

// Write implements io.Writer.
func (logWriter) Write(line []byte) (int, error) {
	parent.send(message{Name: logEvent, Value: line})
	return len(line), nil
}
