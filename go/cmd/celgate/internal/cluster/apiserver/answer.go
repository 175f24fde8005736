package apiserver

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/warning"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/objectdiff"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
	"github.com/celgate/celgate/go/internal/trace"
)

// Answer is the server's response to a request, with the policy evaluations and the assumptions behind it.
type Answer struct {
	// Method is the request's HTTP method, and Code the response's status code.
	Method string
	Code   int
	// Status is the error, or nil.
	Status *metav1.Status
	// Object is the body of a successful response, usually the object that the server would store.
	Object json.RawMessage
	// Warnings are in the order of the response.
	Warnings []string
	// TruncatedWarnings is the number of warnings that were truncated or dropped from the response. The server limits
	// their total length, and drops those with a line break.
	TruncatedWarnings int
	// Annotations are the audit annotations.
	Annotations map[string]string
	// Webhooks are the names of the webhooks that the request would call.
	Webhooks []string
	// Unknown lists the missing information without which the answer may not hold in the cluster.
	Unknown []string
	// Assumptions are facts that the answer depends on and that may differ in a cluster.
	Assumptions []Assumption

	Evaluated
}

// Evaluated is the result of policy evaluation for a request.
type Evaluated struct {
	Trace trace.Trace
	// Mutated and Validated are true if the request reached the mutating and the validating policies, respectively.
	Mutated, Validated bool
	// DeniedByPolicy is true if a policy plugin denied the request.
	DeniedByPolicy      bool
	DeniedByPodSecurity bool
	// Changes are the changes by all mutating policies that the server would persist, in the request's API version.
	Changes []objectdiff.Change
	// Request is the policies' input, with the object after mutation. It is nil if the request reached no policy.
	Request    admission.Attributes
	Interfaces admission.ObjectInterfaces
	// Inherited, which may be nil, has the secret values that a workload may have passed on to the object.
	Inherited *secrets.Values
}

// exchange is the state of an in-flight request. Its methods are no-ops on a nil receiver.
type exchange struct {
	// preparing is true if the request creates the old version of an object.
	preparing bool

	// lock guards the fields that plugins write from other goroutines.
	lock   sync.Mutex
	answer Answer
	// warnings are all recorded warnings, before truncation.
	warnings []string
	// needsConversion is true if a conversion webhook would have been called.
	needsConversion bool
	// ports are the node ports that the request has allocated.
	ports []int
}

func (e *exchange) update(do func()) {
	if e != nil {
		e.lock.Lock()
		defer e.lock.Unlock()
		do()
	}
}

// recordWebhook records that the request would call a webhook.
func (e *exchange) recordWebhook(webhook string) {
	e.update(func() { e.answer.Webhooks = lists.AppendNew(e.answer.Webhooks, webhook) })
}

// recordUnknown records missing information that the answer depends on.
func (e *exchange) recordUnknown(what string) {
	e.update(func() { e.answer.Unknown = lists.AppendNew(e.answer.Unknown, what) })
}

func (e *exchange) recordAssumption(a Assumption) {
	e.update(func() { e.answer.Assumptions = lists.AppendNew(e.answer.Assumptions, a) })
}

func (e *exchange) recordConversion() { e.update(func() { e.needsConversion = true }) }

// warningRecorder adapts a function to warning.Recorder.
type warningRecorder func(agent, text string)

// AddWarning implements warning.Recorder.
func (r warningRecorder) AddWarning(agent, text string) { r(agent, text) }

// withAllWarnings keeps the warnings of a request before the server truncates them.
func (s *Server) withAllWarnings(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		current := s.current.Load()
		next.ServeHTTP(w, r.WithContext(warning.WithWarningRecorder(r.Context(), warningRecorder(func(agent, text string) {
			if text != "" {
				current.update(func() { current.warnings = append(current.warnings, text) })
			}
			warning.AddWarning(r.Context(), agent, text)
		}))))
	})
}

// finish completes the answer with the response.
func (e *exchange) finish(r *httptest.ResponseRecorder) (*Answer, error) {
	a := &e.answer
	a.Code = r.Code
	slices.Sort(a.Webhooks) // validating ones are called concurrently
	warnings, errs := utilnet.ParseWarningHeaders(r.Header()["Warning"])
	if len(errs) > 0 {
		return nil, fmt.Errorf("warnings: %w", errs[0])
	}
	a.Warnings = lists.Map(warnings, func(w utilnet.WarningHeader) string { return w.Text })
	slices.Sort(e.warnings)
	for _, text := range slices.Compact(e.warnings) {
		if !slices.Contains(a.Warnings, text) {
			a.TruncatedWarnings++
		}
	}
	if r.Code < http.StatusBadRequest {
		a.Object = r.Body.Bytes()
		if e.needsConversion {
			e.recordWebhook("for the conversion of custom resources")
		}
		return a, nil
	}
	if e.needsConversion {
		e.recordUnknown(ConversionWebhook)
	}
	a.Status = &metav1.Status{}
	if decoded, _, err := scheme.Codecs.UniversalDeserializer().Decode(r.Body.Bytes(), nil, a.Status); err != nil || decoded != runtime.Object(a.Status) {
		a.Status = &metav1.Status{Status: metav1.StatusFailure, Code: int32(r.Code), Message: strings.TrimSpace(r.Body.String())}
	}
	return a, nil
}

// ConversionWebhook is added to Answer.Unknown if the request needs a custom resource converted to another version.
const ConversionWebhook = "the answer of the conversion webhook"

// Secrets returns the values of the Secrets that the policies could read: the object, its old version, and params.
func (e *Evaluated) Secrets() *secrets.Values {
	values := &secrets.Values{}
	values.AddAll(e.Inherited)
	if e.Request != nil {
		values.AddObject(e.Request.GetObject())
		values.AddObject(e.Request.GetOldObject())
	}
	for _, evaluation := range e.Trace.Evaluations {
		values.AddObject(evaluation.Param)
		values.AddObject(evaluation.Object)
		for _, mutation := range evaluation.Mutations {
			values.AddObject(mutation.Before)
			values.AddObject(mutation.After)
		}
	}
	return values
}
