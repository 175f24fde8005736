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
)

// role is what a policy uses an expression for.
type role int

const (
	variable role = iota
	matchCondition
	validation
	message
	auditAnnotation
	mutation
)

// expression is a compiled expression of a policy.
type expression struct {
	role role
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
	add := func(role role, index int, field, text string) {
		if text != "" {
			all = append(all, &expression{role: role, index: index, field: field, text: text})
		}
	}
	for i, v := range p.Spec.Variables {
		add(variable, i, fmt.Sprintf("spec.variables[%d].expression", i), v.Expression)
	}
	for i, condition := range p.Spec.MatchConditions {
		add(matchCondition, i, fmt.Sprintf("spec.matchConditions[%d].expression", i), condition.Expression)
	}
	for i, v := range p.Spec.Validations {
		add(validation, i, fmt.Sprintf("spec.validations[%d].expression", i), v.Expression)
		add(message, i, fmt.Sprintf("spec.validations[%d].messageExpression", i), v.MessageExpression)
	}
	for i, annotation := range p.Spec.AuditAnnotations {
		add(auditAnnotation, i, fmt.Sprintf("spec.auditAnnotations[%d].valueExpression", i), annotation.ValueExpression)
	}
	for i, m := range p.mutations {
		if m.ApplyConfiguration != nil {
			add(mutation, i, fmt.Sprintf("spec.mutations[%d].applyConfiguration.expression", i), m.ApplyConfiguration.Expression)
		} else if m.JSONPatch != nil {
			add(mutation, i, fmt.Sprintf("spec.mutations[%d].jsonPatch.expression", i), m.JSONPatch.Expression)
		}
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
