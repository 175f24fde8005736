package suite

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/internal/trace"
)

// objectResult is the response for one object of a test, and the policies that match its request.
type objectResult struct {
	*cluster.Response
	Matched []string
	// reached is true if the request reached the policies under test.
	reached bool
}

// failures returns how the last run differs from the expectations in the suite file.
func (t *Test) failures() (failures []string) {
	for _, o := range t.objectResults {
		if failure := t.compare(o); failure != "" {
			failures = append(failures, failure)
		} else if t.result != nil {
			failures = append(failures, t.compareResult(o)...)
		}
	}
	return failures
}

// compare returns how a result differs from the expectation, or "".
func (t *Test) compare(o *objectResult) string {
	expected := cmp.Or(t.Expect, Allowed)
	actual, texts := t.observe(o)
	said := strings.Join(texts, "\n")
	matches := slices.Contains(o.Matched, t.Policy)
	switch {
	case expected == Unmatched && t.Policy == "" && len(o.Matched) > 0:
		return fmt.Sprintf("expected that no policy matches %s, but these do: %s", o.Object(), strings.Join(o.Matched, ", "))
	case expected == Unmatched && matches:
		return fmt.Sprintf("expected that %s does not match %s, but it does", t.Policy, o.Object())
	case !o.reached && !matches && (expected == Unmatched || t.Policy != ""):
		return fmt.Sprintf("%s is not evaluated for %s, because the request is rejected earlier\n%s", cmp.Or(t.Policy, "a policy"), o.Object(),
			cmp.Or(o.Message, "kubectl sends no request: nothing changes"))
	case expected == Unmatched:
		return ""
	case t.Policy != "" && !matches:
		return fmt.Sprintf("%s does not match %s. Use `expect: unmatched` if that is intended", t.Policy, o.Object())
	case actual != expected:
		return strings.TrimSuffix(fmt.Sprintf("expected %s, but %s is %s\n%s", expected, o.Object(), actual, said), "\n")
	case t.Message != "" && said == "":
		return fmt.Sprintf("expected the message %q, but %s is %s without one", t.Message, o.Object(), actual)
	case t.Message != "" && !strings.Contains(said, t.Message):
		return fmt.Sprintf("expected the message %q, but the server says\n%s", t.Message, said)
	case expected != Denied:
		return ""
	}
	denial, byPolicy := o.Denial()
	switch {
	case t.Policy != "" && len(t.own(o, v1.Deny)) > 0:
	case t.Policy != "" && byPolicy:
		return fmt.Sprintf("%s does not deny %s, but policy %s\n%s", t.Policy, o.Object(), denial.Policy, said)
	case t.Policy != "" && !t.hasMutated(o):
		return fmt.Sprintf("%s does not deny %s, but the server itself\n%s", t.Policy, o.Object(), said)
	case !byPolicy && t.Message == "":
		return fmt.Sprintf("no policy denies %s; the server itself does. Set `message` if that is intended\n%s", o.Object(), said)
	}
	return ""
}

// own returns the violations of the policies under test that have the given action.
func (t *Test) own(o *objectResult, action v1.ValidationAction) []trace.Violation {
	return slices.DeleteFunc(o.Causing(action), func(v trace.Violation) bool { return t.Policy != "" && v.Policy != t.Policy })
}

// hasMutated reports whether the test's policy has made a mutation, so that the server's rejection may follow from it.
func (t *Test) hasMutated(o *objectResult) bool {
	return slices.ContainsFunc(o.Evaluated.Trace.Evaluations, func(e *trace.Evaluation) bool { return e.Policy == t.Policy && len(e.Mutations) > 0 })
}

// observe returns the expectation that a result would satisfy, and the messages that explain it. If the test names a
// policy, other validating policies are ignored. The server's own warnings count only if the test expects a warning.
func (t *Test) observe(o *objectResult) (Expectation, []string) {
	denial, byPolicy := o.Denial()
	if own := t.own(o, v1.Deny); t.Policy != "" && len(own) > 0 {
		var texts []string
		for _, violation := range own {
			if byPolicy && violation.Failure == denial.Failure {
				texts = append(texts, o.Message)
			} else {
				texts = append(texts, violation.DenialText())
			}
		}
		return Denied, texts
	}
	if o.Decision == cluster.Denied && (t.Policy == "" || !byPolicy || denial.Mutating) {
		return Denied, []string{o.Message}
	}
	warnings := lists.Map(t.own(o, v1.Warn), trace.Violation.WarningText)
	if t.Expect == Warned && t.Policy == "" {
		warnings = append(o.ServerWarnings(), warnings...)
	}
	annotations := lists.Map(t.own(o, v1.Audit), func(violation trace.Violation) string { return violation.Message })
	annotations = append(annotations, t.annotations(o)...)
	switch {
	case len(warnings) > 0:
		return Warned, append(warnings, annotations...)
	case len(annotations) > 0:
		return Audited, annotations
	}
	return Allowed, nil
}

// annotations returns the values of the policies' own audit annotations, sorted by key, as the audit event has them.
func (t *Test) annotations(o *objectResult) (values []string) {
	byKey := map[string][]string{}
	for _, e := range o.Evaluated.Trace.Evaluations {
		for _, annotation := range e.Annotations {
			if key := e.Policy + "/" + annotation.Key; (t.Policy == "" || t.Policy == e.Policy) && !slices.Contains(byKey[key], annotation.Value) {
				byKey[key] = append(byKey[key], annotation.Value)
			}
		}
	}
	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		values = append(values, strings.Join(byKey[key], ", "))
	}
	return values
}
