package explain

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/common/types/traits"
	"github.com/google/cel-go/parser"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/evaluator"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/internal/trace"
)

// Value is an expression with its value and the subexpressions that led to it.
type Value struct {
	// Name is the name of a matchCondition or variable.
	Name       string `json:"name,omitempty"`
	Expression string `json:"expression"`
	// Text is the value in JSON. It is empty if there is an error, or if the value has no such form.
	Text  string `json:"value,omitempty"`
	Error string `json:"error,omitempty"`
	// Message is the message of a validation that is false.
	Message string   `json:"message,omitempty"`
	Parts   []*Value `json:"parts,omitempty"`

	// failed is true if the trace has a failure for this validation or mutation.
	failed bool
	// incidental is true if another operand has decided the result.
	incidental bool
	// element is the element that a macro's predicate is evaluated for, such as "c = object.spec.containers[1]".
	element string
}

// maxElements is how many elements of a list are explained.
const maxElements = 3

// maxDepth bounds how deep expressions are explained.
const maxDepth = 30

// macros maps the macros that iterate over a list or map to the predicate value that decides their result.
var macros = map[string]ref.Val{"all": types.False, "exists": types.True, "exists_one": types.True, "existsOne": types.True}

// walker explains an expression by walking its AST and evaluating each subexpression separately.
type walker struct {
	*policyExplainer
	evaluation *trace.Evaluation
	// compiler and activation are nil in brief mode.
	compiler   *evaluator.Compiler
	activation *evaluator.Activation
	info       *ast.SourceInfo
	// variables are the variables that have already been explained.
	variables []string
}

// scope binds the iteration variable of a macro to one element.
type scope struct {
	outer             *scope
	variable, element string
}

// bind wraps an expression so that the iteration variables in scope are bound.
func (s *scope) bind(text string) string {
	for ; s != nil; s = s.outer {
		text = fmt.Sprintf("[%s].map(%s, %s)[0]", s.element, s.variable, text)
	}
	return text
}

// explain explains a top-level expression. In brief mode it reports the expected value without evaluating.
func (w *walker) explain(text, expected string) *Value {
	if w.brief {
		return &Value{Expression: w.redactor.Hide(text), Text: expected}
	}
	value := w.evaluate(text, text, nil)
	if tree := policyset.Parse(text); tree != nil {
		w.info = tree.SourceInfo()
		value.Parts = w.parts(tree.Expr(), nil, 0)
	}
	return value
}

// value compiles and evaluates an expression.
func (w *walker) value(text string) (ref.Val, error) {
	program, err := w.compiler.Compile(text)
	if err != nil {
		return nil, err
	}
	result := w.activation.Evaluate(program)
	if err, ok := result.(*types.Err); ok {
		return nil, err
	}
	return result, nil
}

// evaluate evaluates text, and labels the result with shown.
func (w *walker) evaluate(shown, text string, s *scope) *Value {
	v := &Value{Expression: w.redactor.Hide(shown)}
	tainted := w.isTainted(text, s)
	result, err := w.value(s.bind(text))
	if err != nil {
		v.Error = w.redactor.Text(err.Error(), tainted)
		return v
	}
	v.Text = textOf(w.redactor, result, tainted && !isSize(text))
	return v
}

func (w *walker) isTainted(text string, s *scope) bool {
	return w.redactor.IsTainted(w.policy, w.evaluation, s.bind(text))
}

// isSize reports whether an expression is a call of size. The size of a secret may be shown.
func isSize(text string) bool {
	tree := policyset.Parse(text)
	return tree != nil && tree.Expr().AsCall().FunctionName() == "size"
}

// part explains a subexpression. Constants and bare identifiers are skipped.
func (w *walker) part(e ast.Expr, s *scope, depth int) []*Value {
	switch e.Kind() {
	case ast.LiteralKind, ast.IdentKind, ast.UnspecifiedExprKind:
		return nil
	case ast.StructKind, ast.MapKind:
		return w.parts(e, s, depth+1) // the whole value has its fields already
	case ast.ListKind:
		if slices.ContainsFunc(e.AsList().Elements(), func(element ast.Expr) bool { return element.Kind() == ast.StructKind }) {
			return w.parts(e, s, depth+1)
		}
	}
	text, err := parser.Unparse(e, w.info)
	if err != nil || depth > maxDepth || isConstant(e) {
		return nil
	}
	value := w.evaluate(text, text, s)
	value.Parts = w.parts(e, s, depth+1)
	if value.Text == "" && value.Error == "" {
		return value.Parts // an authorizer, or another value without a text form
	}
	return []*Value{value}
}

// parts explains the operands of an expression.
func (w *walker) parts(e ast.Expr, s *scope, depth int) (found []*Value) {
	switch e.Kind() {
	case ast.SelectKind:
		return w.selection(e, s, depth)
	case ast.ListKind:
		return w.eachPart(e.AsList().Elements(), s, depth)
	case ast.StructKind:
		for _, field := range e.AsStruct().Fields() {
			found = append(found, w.part(field.AsStructField().Value(), s, depth)...)
		}
	case ast.MapKind:
		for _, entry := range e.AsMap().Entries() {
			found = append(found, w.part(entry.AsMapEntry().Value(), s, depth)...)
		}
	case ast.CallKind:
		call := e.AsCall()
		if decisive, ok := macros[call.FunctionName()]; ok && call.IsMemberFunction() && len(call.Args()) == 2 && call.Args()[0].Kind() == ast.IdentKind {
			return w.macro(call, decisive, s, depth)
		}
		switch call.FunctionName() {
		case "has", operators.Index, operators.OptSelect, operators.OptIndex:
			return nil
		case operators.Conditional:
			return w.conditional(call.Args(), s, depth)
		case operators.LogicalAnd, operators.LogicalOr:
			return w.logical(call, s, depth)
		}
		if call.IsMemberFunction() {
			found = w.part(call.Target(), s, depth)
			if slices.ContainsFunc(call.Args(), func(arg ast.Expr) bool { return arg.Kind() == ast.IdentKind }) {
				return found // filter, map and others, whose arguments have variables of their own
			}
		}
		return append(found, w.eachPart(call.Args(), s, depth)...)
	}
	return found
}

