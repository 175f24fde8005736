package harness

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	v1 "k8s.io/api/admissionregistration/v1"

	"github.com/celgate/celgate/go/internal/serverversion"
)

// Both engines give the expected answer in each case, unless the case has another answer of upstream's.
func TestCases(t *testing.T) {
	for path, c := range cases(t) {
		if slices.ContainsFunc(c.Requests, func(r CaseRequest) bool { return len(r.Changes) > 0 || r.Outage != nil }) {
			continue // TestScripts runs it
		}
		t.Run(name(path), func(t *testing.T) {
			t.Parallel()
			runCases(t, path, c)
		})
	}
}

// Most cases show their failures in the audit annotation. Where that has only the first one, both engines must warn of the same.
func TestCasesWithWarnings(t *testing.T) {
	if serverversion.AuditsAllFailures() {
		t.Skip("TestCases compares all failures in this version of Kubernetes")
	}
	for path, c := range cases(t) {
		if slices.ContainsFunc(c.Requests, func(r CaseRequest) bool { return len(r.Changes) > 0 || r.Outage != nil || r.Differs != nil }) {
			continue
		}
		audits := false
		for _, binding := range c.Bindings {
			if actions := &binding.Spec.ValidationActions; slices.Equal(*actions, []v1.ValidationAction{v1.Audit}) {
				*actions, audits = []v1.ValidationAction{v1.Warn}, true
			}
		}
		if !audits {
			continue
		}
		for i := range c.Requests {
			c.Requests[i].Expect = nil
		}
		t.Run(name(path), func(t *testing.T) {
			t.Parallel()
			runCases(t, "", c)
		})
	}
}

// name returns the name of a case.
func name(path string) string { return strings.TrimSuffix(filepath.Base(path), filepath.Ext(path)) }

// cases returns all case files by path. Handwritten ones are YAML, and their first line must be a comment that says
// what they show.
func cases(t *testing.T) map[string]*Case {
	cases := map[string]*Case{}
	for _, ending := range []string{".yaml", ".json"} {
		files, err := filepath.Glob(filepath.Join("testdata", "*"+ending))
		if err != nil {
			t.Fatal(err)
		}
		for _, path := range files {
			if line, err := firstLine(path); err != nil || ending == ".yaml" && !strings.HasPrefix(line, "# ") {
				t.Errorf("%s: the first line must be a comment that says what the case shows, but is %q (%v)", path, line, err)
			}
			if cases[path], err = Load(path); err != nil {
				t.Fatal(err)
			}
		}
	}
	if len(cases) == 0 {
		t.Fatal("no cases")
	}
	return cases
}

func firstLine(path string) (string, error) {
	data, err := os.ReadFile(path)
	line, _, _ := strings.Cut(string(data), "\n")
	return line, err
}

func runCases(t *testing.T, path string, c *Case) {
	spec, err := c.Cluster()
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	pair, err := StartPair(ctx, spec)
	if err != nil {
		t.Fatal(err)
	}
	answers := map[int]Expect{}
	for i := range c.Requests {
		r := &c.Requests[i]
		t.Run(r.Name, func(t *testing.T) {
			request, err := r.Request()
			if err != nil {
				t.Fatal(err)
			}
			if r.Differs != nil {
				runDifferent(ctx, t, pair, c, path, i)
				return
			}
			upstreams := upstreamOutcome(ctx, pair, c, request)
			got, difference := compare(upstreams, pair.Celgate.Do(ctx, request))
			if difference != "" {
				t.Error(difference)
			}
			checkExpected(t, path, r, i, upstreams, got, answers)
		})
	}
	if len(answers) > 0 {
		if err := writeAnswers(path, answers); err != nil {
			t.Fatal(err)
		}
	}
}

