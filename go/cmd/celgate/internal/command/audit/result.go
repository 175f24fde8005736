package audit

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/objectdiff"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Subject identifies the object, operation and binding of a finding or mutation.
type Subject struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	Namespace  string `json:"namespace,omitempty"`
	Name       string `json:"name"`
	Operation  string `json:"operation"`
	Binding    string `json:"binding,omitempty"`
}

// Mutation is an object that a policy would change.
type Mutation struct {
	Subject
	// Fields are the changed fields. Changes has their values as a JSON patch, unless they could come from a Secret.
	Fields  []string            `json:"fields"`
	Changes []objectdiff.Change `json:"changes,omitempty"`
}

// Text describes the changes.
func (m *Mutation) Text() string {
	if len(m.Changes) == 0 {
		return "changes " + strings.Join(m.Fields, ", ")
	}
	return strings.Join(slices.Concat(lists.Map(m.Changes, objectdiff.Change.Lines)...), "; ")
}

// Finding is an object that violates a policy.
type Finding struct {
	Subject
	// Actions are the binding's validationActions. Denied is true if the request is denied now; otherwise it would be
	// denied with the action Deny.
	Actions []string `json:"validationActions,omitempty"`
	Denied  bool     `json:"denied"`
	// Message is empty if it could quote a Secret.
	Message    string `json:"message,omitempty"`
	Expression string `json:"expression,omitempty"`
}

// Object returns the object's kind and name, for display.
func (s *Subject) Object() string { return s.Kind + " " + s.Name }

func (s *Subject) compare(other *Subject) int {
	return cmp.Or(cmp.Compare(s.Namespace, other.Namespace), cmp.Compare(s.Kind, other.Kind), cmp.Compare(s.Name, other.Name))
}

// Text is the message, or the expression if there is no message that may be shown.
func (f *Finding) Text() string {
	switch {
	case f.Message != "":
		return f.Message
	case f.Expression != "":
		return "failed expression (its message may quote a Secret): " + f.Expression
	default:
		return "the policy cannot be evaluated. Its message is not shown, as it may quote a Secret"
	}
}

// Policy is the audit result of one policy.
type Policy struct {
	Name    string   `json:"name"`
	Actions []string `json:"validationActions"`
	// Matched is true if the policy was evaluated for at least one object.
	Matched bool `json:"matched"`
	// Denied and Others count objects. Others would be denied if the policy's bindings had the action Deny.
	Denied   int        `json:"denied"`
	Others   int        `json:"deniedWithDeny"`
	Findings []*Finding `json:"findings"`
	// Changed counts the objects that a mutating policy would change.
	Changed   int         `json:"changed,omitempty"`
	Mutations []*Mutation `json:"mutations,omitempty"`

	bound bool
}

// Objects is the number of objects that violate the policy.
func (p *Policy) Objects() int { return p.Denied + p.Others }

// Result is the result of an audit.
type Result struct {
	Cluster string    `json:"cluster"`
	Time    time.Time `json:"time"`
	// Namespace is empty if all namespaces were audited.
	Namespace string `json:"namespace,omitempty"`
	// Checked is the number of objects that policies could match.
	Checked int `json:"checked"`
	// Denied and Others are like the fields of Policy, but count each object only once.
	Denied  int `json:"denied"`
	Others  int `json:"deniedWithDeny"`
	Changed int `json:"changed,omitempty"`
	// Policies are the validating policies.
	Policies []*Policy `json:"policies"`
	Mutating []*Policy `json:"mutatingPolicies,omitempty"`
	// Warnings are about the policies.
	Warnings []string `json:"warnings,omitempty"`
	// Problems are the read errors.
	Problems []string `json:"problems,omitempty"`
	apiserver.VersionInfo
}

// All returns the policies of both kinds.
func (r *Result) All() []*Policy { return slices.Concat(r.Policies, r.Mutating) }

// sort orders policies by descending number of denials, and findings by object.
func (r *Result) sort() {
	for _, policies := range [][]*Policy{r.Policies, r.Mutating} {
		slices.SortFunc(policies, func(a, b *Policy) int {
			return cmp.Or(cmp.Compare(b.Denied, a.Denied), cmp.Compare(b.Others, a.Others), cmp.Compare(b.Changed, a.Changed), cmp.Compare(a.Name, b.Name))
		})
	}
	for _, p := range r.All() {
		slices.SortStableFunc(p.Findings, func(a, b *Finding) int { return a.compare(&b.Subject) })
		slices.SortStableFunc(p.Mutations, func(a, b *Mutation) int { return a.compare(&b.Subject) })
	}
}
