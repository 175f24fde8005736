//go:build cgo && (linux || celgate_pkgconfig)

package cabi

import (
	"math"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

// live is the number of handles that have not been freed.
var live atomic.Int64

// Live returns the number of handles that have not been freed. It includes unreachable handles until the garbage
// collector finds them.
func Live() int64 { return live.Load() }

// noTinyAlloc is padding that keeps a handle out of Go's tiny allocator. The tiny allocator puts several values of less
// than 16 bytes into one block if they have no pointers to Go memory. It frees the block only when all of them are
// unreachable, so an unrelated small value could keep a handle alive.
type noTinyAlloc [2]uintptr

// own frees ptr when owner becomes unreachable. The cleanup gets only ptr, since a reference to owner would keep it
// reachable.
func own[T, P any](owner *T, free func(P), ptr P) runtime.Cleanup {
	live.Add(1)
	return runtime.AddCleanup(owner, func(ptr P) {
		free(ptr)
		live.Add(-1)
	}, ptr)
}

// Handle is a handle that can be retired.
type Handle interface {
	// retire marks the handle, so that [Scratch.Begin] refuses it. Only plans need a mark.
	retire()
	// free frees the core's object. The handle must not be used again.
	free()
}

var _, _, _, _ Handle = &Params{}, &Plan{}, &Engine{}, &Binding{}

// Go does not know how much memory the core uses for a handle, and may collect the handle only after minutes. Handles
// that are replaced often are therefore retired: they are freed soon after all requests have ended that could use them.
//
// This is epoch-based reclamation. Each request stores the epoch in which it began. No two requests write to the same
// cache line, and only a retirement reads the epochs of all requests.
var (
	// epoch increases with each retirement.
	epoch atomic.Uint64

	retirement struct {
		sync.Mutex
		// requests has an entry for each scratch.
		requests map[*requestEpoch]struct{}
		// waiting are the retired handles that are not freed yet, oldest first.
		waiting []retiredHandle
		// scheduled is whether a timer will call freeRetired.
		scheduled bool
	}
)

func init() {
	epoch.Store(1) // 0 stands for no request
	retirement.requests = map[*requestEpoch]struct{}{}
}

// requestEpoch is the epoch in which a scratch's request began, or 0 between requests. It fills a cache line.
type requestEpoch struct {
	began atomic.Uint64
	_     [56]byte
}

func newRequestEpoch() *requestEpoch {
	r := &requestEpoch{}
	retirement.Lock()
	defer retirement.Unlock()
	retirement.requests[r] = struct{}{}
	return r
}

func (r *requestEpoch) forget() {
	retirement.Lock()
	defer retirement.Unlock()
	delete(retirement.requests, r)
}

// retiredHandle is a handle that only requests from before epoch can use.
type retiredHandle struct {
	handle Handle
	epoch  uint64
}

// retryInterval is the time between two attempts to free retired handles that requests still use.
const retryInterval = time.Second

// Retire frees the handles once all requests that have already begun have ended.
//
// The caller must have replaced the handles, and must not use them again. Later requests must not find them,
// except for plans: [Scratch.Begin] refuses a retired plan.
func Retire[H Handle](handles ...H) {
	if len(handles) == 0 {
		return
	}
	for _, handle := range handles {
		handle.retire()
	}
	retirement.Lock()
	defer retirement.Unlock()
	now := epoch.Add(1)
	for _, handle := range handles {
		retirement.waiting = append(retirement.waiting, retiredHandle{handle, now})
	}
	freeRetired()
}

// freeRetired frees the retired handles that no request can use any more. If some remain, it schedules another call.
// The caller holds the lock of retirement.
func freeRetired() {
	oldest := uint64(math.MaxUint64)
	for r := range retirement.requests {
		if began := r.began.Load(); began != 0 {
			oldest = min(oldest, began)
		}
	}
	waiting := retirement.waiting
	free := 0
	for free < len(waiting) && waiting[free].epoch <= oldest {
		waiting[free].handle.free()
		free++
	}
	retirement.waiting = append(waiting[:0], waiting[free:]...)
	clear(waiting[len(retirement.waiting):])
	if len(retirement.waiting) > 0 && !retirement.scheduled {
		retirement.scheduled = true
		time.AfterFunc(retryInterval, func() {
			retirement.Lock()
			defer retirement.Unlock()
			retirement.scheduled = false
			freeRetired()
		})
	}
}

// release frees a handle's object without waiting for the garbage collector.
func release[P any](ptr *P, cleanup runtime.Cleanup, free func(P)) {
	var none P
	cleanup.Stop()
	free(*ptr)
	// The core returns an error for a NULL handle, so a use after free does not corrupt memory. This write also lets the
	// race detector report a use at the same time.
	*ptr = none
	live.Add(-1)
}
