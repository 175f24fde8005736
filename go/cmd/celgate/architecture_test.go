package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// eachSource calls do for each file of the command, except tests.
func eachSource(t *testing.T, do func(path string, positions *token.FileSet, file *ast.File)) {
	err := filepath.WalkDir(".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go") {
			return err
		}
		positions := token.NewFileSet()
		file, err := parser.ParseFile(positions, path, nil, parser.SkipObjectResolution)
		if err == nil {
			do(path, positions, file)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestOneStatementForOneStep(t *testing.T) {
	eachSource(t, func(_ string, positions *token.FileSet, file *ast.File) {
		for node := range ast.Preorder(file) {
			switch node := node.(type) {
			case *ast.AssignStmt:
				if len(node.Rhs) > 1 {
					t.Errorf("%s: write one statement for each assignment", positions.Position(node.Pos()))
				}
			case *ast.IfStmt:
				if node.Init != nil && !preparesCondition(node.Init) {
					t.Errorf("%s: move the statement before the if", positions.Position(node.Pos()))
				}
			}
		}
	})
}

// preparesCondition reports whether a statement declares variables or sets err.
func preparesCondition(statement ast.Stmt) bool {
	assignment, ok := statement.(*ast.AssignStmt)
	if !ok {
		return false
	}
	last, ok := assignment.Lhs[len(assignment.Lhs)-1].(*ast.Ident)
	return ok && (assignment.Tok == token.DEFINE || last.Name == "err")
}

// layers are the directories of internal. A package imports only from its own directory and from earlier ones.
var layers = []string{"support", "kube", "input", "cluster", "deploy", "output", "check", "command", "e2e"}

// borders are the imports that layers would allow, but the design does not. Both sides are regular expressions.
var borders = []struct{ from, to, reason string }{
	{`input/(files|git|manifests|pulled|charts|snapshot)`, `input/(settings|repository|deployment)`, "readers know no stage"},
	{`input/settings`, `input/(repository|deployment)`, "settings come first"},
	{`cluster/.+`, `input/(settings|repository|deployment)`, "the server knows no repository"},
	{`deploy/(kustomize|helmclient|sourcetree)`, `cluster.*|deploy/deployer`, "workers have no cluster"},
	{`check/comparison`, `deploy/(kubectl|kustomize|helm.*|gitops|flux|argocd.*)`, "it learns about tools only through deployer.Deployer"},
	{`check/(provenance|comparison)`, `check/findings|output/.+`, "assessment comes before presentation"},
}

// eachImport calls do for each import of a package of internal by another. The paths are relative to internal.
func eachImport(t *testing.T, do func(file, from, to string)) {
	eachSource(t, func(path string, _ *token.FileSet, file *ast.File) {
		from, isInternal := strings.CutPrefix(filepath.ToSlash(filepath.Dir(path)), "internal/")
		for _, spec := range file.Imports {
			if _, to, ok := strings.Cut(strings.Trim(spec.Path.Value, `"`), "/cmd/celgate/internal/"); ok && isInternal {
				do(path, from, to)
			}
		}
	})
}

func TestImportsGoOneWay(t *testing.T) {
	layerOf := func(path string) int {
		directory, _, _ := strings.Cut(path, "/")
		if !slices.Contains(layers, directory) {
			t.Fatalf("move %s into one of the directories %v", path, layers)
		}
		return slices.Index(layers, directory)
	}
	eachImport(t, func(file, from, to string) {
		if layerOf(to) > layerOf(from) {
			t.Errorf("%s imports %s, which is in a later layer", file, to)
		}
	})
}

func TestImportsCrossNoBorder(t *testing.T) {
	for _, border := range borders {
		pattern := regexp.MustCompile(fmt.Sprintf(`^(%s) (%s)$`, border.from, border.to))
		eachImport(t, func(file, from, to string) {
			if pattern.MatchString(from + " " + to) {
				t.Errorf("%s imports %s, but %s", file, to, border.reason)
			}
		})
	}
}

func TestOnlyTheFileSystemOpensFiles(t *testing.T) {
	opens := regexp.MustCompile(`^(os\.(Open|Create|Read|Write|Remove|Rename|Mkdir|DirFS)|filepath\.Walk)`)
	eachSource(t, func(path string, positions *token.FileSet, file *ast.File) {
		for node := range ast.Preorder(file) {
			call, ok := node.(*ast.SelectorExpr)
			if ok && opens.MatchString(fmt.Sprint(call.X, ".", call.Sel)) && !strings.HasPrefix(path, "internal/input/files/") {
				t.Errorf("%s: use files.FS", positions.Position(call.Pos()))
			}
		}
	})
}
