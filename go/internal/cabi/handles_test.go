//go:build cgo && (linux || celgate_pkgconfig)

package cabi

import (
	"bytes"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// A request can finish with a plan that is retired in the meantime. Later requests cannot begin with the plan. It is
// freed after the request has ended.
func TestRetire(t *testing.T) {
	plan, early, late := newPlan(t), NewScratch(), NewScratch()
	if !early.Begin(plan) {
		t.Fatal("a plan that is not retired is refused")
	}
	Retire(plan)
	if late.Begin(plan) {
		t.Error("a retired plan is not refused")
	}
	if out, status := plan.Evaluate(early, request(6), nil, nil); status != OK || !bytes.Contains(out, []byte("got 6")) {
		t.Errorf("%s, %q", status, out)
	}
	freed := func() bool {
		retirement.Lock()
		defer retirement.Unlock()
		return plan.ptr == nil
	}
	Retire(newPlan(t))
	if freed() {
		t.Fatal("the plan is freed although a request uses it")
	}
	early.Reset()
	for deadline := time.Now().Add(20 * retryInterval); !freed(); time.Sleep(retryInterval / 50) {
		if time.Now().After(deadline) {
			t.Fatal("the plan is not freed although its request has ended")
		}
	}
	if out, status := plan.Evaluate(late, request(6), nil, nil); status != Invalid {
		t.Errorf("a freed plan decides a request: %s, %q", status, out)
	}
}

// Replaced plans are freed without the garbage collector while requests use plans all the time.
func TestRetireUnderLoad(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	engine := newEngineOfOne(t)
	var current atomic.Pointer[Plan]
	replace := func() {
		plan, _, err := engine.NewPlan([]byte(keyJSON))
		if err != nil {
			t.Fatal(err)
		}
		if previous := current.Swap(plan); previous != nil {
			Retire(previous)
		}
	}
	replace()
	var workers sync.WaitGroup
	var done atomic.Bool
	var decided atomic.Int64
	for range 4 {
		workers.Go(func() {
			scratch := NewScratch()
			for !done.Load() {
				plan := current.Load()
				if !scratch.Begin(plan) {
					continue
				}
				if out, status := plan.Evaluate(scratch, request(6), nil, nil); status != OK || !bytes.Contains(out, []byte("got 6")) {
					t.Errorf("%s, %q", status, out)
				}
				scratch.Reset()
				decided.Add(1)
			}
		})
	}
	before := Live()
	const replaced = 500
	for i := range int64(replaced) {
		for replace(); decided.Load() < i; {
			time.Sleep(10 * time.Microsecond)
		}
	}
	done.Store(true)
	workers.Wait()
	Retire(current.Load())
	if left := Live() - before; left > 4 {
		t.Errorf("%d of %d replaced plans are not freed", left, replaced)
	}
}
