package upgrade

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"

	"github.com/celgate/celgate/go/cmd/celgate/internal/command/lint"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Policy is a policy with its bindings, as one deployment has it.
type Policy struct {
	*policyset.Policy
	Place manifests.Place
	// Lines may be empty. Changes are then reported at Place.
	Lines   manifests.Fields
	OrCalls []lint.OrCall
	// Params and CRDs identify the content of the policy's params and of the CRDs that it refers to. They are never printed.
	Params, CRDs []string
}

// Scope is a set of policies that are in force together.
type Scope struct {
	comparison *Comparison
	subjects   map[PolicyKey]*subject
}

// NewScope adds the policies of a deployment, such as an overlay, and checks those that are new. deployment is "" for
// plain files, suites and clusters.
func (c *Comparison) NewScope(deployment string, policies []*Policy) (*Scope, error) {
	scope := &Scope{comparison: c, subjects: map[PolicyKey]*subject{}}
	for _, policy := range policies {
		s, err := c.subjectFor(policy)
		if err != nil {
			return nil, &manifests.Error{Place: policy.Place, Err: fmt.Errorf("checking policy %s: %w", policy.Name, err)}
		}
		s.places = lists.AppendNew(s.places, policy.Place)
		if deployment == "" {
			s.shared = true
		} else {
			s.deployments = lists.AppendNew(s.deployments, deployment)
		}
		scope.subjects[PolicyKey{policy.Kind(), policy.Name}] = s
	}
	return scope, nil
}

// subjectFor identifies a policy by its content, because overlays patch a policy without changing its name or its place.
func (c *Comparison) subjectFor(policy *Policy) (*subject, error) {
	definition := lint.Digest([]any{policy.Kind(), policy.Name, policy.Spec, policy.Mutations})
	parts := []any{definition, policy.Params, policy.CRDs}
	for _, binding := range policy.Bindings {
		parts = append(parts, binding.Spec)
	}
	digest := lint.Digest(parts)
	if known := c.byDigest[digest]; known != nil {
		return known, nil
	}
	s := &subject{policy: policy, definition: definition, shown: map[string]bool{}}
	c.byDigest[digest] = s
	c.subjects = append(c.subjects, s)
	return s, c.checkPolicy(s)
}

// markReached records that one of the user's objects has reached a policy. That also holds for the shared version of which a
// deployment has only replaced a param.
func (c *Comparison) markReached(s *subject) {
	if s.reached {
		return
	}
	s.reached = true
	for _, other := range c.subjects {
		if !s.shared && other.shared && other.definition == s.definition && !c.isCompletedElsewhere(other) {
			other.reached = true
		}
	}
}

// isCompletedElsewhere reports whether a shared policy lacks a binding or params only because deployments supply them.
func (c *Comparison) isCompletedElsewhere(s *subject) bool {
	return s.shared && !s.reached && slices.ContainsFunc(c.subjects, func(other *subject) bool {
		if other.definition != s.definition {
			return false
		}
		isBound := len(s.policy.Bindings) > 0
		if isBound != (len(other.policy.Bindings) > 0) {
			return !isBound
		}
		return len(s.policy.Params) == 0 && len(other.policy.Params) > 0
	})
}

// locate lists the copies of a change's policy, and the affected deployments if the policy differs between deployments.
func (c *Comparison) locate(change *Change) {
	for _, s := range change.subjects {
		for _, place := range s.places[1:] {
			change.Copies = lists.AppendNew(change.Copies, place.String())
		}
		if slices.ContainsFunc(c.subjects, func(other *subject) bool { return other != s && other.policy.Name == s.policy.Name }) {
			change.Deployments = lists.AppendNew(change.Deployments, s.deployments...)
		}
	}
}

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
