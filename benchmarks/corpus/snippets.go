package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"strconv"
)

// conditionFunctions return Gatekeeper's match conditions, in the order of its policies.
var conditionFunctions = []string{"MatchExcludedNamespacesGlobV1Beta1", "MatchNamespacesGlobV1Beta1", "MatchNameGlobV1Beta1", "MatchKindsV1Beta1"}

// variableFunctions return its variables. The names are constants of another package.
var variableFunctions = []struct{ function, name string }{{"BindObjectV1Beta1", "anyObject"}, {"BindParamsV1Beta1", "params"}}

// readSnippets returns the match conditions and variables that Gatekeeper adds to each template, from its Go source.
func (c checkout) readSnippets() (conditions, variables []any, err error) {
	content, err := fs.ReadFile(c.tree, snippetsFile)
	if err != nil {
		return nil, nil, err
	}
	file, err := parser.ParseFile(token.NewFileSet(), snippetsFile, content, parser.SkipObjectResolution)
	if err != nil {
		return nil, nil, err
	}
	for _, function := range conditionFunctions {
		name, nameErr := stringField(file, function, "Name")
		expression, expressionErr := stringField(file, function, "Expression")
		err = errors.Join(err, nameErr, expressionErr)
		conditions = append(conditions, map[string]any{"name": name, "expression": expression})
	}
	for _, variable := range variableFunctions {
		expression, expressionErr := stringField(file, variable.function, "Expression")
		err = errors.Join(err, expressionErr)
		variables = append(variables, map[string]any{"name": variable.name, "expression": expression})
	}
	return conditions, variables, err
}

// stringField returns a field of the struct literal in a function. The value must be a string literal, or a constant of the
// file that is one.
func stringField(file *ast.File, function, field string) (string, error) {
	value := fieldValue(file, function, field)
	if name, ok := value.(*ast.Ident); ok {
		value = constantValue(file, name.Name)
	}
	literal, ok := value.(*ast.BasicLit)
	if !ok || literal.Kind != token.STRING {
		return "", fmt.Errorf("%s: no function %s sets the field %s to a constant string", snippetsFile, function, field)
	}
	return strconv.Unquote(literal.Value)
}

func fieldValue(file *ast.File, function, field string) ast.Expr {
	for _, declaration := range file.Decls {
		if f, ok := declaration.(*ast.FuncDecl); !ok || f.Name.Name != function {
			continue
		}
		for node := range ast.Preorder(declaration) {
			if pair, ok := node.(*ast.KeyValueExpr); ok {
				if key, ok := pair.Key.(*ast.Ident); ok && key.Name == field {
					return pair.Value
				}
			}
		}
	}
	return nil
}

func constantValue(file *ast.File, name string) ast.Expr {
	for node := range ast.Preorder(file) {
		if spec, ok := node.(*ast.ValueSpec); ok && len(spec.Values) == 1 && spec.Names[0].Name == name {
			return spec.Values[0]
		}
	}
	return nil
}
