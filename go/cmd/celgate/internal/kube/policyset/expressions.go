package policyset

import (
	"fmt"
	"regexp"
	"slices"
	"sync"

	"github.com/google/cel-go/common"
	celast "github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/parser"
	v1 "k8s.io/api/admissionregistration/v1"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Role is what a policy uses an expression for.
type Role int

// The roles.
const (
	Variable Role = iota
	MatchCondition
	Validation
	Message
	AuditAnnotation
	Mutation
)

// Expression is an expression of a policy.
type Expression struct {
	Role Role
	// Field is the expression's field path in the policy, and Index the index of its validation, variable or annotation.
	Field string
	Index int
	Text  string
}

// Expressions returns the expressions of a policy, variables first.
func (p *Policy) Expressions() (all []Expression) {
	add := func(role Role, field string, index int, text string) {
		if text != "" {
			all = append(all, Expression{Role: role, Field: fmt.Sprintf(field, index), Index: index, Text: text})
		}
	}
	for i, v := range p.Spec.Variables {
		add(Variable, "spec.variables[%d].expression", i, v.Expression)
	}
	for i, condition := range p.Spec.MatchConditions {
		add(MatchCondition, "spec.matchConditions[%d].expression", i, condition.Expression)
	}
	for i, v := range p.Spec.Validations {
		add(Validation, "spec.validations[%d].expression", i, v.Expression)
		add(Message, "spec.validations[%d].messageExpression", i, v.MessageExpression)
	}
	for i, annotation := range p.Spec.AuditAnnotations {
		add(AuditAnnotation, "spec.auditAnnotations[%d].valueExpression", i, annotation.ValueExpression)
	}
	for i, m := range p.Mutations {
		if m.ApplyConfiguration != nil {
			add(Mutation, "spec.mutations[%d].applyConfiguration.expression", i, m.ApplyConfiguration.Expression)
		} else if m.JSONPatch != nil {
			add(Mutation, "spec.mutations[%d].jsonPatch.expression", i, m.JSONPatch.Expression)
		}
	}
	return all
}

// Expression returns the text of the expression in a field, or "".
func (p *Policy) Expression(field string) string {
	return lists.Find(p.Expressions(), func(e Expression) bool { return e.Field == field }).Text
}

// Mentions reports whether the text of an expression that takes part in decisions matches a pattern.
func (p *Policy) Mentions(pattern *regexp.Regexp) bool {
	return slices.ContainsFunc(p.Expressions(), func(e Expression) bool {
		return e.Role != Message && e.Role != AuditAnnotation && pattern.MatchString(e.Text)
	})
}

// ExpressionOf returns the expression of a mutation.
func ExpressionOf(mutation v1.Mutation) string {
	switch {
	case mutation.JSONPatch != nil:
		return mutation.JSONPatch.Expression
	case mutation.ApplyConfiguration != nil:
		return mutation.ApplyConfiguration.Expression
	}
	return ""
}

// newParser returns a parser without macros, so that trees are as the author wrote them.
var newParser = sync.OnceValue(func() *parser.Parser {
	p, _ := parser.NewParser(parser.EnableOptionalSyntax(true), parser.EnableIdentEscapeSyntax(true)) // these options cannot fail
	return p
})

// Parse returns the syntax tree of an expression, in which macros are calls. It is nil if the syntax is wrong.
func (e *Expression) Parse() *celast.AST { return Parse(e.Text) }

// Parse is Expression.Parse for any text.
func Parse(text string) *celast.AST {
	tree, errs := newParser().Parse(common.NewTextSource(text))
	if len(errs.GetErrors()) > 0 {
		return nil
	}
	return tree
}
