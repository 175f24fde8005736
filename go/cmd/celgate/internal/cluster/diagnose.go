package cluster

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	v1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/internal/trace"
)

// maxTrials is the number of parts of one object for which the policies are evaluated again.
const maxTrials = 128

// DiagnoseAll makes responses have the fields of all violations until end is called, and not only those of the denial.
// That can take several times as long as the request.
func (c *Cluster) DiagnoseAll() (end func()) {
	c.diagnosesAll = true
	return func() { c.diagnosesAll = false }
}

// diagnoseViolations sets Violations. It needs the session.
func (a *attempt) diagnoseViolations() {
	v := a.response
	object := sync.OnceValue(v.Evaluated.Object)
	trials := map[string]*trace.Trace{}
	evaluate := func(part map[string]any) *trace.Trace {
		key := deployment.Digest(part)
		if trials[key] == nil && len(trials) < maxTrials {
			trials[key] = a.server.Revalidate(a.ctx, &v.Evaluated, part)
		}
		return trials[key]
	}
	denial, _ := v.Denial()
	for violation := range v.Evaluated.Trace.Violations() {
		admitted := diagnosis.Admitted{Manifest: v.Entry.Document.Object.Object, Name: cmp.Or(v.generatedName, v.Name)}
		if a.diagnosesAll || violation.Failure == denial.Failure {
			admitted.Object = object()
			admitted.Evaluate = evaluate
		}
		found := admitted.OfViolation(violation, a.server.Policies().Of(violation.Evaluation))
		v.Violations = append(v.Violations, found...)
		if violation.Causes(v1.Deny) && len(a.Exceptions.About(v.subject()).OfPolicy(violation.Policy)) == 0 {
			v.denials = append(v.denials, found...)
		}
	}
}

// resendObject sends another object in place of a document's. The tool does not get the answer.
type resendObject func(*unstructured.Unstructured) (*Response, error)

// diagnose sets the findings of a denial.
func (c *Cluster) diagnose(v *Response, r *Request, resend resendObject) error {
	if v.Decision != Denied || v.Status == nil {
		return nil
	}
	defer func() { diagnosis.Number(v.Findings) }()
	if _, byPolicy := v.Denial(); byPolicy {
		v.Findings = v.denials
		return nil
	}
	document := v.Entry.Document
	object, unknown := withPlaceholders(document)
	v.Findings = diagnosis.OfStatus(v.Status, object.Object)
	if !failsToDecode(v) || r.Subresource != "" || v.Operation == settings.Delete {
		return nil
	}
	fields, err := c.server.Undecodable(object)
	if err != nil {
		return fmt.Errorf("%s: finding the invalid fields: %w", document.Place, err)
	}
	isCut := len(fields) >= diagnosis.MaxUndecodable
	isLenient := !r.ServerSide && r.FieldValidation != "" && r.FieldValidation != metav1.FieldValidationStrict
	mistakes := lists.Filter(fields, func(f diagnosis.Finding) bool {
		return !(isLenient && f.Rule == diagnosis.UnknownField) && !isAboutUnknown(f, object, unknown)
	})
	if len(mistakes) > 0 {
		v.Findings = mistakes
	}
	if isCut {
		v.addUnsearched("too many fields cannot be decoded")
		return nil
	}
	if err := v.quoteFirstUnknownField(object, resend); err != nil {
		return err
	}
	return v.addFindingsBehind(object, slices.Concat(fields, v.Findings), unknown, resend)
}

// isAboutUnknown reports whether a finding is about a variable or a ciphertext, which stands for a value that may be
// valid.
func isAboutUnknown(f diagnosis.Finding, object *unstructured.Unstructured, unknown []unknownValue) bool {
	return slices.ContainsFunc(unknown, func(u unknownValue) bool {
		isQuoted := u.text != "" && strings.Contains(f.Message, u.text)
		return !u.literal && (isQuoted || u.text == f.Path.In(object.Object))
	})
}