// checkExpected compares celgate's answer with the expected one. If there is none, upstream's answer is recorded with
// -record. Only generated cases, which are JSON, may do without an expected answer.
func checkExpected(t *testing.T, path string, r *CaseRequest, index int, upstreams, got Outcome, answers map[int]Expect) {
	switch {
	case r.Expect != nil && (*recordAs == "" || r.Expect.Compare(upstreams) == ""):
		if wrong := r.Expect.Compare(got); wrong != "" {
			t.Error(wrong)
		}
	case *record && path != "" || r.Expect != nil:
		answer, err := upstreams.Readable()
		if err != nil {
			t.Fatal(err)
		}
		answers[index] = answer
	case filepath.Ext(path) == ".yaml":
		t.Errorf("%s: no expected answer; run with -record and review the answer that it writes", r.Name)
	}
}

func upstreamOutcome(ctx context.Context, pair *Pair, c *Case, request *Request) Outcome {
	if c.Unordered {
		return Observe(ctx, pair.Oracle, request, pair.Celgate.Objects)
	}
	return pair.Upstream.Do(ctx, request)
}

// runDifferent runs a request for which the case expects another answer of upstream's.
func runDifferent(ctx context.Context, t *testing.T, pair *Pair, c *Case, path string, index int) {
	r := &c.Requests[index]
	documented, err := os.ReadFile(filepath.Join("..", "..", "..", "docs", "reference", "differences.md"))
	if err != nil {
		t.Fatal(err)
	}
	if r.Differs.Because == "" || !strings.Contains(string(documented), "\n| "+r.Differs.Because) {
		t.Errorf("docs/reference/differences.md has no row that begins with %q", r.Differs.Because)
	}
	request, err := r.Request()
	if err != nil {
		t.Fatal(err)
	}
	got := pair.Celgate.Do(ctx, request)
	if r.Expect == nil {
		t.Fatalf("no expected answer; celgate's is %s", got)
	}
	if wrong := r.Expect.Compare(got); wrong != "" {
		t.Error(wrong)
	}
	switch {
	case r.Differs.Says != nil:
		upstreams := upstreamOutcome(ctx, pair, c, request)
		if wrong := r.Differs.Says.Compare(upstreams); wrong != "" {
			t.Errorf("upstream: %s", wrong)
		}
		if upstreams.String() == got.String() && serverversion.AuditsAllFailures() {
			t.Error("upstream gives the same answer: remove `differs`")
		}
	case r.Differs.Does == "varies":
	default:
		if did := runInChild(t, path, index, r.Differs.Does); did != r.Differs.Does {
			t.Errorf("upstream %s, expected %q", did, r.Differs.Does)
		}
	}
}

// Both engines also agree without informers and timers. This compares metrics, too, and makes changes between requests.
func TestScripts(t *testing.T) {
	if testing.Short() {
		t.Skip("takes 14 seconds, one request at a time")
	}
	for path, c := range cases(t) {
		if slices.ContainsFunc(c.Requests, func(r CaseRequest) bool { return r.Differs != nil }) {
			continue
		}
		t.Run(name(path), func(t *testing.T) {
			script, err := c.Script()
			if err != nil {
				t.Fatal(err)
			}
			want, err := PlayUpstream(context.Background(), script, "")
			if err != nil {
				t.Fatal(err)
			}
			got, err := PlayCelgate(context.Background(), script, "")
			if err != nil {
				t.Fatal(err)
			}
			if difference := Compare(want, got); difference != nil {
				t.Errorf("request %d: %s: %s", difference.Step, difference.What, difference.Text)
			}
			answers := map[int]Expect{}
			for i := range c.Requests {
				checkExpected(t, path, &c.Requests[i], i, want.Outcomes[i], got.Outcomes[i], answers)
			}
			if len(answers) > 0 {
				if err := writeAnswers(path, answers); err != nil {
					t.Fatal(err)
				}
			}
			if len(c.Allowed) > 0 {
				return // FromScript cannot save such an authorizer
			}
			if again, err := FromScript(script); err != nil {
				t.Error(err)
			} else if copied, err := again.Script(); err != nil {
				t.Error(err)
			} else if got, err := PlayUpstream(context.Background(), copied, ""); err != nil || Compare(want, got) != nil {
				t.Errorf("the saved case has other results: %v, %+v", err, Compare(want, got))
			}
		})
	}
}
