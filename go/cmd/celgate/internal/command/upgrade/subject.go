package upgrade

import (
	"regexp"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"

	"github.com/celgate/celgate/go/cmd/celgate/internal/command/lint"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// subject is a policy with its bindings and params. Deployments and suites in which these are equal share a subject.
type subject struct {
	policy *Policy
	// definition is the digest of the policy alone.
	definition  string
	places      []manifests.Place
	deployments []string
	// shared is true if the policy also exists outside of deployments.
	shared bool
	// reached is true if the policy was evaluated for one of the user's objects, and tried once typical objects were sent.
	reached, tried bool
	gap            gap
	// shown has the fields whose result differs for one of the user's objects.
	shown map[string]bool
	// refused is true if the old version would not create the policy.
	refused bool
	// compilesDifferently is true if an expression compiles in only one of the versions.
	compilesDifferently bool
	// uncompilable are the fields that compile only in the old version.
	uncompilable []string
}

// change returns a change at a line of a field's text, or at the field if line is 0.
func (s *subject) change(kind Kind, field string, line int) *Change {
	return &Change{
		Place: s.policy.Lines.Place(s.policy.Place, field, line), Change: kind, subjects: []*subject{s},
		Object: s.policy.Kind() + " " + s.policy.Name, Policy: s.policy.Name, Field: field,
	}
}

// enforces reports whether the policy can deny requests. One without a binding is assumed to get the action Deny.
func (s *subject) enforces() bool {
	return s.policy.Mutating || len(s.policy.Bindings) == 0 ||
		slices.ContainsFunc(s.policy.Bindings, func(b *policyset.Binding) bool { return slices.Contains(b.Spec.ValidationActions, v1.Deny) })
}

var variableRead = regexp.MustCompile(`variables\s*\.\s*(\w+)`)

// expressionsOf returns the expressions within a field, and the variables that they read.
func (s *subject) expressionsOf(field string) (found []policyset.Expression) {
	read := map[string]bool{}
	for _, e := range slices.Backward(s.policy.Expressions()) { // a variable reads only earlier ones
		if strings.HasPrefix(e.Field, field) || e.Role == policyset.Variable && read[s.policy.Spec.Variables[e.Index].Name] {
			found = append(found, e)
			for _, match := range variableRead.FindAllStringSubmatch(e.Text, -1) {
				read[match[1]] = true
			}
		}
	}
	return found
}

// orCallsOf returns the calls of or and orValue on plain values that a field depends on.
func (s *subject) orCallsOf(field string) []lint.OrCall {
	expressions := s.expressionsOf(field)
	isRead := func(call lint.OrCall) bool { return slices.Contains(expressions, call.Expression) }
	return lists.Filter(s.policy.OrCalls, isRead)
}

// stopsCompiling reports whether a field depends on an expression that compiles only in the old version.
func (s *subject) stopsCompiling(field string) bool {
	return slices.ContainsFunc(s.expressionsOf(field), func(e policyset.Expression) bool { return slices.Contains(s.uncompilable, e.Field) })
}

var paramsRead = regexp.MustCompile(`\bparams\b`)

func (s *subject) readsParams(field string) bool {
	return slices.ContainsFunc(s.expressionsOf(field), func(e policyset.Expression) bool { return paramsRead.MatchString(e.Text) })
}
