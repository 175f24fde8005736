package apiserver

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/warning"

	"github.com/celgate/celgate/go/cmd/celgate/internal/changes"
	"github.com/celgate/celgate/go/internal/trace"
)

// Answer is what the server says to a request, how its policies came to that, and what it had to assume.
type Answer struct {
	// Method is that of the request, and Code the HTTP status.
	Method string
	Code   int
	// Status is the error, or nil.
	Status *metav1.Status
	// Object is the object that the server would store, or another success.
	Object json.RawMessage
	// Warnings are in the order of the response.
	Warnings []string
	// TruncatedWarnings is the number of warnings that the response has only in part or not at all. The server limits their
	// total length, and drops those with a line break.
	TruncatedWarnings int
	// Annotations are those of the audit event.
	Annotations map[string]string
	// Webhooks are the names of the webhooks that the request would call.
	Webhooks []string
	// Unknown says what would have to be known for an answer that holds in the cluster. It is empty if nothing is missing.
	Unknown []string
	// Assumptions are what the answer depends on, and a cluster may have otherwise.
	Assumptions []Assumption

	Evaluated
}

// Evaluated is what policies did in a request.
type Evaluated struct {
	Trace trace.Trace
	// Mutated and Validated say that the request has reached the mutating and the validating policies.
	Mutated, Validated bool
	// DeniedByPolicy says that the answer is the denial of a policy's plugin.
	DeniedByPolicy bool
	// Changes are those of all mutating policies that the server would store, in the version of the request.
	Changes []changes.Change
	// Request is what policies have read, with the object as mutations have left it. It is nil if it has reached none.
	Request    admission.Attributes
	Interfaces admission.ObjectInterfaces
}

// exchange is a request that the server is answering. Its methods do nothing if it is nil.
type exchange struct {
	// preparing says that the request creates the former state of an object.
	preparing bool

	// lock guards what plugins add from other goroutines.
	lock   sync.Mutex
	answer Answer
	// warnings are all that the server was asked to send.
	warnings []string
	// needsConversion says that a conversion webhook would have been called.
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

func appendNew[T comparable](list []T, element T) []T {
	if slices.Contains(list, element) {
		return list
	}
	return append(list, element)
}

// calls notes that the request would call a webhook.
func (e *exchange) calls(webhook string) {
	e.update(func() { e.answer.Webhooks = appendNew(e.answer.Webhooks, webhook) })
}

// lacks notes that something would have to be known.
func (e *exchange) lacks(what string) {
	e.update(func() { e.answer.Unknown = appendNew(e.answer.Unknown, what) })
}

func (e *exchange) assumes(a Assumption) {
	e.update(func() { e.answer.Assumptions = appendNew(e.answer.Assumptions, a) })
}

func (e *exchange) converts() { e.update(func() { e.needsConversion = true }) }

// warningRecorder is a function as a warning.Recorder.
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

// response is an http.ResponseWriter that keeps everything.
type response struct {
	header http.Header
	code   int
	body   bytes.Buffer
}

// Header implements http.ResponseWriter.
func (r *response) Header() http.Header { return r.header }

// WriteHeader implements http.ResponseWriter.
func (r *response) WriteHeader(code int) {
	if r.code == 0 {
		r.code = code
	}
}

func (r *response) Write(data []byte) (int, error) {
	r.WriteHeader(http.StatusOK)
	return r.body.Write(data)
}

func (r *response) toClient(request *http.Request) *http.Response {
	return &http.Response{StatusCode: r.code, Header: r.header, Body: io.NopCloser(bytes.NewReader(r.body.Bytes())), Request: request, ProtoMajor: 1, ProtoMinor: 1}
}

// finish completes the answer with the response.
func (e *exchange) finish(r *response) (*Answer, error) {
	a := &e.answer
	a.Code = r.code
	warnings, errs := utilnet.ParseWarningHeaders(r.header["Warning"])
	if len(errs) > 0 {
		return nil, fmt.Errorf("warnings: %w", errs[0])
	}
	for _, warning := range warnings {
		a.Warnings = append(a.Warnings, warning.Text)
	}
	slices.Sort(e.warnings)
	for _, text := range slices.Compact(e.warnings) {
		if !slices.Contains(a.Warnings, text) {
			a.TruncatedWarnings++
		}
	}
	if r.code < http.StatusBadRequest {
		a.Object = r.body.Bytes()
		if e.needsConversion {
			e.calls("for the conversion of custom resources")
		}
		return a, nil
	}
	if e.needsConversion {
		e.lacks(ConversionWebhook)
	}
	a.Status = &metav1.Status{}
	if json.Unmarshal(r.body.Bytes(), a.Status) != nil || a.Status.Kind != "Status" {
		a.Status = &metav1.Status{Status: metav1.StatusFailure, Code: int32(r.code), Message: strings.TrimSpace(r.body.String())}
	}
	return a, nil
}

// ConversionWebhook is among an answer's Unknown if the request needs a custom resource in another version.
const ConversionWebhook = "the answer of the conversion webhook"
