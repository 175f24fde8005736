package harness

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/celgate/celgate/go/admission/policy/validating"
	"github.com/celgate/celgate/go/internal/serverversion"
)

// Expect is the right answer to a request, as a case file has it. Fields that are left out are not compared, except
// the verdict. Long texts are shortened by readable.
type Expect struct {
	// Verdict is "allowed" or "denied".
	Verdict string `json:"verdict"`
	// Code and Reason are those of the status. An error without a status has none.
	Code    int32  `json:"code,omitempty"`
	Reason  string `json:"reason,omitempty"`
	Message string `json:"message,omitempty"`
	// Warnings are in the order of the response.
	Warnings []string `json:"warnings,omitempty"`
	// Failures has the entries of the annotation validation_failure, as "policy/binding index [actions]: message".
	Failures []string `json:"failures,omitempty"`
	// Annotations are the other audit annotations.
	Annotations map[string]string `json:"annotations,omitempty"`
}

// Differs describes an answer of upstream's that is not the right one.
type Differs struct {
	// Because is the beginning of a row in docs/reference/differences.md.
	Because string `json:"because"`
	// Does is what upstream does instead of answering: "hangs", "dies", or "varies" between requests.
	Does string `json:"does"`
	// Says is upstream's answer, if it has one.
	Says *Expect `json:"says"`
}

const (
	allowed = "allowed"
	denied  = "denied"
	// readableBytes is the length up to which a case file has a whole text.
	readableBytes = 400
)

// Readable returns an outcome as case files have it.
func (o Outcome) Readable() (Expect, error) {
	e := Expect{Verdict: allowed}
	if o.Status != "" {
		e.Verdict, e.Message = denied, readable(o.Status)
		var status metav1.Status
		if json.Unmarshal([]byte(o.Status), &status) == nil {
			e.Code, e.Reason, e.Message = status.Code, string(status.Reason), readable(status.Message)
		}
	}
	for _, text := range o.Warnings {
		e.Warnings = append(e.Warnings, readable(text))
	}
	for key, value := range o.Annotations {
		if key == validating.FailuresKey {
			failures, err := readableFailures(value)
			if err != nil {
				return e, err
			}
			e.Failures = failures
			continue
		}
		if e.Annotations == nil {
			e.Annotations = map[string]string{}
		}
		e.Annotations[key] = readable(value)
	}
	return e, nil
}

func readableFailures(annotation string) ([]string, error) {
	var failures []struct {
		Message         string
		Policy, Binding string
		ExpressionIndex json.Number
		Actions         []string `json:"validationActions"`
	}
	if err := json.Unmarshal([]byte(annotation), &failures); err != nil {
		return nil, fmt.Errorf("%s: %w", annotation, err)
	}
	var lines []string
	for _, f := range failures {
		lines = append(lines, readable(fmt.Sprintf("%s/%s %s %v: %s", f.Policy, f.Binding, f.ExpressionIndex, f.Actions, f.Message)))
	}
	return lines, nil
}

// readable shortens a long text to its beginning, its length and its end.
func readable(text string) string {
	if len(text) <= readableBytes {
		return text
	}
	end := readableBytes / 4
	return fmt.Sprintf("%s [... %d bytes in all ...] %s", strings.ToValidUTF8(text[:end], ""), len(text), strings.ToValidUTF8(text[len(text)-end:], ""))
}

// Compare returns how an outcome differs from the expected one, "" if it does not.
func (e *Expect) Compare(o Outcome) string {
	got, err := o.Readable()
	if err != nil {
		return err.Error()
	}
	var wrong []string
	check := func(what string, want, got any, same bool) {
		if !same {
			wrong = append(wrong, fmt.Sprintf("%s: want %q, got %q", what, want, got))
		}
	}
	check("verdict", e.Verdict, got.Verdict, e.Verdict == got.Verdict)
	check("code", e.Code, got.Code, e.Code == 0 || e.Code == got.Code)
	check("reason", e.Reason, got.Reason, e.Reason == "" || e.Reason == got.Reason)
	check("message", e.Message, got.Message, e.Message == "" || e.Message == got.Message)
	check("warnings", e.Warnings, got.Warnings, e.Warnings == nil || slices.Equal(e.Warnings, got.Warnings))
	failures := e.Failures
	if len(failures) > 1 && !serverversion.AuditsAllFailures() {
		failures = failures[:1]
	}
	check("failures", failures, got.Failures, failures == nil || slices.Equal(failures, got.Failures))
	check("annotations", e.Annotations, got.Annotations, e.Annotations == nil || fmt.Sprint(e.Annotations) == fmt.Sprint(got.Annotations))
	return strings.Join(wrong, "\n")
}