// addUnsearched says that there may be more findings. No change of the object can then be known to add none.
func (v *Response) addUnsearched(reason string) {
	v.Findings = append(v.Findings, diagnosis.Finding{
		Rule: diagnosis.Unsearched, Message: "there may be further mistakes, as " + reason,
		ID: deployment.Digest(v.Entry.Document.Object.Object),
	})
}

var undeclaredField = regexp.MustCompile(`(?s)^(.*?\): )(?:.*\n)? *(\.[^\n]*: field not declared in schema)`)

// quoteFirstUnknownField makes the message of server-side apply the same in each run. The server visits fields in
// random order, and stops at an unknown one. The message becomes its answer about the first.
func (v *Response) quoteFirstUnknownField(object *unstructured.Unstructured, resend resendObject) (err error) {
	if !undeclaredField.MatchString(v.Message) {
		return nil
	}
	answer := v
	unknown := lists.Filter(v.Findings, func(f diagnosis.Finding) bool { return f.Rule == diagnosis.UnknownField })
	if len(unknown) > 1 {
		object = object.DeepCopy()
		for _, f := range unknown[1:] {
			f.Path.Clear(object.Object)
		}
		if answer, err = resend(object); err != nil {
			return err
		}
	}
	if match := undeclaredField.FindStringSubmatch(answer.Message); match != nil {
		v.Message = match[1] + match[2]
	}
	return nil
}

// maxProbes is the number of further requests for one object. Server-side apply reports unknown fields, then types, then the rest.
const maxProbes = 3

// addFindingsBehind sends an object again without the fields that cannot be decoded, as the server has validated nothing yet.
func (v *Response) addFindingsBehind(
	object *unstructured.Unstructured, latest []diagnosis.Finding, unknown []unknownValue, resend resendObject,
) error {
	var cleared []diagnosis.Finding
	for probes := 0; ; probes++ {
		blocking := lists.Filter(latest, func(f diagnosis.Finding) bool {
			return f.IsUndecodable() && !f.IsMissing && len(f.Path) > 0
		})
		if len(blocking) == 0 {
			return nil
		}
		if probes == maxProbes {
			v.addUnsearched("too many fields cannot be decoded")
			return nil
		}
		for _, f := range blocking {
			f.Path.Clear(object.Object)
		}
		cleared = append(cleared, blocking...)
		next, err := resend(object.DeepCopy())
		if err != nil || next.Decision != Undecided && next.Status == nil {
			return err
		}
		if next.Decision == Undecided {
			v.addUnsearched("the rest of the object cannot be decided")
			return nil
		}
		v.Secrets.AddAll(next.Secrets)
		latest = next.denials
		if _, byPolicy := next.Denial(); !byPolicy {
			latest = append(diagnosis.OfStatus(next.Status, v.Entry.Document.Object.Object), latest...)
		}
		for _, f := range latest {
			f.IsDoubtful = mayFollowFrom(&f, cleared)
			if !isAboutUnknown(f, object, unknown) {
				v.Findings = append(v.Findings, f)
			}
		}
	}
}

// failsToDecode also recognizes a patch whose result cannot be decoded.
func failsToDecode(v *Response) bool {
	isAboutPatch := func(cause metav1.StatusCause) bool { return cause.Field == "patch" }
	return isUndecodable(v) || slices.ContainsFunc(v.Causes(), isAboutPatch)
}

// mayFollowFrom reports whether a finding may only be due to the absence of some fields. The server drops unknown ones anyway.
func mayFollowFrom(f *diagnosis.Finding, cleared []diagnosis.Finding) bool {
	rejectsValue := f.Rule == string(metav1.CauseTypeFieldValueInvalid) || f.Rule == string(metav1.CauseTypeFieldValueNotSupported)
	standsAlone := f.IsUndecodable() || rejectsValue && f.Value != nil
	return slices.ContainsFunc(cleared, func(gone diagnosis.Finding) bool {
		if gone.Rule == diagnosis.UnknownField { // server-side apply turns a map without fields into null
			return f.Rule == string(metav1.CauseTypeTypeInvalid) && gone.Path.Overlaps(f.Path)
		}
		return !standsAlone || gone.Path.Overlaps(f.Path)
	})
}
