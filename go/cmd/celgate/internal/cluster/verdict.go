package cluster

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/objectdiff"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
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

// Verdict is the server's predicted response to an object.
type Verdict struct {
	manifests.Place
	// BuiltFrom is the kustomization or chart that has produced the object.
	BuiltFrom  string             `json:"builtFrom,omitempty"`
	APIVersion string             `json:"apiVersion,omitempty"`
	Kind       string             `json:"kind,omitempty"`
	Namespace  string             `json:"namespace,omitempty"`
	Name       string             `json:"name,omitempty"`
	Operation  settings.Operation `json:"operation,omitempty"`
	// Release, Phase and Template tell where in a Helm release the object is sent.
	Release  string `json:"release,omitempty"`
	Phase    string `json:"phase,omitempty"`
	Template string `json:"template,omitempty"`
	deployment.Route
	// Mentions are lines of patches and values that have what is rejected. If none is found, Inputs has the files that reach the object.
	Mentions []Mention `json:"mentions,omitempty"`
	Inputs   []string  `json:"inputs,omitempty"`
	// Unset are the variables that Flux has replaced with an empty text, in a rejected object or in its values.
	Unset []string `json:"unsetVariables,omitempty"`

	Decision Decision `json:"decision"`
	// Message is the server's text, or why there is no decision.
	Message string `json:"message,omitempty"`
	// Reason is the server's reason of a denial, such as Invalid or Forbidden.
	Reason string `json:"reason,omitempty"`
	// Findings are the mistakes for which the server itself rejects the object. Message may have only the first.
	Findings []diagnosis.Finding `json:"findings,omitempty"`
	// Hint says how a denial can be avoided by sending the object in another way.
	Hint string `json:"hint,omitempty"`
	// Unchanged is true if kubectl sends no request because the object already matches the file.
	Unchanged bool `json:"unchanged,omitempty"`
	// Warnings are those that kubectl would print. TruncatedWarnings counts those that the server cuts or drops.
	Warnings          []string `json:"warnings,omitempty"`
	TruncatedWarnings int      `json:"truncatedWarnings,omitempty"`
	// Annotations are the audit annotations.
	Annotations map[string]string `json:"auditAnnotations,omitempty"`
	// Changes are the changes by MutatingAdmissionPolicies, as a JSON patch of the defaulted object.
	Changes []objectdiff.Change `json:"changes,omitempty"`
	// Stored is the object that the server would store, if it is admitted. For a workload that a controller creates, it is protobuf.
	Stored json.RawMessage `json:"-"`
	// Webhooks are the webhooks that would be called. Their responses are unknown.
	Webhooks []string `json:"webhooks,omitempty"`
	// Violations are set by ListViolations.
	Violations []Violation `json:"violations,omitempty"`
	// Pod is the verdict on a workload's Pod, or on an object that its controller needs first and that is not admitted.
	Pod *Verdict `json:"pod,omitempty"`
	// Exceptions are the reasons for which findings do not count. Excepted is true if none counts.
	Exceptions []string `json:"exceptions,omitempty"`
	Excepted   bool     `json:"excepted,omitempty"`
	// Variables are those without a value that are why there is no decision.
	Variables []string `json:"variables,omitempty"`
	// Cause is why there is no decision. It is empty for an object that the user has excluded.
	Cause cause.Cause `json:"cause,omitempty"`

	// Effect is nil unless there is a base. Existing is true if the base has all findings on the object, too. A Pod has its own.
	Effect   *Effect `json:"effect,omitempty"`
	Existing bool    `json:"existing,omitempty"`

	// Part is the ID of the deployment.Part, and Digest stands for the manifest. Both are set only if there is a base.
	Part, Digest         string `json:"-"`
	deployment.Lifecycle `json:"-"`
	// Entry is what was sent.
	Entry deployment.Entry `json:"-"`
	// Status is the server's error, or nil. TooLarge is true if only server-side apply can send the object.
	Status   *metav1.Status `json:"-"`
	TooLarge bool           `json:"-"`
	// DeniedBy is the policy of Denial, or nil.
	DeniedBy *policyset.Policy `json:"-"`
	// Applied are the exceptions whose reasons are in Exceptions. Remaining, which may be nil, is the denial that they leave.
	Applied   settings.Exceptions `json:"-"`
	Remaining *Verdict            `json:"-"`
	// StillWarned is true if a denial is excepted, but a warning is not.
	StillWarned bool `json:"-"`
	// isPremature is true if the object is denied because it needs one of Request.Pending.
	isPremature bool
	// IdlePolicies are the policies for a skipped object's kind, which lacks a CRD.
	IdlePolicies []string `json:"-"`
	// Secrets are the values that the verdict's texts may quote. Print only what Redacted returns.
	Secrets *secrets.Values `json:"-"`

	// session has the writes of the request.
	session *apiserver.Session
	// effective is the verdict on a forwarded request without the excepted policies.
	effective *Verdict
	// written is what the request leaves of a base, or nil.
	written *write
	// owners are the workloads above an object that a controller creates.
	owners []metav1.Object

	Assumptions []apiserver.Assumption `json:"-"`
	// Evaluated is the result of policy evaluation.
	Evaluated apiserver.Evaluated `json:"-"`
}

