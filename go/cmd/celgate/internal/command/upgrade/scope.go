package upgrade

import (
	"fmt"
	"slices"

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
