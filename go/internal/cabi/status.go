package cabi

import (
	"fmt"
	"time"
)

// Status is the outcome of a call. The values are those of celgate_status in the C header.
type Status int32

const (
	OK             Status = 0
	NeedsInput     Status = 1
	Yield          Status = 2
	BufferTooSmall Status = 3
	Invalid        Status = 4
	Panic          Status = 5
)

func (s Status) String() string {
	switch s {
	case OK:
		return "ok"
	case NeedsInput:
		return "needs input"
	case Yield:
		return "yield"
	case BufferTooSmall:
		return "buffer too small"
	case Invalid:
		return "invalid"
	case Panic:
		return "panic in the core"
	default:
		return fmt.Sprintf("unknown status %d", int32(s))
	}
}

// Error is a failed call, with its status and the core's message.
type Error struct {
	Call   string
	Status Status
	Text   string
}

func (e *Error) Error() string {
	if e.Text == "" {
		return fmt.Sprintf("celgate: %s: %s", e.Call, e.Status)
	}
	return fmt.Sprintf("celgate: %s: %s: %s", e.Call, e.Status, e.Text)
}

// None stands for no index: a hook without params, or a report entry without a binding.
const None = ^uint32(0)

// Hook is a policy with its bindings, as an argument of [NewEngine].
type Hook struct {
	Policy *Policy
	// FirstBinding is the index of the policy's first binding in NewEngine's bindings, Bindings their number.
	FirstBinding, Bindings uint32
	// Params is the number of the policy's param set, or None if it has no paramKind.
	Params uint32
	// Error is the policy's configuration error, or empty.
	Error string
	// NamespacedParams is whether the paramKind is namespaced.
	NamespacedParams bool
}

// Lap is CPU time that a profiled request has spent on a policy. It includes one reading of the clock.
type Lap struct {
	// Hook is the index of the policy, or None for a lap without any work.
	Hook uint32
	Time time.Duration
}

// Totals are sums over all requests of this process that at least one policy could match.
type Totals struct {
	// Requests is the number of requests.
	Requests uint64
	// Evaluations is the number of evaluated policies. A policy counts once for each request and distinct param.
	Evaluations uint64
	// Questions is how often the core stopped to ask questions, Yields how often it paused a long evaluation.
	Questions, Yields uint64
	// Bytes is the total size of the requests' records.
	Bytes uint64
}
