package upgrade

import (
	"slices"
	"strings"
	"testing"

	v1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/command/upgrade/sides"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
)

var (
	testKey = sides.PolicyKey{Kind: "ValidatingAdmissionPolicy", Name: "slots"}
	passes  = sides.Outcome{}
	denies  = sides.Outcome{Action: v1.Deny, Text: "no slots"}
	fails   = sides.Outcome{Action: v1.Deny, IsError: true, Text: "lists.range: size must be non-negative"}
)

func addScope(t *testing.T, c *comparison, deployment string, params ...string) *scope {
	t.Helper()
	policy := policyset.NewPolicy(&v1.ValidatingAdmissionPolicy{
		ObjectMeta: metav1.ObjectMeta{Name: testKey.Name},
		Spec: v1.ValidatingAdmissionPolicySpec{
			ParamKind:   &v1.ParamKind{APIVersion: "v1", Kind: "ConfigMap"},
			Validations: []v1.Validation{{Expression: "lists.range(params.slots).size() > 0"}},
		},
	})
	scope := newScope(deployment, false)
	if err := c.addSubject(scope, &subject{Policy: policy, params: params}); err != nil {
		t.Fatal(err)
	}
	return scope
}

func observed(kind string, outcome sides.Outcome) *sides.Observation {
	e := &sides.Evaluation{EvaluationKey: sides.EvaluationKey{Policy: testKey}, Applied: true, Outcomes: map[string]sides.Outcome{"spec.validations[0]": outcome}}
	o := &sides.Observation{Kind: kind, Decision: cluster.Admitted, Validated: true, Evaluations: []*sides.Evaluation{e}}
	if outcome.Action == v1.Deny {
		o.Decision = cluster.Denied
	}
	return o
}

func pod(outcome sides.Outcome) *sides.Observation { return observed("Pod", outcome) }

func trialsOf(before, after sides.Outcome) []sides.Request {
	return []sides.Request{{Before: pod(before), After: pod(after)}}
}

func try(c *comparison, scope *scope, trials []sides.Request) {
	c.compareTrials(scope, scope.subjects[testKey], trials, false)
}

// expectChanges finishes a comparison, and checks the kind and cause of each change.
func expectChanges(t *testing.T, c *comparison, want string) ([]*Change, *Summary) {
	t.Helper()
	c.finish()
	var got []string
	for _, change := range c.changes {
		got = append(got, strings.TrimSpace(string(change.Change)+" "+change.Cause))
	}
	if strings.Join(got, ", ") != want {
		t.Fatalf("got the changes %q, want %q", got, want)
	}
	return c.changes, c.summary
}

func TestCompare(t *testing.T) {
	hidden := func(digest string) *sides.Observation {
		return pod(sides.Outcome{Action: v1.Deny, Text: "(not shown)", Digest: digest})
	}
	workload := func(last *sides.Observation) *sides.Observation {
		return &sides.Observation{Decision: cluster.Admitted, Pod: last}
	}
	stopped := workload(observed("Job", fails))
	costly := pod(passes)
	costly.Evaluations[0].Costs.Expression = 900_000
	for name, test := range map[string]struct {
		before, after, again *sides.Observation
		want                 string
	}{
		"equal outcomes":         {pod(denies), pod(denies), nil, ""},
		"new error":              {pod(passes), pod(fails), nil, "decision lists-range"},
		"denied anyway":          {pod(denies), pod(fails), nil, "violation lists-range"},
		"message like an error":  {pod(passes), pod(sides.Outcome{Action: v1.Deny, Text: fails.Text}), nil, "decision other"},
		"hidden values differ":   {hidden("a"), hidden("b"), hidden("a"), "message other"},
		"random message":         {hidden("a"), hidden("b"), hidden("c"), ""},
		"higher cost":            {pod(passes), costly, nil, "cost other"},
		"denied by the server":   {pod(passes), &sides.Observation{Decision: cluster.Denied}, nil, "decision api-server"},
		"undecided":              {pod(passes), &sides.Observation{Decision: cluster.Undecided}, nil, "unknown"},
		"workload loses its Pod": {workload(pod(passes)), stopped, nil, "decision lists-range"},
		"workload stops earlier": {workload(pod(denies)), stopped, nil, "violation lists-range"},
		"workload stops later":   {stopped, workload(pod(denies)), nil, "violation lists-range"},
		"undecided Pod":          {workload(&sides.Observation{Kind: "Pod", Decision: cluster.Undecided}), stopped, nil, "unknown"},
	} {
		t.Run(name, func(t *testing.T) {
			c := newComparison(36, 37)
			c.compareOwn(addScope(t, c, ""), sides.Request{Place: manifests.Place{File: "a.yaml"}, Before: test.before, After: test.after, Again: test.again})
			expectChanges(t, c, test.want)
		})
	}
}

func TestTypicalObjectsAreARiskBesideRealOnes(t *testing.T) {
	c := newComparison(36, 37)
	scope := addScope(t, c, "")
	c.compareOwn(scope, sides.Request{Before: pod(passes), After: pod(passes)})
	try(c, scope, trialsOf(passes, fails))
	expectChanges(t, c, "risk lists-range")
}

func TestEachVariantIsTriedOnce(t *testing.T) {
	c := newComparison(36, 37)
	shared := addScope(t, c, "")
	first := addScope(t, c, "a", "negative")
	equal := addScope(t, c, "b", "negative")
	other := addScope(t, c, "c", "positive")
	try(c, first, trialsOf(passes, fails))
	if c.needsTypical(shared.subjects[testKey]) || c.needsTypical(equal.subjects[testKey]) || !c.needsTypical(other.subjects[testKey]) {
		t.Error("only the deployment with another param should remain to be tried")
	}
	changes, summary := expectChanges(t, c, "decision lists-range")
	if !slices.Equal(changes[0].Deployments, []string{"a", "b"}) || summary.Policies != 1 {
		t.Errorf("got %d policies in %q, want 1 in a and b", summary.Policies, changes[0].Deployments)
	}
}

func TestUncomparedPoliciesAreReported(t *testing.T) {
	for name, trials := range map[string][]sides.Request{"no object": nil, "wrong param": trialsOf(fails, fails)} {
		t.Run(name, func(t *testing.T) {
			c := newComparison(36, 37)
			try(c, addScope(t, c, ""), trials)
			expectChanges(t, c, "unknown")

			c = newComparison(36, 37)
			c.hasObjects = true
			try(c, addScope(t, c, ""), trials)
			if _, summary := expectChanges(t, c, ""); !strings.HasSuffix(summary.String(), "1 policy not compared.") {
				t.Errorf("the summary does not count the policy: %s", summary)
			}
		})
	}
}
