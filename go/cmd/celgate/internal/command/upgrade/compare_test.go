package upgrade

import (
	"slices"
	"strings"
	"testing"

	v1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
)

var (
	testKey = PolicyKey{"ValidatingAdmissionPolicy", "slots"}
	passes  = Outcome{}
	denies  = Outcome{Action: v1.Deny, Text: "no slots"}
	fails   = Outcome{Action: v1.Deny, IsError: true, Text: "lists.range: size must be non-negative"}
)

func addScope(t *testing.T, c *Comparison, deployment string, params ...string) *Scope {
	t.Helper()
	policy := policyset.NewPolicy(&v1.ValidatingAdmissionPolicy{
		ObjectMeta: metav1.ObjectMeta{Name: testKey.Name},
		Spec: v1.ValidatingAdmissionPolicySpec{
			ParamKind:   &v1.ParamKind{APIVersion: "v1", Kind: "ConfigMap"},
			Validations: []v1.Validation{{Expression: "lists.range(params.slots).size() > 0"}},
		},
	})
	scope, err := c.NewScope(deployment, []*Policy{{Policy: policy, Params: params}})
	if err != nil {
		t.Fatal(err)
	}
	return scope
}

func observed(kind string, outcome Outcome) *Observation {
	e := &Evaluation{EvaluationKey: EvaluationKey{Policy: testKey}, Applied: true, Outcomes: map[string]Outcome{"spec.validations[0]": outcome}}
	o := &Observation{Kind: kind, Decision: Admitted, Validated: true, Evaluations: []*Evaluation{e}}
	if outcome.Action == v1.Deny {
		o.Decision = Denied
	}
	return o
}

func pod(outcome Outcome) *Observation { return observed("Pod", outcome) }

func trialsOf(before, after Outcome) []Trial {
	return []Trial{{Requests: []Request{{Before: pod(before), After: pod(after)}}}}
}

// expectChanges finishes a comparison, and checks the kind and cause of each change.
func expectChanges(t *testing.T, c *Comparison, want string) ([]*Change, *Summary) {
	t.Helper()
	changes, summary := c.Finish()
	var got []string
	for _, change := range changes {
		got = append(got, strings.TrimSpace(string(change.Change)+" "+change.Cause))
	}
	if strings.Join(got, ", ") != want {
		t.Fatalf("got the changes %q, want %q", got, want)
	}
	return changes, summary
}

func TestCompare(t *testing.T) {
	hidden := func(digest string) *Observation {
		return pod(Outcome{Action: v1.Deny, Text: "(not shown)", Digest: digest})
	}
	workload := func(last *Observation) *Observation { return &Observation{Decision: Admitted, Pod: last} }
	stopped := workload(observed("Job", fails))
	costly := pod(passes)
	costly.Evaluations[0].Costs.Expression = 900_000
	for name, test := range map[string]struct {
		before, after, again *Observation
		want                 string
	}{
		"equal outcomes":         {pod(denies), pod(denies), nil, ""},
		"new error":              {pod(passes), pod(fails), nil, "decision lists-range"},
		"denied anyway":          {pod(denies), pod(fails), nil, "violation lists-range"},
		"message like an error":  {pod(passes), pod(Outcome{Action: v1.Deny, Text: fails.Text}), nil, "decision other"},
		"hidden values differ":   {hidden("a"), hidden("b"), hidden("a"), "message other"},
		"random message":         {hidden("a"), hidden("b"), hidden("c"), ""},
		"higher cost":            {pod(passes), costly, nil, "cost other"},
		"denied by the server":   {pod(passes), &Observation{Decision: Denied}, nil, "decision api-server"},
		"undecided":              {pod(passes), &Observation{Decision: Undecided}, nil, "unknown"},
		"workload loses its Pod": {workload(pod(passes)), stopped, nil, "decision lists-range"},
		"workload stops earlier": {workload(pod(denies)), stopped, nil, "violation lists-range"},
		"workload stops later":   {stopped, workload(pod(denies)), nil, "violation lists-range"},
		"undecided Pod":          {workload(&Observation{Kind: "Pod", Decision: Undecided}), stopped, nil, "unknown"},
	} {
		t.Run(name, func(t *testing.T) {
			c := New(36, 37)
			addScope(t, c, "").Compare(Request{Place: manifests.Place{File: "a.yaml"}, Before: test.before, After: test.after, Again: test.again})
			expectChanges(t, c, test.want)
		})
	}
}

func TestTypicalObjectsAreARiskBesideRealOnes(t *testing.T) {
	c := New(36, 37)
	scope := addScope(t, c, "")
	scope.Compare(Request{Before: pod(passes), After: pod(passes)})
	scope.CompareTypical(testKey, trialsOf(passes, fails))
	expectChanges(t, c, "risk lists-range")
}

func TestEachVariantIsTriedOnce(t *testing.T) {
	c := New(36, 37)
	shared := addScope(t, c, "")
	first := addScope(t, c, "a", "negative")
	equal := addScope(t, c, "b", "negative")
	other := addScope(t, c, "c", "positive")
	first.CompareTypical(testKey, trialsOf(passes, fails))
	if shared.NeedsTypical(testKey) || equal.NeedsTypical(testKey) || !other.NeedsTypical(testKey) {
		t.Error("only the deployment with another param should remain to be tried")
	}
	changes, summary := expectChanges(t, c, "decision lists-range")
	if !slices.Equal(changes[0].Deployments, []string{"a", "b"}) || summary.Policies != 1 {
		t.Errorf("got %d policies in %q, want 1 in a and b", summary.Policies, changes[0].Deployments)
	}
}

func TestUncomparedPoliciesAreReported(t *testing.T) {
	for name, trials := range map[string][]Trial{"no object": nil, "wrong param": trialsOf(fails, fails)} {
		t.Run(name, func(t *testing.T) {
			c := New(36, 37)
			addScope(t, c, "").CompareTypical(testKey, trials)
			expectChanges(t, c, "unknown")

			c = New(36, 37)
			c.MarkObjects()
			addScope(t, c, "").CompareTypical(testKey, trials)
			if _, summary := expectChanges(t, c, ""); !strings.HasSuffix(summary.String(), "1 policy not compared.") {
				t.Errorf("the summary does not count the policy: %s", summary)
			}
		})
	}
}
