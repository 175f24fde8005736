package policyset

import (
	"sync"

	"github.com/google/cel-go/common"
	celast "github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/parser"
)

// newParser returns a parser without macros, so that trees are as the author wrote them.
var newParser = sync.OnceValues(func() (*parser.Parser, error) {
	return parser.NewParser(parser.EnableOptionalSyntax(true), parser.EnableIdentEscapeSyntax(true))
})

// Parse returns the syntax tree of an expression, in which macros are calls. It is nil if the syntax is wrong.
func (e *Expression) Parse() *celast.AST { return Parse(e.Text) }

// Parse is Expression.Parse for any text.
func Parse(text string) *celast.AST {
	p, err := newParser()
	if err != nil {
		return nil
	}
	tree, errs := p.Parse(common.NewTextSource(text))
	if len(errs.GetErrors()) > 0 {
		return nil
	}
	return tree
}
