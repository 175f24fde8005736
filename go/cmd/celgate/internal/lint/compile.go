package lint

import (
	"fmt"

	"github.com/google/cel-go/cel"
	celast "github.com/google/cel-go/common/ast"
	"k8s.io/apimachinery/pkg/util/version"
	plugincel "k8s.io/apiserver/pkg/admission/plugin/cel"
	apiservercel "k8s.io/apiserver/pkg/cel"
	"k8s.io/apiserver/pkg/cel/common"
	"k8s.io/apiserver/pkg/cel/environment"
	"k8s.io/apiserver/pkg/cel/library"
	celmutation "k8s.io/apiserver/pkg/cel/mutation"

	"github.com/celgate/celgate/go/cmd/celgate/internal/policyset"
)

const (
	variable        = policyset.Variable
	matchCondition  = policyset.MatchCondition
	validation      = policyset.Validation
	message         = policyset.Message
	auditAnnotation = policyset.AuditAnnotation
	mutation        = policyset.Mutation
)

// expression is a compiled expression of a policy.
type expression struct {
	role policyset.Role
	// field is the expression's field path in the policy, and index the index of its validation, variable or annotation.
	field string
	index int
	text  string

	ast     *celast.AST
	nodes   map[int64]celast.NavigableExpr
	program cel.Program
}

// compiler uses upstream's environment with two differences: policy variables are untyped, and programs support partial
// evaluation with unknown values.
type compiler struct{ env *cel.Env }

func newCompiler() (*compiler, error) {
	request, namespace := plugincel.BuildRequestType(), plugincel.BuildNamespaceType()
	extended, err := environment.MustBaseEnvSet(environment.DefaultCompatibilityVersion()).Extend(environment.VersionedOptions{
		IntroducedVersion: version.MajorMinor(1, 0),
		EnvOptions: []cel.EnvOption{
			cel.Variable(plugincel.ObjectVarName, cel.DynType),
			cel.Variable(plugincel.OldObjectVarName, cel.DynType),
			cel.Variable(plugincel.ParamsVarName, cel.DynType),
			cel.Variable(plugincel.VariableVarName, cel.DynType),
			cel.Variable(plugincel.NamespaceVarName, namespace.CelType()),
			cel.Variable(plugincel.RequestVarName, request.CelType()),
			cel.Variable(plugincel.AuthorizerVarName, library.AuthorizerType),
			cel.Variable(plugincel.RequestResourceAuthorizerVarName, library.ResourceCheckType),
		},
		DeclTypes: []*apiservercel.DeclType{namespace, request},
	})
	if err != nil {
		return nil, err
	}
	// Only mutations can use these types. The server has checked that.
	extended, err = extended.Extend(environment.VersionedOptions{
		IntroducedVersion: version.MajorMinor(1, 0),
		EnvOptions:        []cel.EnvOption{common.ResolverEnvOption(&celmutation.DynamicTypeResolver{}), environment.UnversionedLib(library.JSONPatch)},
	})
	if err != nil {
		return nil, err
	}
	env, err := extended.Env(environment.StoredExpressions)
	return &compiler{env}, err
}

// compile returns the expressions of a policy, variables first.
func (c *compiler) compile(p *policy) ([]*expression, error) {
	var all []*expression
	for _, e := range p.view().Expressions() {
		all = append(all, &expression{role: e.Role, field: e.Field, index: e.Index, text: e.Text})
	}
	for _, e := range all {
		if err := c.compileOne(e); err != nil {
			return nil, fmt.Errorf("%s: %w", e.field, err)
		}
	}
	return all, nil
}

func (c *compiler) compileOne(e *expression) error {
	ast, issues := c.env.Compile(e.text)
	if issues.Err() != nil {
		return issues.Err()
	}
	var err error
	if e.program, err = c.env.Program(ast, cel.EvalOptions(cel.OptPartialEval), cel.CostLimit(maxCost)); err != nil {
		return err
	}
	e.ast, e.nodes = ast.NativeRep(), map[int64]celast.NavigableExpr{}
	for _, node := range celast.MatchDescendants(celast.NavigateAST(e.ast), celast.AllMatcher()) {
		e.nodes[node.ID()] = node
	}
	return nil
}

// line returns the 1-based line of a node in the expression.
func (e *expression) line(id int64) int {
	return max(e.ast.SourceInfo().GetStartLocation(id).Line(), 1)
}
