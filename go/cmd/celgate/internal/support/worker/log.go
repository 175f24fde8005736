package worker

import (
	"context"
	"time"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/debuglog"
)

// described is a reply that tells the debug log more. objects is negative if their number is not known.
type described interface {
	Outcome() (objects int, failed bool)
}

// logTask logs a task that has ended. A task whose reply is described must return a reply or an error.
func logTask(ctx context.Context, name string, started time.Time, reply any, failed bool) {
	attributes := []any{"step", name}
	objects := -1
	if reply, ok := reply.(described); ok && !failed {
		objects, failed = reply.Outcome()
	}
	if objects >= 0 {
		attributes = append(attributes, "objects", objects)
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
