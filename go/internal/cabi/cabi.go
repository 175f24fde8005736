//go:build cgo && (linux || celgate_pkgconfig)

package cabi

/*
#include "celgate.h"
#cgo noescape celgate_scratch_reset
#cgo nocallback celgate_scratch_reset
#cgo noescape celgate_scratch_result
#cgo nocallback celgate_scratch_result
#cgo noescape celgate_scratch_rewind
#cgo nocallback celgate_scratch_rewind
*/
import "C"

import (
	"fmt"
	"runtime"
	"sync"
	"unsafe"

	"github.com/celgate/celgate/go/internal/serverversion"
)

// abiVersion is the ABI version that this package is written for.
const abiVersion = 5

// mismatch is the reason why the linked library cannot be used, or nil. Constructors return it
// instead of calling the library.
var mismatch = checkABI(int(C.CELGATE_ABI_VERSION), int(C.celgate_abi_version()), [...]int{
	OK: C.CELGATE_STATUS_OK, NeedsInput: C.CELGATE_STATUS_NEEDS_INPUT, Yield: C.CELGATE_STATUS_YIELD,
	BufferTooSmall: C.CELGATE_STATUS_BUFFER_TOO_SMALL, Invalid: C.CELGATE_STATUS_INVALID, Panic: C.CELGATE_STATUS_PANIC,
})

// checkABI returns an error if this package, the C header and the linked library do not have the same ABI.
func checkABI(header, library int, statuses [6]int) error {
	if header != abiVersion {
		return fmt.Errorf("celgate: the engine cannot be used: this package is written for ABI %d, its header declares %d", abiVersion, header)
	}
	if library != abiVersion {
		return fmt.Errorf("celgate: the engine cannot be used: this package is written for ABI %d, the linked library implements %d", abiVersion, library)
	}
	for mirrored, declared := range statuses {
		if mirrored != declared {
			return fmt.Errorf("celgate: the engine cannot be used: status %d is %d in its header", mirrored, declared)
		}
	}
	return nil
}

// Available returns an error if this build has no Rust core, one with another ABI, or one that does not know the
// server's version of Kubernetes.
func Available() error {
	if mismatch != nil {
		return mismatch
	}
	_, err := NewPolicy([]byte("{}"))
	return err
}

// Policy is a compiled ValidatingAdmissionPolicy.
type Policy struct {
	ptr *C.celgate_policy
	_   noTinyAlloc
}

// Binding is a ValidatingAdmissionPolicyBinding with parsed selectors.
type Binding struct {
	ptr     *C.celgate_binding
	cleanup runtime.Cleanup
}

func (b *Binding) retire() {}

func (b *Binding) free() { release(&b.ptr, b.cleanup, freeBinding) }

func freeBinding(ptr *C.celgate_binding) { C.celgate_binding_free(ptr) }

// Params is an immutable set of all params of one paramKind.
type Params struct {
	ptr     *C.celgate_params
	cleanup runtime.Cleanup
}

func (p *Params) retire() {}

func (p *Params) free() { release(&p.ptr, p.cleanup, freeParams) }

func freeParams(ptr *C.celgate_params) { C.celgate_params_free(ptr) }

// Webhook is an entry of a ValidatingWebhookConfiguration with compiled matchConditions.
type Webhook struct {
	ptr *C.celgate_webhook
	_   noTinyAlloc
}

// Engine is an immutable snapshot of policies and bindings, or of webhooks.
type Engine struct {
	ptr     *C.celgate_engine
	cleanup runtime.Cleanup
}

func (e *Engine) retire() {}

func (e *Engine) free() { release(&e.ptr, e.cleanup, freeEngine) }

func freeEngine(ptr *C.celgate_engine) { C.celgate_engine_free(ptr) }

// NewPolicy compiles a ValidatingAdmissionPolicy from JSON. An expression that does not compile is no error here. It
// becomes an evaluation error under the policy's failurePolicy.
func NewPolicy(json []byte) (*Policy, error) { return NewPolicyFor(serverversion.Minor, json) }

// NewPolicyFor is NewPolicy for a minor version of Kubernetes.
func NewPolicyFor(minor uint32, json []byte) (*Policy, error) {
	var ptr *C.celgate_policy
	err := withMessage("policy", func(text *C.uint8_t, size C.size_t, length *C.size_t) C.celgate_status {
		return C.celgate_policy_new_for(C.uint32_t(minor), pointer(json), C.size_t(len(json)), &ptr, text, size, length)
	})
	if err != nil {
		return nil, err
	}
	policy := &Policy{ptr: ptr}
	own(policy, func(ptr *C.celgate_policy) { C.celgate_policy_free(ptr) }, ptr)
	return policy, nil
}

// Evaluations returns how often policies with this name were evaluated in this process. An evaluation counts once for
// each request and distinct param.
func (p *Policy) Evaluations() uint64 {
	evaluations := uint64(C.celgate_policy_evaluations(p.ptr))
	runtime.KeepAlive(p)
	return evaluations
}

// NewBinding reads a ValidatingAdmissionPolicyBinding from JSON. A selector that does not parse is no error here. It
// becomes a configuration error where upstream reports one.
func NewBinding(json []byte) (*Binding, error) {
	var ptr *C.celgate_binding
	err := withMessage("binding", func(text *C.uint8_t, size C.size_t, length *C.size_t) C.celgate_status {
		return C.celgate_binding_new(pointer(json), C.size_t(len(json)), &ptr, text, size, length)
	})
	if err != nil {
		return nil, err
	}
	binding := &Binding{ptr: ptr}
	binding.cleanup = own(binding, freeBinding, ptr)
	return binding, nil
}

