package cluster

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/tools/cache"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
	"github.com/celgate/celgate/go/internal/trace"
)

// Decision is the outcome of a request.
type Decision string

// The decisions.
const (
	Admitted  Decision = "admitted"
	Denied    Decision = "denied"
	Undecided Decision = "undecided"
	// Skipped objects are not sent, as the user has asked.
	Skipped Decision = "skipped"
)

// Response is what the requests for one object result in. Only this package writes it: a tool that knows more uses the
// methods in amend.go. Its texts may quote Secrets, so they must pass package redact before they are printed.
type Response struct {
	// Entry is what was sent.
	Entry                             deployment.Entry
	APIVersion, Kind, Namespace, Name string
	Operation                         settings.Operation

	Decision Decision
	// Message is the server's text, or why there is no decision. Reason is that of a denial, such as Invalid.
	Message, Reason string
	// Status is the server's error, or nil.
	Status *metav1.Status
	// Findings are the mistakes for which the object is denied. Message may have only the first.
	Findings []diagnosis.Finding
	// Violations has the findings of all policies, whatever their actions.
	Violations []diagnosis.Finding
	// Hint says how to avoid a denial. TooLarge is true if it recommends --server-side for the object's size.
	Hint     string
	TooLarge bool
	// IsPremature is true if the object is denied because it needs one of Request.Pending.
	IsPremature bool
	// Cause is why there is no decision. It is empty for an object that the user has excluded.
	Cause cause.Cause
	// Variables lists the unset variables that prevented a decision.
	Variables []string
	// IdlePolicies are the policies for a skipped object's kind, which lacks a CRD.
	IdlePolicies []string

	// Unchanged is true if no request is sent because the object already matches the file.
	Unchanged bool
	// Recreation says why the tool deletes the object and creates it again, or is "".
	Recreation string
	// Stored is the admitted object as the server would store it. It is protobuf for a workload that a controller
	// creates.
	Stored json.RawMessage
	// Warnings are those that the client would print. TruncatedWarnings counts those that the server cuts or drops.
	Warnings          []string
	TruncatedWarnings int
	// Annotations are the audit annotations.
	Annotations map[string]string
	// Webhooks are the webhooks that would be called. Their answers are unknown.
	Webhooks    []string
	Assumptions []apiserver.Assumption
	Evaluated   apiserver.Evaluated
	// Pod is the response for a workload's Pod, or for an object that its controller needs first and that is not
	// admitted.
	Pod *Response
	Waiver
	// Secrets are the values that the texts may quote. Anyone may add to them.
	Secrets *secrets.Values

	// generatedName is "" unless the server has chosen the name.
	generatedName string
	// denials are those among Violations that deny the object, and have no exception.
	denials []diagnosis.Finding
	// session has the writes of the request.
	session *apiserver.Session
	// effective is the response to a forwarded request without the excepted policies.
	effective *Response
	// written is what the request leaves of a base, or nil.
	written *write
	// owners are the workloads above an object that a controller creates.
	owners []metav1.Object
}

// Object returns the object's kind, namespace and name, for display.
func (v *Response) Object() string {
	if v.Entry.Failure != nil && v.Kind == "" {
		return v.Entry.Failure.What
	}
	return v.Kind + " " + cache.NewObjectName(v.Namespace, v.Name).String()
}

// Denial returns the violation that the server's message reports, if a policy denied the request.
func (v *Response) Denial() (trace.Violation, bool) {
	if v.Decision != Denied || !v.Evaluated.DeniedByPolicy {
		return trace.Violation{}, false
	}
	return v.Evaluated.Trace.Denial()
}

// Causes returns those of the server's error.
func (v *Response) Causes() []metav1.StatusCause {
	if v.Status == nil || v.Status.Details == nil {
		return nil
	}
	return v.Status.Details.Causes
}

// LacksPort reports whether a Service is refused as another has its node port or address.
func (v *Response) LacksPort() bool { return strings.Contains(v.Message, "already allocated") }

// Causing returns the violations that have an action.
func (v *Response) Causing(action v1.ValidationAction) (found []trace.Violation) {
	for violation := range v.Evaluated.Trace.Violations() {
		if violation.Causes(action) {
			found = append(found, violation)
		}
	}
	return found
}

// IsWarned reports whether the server has warnings, even if it does not send them.
func (v *Response) IsWarned() bool { return len(v.Warnings)+v.TruncatedWarnings > 0 }

// IsAudited reports whether a binding with the action Audit has a failure.
func (v *Response) IsAudited() bool { return len(v.Causing(v1.Audit)) > 0 }

// ServerWarnings returns the warnings that no policy has caused.
func (v *Response) ServerWarnings() []string {
	ofPolicies := v.Causing(v1.Warn)
	return slices.DeleteFunc(slices.Clone(v.Warnings), func(warning string) bool {
		// The server may have truncated the warning.
		return slices.ContainsFunc(ofPolicies, func(violation trace.Violation) bool { return strings.HasPrefix(violation.WarningText(), warning) })
	})
}

// GroupVersionKind returns the object's kind.
func (v *Response) GroupVersionKind() schema.GroupVersionKind {
	return schema.FromAPIVersionAndKind(v.APIVersion, v.Kind)
}

func (v *Response) setUndecided(why *undecidable) {
	v.Decision = Undecided
	v.Cause = why.cause
	v.Message = why.text
}

// Outline returns a copy without the requests and their objects, for callers that keep many responses.
func (v *Response) Outline() *Response {
	outline := *v
	outline.Evaluated = apiserver.Evaluated{}
	outline.Stored = nil
	outline.Pod = nil
	outline.session = nil
	outline.effective = nil
	return &outline
}

// Compact drops what only an explanation needs, for a response that waits to be reported.
func (v *Response) Compact() {
	v.session = nil
	v.effective = nil
	v.Evaluated.Request = nil
	v.Evaluated.Interfaces = nil
	for _, other := range []*Response{v.Pod, v.Remaining} {
		if other != nil {
			other.Compact()
		}
	}
	if d := v.Entry.Document; d != nil && v.Kind == deployment.DefinitionKind && v.Decision == Admitted { // a schema can have megabytes
		v.Entry.Document = new(*d)
		v.Entry.Document.Object = &unstructured.Unstructured{Object: maps.Clone(d.Object.Object)}
		delete(v.Entry.Document.Object.Object, "spec")
	}
}
