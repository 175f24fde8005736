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
	"github.com/celgate/celgate/go/cmd/celgate/internal/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kubectl"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/internal/trace"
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
		display.Printable(strings.Join(unknown, ", ")))
}

// attempt holds the state for checking one object.
type attempt struct {
	*Checker
	*Request
	ctx      context.Context
	session  *apiserver.Session
	document *manifests.Document
	// object is the copy of the document's object that is sent.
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
	if err := c.addServices(ctx, document.Object); err != nil {
		return nil, err
	}
	r = r.forDocument(document)
	v, beyond, err := c.tryExcepting(ctx, document, r, nil, (*attempt).send)
	if err == nil && r.Pods && r.Subresource == "" && r.Operation != Delete {
		v.Pod, err = c.checkPod(ctx, document, r.Exceptions, v, beyond)
	}
	return v, err
}

// tryExcepting is try with the request's exceptions for the object, or for its workload if that is not nil. beyond is the
// result of Exceptions.apply.
func (c *Checker) tryExcepting(
	ctx context.Context, document *manifests.Document, r *Request, workload *Verdict, send func(*attempt) error,
) (v, beyond *Verdict, err error) {
	if v, err = c.try(ctx, document, r, send); err != nil {
		return nil, nil, err
	}
	beyond, err = r.Exceptions.of(cmp.Or(workload, v), v).apply(v, func(ignored []trace.Violation) (*Verdict, error) {
		return c.try(ctx, document, r, func(a *attempt) error {
			for _, denial := range ignored {
				a.session.IgnorePolicy(denial.Policy, denial.Mutating)
			}
			return send(a)
		})
	})
	return v, beyond, err
}

// try returns the verdict on the requests that send makes, unless it depends on a value that the document lacks.
func (c *Checker) try(ctx context.Context, document *manifests.Document, r *Request, send func(*attempt) error) (*Verdict, error) {
	object, unknown := withPlaceholders(document)
	v, err := c.attempt(ctx, document, object, r, send)
	if err != nil || len(unknown) == 0 || v.Decision == Undecided {
		return v, err
	}
	return v, c.weigh(v, unknown, func() (*Verdict, error) {
		object, _ := withPlaceholders(document)
		return c.attempt(ctx, document, withoutVariables(object), r, send)
	})
}

func (c *Checker) attempt(
	ctx context.Context, document *manifests.Document, object *unstructured.Unstructured, r *Request, send func(*attempt) error,
) (*Verdict, error) {
	v := newVerdict(document)
	if r.Operation != Apply {
		v.Operation = r.Operation
	}
	a := &attempt{Checker: c, Request: r, ctx: ctx, session: c.server.Begin(), document: document, object: object, verdict: v}
	defer a.session.End()
	err := send(a)
	v.Namespace = object.GetNamespace()
	if unknown, ok := errors.AsType[*undecidable](err); ok {
		v.Decision, v.Message = Undecided, unknown.Error()
		return v, nil
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", document.Place, err)
	}
	return v, a.decide()
}

func newVerdict(d *manifests.Document) *Verdict {
	return &Verdict{
		Place: d.Place, BuiltFrom: d.BuiltFrom, APIVersion: d.Object.GetAPIVersion(), Kind: d.Object.GetKind(), Namespace: d.Object.GetNamespace(),
		Name: cmp.Or(d.Object.GetName(), d.Object.GetGenerateName()), Tool: d.Tool, manifest: d.Object,
	}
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
		v.Decision, v.Message, v.cause = Undecided, missing(unknown...), unknownObjects
	case a.refused != nil:
		refusal := refusalOf(a.session)
		v.Decision, v.Message = Denied, messageOf(refusal, a.refused)
		if refusal != nil {
			v.Reason, v.status = string(refusal.Status.Reason), refusal.Status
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

// TooLargeHint is the hint for an object that only server-side apply can send.
const TooLargeHint = "kubectl apply keeps a copy of the object in an annotation. --server-side does not"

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
			return TooLargeHint
		}
	}
	return ""
}
