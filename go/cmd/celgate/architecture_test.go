package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// eachSource calls do for each file of the command, except tests.
func eachSource(t *testing.T, do func(path string, positions *token.FileSet, file *ast.File)) {
	positions := token.NewFileSet()
	err := filepath.WalkDir(".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go") {
			return err
		}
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
	{`output/.+`, `cluster.*|deploy/.+`, "reports take only what has passed redaction"},
	{`check/comparison`, `deploy/(kubectl|kustomize|helm.*|gitops|flux|argocd.*)`, "it learns about tools only through deployer.Deployer"},
	{`check/(assessment|provenance|comparison)`, `check/findings|output/.+`, "assessment comes before presentation"},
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
		if path == "internal/e2e/pairtest/repository.go" { // it writes the repositories of tests
			return
		}
		for node := range ast.Preorder(file) {
			call, ok := node.(*ast.SelectorExpr)
			if ok && opens.MatchString(fmt.Sprint(call.X, ".", call.Sel)) && !strings.HasPrefix(path, "internal/input/files/") {
				t.Errorf("%s: use files.FS", positions.Position(call.Pos()))
			}
		}
	})
}

// writers has the parts of a verdict, each with the only package that may assign to its fields.
var writers = map[string]string{
	"cluster.Response": "cluster", "cluster.Waiver": "cluster", "deploy/deployer.Origin": "deploy/deployer",
	"check/assessment.Assessment": "check/comparison", "check/assessment.Effect": "check/comparison",
}

// program has the types of the command's packages. It leaves other packages out, except for those with generic
// functions.
type program struct {
	positions *token.FileSet
	files     map[string][]*ast.File
	packages  map[string]*types.Package
	standard  types.Importer
	info      types.Info
}

// Import implements types.Importer.
func (p *program) Import(path string) (*types.Package, error) {
	_, dir, isOwn := strings.Cut(path, "/cmd/celgate/")
	switch {
	case slices.Contains([]string{"cmp", "iter", "maps", "slices"}, path):
		return p.standard.Import(path)
	case !isOwn:
		return nil, errors.ErrUnsupported
	case p.packages[dir] == nil:
		config := types.Config{Importer: p, Error: func(error) {}} // what is left out causes errors
		p.packages[dir], _ = config.Check(dir, p.positions, p.files[dir], &p.info)
	}
	return p.packages[dir], nil
}

func TestEachPartOfAVerdictHasOneWriter(t *testing.T) {
	p := &program{files: map[string][]*ast.File{}, packages: map[string]*types.Package{}}
	p.info.Uses = map[*ast.Ident]types.Object{}
	eachSource(t, func(path string, positions *token.FileSet, file *ast.File) {
		p.positions = positions
		p.files[filepath.Dir(path)] = append(p.files[filepath.Dir(path)], file)
	})
	p.standard = importer.ForCompiler(p.positions, "gc", func(path string) (io.ReadCloser, error) {
		name, err := exec.Command("go", "list", "-trimpath", "-export", "-f", "{{.Export}}", path).Output()
		if err != nil {
			t.Fatalf("go list %s: %v", path, err)
		}
		return os.Open(strings.TrimSpace(string(name)))
	})
	for dir := range p.files {
		_, _ = p.Import("/cmd/celgate/" + dir)
	}
	writerOf := map[types.Object]string{}
	for part, writer := range writers {
		dir, name, _ := strings.Cut(part, ".")
		for field := range p.packages["internal/"+dir].Scope().Lookup(name).Type().Underlying().(*types.Struct).Fields() {
			writerOf[field] = "internal/" + writer
		}
	}
	writes := map[string]int{}
	for dir, files := range p.files {
		for _, field := range assignedFields(files) {
			writer := writerOf[p.info.Uses[field]]
			writes[writer]++
			if writer != "" && writer != dir {
				t.Errorf("%s: only %s writes %s", p.positions.Position(field.Pos()), writer, field.Name)
			}
		}
	}
	for _, writer := range writerOf {
		if writes[writer] == 0 {
			t.Fatalf("the assignments of %s are not recognized", writer)
		}
	}
}

// assignedFields returns the selectors on the left of assignments: b and c for a.b[i].c.
func assignedFields(files []*ast.File) (fields []*ast.Ident) {
	var add func(ast.Expr)
	add = func(target ast.Expr) {
		switch target := target.(type) {
		case *ast.SelectorExpr:
			fields = append(fields, target.Sel)
			add(target.X)
		case *ast.IndexExpr:
			add(target.X)
		}
	}
	for _, file := range files {
		for node := range ast.Preorder(file) {
			if assignment, ok := node.(*ast.AssignStmt); ok {
				for _, target := range assignment.Lhs {
					add(target)
				}
			}
		}
	}
	return fields
}
