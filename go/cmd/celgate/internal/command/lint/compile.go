package lint

import (
	"fmt"
	"slices"

	celast "github.com/google/cel-go/common/ast"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/evaluator"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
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
	policyset.Expression
	*evaluator.Program
	nodes []celast.NavigableExpr
	// For an audit annotation, isOmitted is true if any trial has left it out, and isWrittenIfAdmitted if a trial that
	// passes all validations has written it.
	isOmitted, isWrittenIfAdmitted bool
}

// compile sets the policy's compiler and its expressions, variables first.
func (p *policy) compile() (err error) {
	if p.compiler, err = evaluator.NewCompiler(p.Spec.Variables); err != nil {
		return err
	}
	for _, e := range p.Expressions() {
		program, err := p.programOf(e)
		if err != nil {
			return fmt.Errorf("%s: %w", e.Field, err)
		}
		nodes := celast.MatchDescendants(celast.NavigateAST(program.AST), celast.AllMatcher())
		p.expressions = append(p.expressions, &expression{Expression: e, Program: program, nodes: nodes})
	}
	return nil
}

func (p *policy) programOf(e policyset.Expression) (*evaluator.Program, error) {
	if e.Role == variable {
		compiled := p.compiler.Variables[e.Index]
		return compiled.Program, compiled.Err
	}
	return p.compiler.Compile(e.Text)
}

// originOf returns the expression or variable in which a failure occurred.
func (p *policy) originOf(failure *evaluator.Failure) *expression {
	return p.expressions[slices.IndexFunc(p.expressions, func(x *expression) bool { return x.Program == failure.Program })]
}

// line returns the 1-based line of a node in the expression.
func (e *expression) line(id int64) int {
	return max(e.AST.SourceInfo().GetStartLocation(id).Line(), 1)
}