// Mention is a line with a rejected value or field.
type Mention struct {
	diagnosis.Source
	Text string `json:"text"`
}

// Violation is a failure of a policy that its failurePolicy does not ignore.
type Violation struct {
	Policy  string `json:"policy"`
	Binding string `json:"binding,omitempty"`
	Param   string `json:"param,omitempty"`
	// Field is the validation or mutation that has failed, such as spec.validations[0].
	Field   string `json:"field,omitempty"`
	Message string `json:"message"`
	// Actions are the validation actions that the failure triggers.
	Actions []v1.ValidationAction `json:"actions"`
}

// Object returns the object's kind, namespace and name, for display.
func (v *Verdict) Object() string {
	if v.Entry.Failure != nil && v.Kind == "" {
		return v.Entry.Failure.What
	}
	name := v.Name
	if v.Namespace != "" {
		name = v.Namespace + "/" + name
	}
	return v.Kind + " " + name
}

// Denial returns the violation that the server's message reports, if a policy denied the request.
func (v *Verdict) Denial() (trace.Violation, bool) {
	if v.Decision != Denied || !v.Evaluated.DeniedByPolicy {
		return trace.Violation{}, false
	}
	return v.Evaluated.Trace.Denial()
}

// Causing returns the violations that have an action.
func (v *Verdict) Causing(action v1.ValidationAction) (found []trace.Violation) {
	for violation := range v.Evaluated.Trace.Violations() {
		if violation.Causes(action) {
			found = append(found, violation)
		}
	}
	return found
}

// ListViolations makes the verdict list all violations. The server reports only the first denial.
func (v *Verdict) ListViolations() {
	if v.Pod != nil {
		v.Pod.ListViolations()
	}
	if v.Decision == Undecided {
		return
	}
	for found := range v.Evaluated.Trace.Violations() {
		violation := Violation{Policy: found.Policy, Binding: found.Binding, Param: found.ParamName(), Message: found.Message, Actions: found.Actions}
		if found.Index >= 0 && found.Mutating {
			violation.Field = fmt.Sprintf("spec.mutations[%d]", found.Index)
		} else if found.Index >= 0 {
			violation.Field = fmt.Sprintf("spec.validations[%d]", found.Index)
		}
		v.Violations = append(v.Violations, violation)
	}
}

// IsWarned reports whether the server has warnings, even if it does not send them.
func (v *Verdict) IsWarned() bool { return len(v.Warnings)+v.TruncatedWarnings > 0 }

