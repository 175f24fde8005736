package lint

import (
	"fmt"
	"slices"

	celast "github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/common/types/traits"
)

// trueByDefault are the pod fields that default to true.
var trueByDefault = []string{"allowPrivilegeEscalation", "automountServiceAccountToken", "hostUsers"}

// zero represents the value of a missing field: false, 0, or an empty string, list or map, depending on its type.
var zero ref.Val = types.NullValue

// branching are the operators that take conditions.
var branching = []string{operators.LogicalAnd, operators.LogicalOr, operators.Conditional}

// presenceAdvice suggests a presence test to put before the condition that reads a field.
func (x *expression) presenceAdvice(read *read) string {
	test := "has(" + read.text + ")"
	absent := "!" + test
	if read.keyText != "" {
		test = read.keyText + " in " + read.parent
		absent = "!(" + test + ")"
	}
	condition, value := conditionOf(read)
	if !x.isCondition(condition) {
		return fmt.Sprintf("check for it first: %s ? … : <the value without it>", test)
	}
	either := absent + " || …"
	both := test + " && …"
	if isPartOfAnd(condition) {
		either = "(" + either + ")"
	}
	switch {
	case value == types.True:
		return "check for it first: " + either
	case value == types.False || value == zero:
		return "check for it first: " + both
	case x.Role == validation && isRequired(condition):
		return fmt.Sprintf("check for it first: %s, or %s if it is required", either, both)
	default:
		return fmt.Sprintf("check for it first: %s, or %s to return false if it is absent", either, both)
	}
}

// conditionOf returns the largest condition around an access that contains it without crossing && or ||, and its value
// if the field has its zero value. The value is nil if only the author can know what a missing field means.
func conditionOf(read *read) (celast.NavigableExpr, ref.Val) {
	node := outermost(read.node)
	value := zero
	if node.AsSelect().IsTestOnly() {
		value = types.False
	} else if slices.Contains(trueByDefault, node.AsSelect().FieldName()) {
		value = types.True
	}
	for {
		parent, ok := node.Parent()
		if !ok || isCall(parent, branching...) || isBodyOf(node, parent) {
			return node, value
		}
		value = valueAround(parent, node, value)
		node = parent
	}
}

// valueAround returns the value of node given the value of one operand, or nil if that does not determine it.
func valueAround(node, operand celast.NavigableExpr, value ref.Val) ref.Val {
	if node.Kind() == celast.ComprehensionKind && value == zero {
		// The server does not track macro calls, so the accumulator's initial value identifies the macro.
		switch empty := node.AsComprehension().AccuInit(); {
		case empty.Kind() != celast.LiteralKind:
			return zero // filter and map
		case empty.AsLiteral() == types.True:
			return types.True // all
		default:
			return types.False // exists and exists_one
		}
	}
	if node.Kind() != celast.CallKind || value == nil {
		return nil
	}
	switch function := node.AsCall().FunctionName(); function {
	case operators.LogicalNot:
		return types.Bool(value != types.True)
	case "size":
		return types.IntZero
	case operators.In:
		if node.AsCall().Args()[1].ID() == operand.ID() {
			return types.False
		}
	case operators.Equals, operators.NotEquals, operators.Less, operators.LessEquals, operators.Greater, operators.GreaterEquals:
		args := node.AsCall().Args()
		if args[0].ID() == operand.ID() {
			return compare(function, value, args[1].AsLiteral())
		}
	}
	return nil
}

// compare returns the value of a comparison with a literal. It returns nil if a missing string or number is compared
// with a non-zero literal: replicas < 5 does not say what is right without replicas.
func compare(function string, value, literal ref.Val) ref.Val {
	if literal == nil {
		return nil
	}
	if value == zero {
		switch zeroer, ok := literal.(traits.Zeroer); {
		case literal.Type() == types.BoolType:
			value = types.False
		case ok && zeroer.IsZeroValue():
			value = literal
		default:
			return nil
		}
	}
	comparer, ok := value.(traits.Comparer)
	if !ok || value.Type() != literal.Type() {
		return nil
	}
	sign, ok := comparer.Compare(literal).(types.Int)
	if !ok {
		return nil
	}
	return types.Bool(map[string]bool{
		operators.Equals: sign == 0, operators.NotEquals: sign != 0,
		operators.Less: sign < 0, operators.LessEquals: sign <= 0, operators.Greater: sign > 0, operators.GreaterEquals: sign >= 0,
	}[function])
}

// isBodyOf reports whether a node is evaluated for each item of a macro's list.
func isBodyOf(node, macro celast.NavigableExpr) bool {
	return macro.Kind() == celast.ComprehensionKind && macro.AsComprehension().IterRange().ID() != node.ID()
}

// isCondition reports whether a node must be a bool. Untyped nodes, such as fields of object, are conditions if an
// operator requires one.
func (x *expression) isCondition(node celast.NavigableExpr) bool {
	if x.AST.GetType(node.ID()) == types.BoolType {
		return true
	}
	parent, ok := node.Parent()
	switch {
	case !ok:
		return x.Role == validation || x.Role == matchCondition
	case isCall(parent, operators.Conditional) && parent.AsCall().Args()[0].ID() != node.ID():
		return x.isCondition(parent)
	default:
		return isCall(parent, branching...)
	}
}

// isPartOfAnd reports whether && combines a condition with another that the author wrote, and not a macro.
func isPartOfAnd(node celast.NavigableExpr) bool {
	parent, ok := node.Parent()
	return ok && isCall(parent, operators.LogicalAnd) && !slices.ContainsFunc(parent.AsCall().Args(), isAccumulator)
}

// isAccumulator reports whether a node is a macro's accumulator variable.
func isAccumulator(node celast.Expr) bool {
	return node.AsIdent() == "@result" || node.AsIdent() == "__result__"
}

// isRequired reports whether an expression can be false because a condition is false, but not because it is true.
func isRequired(node celast.NavigableExpr) bool {
	for parent, ok := node.Parent(); ok; parent, ok = node.Parent() {
		if !isBodyOf(node, parent) && !isCall(parent, operators.LogicalAnd, operators.LogicalOr) {
			return false
		}
		node = parent
	}
	return true
}
