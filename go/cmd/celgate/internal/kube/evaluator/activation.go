package evaluator

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apiserver/pkg/admission"
	plugincel "k8s.io/apiserver/pkg/admission/plugin/cel"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/cel/common"
	"k8s.io/apiserver/pkg/cel/lazy"
	"k8s.io/apiserver/pkg/cel/library"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Input is what expressions can read.
type Input struct {
	// Request and Resource are in the version that the policy matches.
	Request  *admission.VersionedAttributes
	Resource schema.GroupVersionResource
	// Param and Namespace may be nil.
	Param      runtime.Object
	Namespace  *corev1.Namespace
	Authorizer authorizer.UnconditionalAuthorizer
	// Unknown names the CEL variables whose values are unknown, such as "params".
	Unknown []string
}

// Activation evaluates programs for one input. It evaluates each variable of the policy at most once.
type Activation struct {
	ctx    context.Context
	values cel.PartialActivation
}

// NewActivation mirrors upstream's unexported newActivation.
func (c *Compiler) NewActivation(ctx context.Context, in *Input) (*Activation, error) {
	object, err := in.Request.VersionedObject.CELValue()
	if err != nil {
		return nil, fmt.Errorf("converting the object to a CEL value: %w", err)
	}
	oldObject, err := in.Request.VersionedOldObject.CELValue()
	if err != nil {
		return nil, fmt.Errorf("converting the old object to a CEL value: %w", err)
	}
	a := &Activation{ctx: ctx}
	variables := lazy.NewMapValue(c.variablesType)
	for _, variable := range c.Variables {
		variables.Append(variable.Name, func(*lazy.MapValue) ref.Val { return a.evaluateVariable(variable) })
	}
	unknown := lists.Map(in.Unknown, cel.AttributePattern)
	user := in.Request.GetUserInfo()
	request := plugincel.CreateAdmissionRequest(in.Request.Attributes,
		metav1.GroupVersionResource(in.Resource), metav1.GroupVersionKind(in.Request.VersionedKind))
	a.values, err = cel.PartialVars(map[string]any{
		plugincel.ObjectVarName:                    object,
		plugincel.OldObjectVarName:                 oldObject,
		plugincel.ParamsVarName:                    common.SchemalessTypedToVal(in.Param),
		plugincel.VariableVarName:                  variables,
		plugincel.NamespaceVarName:                 common.SchemalessTypedToVal(in.Namespace),
		plugincel.RequestVarName:                   common.SchemalessTypedToVal(request),
		plugincel.AuthorizerVarName:                library.NewAuthorizerVal(user, in.Authorizer),
		plugincel.RequestResourceAuthorizerVarName: library.NewResourceAuthorizerVal(user, in.Authorizer, in.Request),
	}, unknown...)
	return a, err
}

// Evaluate returns a value, an unknown, or a *types.Err with the server's message. FailureOf locates the error.
func (a *Activation) Evaluate(p *Program) ref.Val {
	value, _, err := p.program.ContextEval(a.ctx, a.values)
	if err == nil {
		return value
	}
	if FailureOf(value) != nil {
		return value // a variable has failed
	}
	failure := &Failure{error: err, Program: p}
	if labelled, ok := errors.AsType[*types.Err](err); ok {
		failure.Node = labelled.NodeID()
	}
	return types.WrapErr(failure)
}

func (a *Activation) evaluateVariable(v Variable) ref.Val {
	if v.Err != nil {
		return types.WrapErr(fmt.Errorf("composited variable %q fails to compile: %w", v.Name, v.Err))
	}
	value := a.Evaluate(v.Program)
	if err, ok := value.(*types.Err); ok {
		return types.WrapErr(fmt.Errorf("composited variable %q fails to evaluate: %w", v.Name, err))
	}
	return value
}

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
