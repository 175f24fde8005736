package upgrade

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	celconfig "k8s.io/apiserver/pkg/apis/cel"

	"github.com/celgate/celgate/go/cmd/celgate/internal/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/live"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/verdict"
)

// request is a request with what both versions do with it.
type request struct {
	// place is empty for a typical object.
	place         manifests.Place
	object        *unstructured.Unstructured
	name          string
	before, after *observation
	// again is the old version's second answer, or nil. What differs from before comes from a UID, a time or a generated name.
	again *observation
	// mutated is true once a mutation has differed.
	mutated bool
}

func (r *request) isTypical() bool { return r.place.File == "" }

// send compares the answers to the requests of a call, and returns them.
func (c *comparison) send(ctx context.Context, work *call, typical bool) ([]*observation, error) {
	before, after, err := c.sides.do(ctx, work)
	if err != nil {
		return nil, err
	}
	for i := range before.Observations {
		r := &request{before: before.Observations[i], after: after.Observations[i]}
		if len(work.Documents) > 0 {
			r.place, r.object, r.name = work.Documents[i].Place, work.Documents[i].Object, r.before.Object
			if !sameOutcomes(r.before, r.after) || r.before.Pod != nil && r.after.Pod != nil && !sameOutcomes(r.before.Pod, r.after.Pod) {
				again, err := c.sides.repeat(ctx, &call{Existing: work.Existing, Documents: work.Documents[i : i+1], Request: work.Request})
				if err != nil {
					return nil, err
				}
				r.again = again.Observations[0]
			}
		} else {
			a := &work.Admissions[i]
			r.object, r.place.File, r.name = cmp.Or(a.Object, a.OldObject), live.Path, fmt.Sprintf("%s of %s", a.Operation, r.before.Object)
			if typical {
				r.place.File, r.name = "", fmt.Sprintf("%s of a typical %s", strings.TrimSpace(string(a.Operation)+" "+a.Subresource), r.object.GetKind())
			}
		}
		c.compare(r)
		c.comparePod(r)
	}
	if !typical {
		c.summary.Requests += len(before.Observations)
		c.progress.Objects("compared", int64(c.summary.Requests), 0)
	}
	return slices.Concat(before.Observations, after.Observations), nil
}

// comparePod compares what the controllers create for a workload that both versions admit. If only one version gets as far
// as the Pod, the other has denied an object before it.
func (c *comparison) comparePod(workload *request) {
	if workload.before.Pod == nil || workload.after.Pod == nil {
		return
	}
	r := *workload
	r.before, r.after = workload.before.Pod, workload.after.Pod
	if r.again != nil {
		r.again = r.again.Pod
	}
	if r.before.Kind == r.after.Kind {
		r.name = "the " + r.before.Kind + " of " + workload.name
	} else if r.name = "the Pod of " + workload.name; r.before.Kind == "Pod" {
		r.before = &observation{Decision: verdict.Admitted, Validated: true}
	} else {
		r.after = &observation{Decision: verdict.Admitted, Validated: true}
	}
	c.compare(&r)
}

func sameOutcomes(a, b *observation) bool {
	return slices.EqualFunc(a.Evaluations, b.Evaluations, func(a, b *evaluation) bool {
		return !slices.ContainsFunc(sortedFields(a, b), func(field string) bool { return a.Outcomes[field] != b.Outcomes[field] })
	})
}

// find returns the evaluation with a key. A policy that does not match has an empty one, and one that is not reached has none.
func (o *observation) find(key evaluationKey) *evaluation {
	if at := slices.IndexFunc(o.Evaluations, func(e *evaluation) bool { return e.evaluationKey == key }); at >= 0 {
		return o.Evaluations[at]
	}
	if !o.Validated || key.Reinvocation {
		return nil
	}
	return &evaluation{}
}

func (c *comparison) compare(r *request) {
	if r.before.Decision == verdict.Undecided || r.after.Decision == verdict.Undecided {
		c.compareUndecided(r)
		return
	}
	explained, seen := r.before.Decision == r.after.Decision, map[evaluationKey]bool{}
	for _, e := range slices.Concat(r.before.Evaluations, r.after.Evaluations) {
		s := c.inForce[e.Policy]
		if s == nil {
			continue
		}
		s.reached = s.reached || e.Applied && !r.isTypical()
		if e.Foreign && !(r.isTypical() && s.reached) {
			c.addFallback(s)
		}
		if before, after := r.before.find(e.evaluationKey), r.after.find(e.evaluationKey); before != nil && after != nil && !seen[e.evaluationKey] {
			seen[e.evaluationKey] = true
			explained = c.compareEvaluations(r, s, e.evaluationKey, before, after) || explained
		}
	}
	if !explained && !r.isTypical() {
		c.addServerChange(r)
	}
}

func (c *comparison) addFallback(s *subject) {
	change := s.change(Unknown, "spec.mutations", 0)
	change.Text = fmt.Sprintf("%s to upstream's engine, which this command has only for %s", fallsBack, kubeversion.Built)
	change.Explanation = c.explain(&evidence{subject: s, field: change.Field, outcomes: [2]outcome{{IsError: true, Text: change.Text}}})
	if !slices.Contains(fallbackCauses, change.Cause) {
		change.Explanation = Explanation{Fix: "`celgate explain` shows why. Try the policy on a server"}
	}
	c.add(change)
}

func (c *comparison) compareUndecided(r *request) {
	switch kind := r.object.GroupVersionKind(); {
	case apiserver.CanServe(c.from, kind) && !apiserver.CanServe(c.to, kind):
		c.add(c.unserved(&manifests.Document{Place: r.place, Object: r.object}))
	case r.before.Decision == verdict.Undecided:
		c.add(&Change{Place: r.place, Change: Unknown, Object: r.name, Text: r.before.Message})
	default:
		c.add(&Change{Place: r.place, Change: Unknown, Object: r.name, Text: fmt.Sprintf("with %s: %s", c.to, r.after.Message)})
	}
}

