package dispatch

import (
	"errors"

	"k8s.io/apiserver/pkg/authorization/authorizer"

	"github.com/celgate/celgate/go/internal/cabi"
	"github.com/celgate/celgate/go/internal/sharded"
	"github.com/celgate/celgate/go/internal/wire"
)

// Work is what one request needs besides its record. It is reused.
type Work struct {
	Scratch *cabi.Scratch
	// Params are the current param sets by number; nil where a set has not synced or the plan does not use it.
	Params  []*cabi.Params
	Answers wire.Answers
	// Shard is where the request's observations of metrics go.
	Shard sharded.Shard
	// Buffer is memory for texts that the plugin builds. It is empty when a request begins.
	Buffer []byte
	// NamespaceError is why the request's namespace could not be looked up.
	NamespaceError error
	// ConversionError is the error of the last conversion that the core has asked for.
	ConversionError error
	// Incidents are those of the request's reports so far.
	Incidents []wire.Incident

	profile profile
	// authorizer remembers this request's checks; nil before the first one.
	authorizer authorizer.UnconditionalAuthorizer
}

// NewWork makes a work.
func NewWork() Work { return Work{Scratch: cabi.NewScratch(), Shard: sharded.NewShard()} }

// ErrReplaced says that the request's plan belongs to a snapshot that has been replaced. The snapshot in force must
// decide the request.
var ErrReplaced = errors.New("celgate: the snapshot has been replaced")

// Begin begins a request that the plan is to decide, or returns ErrReplaced.
func (w *Work) Begin(plan *Plan) error {
	if !w.Scratch.Begin(plan.Plan) {
		return ErrReplaced
	}
	return nil
}

// maxKeptBuffer is the size of the largest Buffer that the next request reuses.
const maxKeptBuffer = 64 << 10

// Reset ends the request, so that another can begin.
func (w *Work) Reset() {
	w.Scratch.Reset()
	w.Answers.Reset()
	if w.Buffer = w.Buffer[:0]; cap(w.Buffer) > maxKeptBuffer {
		w.Buffer = nil
	}
	clear(w.Params)
	w.Params = w.Params[:0]
	w.authorizer, w.NamespaceError, w.ConversionError, w.Incidents = nil, nil, nil, nil
	w.profile.reset()
}

// SameSlice reports whether two slices are the same memory. Sources give another slice whenever something has changed.
func SameSlice[T any](a, b []T) bool {
	return len(a) == len(b) && (len(a) == 0 || &a[0] == &b[0])
}
