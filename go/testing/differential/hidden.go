package differential

import (
	"fmt"
	"slices"
	"strings"

	"github.com/google/cel-go/common"
	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/parser"

	"github.com/celgate/celgate/go/internal/cabi/expression"
)

// hidesKnown reports whether a part of the expression has a known difference in its value or cost. Operators such as || absorb an
// error, and leave only another cost or value, by which isKnown cannot tell the cause.
func (c *Compiled) hidesKnown(in *input) bool {
	scratch := expression.NewScratch()
	return slices.ContainsFunc(partsOf(c.Source), func(source string) bool {
		part, err := c.engines.Compile(source)
		if err != nil {
			return false
		}
		defer part.Free()
		if part.Program == nil || part.Ours == nil {
			return false
		}
		upstream, ours := EvaluateUpstream(part.Program, in.activation), part.evaluateOurs(scratch, in)
		// No expression can read the text of an error, also if the error is an element.
		onlyText := strings.HasPrefix(upstream, "error\t") && strings.HasPrefix(ours, "error\t") && cost(upstream) == cost(ours)
		return upstream != ours && !onlyText && !strings.Contains(ours, unconvertedStruct) && part.isKnown(upstream, ours)
	})
}

// partsOf returns the subexpressions of an expression. Those in a macro are inside a macro that binds the same variables and
// absorbs no errors.
func partsOf(source string) (parts []string) {
	withoutMacros, err := parser.NewParser(parser.EnableOptionalSyntax(true), parser.EnableIdentEscapeSyntax(true))
	if err != nil {
		return nil
	}
	parsed, problems := withoutMacros.Parse(common.NewTextSource(source))
	if len(problems.GetErrors()) > 0 {
		return nil
	}
	text := func(e ast.Expr) string {
		text, _ := parser.Unparse(e, parsed.SourceInfo()) // an empty text does not compile
		return text
	}
	var visit func(e ast.NavigableExpr, before, after string)
	visit = func(e ast.NavigableExpr, before, after string) {
		for i, child := range e.Children() {
			before, after := before, after
			if macro, variables := binderOf(e); variables > 0 && i > variables {
				before, after = fmt.Sprintf("%s(%s).%s(", before, text(e.AsCall().Target()), macro), ")"+after
				for _, variable := range e.AsCall().Args()[:variables] {
					before += text(variable) + ", "
				}
			}
			if len(child.Children()) > 0 {
				parts = append(parts, before+text(child)+after)
				visit(child, before, after)
			}
		}
	}
	visit(ast.NavigateAST(parsed), "", "")
	return parts
}

// binderOf returns the number of variables that a call binds, and a macro that binds the same ones and passes errors on.
func binderOf(e ast.Expr) (macro string, variables int) {
	if e.Kind() != ast.CallKind || !e.AsCall().IsMemberFunction() {
		return "", 0
	}
	switch e.AsCall().FunctionName() {
	case "optMap", "optFlatMap":
		return "optMap", 1
	case "map", "filter", "sortBy":
		return "map", 1
	case "all", "exists", "exists_one", "existsOne":
		if len(e.AsCall().Args()) == 2 {
			return "map", 1
		}
		return "transformList", 2
	case "transformList", "transformMap", "transformMapEntry":
		return "transformList", 2
	}
	return "", 0
}
