package harness

import (
	"context"
	"errors"
	"strings"
	"testing"

	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apiserver/pkg/authorization/authorizer"

	"github.com/celgate/celgate/go/internal/serverversion"
)

// endingCluster has a policy whose authorization check ends the request's context, and policies after it that run long
// enough to be interrupted.
func endingCluster(end context.CancelCauseFunc) *ClusterSpec {
	spec := &ClusterSpec{Authorize: func(authorizer.Attributes) (authorizer.Decision, string, error) {
		end(errors.New("the client has gone"))
		return authorizer.DecisionAllow, "", nil
	}}
	for name, expressions := range map[string][]string{
		"a-asks":     {"lists.range(99).all(x, x >= 0)", "authorizer.path('/x').check('get').allowed()"},
		"b-runs":     {"lists.range(99).all(x, x >= 0)", "lists.range(100).all(x, x >= 0)"},
		"c-variable": {"variables.many.size() == 100"},
	} {
		pods := podsCluster(nil, nil, expressions...)
		policy := pods.Policies[0]
		policy.Name, spec.Namespaces = name, pods.Namespaces
		policy.Spec.Variables = []v1.Variable{{Name: "many", Expression: "lists.range(100).map(x, x)"}}
		binding := &v1.ValidatingAdmissionPolicyBinding{ObjectMeta: metav1.ObjectMeta{Name: name}}
		binding.Spec.PolicyName, binding.Spec.ValidationActions = name, []v1.ValidationAction{v1.Deny, v1.Audit}
		spec.Policies, spec.Bindings = append(spec.Policies, policy), append(spec.Bindings, binding)
	}
	spec.Default()
	return spec
}

// T22: If a request's context ends during an authorization check, later expressions are interrupted, with the
// context's cause as error. Upstream: cel-go/cel/program.go, ContextEval.
func TestContextEndsDuringAnAuthorizationCheck(t *testing.T) {
	ask := func(start func(*ClusterSpec) (Validator, error)) Outcome {
		ctx, end := context.WithCancelCause(t.Context())
		validator, err := start(endingCluster(end))
		if err != nil {
			t.Fatal(err)
		}
		return Observe(ctx, validator, podNamed("web"), Objects())
	}
	want := ask(func(spec *ClusterSpec) (Validator, error) { return NewOracle(spec) })
	got := ask(func(spec *ClusterSpec) (Validator, error) {
		state, err := NewState(spec)
		if err != nil {
			return nil, err
		}
		return NewCelgateOf(t.Context(), state)
	})
	if _, difference := compare(want, got); difference != "" {
		t.Error(difference)
	}
	expect := Expect{Verdict: denied, Failures: []string{
		"b-runs/b-runs 1 [Deny Audit]: expression 'lists.range(100).all(x, x >= 0)' resulted in error: operation interrupted: the client has gone",
		"c-variable/c-variable 0 [Deny Audit]: expression 'variables.many.size() == 100' resulted in error: " +
			"composited variable \"many\" fails to evaluate: operation interrupted: the client has gone",
	}}
	if serverversion.Minor < 37 {
		expect.Failures[0] = strings.TrimSuffix(expect.Failures[0], ": the client has gone")
	}
	if wrong := expect.Compare(got); wrong != "" {
		t.Error(wrong)
	}
}

// If a request's context ends while a param is fetched, the request still gets the param. Expressions that run long
// enough are interrupted. Upstream: pkg/admission/plugin/policy/generic/policy_dispatcher.go, getParamDirectly.
func TestContextEndsWhileAParamIsFetched(t *testing.T) {
	if !serverversion.FetchesParams() {
		t.Skip("this version of Kubernetes reads params only from informers")
	}
	newSpec := func() *ClusterSpec {
		spec := podsCluster(&v1.ParamKind{APIVersion: "v1", Kind: "ConfigMap"}, &v1.ParamRef{Name: "late", Namespace: "ns"},
			"params.data.kind == 'fetched'", "params.data.kind == 'other'", "lists.range(100).all(x, x >= 0)")
		spec.Bindings[0].Spec.ValidationActions = []v1.ValidationAction{v1.Deny, v1.Audit}
		spec.Default()
		return spec
	}
	late := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "late"}, Data: map[string]string{"kind": "fetched"}}
	ask := func(start func(*State) (Validator, error)) (Outcome, int) {
		ctx, end := context.WithCancelCause(t.Context())
		state, err := NewState(newSpec())
		if err != nil {
			t.Fatal(err)
		}
		if err := state.Apply(Change{Apply: late, Unseen: true}); err != nil {
			t.Fatal(err)
		}
		validator, err := start(state)
		if err != nil {
			t.Fatal(err)
		}
		reads := 0
		state.reading = func() {
			reads++
			end(errors.New("the client has gone"))
		}
		return Observe(ctx, validator, podNamed("web"), Objects()), reads
	}
	want, wantReads := ask(func(state *State) (Validator, error) { return NewOracleOf(state) })
	got, gotReads := ask(func(state *State) (Validator, error) { return NewCelgateOf(t.Context(), state) })
	if _, difference := compare(want, got); difference != "" {
		t.Error(difference)
	}
	if wantReads != 1 || gotReads != 1 {
		t.Errorf("the param is read %d times by upstream, %d times by celgate, want once", wantReads, gotReads)
	}
	expect := Expect{Verdict: denied, Failures: []string{
		"p/b 1 [Deny Audit]: failed expression: params.data.kind == 'other'",
		"p/b 2 [Deny Audit]: expression 'lists.range(100).all(x, x >= 0)' resulted in error: operation interrupted: the client has gone",
	}}
	if wrong := expect.Compare(got); wrong != "" {
		t.Error(wrong)
	}
}