// IsAudited reports whether a binding with the action Audit has a failure.
func (v *Verdict) IsAudited() bool { return len(v.Causing(v1.Audit)) > 0 }

// ServerWarnings returns the warnings that no policy has caused.
func (v *Verdict) ServerWarnings() []string {
	ofPolicies := v.Causing(v1.Warn)
	return slices.DeleteFunc(slices.Clone(v.Warnings), func(warning string) bool {
		// The server may have truncated the warning.
		return slices.ContainsFunc(ofPolicies, func(violation trace.Violation) bool { return strings.HasPrefix(violation.WarningText(), warning) })
	})
}

// GroupVersionKind returns the object's kind.
func (v *Verdict) GroupVersionKind() schema.GroupVersionKind {
	return schema.FromAPIVersionAndKind(v.APIVersion, v.Kind)
}

func (v *Verdict) setUndecided(why *undecidable) {
	v.Decision = Undecided
	v.Cause = why.cause
	v.Message = why.text
}

// Outline returns a copy without the requests and their objects, for callers that keep many verdicts.
func (v *Verdict) Outline() *Verdict {
	outline := *v
	outline.Evaluated = apiserver.Evaluated{}
	outline.Stored = nil
	outline.Pod = nil
	outline.session = nil
	outline.effective = nil
	return &outline
}

// Compact drops what only an explanation needs, for a verdict that waits to be reported.
func (v *Verdict) Compact() {
	v.session = nil
	v.effective = nil
	v.Evaluated.Request = nil
	v.Evaluated.Interfaces = nil
	for _, other := range []*Verdict{v.Pod, v.Remaining} {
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

// HideInNames hides secret values from which a chart has made names. The names of the chain are no secret.
func (v *Verdict) HideInNames(values []string) {
	if len(values) == 0 {
		return
	}
	hidden := secrets.Of(values)
	hide := func(name string) string {
		if slices.ContainsFunc(v.Chain, func(u deployment.Unit) bool { return name == u.Name || name == u.Namespace }) {
			return name
		}
		return hidden.Hide(name)
	}
	for part := v; part != nil; part = part.Pod {
		part.Name = hide(part.Name)
		part.Namespace = hide(part.Namespace)
		for i, a := range part.Assumptions {
			part.Assumptions[i].Subject = hide(a.Subject)
		}
	}
}

// Hide removes the values of Secrets and the credentials of URLs from a text about the verdict.
func (v *Verdict) Hide(text string) string {
	if v.Secrets != nil {
		text = v.Secrets.Hide(text)
	}
	return secrets.HideInURLs(text)
}

// Redacted returns a copy without the values of Secrets in the fields that JSON output has. Its message is the same in each run.
func (v *Verdict) Redacted() *Verdict {
	shown := *v
	if v.Pod != nil {
		shown.Pod = v.Pod.Redacted()
	}
	hide := v.Hide
	shown.Message = withoutBookkeeping(hide(v.Message))
	shown.Findings = v.redactedFindings(hide)
	shown.Hint = hide(v.Hint)
	if v.Effect != nil {
		shown.Effect = new(*v.Effect)
		shown.Effect.Reason = hide(v.Effect.Reason)
	}
	shown.Warnings = slices.Clone(v.Warnings)
	for i, warning := range v.Warnings {
		shown.Warnings[i] = hide(warning)
	}
	shown.Annotations = maps.Clone(v.Annotations)
	for key, value := range v.Annotations {
		shown.Annotations[key] = hide(value)
	}
	shown.Violations = slices.Clone(v.Violations)
	for i, violation := range v.Violations {
		shown.Violations[i].Message = hide(violation.Message)
	}
	if v.Secrets == nil {
		return &shown
	}
	shown.Changes = slices.Clone(v.Changes)
	for i, change := range v.Changes {
		shown.Changes[i].Path = v.Secrets.HideTree(change.Path).([]any)
		shown.Changes[i].New = v.Secrets.HideTree(change.New)
	}
	return &shown
}
