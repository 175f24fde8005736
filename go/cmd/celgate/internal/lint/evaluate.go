package lint

import (
	"errors"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	plugincel "k8s.io/apiserver/pkg/admission/plugin/cel"
	"k8s.io/apiserver/pkg/cel/lazy"
)

// maxCost is the server's limit for one expression (PerCallLimit of k8s.io/apiserver/pkg/apis/cel).
const maxCost = 1000000

// evaluation is the activation of a policy's expressions for one request.
type evaluation struct {
	values cel.PartialActivation
}

// failure is the error of an expression. The failure of a variable propagates to the expressions that read it.
type failure struct {
	expression *expression
	// node is the one that failed.
	node  int64
	cause error
}

func (f *failure) Error() string { return f.cause.Error() }

func (f *failure) Unwrap() error { return f.cause }

// newEvaluation takes the values of the server's non-null CEL variables. The variables named in unknown are CEL unknowns.
func newEvaluation(p *policy, values map[string]any, unknown ...string) (*evaluation, error) {
	e := &evaluation{}
	variables := lazy.NewMapValue(types.NewObjectType("kubernetes.variables"))
	for _, x := range p.expressions {
		if x.role == variable {
			variables.Append(p.Spec.Variables[x.index].Name, func(*lazy.MapValue) ref.Val { return e.evaluate(x) })
		}
	}
	all := map[string]any{plugincel.VariableVarName: variables}
	for _, name := range []string{
		plugincel.ObjectVarName, plugincel.OldObjectVarName, plugincel.ParamsVarName, plugincel.NamespaceVarName, plugincel.RequestVarName,
	} {
		all[name] = types.NullValue
	}
	for name, value := range values {
		all[name] = value
	}
	var patterns []*cel.AttributePatternType
	for _, name := range unknown {
		patterns = append(patterns, cel.AttributePattern(name))
	}
	var err error
	e.values, err = cel.PartialVars(all, patterns...)
	return e, err
}

// evaluate returns the value of an expression, an unknown, or an error that wraps a failure.
func (e *evaluation) evaluate(x *expression) ref.Val {
	value, _, err := x.program.Eval(e.values)
	if err == nil {
		return value
	}
	if inner := (*failure)(nil); errors.As(err, &inner) {
		return types.WrapErr(inner)
	}
	failed := &failure{expression: x, cause: err}
	if labelled := (*types.Err)(nil); errors.As(err, &labelled) {
		failed.node = labelled.NodeID()
	}
	return types.WrapErr(failed)
}

// failureOf returns the failure of a value, or nil.
func failureOf(value ref.Val) *failure {
	if err, ok := value.(*types.Err); ok {
		if failed := (*failure)(nil); errors.As(err, &failed) {
			return failed
		}
	}
	return nil
}
