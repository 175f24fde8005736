// Package evaluator evaluates single expressions of a policy with cel-go. It provides what a request's trace lacks: the
// values of subexpressions, the node at which an expression fails, and evaluation with unknown inputs. It decides no request.
package evaluator

import (
	"fmt"

	"github.com/google/cel-go/cel"
	celast "github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/types"
	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/util/version"
	plugincel "k8s.io/apiserver/pkg/admission/plugin/cel"
	celconfig "k8s.io/apiserver/pkg/apis/cel"
	apiservercel "k8s.io/apiserver/pkg/cel"
	"k8s.io/apiserver/pkg/cel/common"
	"k8s.io/apiserver/pkg/cel/environment"
	"k8s.io/apiserver/pkg/cel/library"
	"k8s.io/apiserver/pkg/cel/mutation"
)

// Compiler compiles expressions in the environment of one policy. It mirrors upstream's CompositedCompiler, which exposes
// no AST and has no partial evaluation. Params, the authorizer and the patch types are declared for all expressions.
type Compiler struct {
	env           *cel.Env
	variablesType *apiservercel.DeclType
	// Variables are in the policy's order.
	Variables []Variable
}

// Variable is a variable of a policy. It has either a program or a compilation error.
type Variable struct {
	Name    string
	Program *Program
	Err     error
}

// Program is a compiled expression.
type Program struct {
	AST     *celast.AST
	program cel.Program
}

// NewCompiler compiles the variables of a policy. As on a server, a variable that does not compile fails when it is read.
func NewCompiler(variables []v1.Variable) (*Compiler, error) {
	variablesType := apiservercel.NewObjectType("kubernetes.variables", map[string]*apiservercel.DeclField{})
	env, err := newEnv(variablesType)
	if err != nil {
		return nil, fmt.Errorf("creating the CEL environment: %w", err)
	}
	c := &Compiler{env: env, variablesType: variablesType}
	for _, variable := range variables {
		fieldType := apiservercel.DynType
		program, err := c.Compile(variable.Expression)
		if err == nil {
			fieldType = declTypeOf(program.AST.GetType(program.AST.Expr().ID()))
		}
		variablesType.Fields[variable.Name] = apiservercel.NewDeclField(variable.Name, fieldType, true, nil, nil)
		c.Variables = append(c.Variables, Variable{Name: variable.Name, Program: program, Err: err})
	}
	return c, nil
}

func newEnv(variables *apiservercel.DeclType) (*cel.Env, error) {
	request := plugincel.BuildRequestType()
	namespace := plugincel.BuildNamespaceType()
	envs, err := environment.MustBaseEnvSet(environment.DefaultCompatibilityVersion()).Extend(environment.VersionedOptions{
		IntroducedVersion: version.MajorMinor(1, 0),
		EnvOptions: []cel.EnvOption{
			cel.Variable(plugincel.ObjectVarName, cel.DynType),
			cel.Variable(plugincel.OldObjectVarName, cel.DynType),
			cel.Variable(plugincel.ParamsVarName, cel.DynType),
			cel.Variable(plugincel.VariableVarName, variables.CelType()),
			cel.Variable(plugincel.NamespaceVarName, namespace.CelType()),
			cel.Variable(plugincel.RequestVarName, request.CelType()),
			cel.Variable(plugincel.AuthorizerVarName, library.AuthorizerType),
			cel.Variable(plugincel.RequestResourceAuthorizerVarName, library.ResourceCheckType),
		},
		DeclTypes: []*apiservercel.DeclType{namespace, request, variables},
	})
	if err != nil {
		return nil, err
	}
	return envs.StoredExpressionsEnv().Extend(common.ResolverEnvOption(&mutation.DynamicTypeResolver{}), library.JSONPatch())
}

// declTypeOf mirrors upstream's unexported convertCelTypeToDeclType.
func declTypeOf(t *cel.Type) *apiservercel.DeclType {
	switch t.Kind() {
	case types.ListKind:
		return apiservercel.NewListType(declTypeOf(t.Parameters()[0]), -1)
	case types.MapKind:
		return apiservercel.NewMapType(declTypeOf(t.Parameters()[0]), declTypeOf(t.Parameters()[1]), -1)
	case types.AnyKind, types.BoolKind, types.BytesKind, types.DoubleKind, types.DurationKind, types.IntKind,
		types.NullTypeKind, types.StringKind, types.TimestampKind, types.UintKind:
		return apiservercel.NewSimpleTypeWithMinSize(t.TypeName(), t, nil, 0)
	}
	return apiservercel.DynType
}

// Compile compiles an expression of any type. The base environment sets the server's cost limit.
func (c *Compiler) Compile(text string) (*Program, error) {
	ast, issues := c.env.Compile(text)
	if issues.Err() != nil {
		return nil, fmt.Errorf("compilation failed: %w", issues.Err())
	}
	program, err := c.env.Program(ast, cel.EvalOptions(cel.OptPartialEval), cel.InterruptCheckFrequency(celconfig.CheckFrequency))
	if err != nil {
		return nil, fmt.Errorf("program instantiation failed: %w", err)
	}
	return &Program{AST: ast.NativeRep(), program: program}, nil
}
