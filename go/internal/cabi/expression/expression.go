//go:build cgo && (linux || celgate_pkgconfig)

package expression

/*
#cgo CFLAGS: -I${SRCDIR}/..
#include "celgate.h"
#cgo noescape celgate_expression_evaluate
#cgo nocallback celgate_expression_evaluate
*/
import "C"

import (
	"encoding/json"
	"fmt"
	"unsafe"

	_ "github.com/celgate/celgate/go/internal/cabi" // links the core
)

// Type is a CEL type: its name and, for lists, maps and other generic types, its parameters.
type Type struct {
	Name       string
	Parameters []Type
}

// MarshalJSON writes the type as docs/reference/abi.md, "Expressions", describes it.
func (t Type) MarshalJSON() ([]byte, error) {
	if len(t.Parameters) == 0 {
		return json.Marshal(t.Name)
	}
	parts := []any{t.Name}
	for _, parameter := range t.Parameters {
		parts = append(parts, parameter)
	}
	return json.Marshal(parts)
}

// Variable is a variable that expressions can use.
type Variable struct {
	Name string `json:"name"`
	Type Type   `json:"type"`
	// Schema is the variable's OpenAPI v3 schema, or nil. With a schema, Type is the name of the type that it declares.
	Schema any `json:"schema,omitempty"`
}

// Resource is the resource that authorizer.requestResource checks.
type Resource struct {
	Group       string `json:"group"`
	Resource    string `json:"resource"`
	Subresource string `json:"subresource"`
	Namespace   string `json:"namespace"`
	Name        string `json:"name"`
}

// Declarations declare the variables of an environment, and its options.
type Declarations struct {
	Variables []Variable `json:"variables"`
	// RequestResource declares the variable authorizer. Without it, expressions have no authorizer.
	RequestResource *Resource `json:"requestResource,omitempty"`
	// MinorVersion is the minor version of Kubernetes whose environment for new expressions is made. With nil, it is
	// the environment of stored expressions.
	MinorVersion *uint `json:"minorVersion,omitempty"`
	// ServerMinorVersion is the minor version of the server that evaluates the expressions.
	ServerMinorVersion uint32 `json:"serverMinorVersion"`
	// Answers are the kinds of questions that the caller can answer, besides authorization checks.
	Answers []string `json:"answers,omitempty"`
	// Tracked counts the cost of all expressions by simulating cel-go's stack. The results must be the same.
	Tracked bool `json:"tracked,omitempty"`
}

// Environment is the set of variables and functions that expressions can use.
type Environment struct{ ptr *C.celgate_environment }

// Expression is a compiled expression.
type Expression struct{ ptr *C.celgate_expression }

// Scratch is the working memory of an evaluation. It is reused, and serves one evaluation at a time.
type Scratch struct {
	ptr *C.celgate_scratch
	out []byte
}

// NewEnvironment makes an environment. It is never freed.
func NewEnvironment(declarations Declarations) (*Environment, error) {
	content, err := json.Marshal(declarations)
	if err != nil {
		return nil, err
	}
	var ptr *C.celgate_environment
	text, status := withText(func(text *C.uint8_t, size C.size_t, length *C.size_t) C.celgate_status {
		return C.celgate_environment_new(pointer(content), C.size_t(len(content)), &ptr, text, size, length)
	})
	if status != C.CELGATE_STATUS_OK {
		return nil, fmt.Errorf("celgate: environment: status %d: %s", status, text)
	}
	return &Environment{ptr: ptr}, nil
}

// Compile compiles an expression, and returns it with its static type. If it does not compile, the error is a
// [CompileError]. The caller must call [Expression.Free].
func (e *Environment) Compile(source string) (expression *Expression, staticType string, err error) {
	var ptr *C.celgate_expression
	content := unsafe.Slice(unsafe.StringData(source), len(source))
	text, status := withText(func(text *C.uint8_t, size C.size_t, length *C.size_t) C.celgate_status {
		return C.celgate_expression_new(e.ptr, pointer(content), C.size_t(len(content)), &ptr, text, size, length)
	})
	switch status {
	case C.CELGATE_STATUS_OK:
		return &Expression{ptr: ptr}, text, nil
	case C.CELGATE_STATUS_INVALID:
		return nil, "", &CompileError{Text: text}
	}
	return nil, "", fmt.Errorf("celgate: compile: status %d", status)
}

// CompileError is the error of an expression that does not compile, with upstream's text.
type CompileError struct{ Text string }

func (e *CompileError) Error() string { return e.Text }

// Projections returns the parts of object and oldObject that the expression reads, as JSON (docs/reference/abi.md,
// "Projections").
func (x *Expression) Projections() (string, error) {
	text, status := withText(func(text *C.uint8_t, size C.size_t, length *C.size_t) C.celgate_status {
		return C.celgate_expression_projections(x.ptr, text, size, length)
	})
	if status != C.CELGATE_STATUS_OK {
		return "", fmt.Errorf("celgate: projections: status %d", status)
	}
	return text, nil
}

// Free frees the expression. It must not be used again.
func (x *Expression) Free() { C.celgate_expression_free(x.ptr) }

// NewScratch makes a scratch. It is never freed.
func NewScratch() *Scratch {
	scratch := &Scratch{out: make([]byte, 4096)}
	if status := C.celgate_scratch_new(&scratch.ptr); status != C.CELGATE_STATUS_OK {
		panic(fmt.Sprintf("celgate: scratch: status %d", status))
	}
	return scratch
}

// Evaluate evaluates the expression over a record, and returns the result as a line of text (docs/reference/abi.md,
// "Expressions"). The line is valid until the scratch's next use.
//
// answer gets the core's questions, and returns the encoded answers (docs/reference/abi.md, "Questions and answers"). It may be
// nil if the environment has no authorizer and no Answers.
func (x *Expression) Evaluate(scratch *Scratch, record []byte, costLimit uint64, answer func(questions []byte) ([]byte, error)) ([]byte, error) {
	defer C.celgate_scratch_reset(scratch.ptr)
	var answers []byte
	for {
		var length C.size_t
		status := C.celgate_expression_evaluate(x.ptr, scratch.ptr, pointer(record), C.size_t(len(record)), pointer(answers),
			C.size_t(len(answers)), C.uint64_t(costLimit), pointer(scratch.out), C.size_t(len(scratch.out)), &length)
		if status == C.CELGATE_STATUS_BUFFER_TOO_SMALL {
			scratch.out = make([]byte, length)
			status = C.celgate_scratch_result(scratch.ptr, pointer(scratch.out), C.size_t(len(scratch.out)), &length)
		}
		out := scratch.out[:min(int(length), len(scratch.out))]
		switch {
		case status == C.CELGATE_STATUS_OK:
			return out, nil
		case status == C.CELGATE_STATUS_NEEDS_INPUT && answer != nil:
			var err error
			if answers, err = answer(out); err != nil {
				return nil, err
			}
		default:
			return nil, fmt.Errorf("celgate: evaluate: status %d: %s", status, out)
		}
	}
}

func pointer(b []byte) *C.uint8_t { return (*C.uint8_t)(unsafe.SliceData(b)) }

// withText runs a call that writes a text, and returns the text. If the buffer is too small, it repeats the call with a
// larger one.
func withText(call func(text *C.uint8_t, size C.size_t, length *C.size_t) C.celgate_status) (string, C.celgate_status) {
	buffer := make([]byte, 4096)
	for {
		var length C.size_t
		status := call(pointer(buffer), C.size_t(len(buffer)), &length)
		if int(length) <= len(buffer) {
			return string(buffer[:length]), status
		}
		buffer = make([]byte, length)
	}
}
