package upgrade

import (
	"regexp"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"

	"github.com/celgate/celgate/go/cmd/celgate/internal/lint"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/policyset"
)

// subject is a policy that is compared. Several suites may share it.
type subject struct {
	*manifests.Document
	lines   manifests.Fields
	policy  *policyset.Policy
	orCalls []lint.OrCall
	// reached is true if the policy was evaluated for one of the user's objects, and tried once typical objects were sent.
	reached, tried bool
	gap            gap
	// shown has the fields whose result differs for one of the user's objects.
	shown map[string]bool
	// refused is true if the old version would not create the policy.
	refused bool
	// compilesDifferently is true if an expression compiles in only one of the versions.
	compilesDifferently bool
}

// change returns a change at a line of a field's text, or at the field if line is 0.
func (s *subject) change(kind Kind, field string, line int) *Change {
	return &Change{
		Place: s.lines.Place(s.Place, field, line), Change: kind, Object: s.policy.Kind() + " " + s.policy.Name, Policy: s.policy.Name, Field: field,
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
	return slices.DeleteFunc(slices.Clone(s.orCalls), func(call lint.OrCall) bool { return !slices.Contains(expressions, call.Expression) })
}
