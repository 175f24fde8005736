package evaluator

import (
	"errors"
	"strings"

	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
)

// Failure is the origin of an evaluation error. Its methods read the message, because cel-go exports no error types.
type Failure struct {
	error
	// Program is the evaluated program, or a variable that it reads. Node is the ID of the failing node in its AST.
	Program *Program
	Node    int64
}

// FailureOf returns the failure in a result of Evaluate, or nil.
func FailureOf(value ref.Val) *Failure {
	err, ok := value.(*types.Err)
	if !ok {
		return nil
	}
	failure, _ := errors.AsType[*Failure](err)
	return failure
}

// MissingKey returns the field or key whose absence caused the failure, if there is one.
func (f *Failure) MissingKey() (string, bool) { return strings.CutPrefix(f.Error(), "no such key: ") }

// IsNoSuchOverload reports whether a function got arguments of the wrong types.
func (f *Failure) IsNoSuchOverload() bool { return strings.HasPrefix(f.Error(), "no such overload") }
