package conformance

import (
	"fmt"
	"strings"

	celpb "cel.dev/expr"
	"cel.dev/expr/conformance/test"
	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"

	"github.com/celgate/celgate/go/internal/cabi/expression"
	"github.com/celgate/celgate/go/internal/wire"
	"github.com/celgate/celgate/go/testing/differential"
)

// Outcome is the result of one test.
type Outcome struct {
	// Impossible tells why Kubernetes' environment cannot express the test. Then it did not run.
	Impossible string
	// Missing names a part of the test's environment that Kubernetes does not have. Without it, the test may have
	// another result.
	Missing string
	// Unexpected tells how cel-go's result differs from the expected one.
	Unexpected string
	// Upstream and Ours are the results as text.
	Upstream, Ours string
}

// impossible returns why no policy can express a test, "" if one can.
func impossible(t *test.SimpleTest) string {
	if t.GetUnknown() != nil || t.GetAnyUnknowns() != nil {
		return "there are no unknown values"
	}
	for _, decl := range t.TypeEnv {
		if decl.GetFunction() != nil {
			return "functions cannot be declared"
		}
	}
	for _, bound := range t.Bindings {
		if _, ok := content(bound.GetValue()); !ok {
			return "no object can have the variable's value"
		}
	}
	return ""
}

// missing returns the part of the test's environment that policies do not have.
func missing(t *test.SimpleTest) string {
	switch {
	case t.DisableMacros:
		return "macros cannot be disabled"
	case t.DisableCheck:
		return "the type checker rejects the expression, and cannot be disabled"
	case strings.HasPrefix(t.Container, "cel.expr.conformance."):
		return "the test's messages are not in the environment"
	case t.Container != "":
		return "the container is always empty"
	}
	return ""
}

// content returns a variable's value as part of an object, which not every value can be.
func content(value *celpb.Value) (any, bool) {
	registry, err := types.NewRegistry()
	if err != nil {
		return nil, false
	}
	bound, err := cel.ProtoAsValue(registry, value)
	if err != nil {
		return nil, false
	}
	plain, err := differential.PlainOf(bound)
	return plain, err == nil
}

// Run runs a test with both engines.
func Run(scratch *expression.Scratch, t *test.SimpleTest) (Outcome, error) {
	if why := impossible(t); why != "" {
		return Outcome{Impossible: why}, nil
	}
	declared, err := variables(t)
	if err != nil {
		return Outcome{Impossible: "a variable's type is not known: " + err.Error()}, nil
	}
	engines, err := differential.NewEngines(declared)
	if err != nil {
		return Outcome{Impossible: "the variables cannot be declared"}, nil
	}
	activation := map[string]any{}
	encoder := wire.Get(len(declared))
	defer encoder.Put()
	for i, variable := range declared {
		if bound, ok := t.Bindings[variable.Name]; ok {
			value, _ := content(bound.GetValue())
			activation[variable.Name] = value
			encoder.SetPlain(i, value)
		}
	}
	compiled, err := engines.Compile(t.Expr)
	if err != nil {
		return Outcome{}, err
	}
	defer compiled.Free()
	outcome := Outcome{Missing: missing(t)}
	if outcome.Upstream, outcome.Unexpected, err = upstream(compiled, t, activation); err != nil {
		return outcome, err
	}
	if outcome.Ours, err = ours(compiled, scratch, t, encoder.Bytes()); err != nil {
		return outcome, err
	}
	// Upstream's results may depend on the random order of Go maps, even when it compiles.
	for tries := 0; tries < retries && !outcome.Same(); tries++ {
		again, err := engines.Compile(t.Expr)
		if err != nil {
			return outcome, err
		}
		outcome.Upstream, _, err = upstream(again, t, activation)
		again.Free()
		if err != nil {
			return outcome, err
		}
	}
	return outcome, nil
}

// retries is how often upstream runs a test again before its result counts as different.
const retries = 20

