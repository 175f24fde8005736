package suite

import (
	"fmt"
	"strings"
	"testing"

	v1 "k8s.io/api/admissionregistration/v1"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
	"github.com/celgate/celgate/go/internal/trace"
)

func TestAMistakeBreaksOnlyItsTest(t *testing.T) {
	for test, want := range map[string]string{
		"{name: a}":                               "has no object",
		"{object: a, expect: maybe}":              "must be one of",
		"{object: a, expct: denied}":              "unknown field",
		"{object: a, result: [1]}":                "must be a mapping",
		"{object: a, expect: denied, result: {}}": "denied object has none",
		"{object: a, expect: denied, stored: b}":  "is not stored",
	} {
		var s Suite
		if err := s.parse([]byte("pods: true\ntests:\n- " + test + "\n- {object: a, result: null}")); err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(s.Tests[0].problem); !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", test, got, want)
		}
		if next := s.Tests[1]; next.problem != nil || next.Name != "test 2" || next.line != 4 || !next.Pods {
			t.Errorf("%s: the next test is %+v", test, next)
		}
	}
}

func TestExpectationsOfAWarning(t *testing.T) {
	evaluation := &trace.Evaluation{Policy: "replicas"}
	evaluation.Fail("too many", []v1.ValidationAction{v1.Warn})
	o := &objectResult{Response: &cluster.Response{Decision: cluster.Admitted}, Matched: []string{"replicas", "labels"}, reached: true}
	o.Evaluated.Trace.Evaluations = []*trace.Evaluation{evaluation}
	for _, c := range []struct {
		test Test
		want string
	}{
		{Test{Expect: Warned, Message: "many"}, ""},
		{Test{Policy: "labels"}, ""},
		{Test{Policy: "images", Expect: Unmatched}, ""},
		{Test{}, "expected allowed"},
		{Test{Expect: Denied}, "expected denied"},
		{Test{Expect: Warned, Message: "few"}, "expected the message"},
		{Test{Expect: Unmatched}, "expected that no policy matches"},
		{Test{Policy: "images"}, "images does not match"},
	} {
		if got := c.test.compare(o); !strings.HasPrefix(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%+v: got %q, want %q", c.test, got, c.want)
		}
	}
}

func TestDifferencesOfAResult(t *testing.T) {
	actual := mapping(t, "{a: 1, args: [b, c], env: [{name: d, value: e}]}")
	for text, want := range map[string]string{
		"{args: [c, b], env: [{name: d}], absent: null}": "[]",
		"a: 2":                       "[{a: 2 1}]",
		"a: null":                    "[{no a 1}]",
		"b: 1":                       "[{b: 1 none}]",
		"args: []":                   "[{args: [] [b, c]}]",
		"env: [{name: f}]":           "[{f in env [d]}]",
		"env: [{name: d, value: f}]": "[{env[0].value: f e}]",
	} {
		expected := mapping(t, text)
		if got := fmt.Sprint(differencesOf(&secrets.Values{}, nil, expected, actual)); got != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
		if adopted := adopt(expected, actual); !satisfies(adopted, actual) {
			t.Errorf("%s: the updated result %v does not hold", text, adopted)
		}
	}
}

func TestSecretsAreHiddenBeforeShortening(t *testing.T) {
	var values secrets.Values
	values.Add("hunter2-hunter2")
	got := exactDifferences(&values, nil, "a", strings.Repeat("x", maxText-8)+"hunter2-hunter2")
	if len(got) != 1 || strings.Contains(got[0], "hunter") {
		t.Errorf("got %q", got)
	}
}