func (w *walker) eachPart(all []ast.Expr, s *scope, depth int) (found []*Value) {
	for _, e := range all {
		found = append(found, w.part(e, s, depth)...)
	}
	return found
}

// conditional explains a condition and the branch that it selects.
func (w *walker) conditional(args []ast.Expr, s *scope, depth int) []*Value {
	found := w.part(args[0], s, depth)
	text, err := parser.Unparse(args[0], w.info)
	if err != nil {
		return found
	}
	switch value, _ := w.value(s.bind(text)); value {
	case types.True:
		return append(found, w.part(args[1], s, depth)...)
	case types.False:
		return append(found, w.part(args[2], s, depth)...)
	}
	return found
}

// logical explains the operands of a && b && c, or with ||. If one decides the result, the errors of others have no
// effect.
func (w *walker) logical(call ast.CallExpr, s *scope, depth int) (found []*Value) {
	decisive := strconv.FormatBool(call.FunctionName() == operators.LogicalOr)
	found = w.eachPart(operands(call), s, depth)
	if slices.ContainsFunc(found, func(v *Value) bool { return v.Text == decisive }) {
		found = slices.DeleteFunc(found, func(v *Value) bool { return v.Error != "" })
	}
	if slices.ContainsFunc(found, func(v *Value) bool { return v.Text == decisive || v.Error != "" }) {
		for _, v := range found {
			v.incidental = v.Text != decisive && v.Error == ""
		}
	}
	return found
}

// operands flattens a chain of the same operator, which the parser represents as a balanced tree.
func operands(call ast.CallExpr) (found []ast.Expr) {
	for _, arg := range call.Args() {
		if arg.AsCall().FunctionName() == call.FunctionName() {
			found = append(found, operands(arg.AsCall())...)
		} else {
			found = append(found, arg)
		}
	}
	return found
}

// selection expands variables.x to the variable's expression, once. Other field paths need no explanation.
func (w *walker) selection(e ast.Expr, s *scope, depth int) []*Value {
	path := e.AsSelect()
	if path.Operand().Kind() == ast.SelectKind {
		return w.selection(path.Operand(), s, depth)
	}
	name := path.FieldName()
	at := slices.IndexFunc(w.policy.Spec.Variables, func(v admissionregistrationv1.Variable) bool { return v.Name == name })
	if path.Operand().AsIdent() != "variables" || at < 0 || slices.Contains(w.variables, name) {
		return nil
	}
	w.variables = append(w.variables, name)
	outer := w.info
	defer func() { w.info = outer }()
	value := w.explain(w.policy.Spec.Variables[at].Expression, "")
	value.Name = name
	return []*Value{value}
}

// macro explains the elements that decide a macro's result.
func (w *walker) macro(call ast.CallExpr, decisive ref.Val, s *scope, depth int) []*Value {
	found := w.part(call.Target(), s, depth)
	target, err := parser.Unparse(call.Target(), w.info)
	if err != nil {
		return found
	}
	predicate, err := parser.Unparse(call.Args()[1], w.info)
	if err != nil {
		return found
	}
	elements := w.elements(target, s)
	variable := call.Args()[0].AsIdent()
	shown := 0
	for _, element := range elements {
		inner := &scope{s, variable, element}
		result, err := w.value(inner.bind(predicate))
		if err == nil && result.Equal(decisive) != types.True {
			continue
		}
		shown++
		if shown > maxElements {
			return append(found, &Value{Expression: "further elements", Text: "…"})
		}
		explained := w.evaluate(fmt.Sprintf("%s, with %s = %s", predicate, variable, element), predicate, inner)
		explained.element = w.redactor.Hide(variable + " = " + element)
		explained.Parts = w.parts(call.Args()[1], inner, depth+1)
		found = append(found, explained)
	}
	return found
}

// elements returns an expression for each element of a list, or key of a map. It omits keys that must be hidden.
func (w *walker) elements(target string, s *scope) (elements []string) {
	value, err := w.value(s.bind(target))
	if err != nil {
		return nil
	}
	switch value := value.(type) {
	case traits.Lister:
		size, _ := value.Size().(types.Int)
		for i := range int64(size) {
			elements = append(elements, fmt.Sprintf("%s[%d]", target, i))
		}
	case traits.Mapper:
		tainted := w.isTainted(target, s)
		for keys := value.Iterator(); keys.HasNext() == types.True; {
			if key, ok := keys.Next().(types.String); ok && w.redactor.Text(string(key), tainted) == string(key) {
				elements = append(elements, fmt.Sprintf("%q", string(key)))
			}
		}
		slices.Sort(elements)
	}
	return elements
}

// isConstant reports whether an expression is a constant, or a list of constants.
func isConstant(e ast.Expr) bool {
	return e.Kind() == ast.LiteralKind ||
		e.Kind() == ast.ListKind && !slices.ContainsFunc(e.AsList().Elements(), func(element ast.Expr) bool { return !isConstant(element) })
}
