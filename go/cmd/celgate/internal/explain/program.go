package explain

import (
	"context"
	"encoding/json"
	"fmt"
	"reflect"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/common/types/traits"
	"google.golang.org/protobuf/types/known/structpb"
	admissionv1 "k8s.io/api/admission/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apiserver/pkg/admission"
	plugincel "k8s.io/apiserver/pkg/admission/plugin/cel"
	celconfig "k8s.io/apiserver/pkg/apis/cel"
	"k8s.io/apiserver/pkg/cel/environment"
	"k8s.io/apiserver/pkg/cel/mutation"

	"github.com/celgate/celgate/go/cmd/celgate/internal/policyset"
	"github.com/celgate/celgate/go/internal/reference"
)

// program compiles expressions in a policy's environment, with its variables.
type program struct {
	compiler *plugincel.CompositedCompiler
	declared plugincel.OptionalVariableDeclarations
}

// activation has the values that expressions read.
type activation struct {
	*program
	ctx        context.Context
	attributes *admission.VersionedAttributes
	request    *admissionv1.AdmissionRequest
	bindings   plugincel.OptionalVariableBindings
	// namespace may be nil.
	namespace  *corev1.Namespace
	ofMutation bool
}

// expression is an expression of any type. name is set for variables.
type expression struct{ name, text string }

// GetExpression implements plugincel.ExpressionAccessor.
func (e expression) GetExpression() string { return e.text }

// GetName implements plugincel.NamedExpressionAccessor.
func (e expression) GetName() string { return e.name }

// ReturnTypes implements plugincel.ExpressionAccessor.
func (expression) ReturnTypes() []*cel.Type { return []*cel.Type{cel.AnyType} }

func newProgram(policy *policyset.Policy) (*program, error) {
	compiler, err := reference.NewCompiler()
	if err != nil {
		return nil, err
	}
	p := &program{compiler: compiler, declared: plugincel.OptionalVariableDeclarations{HasParams: policy.Spec.ParamKind != nil, HasAuthorizer: true}}
	for _, variable := range policy.Spec.Variables {
		compiler.CompileAndStoreVariable(expression{variable.Name, variable.Expression}, p.declared, environment.StoredExpressions)
	}
	return p, nil
}

// value evaluates an expression. It uses the mutating evaluator, which accepts any expression and reads objects as the
// attributes specify.
func (a *activation) value(text string) (ref.Val, error) {
	declared := a.declared
	declared.HasPatchTypes = a.ofMutation
	evaluator := a.compiler.CompileMutatingEvaluator(expression{text: text}, declared, environment.StoredExpressions)
	if errs := evaluator.CompilationErrors(); len(errs) > 0 {
		return nil, errs[0]
	}
	result, _, err := evaluator.ForInput(a.compiler.CreateContext(a.ctx), a.attributes, a.request, a.bindings, a.namespace, celconfig.RuntimeCELCostBudget)
	if err != nil {
		return nil, err
	}
	return result.EvalResult, result.Error
}

// operation is a JSON patch operation that an expression returns.
type operation struct {
	Op    string          `json:"op"`
	Path  string          `json:"path"`
	From  string          `json:"from,omitempty"`
	Value json.RawMessage `json:"value,omitempty"`
}

// operationsOf returns the operations of a JSON patch, or nil for other values.
func operationsOf(value ref.Val) (operations []operation) {
	list, ok := value.(traits.Lister)
	if !ok {
		return nil
	}
	for elements := list.Iterator(); elements.HasNext() == types.True; {
		patch, ok := elements.Next().(*mutation.JSONPatchVal)
		if !ok {
			return nil
		}
		op := operation{Op: patch.Op, Path: patch.Path, From: patch.From}
		if patch.Val != nil {
			converted, err := patch.Val.ConvertToNative(reflect.TypeFor[*structpb.Value]())
			if err != nil {
				return nil
			}
			if op.Value, err = json.Marshal(converted.(*structpb.Value).AsInterface()); err != nil {
				return nil
			}
		}
		operations = append(operations, op)
	}
	return operations
}

// maxText is the length at which values are truncated.
const maxText = 120

// textOf returns a value as JSON, or "" if it has no JSON form, such as an authorizer.
func textOf(value ref.Val) string {
	var content any
	if operations := operationsOf(value); operations != nil {
		content = operations
	} else if converted, err := value.ConvertToNative(reflect.TypeFor[*structpb.Value]()); err == nil {
		content = converted.(*structpb.Value).AsInterface()
	} else if list, ok := value.(traits.Lister); ok {
		return fmt.Sprintf("a list of %v", list.Size().Value())
	} else if _, none := value.Value().(*types.Err); none {
		return "" // an authorizer
	} else if printable, ok := value.Value().(fmt.Stringer); ok {
		content = printable.String()
	} else {
		return ""
	}
	text, err := json.Marshal(content)
	if err != nil {
		return ""
	}
	if runes := []rune(string(text)); len(runes) > maxText {
		return string(runes[:maxText]) + "…"
	}
	return string(text)
}
