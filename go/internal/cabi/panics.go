package cabi

import (
	"sync/atomic"

	"k8s.io/klog/v2"
)

var panics atomic.Uint64

// Panics is the number of calls outside of requests in which the core has panicked, such as the compilation of a policy.
func Panics() uint64 { return panics.Load() }

// noted counts and logs an error of such a call if it is a panic, and returns the error.
func (e *Error) noted() error {
	if e.Status == Panic {
		panics.Add(1)
		klog.ErrorS(e, "celgate's core panicked")
	}
	return e
}