// variables returns the variables that the test declares.
func variables(t *test.SimpleTest) ([]differential.Variable, error) {
	var declared []differential.Variable
	for _, decl := range t.TypeEnv {
		kind, err := types.ProtoAsType(decl.GetIdent().GetType())
		if err != nil {
			return nil, err
		}
		declared = append(declared, differential.Variable{Name: decl.Name, Type: kind})
	}
	return declared, nil
}

// upstream returns cel-go's result, and how it differs from the expected one.
func upstream(compiled *differential.Compiled, t *test.SimpleTest, activation map[string]any) (result, unexpected string, err error) {
	result = compiled.UpstreamVerdict
	if compiled.Program == nil {
		// cel-go evaluates constants when it makes a program. For the author, that error is as good as an evaluation
		// error.
		if expectsError(t) && strings.HasPrefix(result, "program instantiation failed") {
			return result, "", nil
		}
		return result, "it does not compile", nil
	}
	if expected := t.GetTypedResult().GetDeducedType(); expected != nil {
		want, err := types.ProtoAsType(expected)
		if err != nil {
			return "", "", err
		}
		if kind := compiled.AST.OutputType(); !kind.IsEquivalentType(want) {
			unexpected = fmt.Sprintf("its type is %s instead of %s", kind, want)
		}
	}
	if t.CheckOnly {
		return result, unexpected, nil
	}
	line := differential.EvaluateUpstream(compiled.Program, activation)
	verdict, value := cut(line)
	if unexpected == "" {
		unexpected = compare(t, verdict, value)
	}
	return result + "\n" + line, unexpected, nil
}

// cut splits a result line into verdict and value.
func cut(line string) (verdict, value string) {
	parts := strings.SplitN(line, "\t", 3)
	if len(parts) < 3 {
		return line, ""
	}
	return parts[0], parts[2]
}

func compare(t *test.SimpleTest, verdict, value string) string {
	if expectsError(t) {
		if verdict != "error" {
			return "it is no error"
		}
		return ""
	}
	if verdict == "error" {
		return "it is an error"
	}
	want, err := expected(t)
	if err != nil {
		return "the expected value has no counterpart"
	}
	if shown := differential.Show(want); shown != value {
		return fmt.Sprintf("it is %s instead of %s", value, shown)
	}
	return ""
}

func expectsError(t *test.SimpleTest) bool {
	return t.GetEvalError() != nil || t.GetAnyEvalErrors() != nil
}

func expected(t *test.SimpleTest) (ref.Val, error) {
	value := t.GetValue()
	if typed := t.GetTypedResult(); typed != nil {
		value = typed.Result
	}
	if value == nil {
		return types.True, nil
	}
	registry, err := types.NewRegistry()
	if err != nil {
		return nil, err
	}
	return cel.ProtoAsValue(registry, value)
}

// ours returns the core's result in the same format.
func ours(compiled *differential.Compiled, scratch *expression.Scratch, t *test.SimpleTest, record []byte) (string, error) {
	if compiled.Ours == nil || t.CheckOnly {
		return compiled.OurVerdict, nil
	}
	line, err := compiled.Ours.Evaluate(scratch, record, differential.CostLimit, differential.Answer)
	return compiled.OurVerdict + "\n" + string(line), err
}

// Same reports whether both results are the same. The core has its own texts of syntax errors.
func (o Outcome) Same() bool {
	const syntax = "Syntax error"
	// The test program links more messages than a server does, and cel-go knows them in an Any (docs/reference/differences.md).
	if strings.Contains(o.Upstream, "\tunknown type: 'cel.expr.conformance.") {
		return strings.Contains(o.Ours, "\tunsupported conversion to ref.Val: (*dynamicpb.Message)type_url:")
	}
	return o.Upstream == o.Ours || strings.Contains(o.Upstream, syntax) && strings.Contains(o.Ours, syntax)
}
