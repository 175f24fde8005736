//go:build cgo && (linux || celgate_pkgconfig)

package cabi

/*
#include "celgate.h"
#cgo noescape evaluate
#cgo nocallback evaluate

// evaluate takes the param sets as numbers. For a pointer to pointers, cgo would look for Go's pointers in each call.
static celgate_status evaluate(const celgate_plan *plan, celgate_scratch *scratch, const uint8_t *request, size_t request_len,
		const uintptr_t *params, size_t params_len, const uint8_t *answers, size_t answers_len, uint8_t *out, size_t out_cap,
		celgate_result *result) {
	return celgate_plan_evaluate(plan, scratch, request, request_len, (const celgate_params *const *)params, params_len,
		answers, answers_len, out, out_cap, result);
}
*/
import "C"

import (
	"runtime"
	"sync/atomic"
	"unsafe"
)

// Plan is the part of an engine that can match one kind of request.
type Plan struct {
	ptr     *C.celgate_plan
	cleanup runtime.Cleanup
	// retired tells requests that found the plan before its replacement not to use it.
	retired atomic.Bool
}

func (p *Plan) retire() { p.retired.Store(true) }

func (p *Plan) free() { release(&p.ptr, p.cleanup, freePlan) }

func freePlan(ptr *C.celgate_plan) { C.celgate_plan_free(ptr) }

// NewPlan makes the plan for one kind of request. key and info are JSON (docs/reference/abi.md, "Plan").
func (e *Engine) NewPlan(key []byte) (plan *Plan, info []byte, err error) {
	// If the description does not fit, the core makes the plan twice.
	buffer := make([]byte, 64<<10)
	for {
		var ptr *C.celgate_plan
		var length C.size_t
		status := Status(C.celgate_plan_new(e.ptr, pointer(key), C.size_t(len(key)), &ptr, pointer(buffer), C.size_t(len(buffer)), &length))
		runtime.KeepAlive(e)
		switch status {
		case OK:
			plan := &Plan{ptr: ptr}
			plan.cleanup = own(plan, freePlan, ptr)
			return plan, buffer[:length], nil
		case BufferTooSmall:
			buffer = make([]byte, length)
		default:
			return nil, nil, &Error{Call: "plan", Status: status, Text: string(buffer[:min(int(length), len(buffer))])}
		}
	}
}

// ReadTotals returns the totals of this process.
func ReadTotals() Totals {
	read := C.celgate_read_totals()
	return Totals{
		Requests: uint64(read.requests), Evaluations: uint64(read.evaluations), Questions: uint64(read.questions),
		Yields: uint64(read.yields), Bytes: uint64(read.bytes),
	}
}

// Scratch is the working memory of one request. It is reused for later requests, and serves one call at a time.
type Scratch struct {
	ptr         *C.celgate_scratch
	request     *requestEpoch
	out         []byte
	params      []C.uintptr_t
	laps        []C.celgate_lap
	evaluations uint64
	// undecided is whether the next call continues a request: after NeedsInput, Yield or Rewind.
	undecided bool
	// clean is whether the core holds nothing of a request: after Reset, or a first call that gave an empty report.
	clean bool
}

// NewScratch makes a scratch for any number of requests, one after the other.
func NewScratch() *Scratch {
	var ptr *C.celgate_scratch
	if status := Status(C.celgate_scratch_new(&ptr)); status != OK {
		panic((&Error{Call: "scratch", Status: status}).Error())
	}
	scratch := &Scratch{ptr: ptr, request: newRequestEpoch(), out: make([]byte, 4096)}
	own(scratch, func(ptr *C.celgate_scratch) { C.celgate_scratch_free(ptr) }, ptr)
	runtime.AddCleanup(scratch, (*requestEpoch).forget, scratch.request)
	return scratch
}

// Begin begins a request that plan will decide. Until [Scratch.Reset], [Retire] frees neither the plan nor params that
// the caller loads after Begin. Begin returns false if the plan has already been retired. The caller must then use its
// replacement.
func (s *Scratch) Begin(plan *Plan) bool {
	s.request.began.Store(epoch.Load())
	if plan.retired.Load() {
		s.request.began.Store(0)
		return false
	}
	return true
}

// Reset ends the scratch's request, whether decided or abandoned.
func (s *Scratch) Reset() {
	if s.request.began.Load() != 0 {
		s.request.began.Store(0)
	}
	if s.clean {
		// The core resets the scratch itself when the next request begins. Until then it holds no params or answers.
		return
	}
	s.undecided, s.clean = false, true
	C.celgate_scratch_reset(s.ptr)
	runtime.KeepAlive(s)
}

// Rewind has the next Evaluate continue the request after a mutation of the last report, with a record of the changed
// object (docs/reference/abi.md, "Mutations").
func (s *Scratch) Rewind(mutation int) error {
	status := Status(C.celgate_scratch_rewind(s.ptr, C.size_t(mutation)))
	runtime.KeepAlive(s)
	if status != OK {
		return &Error{Call: "rewind", Status: status}
	}
	s.undecided = true
	return nil
}

// Evaluations returns the number of policies that the last call evaluated. A policy counts once for each distinct
// param.
func (s *Scratch) Evaluations() uint64 { return s.evaluations }

// Evaluate decides one request, or continues with the answers to its questions (docs/reference/abi.md, "Evaluate").
//
// request is the request's record, the same in every call for one request. params[i] is the current param set with
// number i, or nil if that set has not synced. out is the report, the questions or the error message, depending on
// status. It is valid until the scratch's next use.
func (p *Plan) Evaluate(scratch *Scratch, request []byte, params []*Params, answers []byte) (out []byte, status Status) {
	scratch.params = scratch.params[:0]
	for _, set := range params {
		var ptr *C.celgate_params
		if set != nil {
			ptr = set.ptr
		}
		scratch.params = append(scratch.params, C.uintptr_t(uintptr(unsafe.Pointer(ptr))))
	}
	stressGC()
	var result C.celgate_result
	status = Status(C.evaluate(p.ptr, scratch.ptr, pointer(request), C.size_t(len(request)),
		unsafe.SliceData(scratch.params), C.size_t(len(scratch.params)), pointer(answers), C.size_t(len(answers)),
		pointer(scratch.out), C.size_t(len(scratch.out)), &result))
	length := int(result.len)
	scratch.evaluations = uint64(result.evaluations)
	if status == BufferTooSmall {
		scratch.out = make([]byte, length)
		var written C.size_t
		status = Status(C.celgate_scratch_result(scratch.ptr, pointer(scratch.out), C.size_t(len(scratch.out)), &written))
		length = int(written)
	}
	scratch.clean = status == OK && length == 0 && !scratch.undecided
	scratch.undecided = status == NeedsInput || status == Yield
	runtime.KeepAlive(p)
	runtime.KeepAlive(scratch)
	runtime.KeepAlive(params)
	return scratch.out[:min(length, len(scratch.out))], status
}
