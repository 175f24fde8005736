package lint

import (
	"fmt"
	"maps"
	"slices"

	celast "github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/parser"
	plugincel "k8s.io/apiserver/pkg/admission/plugin/cel"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// OrCall is a call of or or orValue on a value that is not optional. It compiles because the value's type is dyn.
type OrCall struct {
	policyset.Expression
	// Line is the call's line in the expression.
	Line int
	// Function is or or orValue, and Receiver the text of the value.
	Function, Receiver string
	// Advice says what to write instead.
	Advice string
}

func checkOrCalls(l *linter, p *policy) {
	for _, call := range OrCalls(p.Policy) {
		l.report(p.document, OrValue, call.Field, call.Line,
			fmt.Sprintf("%s is not optional: until 1.36, %s ignores its argument, and since 1.37 it always fails", call.Receiver, call.Function),
			call.Advice)
	}
}

// OrCalls finds the calls in the syntax of a policy, so that no request needs to reach them.
func OrCalls(p *policyset.Policy) []OrCall {
	f := &orFinder{variables: map[string]shape{}}
	inputs := scope{}
	for _, name := range []string{
		plugincel.ObjectVarName, plugincel.OldObjectVarName, plugincel.ParamsVarName, plugincel.NamespaceVarName, plugincel.RequestVarName,
	} {
		inputs[name] = plain
	}
	for _, f.expression = range p.Expressions() {
		f.tree = f.expression.Parse()
		if f.tree == nil {
			continue
		}
		result := f.shapeOf(f.tree.Expr(), inputs)
		if f.expression.Role == policyset.Variable {
			f.variables[p.Spec.Variables[f.expression.Index].Name] = result
		}
	}
	return f.found
}

// shape is what is known about optionals in a value.
type shape int

const (
	unknown shape = iota
	// optional is an optional of a plain value.
	optional
	// plain values are not optionals, and contain none.
	plain
)

// scope has the shapes of identifiers.
type scope map[string]shape

type orFinder struct {
	variables  map[string]shape
	expression policyset.Expression
	tree       *celast.AST
	found      []OrCall
}

// shapeOf visits all of an expression. The parser limits its depth.
func (f *orFinder) shapeOf(e celast.Expr, names scope) shape {
	var parts []celast.Expr
	switch e.Kind() {
	case celast.LiteralKind:
	case celast.IdentKind:
		return names[e.AsIdent()]
	case celast.SelectKind:
		operand := e.AsSelect().Operand()
		if _, hidden := names[plugincel.VariableVarName]; operand.AsIdent() == plugincel.VariableVarName && !hidden {
			return f.variables[e.AsSelect().FieldName()]
		}
		return f.shapeOf(operand, names)
	case celast.CallKind:
		return f.shapeOfCall(e, names)
	case celast.ListKind:
		parts = e.AsList().Elements()
	case celast.MapKind:
		for _, entry := range e.AsMap().Entries() {
			parts = append(parts, entry.AsMapEntry().Key(), entry.AsMapEntry().Value())
		}
	case celast.StructKind:
		for _, field := range e.AsStruct().Fields() {
			parts = append(parts, field.AsStructField().Value())
		}
	default:
		return unknown
	}
	return when(allPlain(f.shapesOf(parts, names)), plain)
}

func (f *orFinder) shapesOf(all []celast.Expr, names scope) []shape {
	return lists.Map(all, func(e celast.Expr) shape { return f.shapeOf(e, names) })
}

func allPlain(shapes []shape) bool {
	return !slices.ContainsFunc(shapes, func(s shape) bool { return s != plain })
}

func when(holds bool, s shape) shape {
	if holds {
		return s
	}
	return unknown
}

func (f *orFinder) shapeOfCall(e celast.Expr, names scope) shape {
	call := e.AsCall()
	target := unknown
	name := call.FunctionName()
	args := call.Args()
	if call.IsMemberFunction() {
		target = f.shapeOf(call.Target(), names)
	}
	if bound := boundVariables(name, len(args)); bound > 0 && call.IsMemberFunction() {
		names = maps.Clone(names)
		for _, variable := range args[:bound] {
			names[variable.AsIdent()] = when(target != unknown, plain)
		}
		args = args[bound:]
	}
	shapes := f.shapesOf(args, names)
	if len(shapes) == 0 {
		return when(target != unknown && slices.Contains([]string{"value", "flatten", "distinct", "reverse", "sort"}, name), plain)
	}
	last := shapes[len(shapes)-1]
	switch name {
	case "or", "orValue":
		if target == plain {
			f.add(e)
			return plain
		}
		return when(target == optional, last)
	case operators.Index, "dyn":
		return shapes[0]
	case operators.OptSelect, operators.OptIndex:
		return when(shapes[0] != unknown, optional)
	case operators.Conditional:
		return when(shapes[1] == last, last)
	case operators.Add:
		return when(allPlain(shapes), plain)
	case "filter", "slice", "sortBy":
		return target
	case "map", "transformList", "transformMap":
		return when(last == plain, plain)
	case "optMap":
		return when(last == plain, optional)
	}
	return unknown
}

// boundVariables returns how many of a macro's arguments declare variables.
func boundVariables(macro string, args int) int {
	switch macro {
	case "map", "filter", "sortBy", "optMap", "optFlatMap":
		return min(args-1, 1)
	case "all", "exists", "exists_one", "existsOne", "transformList", "transformMap", "transformMapEntry":
		return min(args-1, 2)
	}
	return 0
}

// maxReceiver is the length at which the text of a receiver is truncated.
const maxReceiver = 120

func (f *orFinder) add(e celast.Expr) {
	text := func(part celast.Expr) string {
		unparsed, _ := parser.Unparse(part, f.tree.SourceInfo(), parser.WrapOnColumn(len(f.expression.Text)*2)) // it fails only for expanded macros
		return display.Shorten(unparsed, maxReceiver)
	}
	function := e.AsCall().FunctionName()
	receiver := e.AsCall().Target()
	advice := fmt.Sprintf("remove .%s(…) after %s, or read the field that may be missing with .? instead of a dot", function, text(receiver))
	if receiver.Kind() == celast.SelectKind && receiver.AsSelect().Operand().AsIdent() != plugincel.VariableVarName {
		advice = fmt.Sprintf("write %s.?%s.%s(…)", text(receiver.AsSelect().Operand()), receiver.AsSelect().FieldName(), function)
	} else if isCall(receiver, operators.Index) {
		advice = fmt.Sprintf("write %s[?%s].%s(…)", text(receiver.AsCall().Args()[0]), text(receiver.AsCall().Args()[1]), function)
	}
	f.found = append(f.found, OrCall{
		Expression: f.expression, Line: max(f.tree.SourceInfo().GetStartLocation(e.ID()).Line(), 1), Function: function, Receiver: text(receiver), Advice: advice,
	})
}
