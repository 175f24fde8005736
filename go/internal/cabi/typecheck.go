//go:build cgo && (linux || celgate_pkgconfig)

package cabi

// #include "celgate.h"
import "C"

import "runtime"

// TypeCheck checks a policy's expressions against the types that its resource rules name. input and warnings are JSON
// (docs/reference/abi.md, "Type checking").
func TypeCheck(input []byte) (warnings []byte, err error) {
	if mismatch != nil {
		return nil, mismatch
	}
	return withResult("type check", func(out *C.uint8_t, size C.size_t, length *C.size_t) C.celgate_status {
		return C.celgate_type_check(pointer(input), C.size_t(len(input)), out, size, length)
	})
}

// CompileErrors returns the expressions that do not compile, as JSON (docs/reference/abi.md, "Handles").
func (p *Policy) CompileErrors() ([]byte, error) {
	defer runtime.KeepAlive(p)
	return withResult("compile errors", func(out *C.uint8_t, size C.size_t, length *C.size_t) C.celgate_status {
		return C.celgate_policy_compile_errors(p.ptr, out, size, length)
	})
}

// withResult repeats a call until its result fits into the buffer.
func withResult(name string, call func(out *C.uint8_t, size C.size_t, length *C.size_t) C.celgate_status) ([]byte, error) {
	buffer := make([]byte, 16<<10)
	for {
		var length C.size_t
		switch status := Status(call(pointer(buffer), C.size_t(len(buffer)), &length)); status {
		case OK:
			return buffer[:length], nil
		case BufferTooSmall:
			buffer = make([]byte, length)
		default:
			return nil, (&Error{Call: name, Status: status, Text: string(buffer[:min(int(length), len(buffer))])}).noted()
		}
	}
}