// addServerChange adds a decision that changes although no policy's does.
func (c *comparison) addServerChange(r *request) {
	describe := func(o *observation) string {
		if o.Decision == verdict.Denied {
			return outcome{Action: v1.Deny, Text: o.Message}.describe(false, c.live && r.object.GetKind() == "Secret")
		}
		return string(o.Decision)
	}
	cause := serverCause
	if r.mutated {
		cause = mutationCause
	}
	c.add(&Change{Place: r.place, Change: Decision, Object: r.name, Explanation: cause},
		Example{Place: r.place, Object: r.name, Before: describe(r.before), After: describe(r.after)})
}

// compareEvaluations reports whether the evaluation changes the decision.
func (c *comparison) compareEvaluations(r *request, s *subject, key evaluationKey, before, after *evaluation) (decides bool) {
	fields := slices.DeleteFunc(sortedFields(before, after), func(field string) bool { return before.Outcomes[field] == after.Outcomes[field] })
	if len(fields) == 0 {
		if !r.isTypical() || !s.reached {
			c.compareCosts(r, s, before, after)
		}
		return false
	}
	outcomeOf := func(e *evaluation, field string) outcome { return e.Outcomes[field] }
	for _, field := range []string{conditionsField, wholeField} { // these replace all other outcomes
		if slices.Contains(fields, field) {
			fields, outcomeOf = []string{field}, (*evaluation).strongest
		}
	}
	for _, field := range fields {
		old, current := outcomeOf(before, field), outcomeOf(after, field)
		if r.isTypical() && s.compilesDifferently && strings.HasPrefix(current.Text, "compilation error") {
			continue // reported without a request
		}
		change := r.classify(s, field, old, current)
		if (change == Message || change == Mutation) && r.again != nil {
			if again := r.again.find(key); again != nil && outcomeOf(again, field) != old {
				continue
			}
		}
		secret := c.live && (r.object.GetKind() == "Secret" || s.policy.Spec.ParamKind != nil && s.policy.Spec.ParamKind.Kind == "Secret")
		example := Example{
			Place: r.place, Object: r.name, Binding: key.Binding, Param: key.Param,
			Before: old.describe(s.policy.Mutating, secret), After: current.describe(s.policy.Mutating, secret),
		}
		if r.isTypical() {
			example.Binding = ""
		}
		found := s.change(change, field, 0)
		found.Explanation = c.explain(&evidence{subject: s, field: field, outcomes: [2]outcome{old, current}, afterMutation: r.mutated})
		switch {
		case r.isTypical() && s.reached:
			if change == Message || s.shown[field] {
				continue
			}
			found.Change, found.Text = Risk, "none of your objects shows this"
		case s.refused:
			found.Text = fmt.Sprintf("%s would not create this policy, so this matters only if it is stored already", c.from)
		case change == Decision && old.Action == current.Action:
			found.Text = "the expression fails in one version, so objects that comply are affected, too"
		case change == Violation && r.before.Decision == verdict.Denied && r.after.Decision == verdict.Denied && old.Action != current.Action:
			found.Text = "something else denies the request, too"
		}
		s.shown[field] = s.shown[field] || !r.isTypical() && change != Message
		c.add(found, example)
		decides = decides || change == Decision
		r.mutated = r.mutated || s.policy.Mutating && change != Message
	}
	return decides
}

// classify returns the kind of a difference between two outcomes.
func (r *request) classify(s *subject, field string, before, after outcome) Kind {
	denies, denied := after.Action == v1.Deny, before.Action == v1.Deny
	switch {
	case denies != denied && r.before.Decision != r.after.Decision && denies == (r.after.Decision == verdict.Denied):
		return Decision
	// Typical objects violate most policies. An expression that begins to fail does so for objects that comply, too.
	case r.isTypical() && s.enforces() && (before.IsError != after.IsError || denies != denied):
		return Decision
	case before.Action != after.Action || before.IsError != after.IsError:
		return Violation
	case s.policy.Mutating && !after.IsError:
		return Mutation
	case field == conditionsField && (before.Text == "") != (after.Text == ""):
		return Violation
	}
	return Message
}

// compareCosts reports a cost that rises by a tenth or more, to at least half of its limit.
func (c *comparison) compareCosts(r *request, s *subject, before, after *evaluation) {
	for _, cost := range []struct {
		field, name          string
		before, after, limit uint32
	}{
		{wholeField, "the most expensive expression costs", before.Costs.Expression, after.Costs.Expression, celconfig.PerCallLimit},
		{conditionsField, "the match conditions cost", before.Costs.Conditions, after.Costs.Conditions, celconfig.RuntimeCELCostBudgetMatchConditions},
		{wholeField, "all expressions cost", before.Costs.Others, after.Costs.Others, celconfig.RuntimeCELCostBudget},
	} {
		if cost.after < cost.limit/2 || float64(cost.after) < 1.1*float64(cost.before) {
			continue
		}
		describe := func(used uint32) string {
			return fmt.Sprintf("%s %d, or %.0f %% of the limit", cost.name, used, 100*float64(used)/float64(cost.limit))
		}
		found := s.change(Cost, cost.field, 0)
		found.Explanation = c.explain(&evidence{subject: s, field: cost.field, cost: true})
		c.add(found, Example{Place: r.place, Object: r.name, Before: describe(cost.before), After: describe(cost.after)})
		return
	}
}
