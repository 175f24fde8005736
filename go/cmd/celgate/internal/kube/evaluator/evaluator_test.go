package evaluator

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/admission"
	plugincel "k8s.io/apiserver/pkg/admission/plugin/cel"
	"k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	celconfig "k8s.io/apiserver/pkg/apis/cel"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizerfactory"
	"k8s.io/apiserver/pkg/cel/environment"

	"github.com/celgate/celgate/go/internal/reference"
)

var variables = []v1.Variable{
	{Name: "text", Expression: "'a'"},
	{Name: "lists", Expression: "{'a': [1]}"},
	{Name: "amount", Expression: "quantity('1')"},
	{Name: "missing", Expression: "1 +\nobject.data.absent"},
	{Name: "indirect", Expression: "variables.missing"},
	{Name: "broken", Expression: "variables.broken"},
	{Name: "limit", Expression: "params.limit"},
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func newInput(unknown ...string) *Input {
	object := &corev1.ConfigMap{Data: map[string]string{"a": "b"}}
	kind := corev1.SchemeGroupVersion.WithKind("ConfigMap")
	resource := corev1.SchemeGroupVersion.WithResource("configmaps")
	attributes := admission.NewAttributesRecord(object, nil, kind, "default", "c", resource, "", admission.Create, nil, false, &user.DefaultInfo{Name: "alice"})
	return &Input{
		Request:  &admission.VersionedAttributes{Attributes: attributes, VersionedKind: kind, VersionedObject: admission.NewLazyObject(object)},
		Resource: resource, Authorizer: authorizerfactory.NewAlwaysDenyAuthorizer(), Unknown: unknown,
	}
}

func evaluate(t *testing.T, c *Compiler, text string, unknown ...string) ref.Val {
	return must(c.NewActivation(t.Context(), newInput(unknown...))).Evaluate(must(c.Compile(text)))
}

func TestResultsAreUpstreams(t *testing.T) {
	compiler := must(NewCompiler(variables))
	upstream := must(reference.NewCompiler())
	declared := plugincel.OptionalVariableDeclarations{HasParams: true, HasAuthorizer: true, HasPatchTypes: true}
	for _, v := range variables {
		upstream.CompileAndStoreVariable(&validating.Variable{Name: v.Name, Expression: v.Expression}, declared, environment.StoredExpressions)
	}
	in := newInput()
	request := plugincel.CreateAdmissionRequest(in.Request, metav1.GroupVersionResource(in.Resource), metav1.GroupVersionKind(in.Request.VersionedKind))
	for _, text := range []string{
		"object.data.a", "object.data.a + 1", "oldObject == null", "oldObject.data", "params == null", "namespaceObject.metadata",
		"request.userInfo.username + request.resource.resource", "authorizer.requestResource.check('get').allowed()",
		"[variables.text, 'b'][0]", "[variables.lists.a, [2]].size()", "[variables.amount, object.data].size()",
		"variables.indirect", "variables.broken", "variables.missing == 1 || true",
		"JSONPatch{op: 'add', path: jsonpatch.escapeKey('a/b')}.path", "[Object{data: {'a': 'b'}}].size()",
		"[lists.range(2000)].all(l, l.all(a, a in l))",
	} {
		program := upstream.CompileMutatingEvaluator(&validating.Variable{Expression: text}, declared, environment.StoredExpressions)
		bindings := plugincel.OptionalVariableBindings{Authorizer: in.Authorizer}
		want, _, err := program.ForInput(upstream.CreateContext(t.Context()), in.Request, request, bindings, nil, celconfig.RuntimeCELCostBudget)
		if err != nil {
			t.Fatal(err)
		}
		got := evaluate(t, compiler, text)
		if want.Error == nil && got != want.EvalResult || want.Error != nil && !strings.HasSuffix(want.Error.Error(), fmt.Sprint("resulted in error: ", got)) {
			t.Errorf("%s = %v, want %v, %v", text, got, want.EvalResult, want.Error)
		}
	}
}

func TestFailuresAreLocatedInVariables(t *testing.T) {
	compiler := must(NewCompiler(variables))
	failure := FailureOf(evaluate(t, compiler, "variables.indirect > 0"))
	if failure == nil || failure.Program != compiler.Variables[3].Program {
		t.Fatalf("the failure %v is not in variables.missing", failure)
	}
	if line := failure.Program.AST.SourceInfo().GetStartLocation(failure.Node).Line(); line != 2 {
		t.Errorf("line %d, want 2", line)
	}
	if key, ok := failure.MissingKey(); !ok || key != "absent" || failure.IsNoSuchOverload() {
		t.Errorf("%v is not a missing key", failure)
	}
	if failure := FailureOf(evaluate(t, compiler, "object.data.a + 1")); !failure.IsNoSuchOverload() {
		t.Errorf("%v is not a missing overload", failure)
	}
}

func TestUnknownsMatterOnlyIfTheyDecide(t *testing.T) {
	compiler := must(NewCompiler(variables))
	if got := evaluate(t, compiler, "variables.limit > 1", "params"); !types.IsUnknown(got) {
		t.Errorf("got %v, want an unknown", got)
	}
	if got := evaluate(t, compiler, "variables.limit > 1 && object.data.a == ''", "params"); got != types.False {
		t.Errorf("got %v, want false", got)
	}
}
