package verdict

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/cmd/celgate/internal/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kubectl"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/report"
)

// undecidable is an error that says why there is no verdict, and what the user can do.
type undecidable struct{ text string }

func (u *undecidable) Error() string { return u.text }

func undecidablef(format string, args ...any) error {
	return &undecidable{fmt.Sprintf(format, args...)}
}

// missing returns a message that names unknown objects and how to supply them.
func missing(unknown ...string) string {
	if slices.Contains(unknown, apiserver.ConversionWebhook) {
		return "unknown: " + apiserver.ConversionWebhook + ", which celgate does not call. " +
			"The object, the existing object or a policy uses another version of the resource"
	}
	return fmt.Sprintf("unknown: %s. Add it with --with FILE, or use --complete if the cluster does not have it",
		report.Printable(strings.Join(unknown, ", ")))
}

// attempt holds the state for checking one object.
type attempt struct {
	*Checker
	*Request
	ctx     context.Context
	session *apiserver.Session
	object  *unstructured.Unstructured
	verdict *Verdict
	// result and refused are the client's result and error.
	result  kubectl.Result
	refused error
}

// Check decides the request for an object. It leaves the cluster unchanged, so that each object is checked independently.
func (c *Checker) Check(ctx context.Context, document *manifests.Document, r *Request) (*Verdict, error) {
	if err := r.Validate(); err != nil {
		return nil, err
	}
	object := document.Object.DeepCopy()
	if err := c.addServices(ctx, object); err != nil {
		return nil, err
	}
	v := &Verdict{Place: document.Place, APIVersion: object.GetAPIVersion(), Kind: object.GetKind()}
	if r.Operation != Apply {
		v.Operation = r.Operation
	}
	a := &attempt{Checker: c, Request: r, ctx: ctx, session: c.server.Begin(), object: object, verdict: v}
	defer a.session.End()
	err := a.send()
	v.Namespace, v.Name = object.GetNamespace(), cmp.Or(object.GetName(), object.GetGenerateName())
	if unknown, ok := errors.AsType[*undecidable](err); ok {
		v.Decision, v.Message = Undecided, unknown.Error()
		return v, nil
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", document.Place, err)
	}
	return v, a.decide()
}

// decide derives the verdict from the server's answers and the client's result.
func (a *attempt) decide() (err error) {
	v := a.verdict
	var unknown []string
	var decisive *apiserver.Answer
	for _, answer := range a.session.Answers {
		// A client may write more than once. Later writes only fix up managedFields.
		if decisive == nil && answer.Method != http.MethodGet {
			decisive = answer
		}
		unknown = append(unknown, answer.Unknown...)
		v.Assumptions = append(v.Assumptions, answer.Assumptions...)
		for _, warning := range answer.Warnings {
			if !slices.Contains(v.Warnings, warning) {
				v.Warnings = append(v.Warnings, warning)
			}
		}
	}
	v.Warnings = append(v.Warnings, a.result.Warnings...)
	if decisive != nil {
		v.Evaluated, v.Changes, v.Stored = decisive.Evaluated, decisive.Changes, decisive.Object
		v.Annotations, v.Webhooks, v.TruncatedWarnings = decisive.Annotations, decisive.Webhooks, decisive.TruncatedWarnings
	}
	switch {
	case len(unknown) > 0:
		v.Decision, v.Message = Undecided, missing(unknown...)
	case a.refused != nil:
		refusal := refusalOf(a.session)
		v.Decision, v.Message = Denied, messageOf(refusal, a.refused)
		if refusal != nil {
			v.Reason = string(refusal.Status.Reason)
		}
		v.Hint = a.hint(refusal)
	default:
		v.Decision, v.Unchanged = Admitted, decisive == nil
		if a.result.Object != nil && (a.ServerSide || v.Unchanged) {
			v.Stored, err = json.Marshal(a.result.Object)
		}
	}
	return err
}

// refusalOf returns the answer that made the client fail, or nil if the failure was client-side.
func refusalOf(session *apiserver.Session) *apiserver.Answer {
	if len(session.Answers) == 0 {
		return nil
	}
	last := session.Answers[len(session.Answers)-1]
	if last.Status == nil || last.Method == http.MethodGet && last.Code == http.StatusNotFound {
		return nil
	}
	return last
}

// messageOf returns the server's message if it rejected a request, and otherwise the end of kubectl's error, whose
// earlier lines may quote whole objects, including Secrets.
func messageOf(refusal *apiserver.Answer, err error) string {
	if refusal != nil {
		return refusal.Status.Message
	}
	text := err.Error()
	if at := strings.LastIndex(text, "for: "); at >= 0 {
		text = text[at+len("for: "):]
	}
	return "kubectl: " + text
}

// hint suggests another way to send an object if the way it was sent caused the denial.
func (a *attempt) hint(refusal *apiserver.Answer) string {
	switch {
	case !a.applies():
		return ""
	case a.object.GetName() == "" && a.object.GetGenerateName() != "", refusal != nil && refusal.Code == http.StatusMethodNotAllowed:
		return "kubectl apply cannot send this object. --operation create checks it as kubectl create would send it"
	case refusal == nil || refusal.Status.Details == nil:
		return ""
	}
	for _, cause := range refusal.Status.Details.Causes {
		switch {
		case cause.Type == metav1.CauseTypeFieldManagerConflict:
			return "--force-conflicts takes these fields over, as Flux and Argo CD do"
		case cause.Type == metav1.CauseTypeTooLong && cause.Field == "metadata.annotations" && !a.ServerSide:
			return "kubectl apply keeps a copy of the object in an annotation. --server-side does not"
		}
	}
	return ""
}
