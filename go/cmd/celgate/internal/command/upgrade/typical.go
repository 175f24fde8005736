package upgrade

import (
	"fmt"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Trial has the requests for typical objects that were sent to a policy with one binding and one param.
type Trial struct {
	Requests []Request
	// LacksParam is true if the policy needs a param that is not known.
	LacksParam bool
}

// NeedsTypical reports whether a policy has yet to be tried on typical objects. Call it after all scopes have been added.
func (scope *Scope) NeedsTypical(key PolicyKey) bool {
	s := scope.subjects[key]
	return s != nil && !s.tried && !scope.comparison.isCompletedElsewhere(s)
}

// CompareTypical compares all trials of a policy. It must follow the user's objects, whose results take precedence.
func (scope *Scope) CompareTypical(key PolicyKey, trials []Trial) {
	s := scope.subjects[key]
	s.tried = true
	s.gap = gapOf(s, trials)
	for _, trial := range trials {
		for _, r := range trial.Requests {
			scope.compare(&request{Request: r, typical: true})
		}
	}
}

// gap is why typical objects say little about a policy.
type gap struct{ reason, fix string }

var (
	noObject = gap{"no typical object matches", "pass objects that match, with --operation or --subresource if needed, or the CRDs of their kinds"}
	noParams = gap{"the params are not known", "pass them with --with"}
)

func gapOf(s *subject, trials []Trial) gap {
	var all []*Evaluation
	for _, trial := range trials {
		for _, r := range trial.Requests {
			all = append(all, slices.Concat(r.Before.Evaluations, r.After.Evaluations)...)
		}
	}
	applied := lists.Filter(all, func(e *Evaluation) bool { return e.Applied })
	switch {
	case len(applied) == 0:
		return noObject
	case slices.ContainsFunc(trials, func(t Trial) bool { return t.LacksParam }):
		return noParams
	case s.policy.Spec.ParamKind == nil || len(s.policy.Bindings) > 0:
		return gap{}
	}
	// Without a binding, the params are a guess. The guess is wrong if an expression that reads them fails every time.
	for _, field := range sortedFields(applied...) {
		if s.readsParams(field) && !slices.ContainsFunc(applied, func(e *Evaluation) bool { return !e.Outcomes[field].IsError }) {
			return noParams
		}
	}
	return gap{}
}

// reportGaps reports the policies that were not compared. If the user has supplied objects, it only warns.
func (c *Comparison) reportGaps(subjects []*subject) {
	for _, g := range []gap{noObject, noParams} {
		var policies []string
		for _, s := range subjects {
			if s.gap != g || s.reached {
				continue
			}
			if c.hasObjects {
				policies = lists.AppendNew(policies, s.policy.Name)
			} else {
				c.cannotTell(s, g.reason, g.fix)
			}
		}
		if len(policies) > 0 {
			c.summary.Uncompared += len(policies)
			c.Warn(fmt.Sprintf("none of the objects reaches these policies, and %s: %s", g.reason, display.Names(policies)))
		}
	}
}
