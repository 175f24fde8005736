package differential

import (
	celast "github.com/google/cel-go/common/ast"
)

// macroCalls returns the macro calls of an expression by their ids, nil if it does not parse.
func (e *Engines) macroCalls(source string) map[int64]celast.Expr {
	ast, issues := e.tracing.Parse(source)
	if issues.Err() != nil {
		return nil
	}
	return ast.NativeRep().SourceInfo().MacroCalls()
}

// macrosOf returns the names of the macros in some calls.
func macrosOf(calls map[int64]celast.Expr) map[string]bool {
	used := map[string]bool{}
	for _, call := range calls {
		if call.Kind() == celast.CallKind {
			used[macroOf(call)] = true
		}
	}
	return used
}

// macroOf returns the name of a call's macro.
func macroOf(call celast.Expr) string {
	return macroName(call.AsCall().FunctionName(), len(call.AsCall().Args()))
}
