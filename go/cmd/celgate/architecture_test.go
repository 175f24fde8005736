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

// stages are in the order in which data passes them. A deployer calls the cluster, and findings become the results of a
// report, so these two pairs import in the opposite order.
var stages = []string{"settings", "repository", "deployment", "kustomize", "cluster", "deployer", "provenance", "comparison", "report", "findings", "pipeline"}

// subcommands may import all stages. Any other package is a library, and may import none.
var subcommands = []string{"audit", "draft", "explain", "lint", "suite", "upgrade"}

func layerOf(path string) (name string, layer int) {
	_, rest, _ := strings.Cut(path, "internal/")
	name, _, _ = strings.Cut(rest, "/")
	if name == "" || slices.Contains(subcommands, name) {
		return name, len(stages)
	}
	return name, slices.Index(stages, name)
}

func TestImportsGoOneWay(t *testing.T) {
	eachSource(t, func(path string, _ *token.FileSet, file *ast.File) {
		_, own := layerOf(path)
		for _, spec := range file.Imports {
			if name, layer := layerOf(strings.Trim(spec.Path.Value, `"`)); strings.Contains(spec.Path.Value, "/cmd/celgate/") && layer > own {
				t.Errorf("%s imports the later stage %s", path, name)
			}
		}
	})
}

func TestOnlyTheFileSystemOpensFiles(t *testing.T) {
	opens := regexp.MustCompile(`^(os\.(Open|Create|Read|Write|Remove|Rename|Mkdir|DirFS)|filepath\.Walk)`)
	eachSource(t, func(path string, positions *token.FileSet, file *ast.File) {
		for node := range ast.Preorder(file) {
			call, ok := node.(*ast.SelectorExpr)
			if ok && opens.MatchString(fmt.Sprint(call.X, ".", call.Sel)) && !strings.HasPrefix(path, "internal/files/") {
				t.Errorf("%s: use files.FS", positions.Position(call.Pos()))
			}
		}
	})
}