// NewWebhook compiles a v1 ValidatingWebhook from JSON. The API's defaults must be set. A match condition or selector
// that does not compile is no error here. It becomes an error where upstream reports one.
func NewWebhook(json []byte) (*Webhook, error) {
	var ptr *C.celgate_webhook
	err := withMessage("webhook", func(text *C.uint8_t, size C.size_t, length *C.size_t) C.celgate_status {
		return C.celgate_webhook_new_for(C.uint32_t(serverversion.Minor), pointer(json), C.size_t(len(json)), &ptr, text, size, length)
	})
	if err != nil {
		return nil, err
	}
	webhook := &Webhook{ptr: ptr}
	own(webhook, func(ptr *C.celgate_webhook) { C.celgate_webhook_free(ptr) }, ptr)
	return webhook, nil
}

// NewParams returns a new set with a batch of changes (docs/reference/abi.md, "Param batches") applied to previous. previous is
// nil for an empty set. It does not change, and both sets share the other params.
func NewParams(previous *Params, batch []byte) (*Params, error) {
	var ptr, from *C.celgate_params
	if previous != nil {
		from = previous.ptr
	}
	err := withMessage("params", func(text *C.uint8_t, size C.size_t, length *C.size_t) C.celgate_status {
		return C.celgate_params_new(from, pointer(batch), C.size_t(len(batch)), &ptr, text, size, length)
	})
	runtime.KeepAlive(previous)
	if err != nil {
		return nil, err
	}
	params := &Params{ptr: ptr}
	params.cleanup = own(params, freeParams, ptr)
	return params, nil
}

// NewEngine makes a snapshot of policies. Policies are decided in the order of hooks, and the bindings of one hook in
// the order of bindings.
func NewEngine(hooks []Hook, bindings []*Binding) (*Engine, error) {
	var texts []byte
	rawHooks := make([]C.celgate_hook, len(hooks))
	for i, hook := range hooks {
		raw := C.celgate_hook{
			policy:        hook.Policy.ptr,
			first_binding: C.uint32_t(hook.FirstBinding),
			bindings:      C.uint32_t(hook.Bindings),
			params:        C.uint32_t(hook.Params),
			error_offset:  C.uint32_t(len(texts)),
			error_len:     C.uint32_t(len(hook.Error)),
		}
		if hook.NamespacedParams {
			raw.flags = C.CELGATE_HOOK_NAMESPACED_PARAMS
		}
		texts = append(texts, hook.Error...)
		rawHooks[i] = raw
	}
	rawBindings := make([]*C.celgate_binding, len(bindings))
	for i, binding := range bindings {
		rawBindings[i] = binding.ptr
	}
	var ptr *C.celgate_engine
	err := withMessage("engine", func(text *C.uint8_t, size C.size_t, length *C.size_t) C.celgate_status {
		return C.celgate_engine_new(unsafe.SliceData(rawHooks), C.size_t(len(rawHooks)), unsafe.SliceData(rawBindings),
			C.size_t(len(rawBindings)), pointer(texts), C.size_t(len(texts)), &ptr, text, size, length)
	})
	stressGC()
	runtime.KeepAlive(hooks)
	runtime.KeepAlive(bindings)
	return newEngine(ptr, err)
}

// NewWebhookEngine makes a snapshot of webhooks. They must be in upstream's order.
func NewWebhookEngine(webhooks []*Webhook) (*Engine, error) {
	raw := make([]*C.celgate_webhook, len(webhooks))
	for i, webhook := range webhooks {
		raw[i] = webhook.ptr
	}
	var ptr *C.celgate_engine
	err := withMessage("engine", func(text *C.uint8_t, size C.size_t, length *C.size_t) C.celgate_status {
		return C.celgate_engine_of_webhooks(unsafe.SliceData(raw), C.size_t(len(raw)), &ptr, text, size, length)
	})
	stressGC()
	runtime.KeepAlive(webhooks)
	return newEngine(ptr, err)
}

func newEngine(ptr *C.celgate_engine, err error) (*Engine, error) {
	if err != nil {
		return nil, err
	}
	engine := &Engine{ptr: ptr}
	engine.cleanup = own(engine, freeEngine, ptr)
	return engine, nil
}

// pointer returns the address of b's bytes for a call of the core. For an empty slice it may be nil or invalid to read.
func pointer(b []byte) *C.uint8_t {
	return (*C.uint8_t)(unsafe.SliceData(b))
}

// messageBuffers keeps the buffers for error messages, as most calls succeed and leave theirs unused.
var messageBuffers = sync.Pool{New: func() any { return new([4096]byte) }}

// withMessage runs a call that writes a message if it fails. name is the call's name in the error.
func withMessage(name string, call func(text *C.uint8_t, size C.size_t, length *C.size_t) C.celgate_status) error {
	if mismatch != nil {
		return mismatch
	}
	text := messageBuffers.Get().(*[4096]byte)
	defer messageBuffers.Put(text)
	var length C.size_t
	status := Status(call((*C.uint8_t)(&text[0]), C.size_t(len(text)), &length))
	if status == OK {
		return nil
	}
	return (&Error{Call: name, Status: status, Text: string(text[:min(int(length), len(text))])}).noted()
}
