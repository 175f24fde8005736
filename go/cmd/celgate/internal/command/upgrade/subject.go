package upgrade

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"

	"github.com/celgate/celgate/go/cmd/celgate/internal/command/lint"
	"github.com/celgate/celgate/go/cmd/celgate/internal/command/upgrade/sides"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// subject is a policy with its bindings and params. Deployments and suites in which these are equal share a subject.
type subject struct {
	*policyset.Policy
	place manifests.Place
	// lines may be empty. Changes are then reported at place.
	lines manifests.Fields
	// params and crds identify the content of the policy's params and of the CRDs that it refers to. They are never printed.
	params, crds []string

	orCalls []lint.OrCall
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
	shown []string
	// refused is true if the old version would not create the policy.
	refused bool
	// compilesDifferently is true if an expression compiles in only one of the versions.
	compilesDifferently bool
	// uncompilable are the fields that compile only in the old version.
	uncompilable []string
}

// addSubject adds a policy to a scope, and checks it if it is new. It identifies the policy by its content, because overlays
// patch a policy without changing its name or its place.
func (c *comparison) addSubject(scope *scope, s *subject) error {
	s.definition = deployment.Digest(s.Kind(), s.Name, s.Spec, s.Mutations)
	parts := []any{s.definition, s.params, s.crds}
	for _, binding := range s.Bindings {
		parts = append(parts, binding.Spec)
	}
	digest := deployment.Digest(parts)
	if c.byDigest[digest] == nil {
		c.byDigest[digest] = s
		c.subjects = append(c.subjects, s)
		s.orCalls = lint.OrCalls(s.Policy)
		if err := c.checkPolicy(s); err != nil {
			return &manifests.Error{Place: s.place, Err: fmt.Errorf("checking policy %s: %w", s.Name, err)}
		}
	}
	known := c.byDigest[digest]
	known.places = lists.AppendNew(known.places, s.place)
	if scope.name == "" {
		known.shared = true
	} else {
		known.deployments = lists.AppendNew(known.deployments, scope.name)
	}
	scope.subjects[sides.PolicyKey{Kind: s.Kind(), Name: s.Name}] = known
	return nil
}

// markReached records that one of the user's objects has reached a policy. That also holds for the shared version of which a
// deployment has only replaced a param.
func (c *comparison) markReached(s *subject) {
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
func (c *comparison) isCompletedElsewhere(s *subject) bool {
	return s.shared && !s.reached && slices.ContainsFunc(c.subjects, func(other *subject) bool {
		if other.definition != s.definition {
			return false
		}
		isBound := len(s.Bindings) > 0
		if isBound != (len(other.Bindings) > 0) {
			return !isBound
		}
		return len(s.params) == 0 && len(other.params) > 0
	})
}

// locate lists the copies of a change's policy, and the affected deployments if the policy differs between deployments.
func (c *comparison) locate(change *Change) {
	for _, s := range change.subjects {
		for _, place := range s.places[1:] {
			change.Copies = lists.AppendNew(change.Copies, place.String())
		}
		if slices.ContainsFunc(c.subjects, func(other *subject) bool { return other != s && other.Name == s.Name }) {
			change.Deployments = lists.AppendNew(change.Deployments, s.deployments...)
		}
	}
}

// enforces reports whether the policy can deny requests. One without a binding is assumed to get the action Deny.
func (s *subject) enforces() bool {
	return s.Mutating || len(s.Bindings) == 0 ||
		slices.ContainsFunc(s.Bindings, func(b *policyset.Binding) bool { return slices.Contains(b.Spec.ValidationActions, v1.Deny) })
}

var variableRead = regexp.MustCompile(`variables\s*\.\s*(\w+)`)

// expressionsOf returns the expressions within a field, and the variables that they read.
func (s *subject) expressionsOf(field string) (found []policyset.Expression) {
	read := map[string]bool{}
	for _, e := range slices.Backward(s.Expressions()) { // a variable reads only earlier ones
		if strings.HasPrefix(e.Field, field) || e.Role == policyset.Variable && read[s.Spec.Variables[e.Index].Name] {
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
	return lists.Filter(s.orCalls, isRead)
}

// stopsCompiling reports whether a field depends on an expression that compiles only in the old version.
func (s *subject) stopsCompiling(field string) bool {
	return slices.ContainsFunc(s.expressionsOf(field), func(e policyset.Expression) bool { return slices.Contains(s.uncompilable, e.Field) })
}

var paramsRead = regexp.MustCompile(`\bparams\b`)

func (s *subject) readsParams(field string) bool {
	return slices.ContainsFunc(s.expressionsOf(field), func(e policyset.Expression) bool { return paramsRead.MatchString(e.Text) })
}
