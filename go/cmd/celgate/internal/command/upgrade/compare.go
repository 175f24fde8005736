package upgrade

import (
	"fmt"
	"maps"
	"slices"

	v1 "k8s.io/api/admissionregistration/v1"
	celconfig "k8s.io/apiserver/pkg/apis/cel"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/command/upgrade/sides"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// request is the state of comparing a request.
type request struct {
	sides.Request
	scope   *scope
	typical bool
	// mutated is true once a mutation has differed.
	mutated bool
}

// compareOwn compares a request for one of the user's objects. For a workload, it also compares whether it gets a Pod.
func (c *comparison) compareOwn(scope *scope, sent sides.Request) {
	c.summary.Requests++
	r := &request{Request: sent, scope: scope}
	c.compareRequest(r)
	if r.Before.Pod != nil && r.After.Pod != nil {
		c.compareRequest(podRequest(r))
	}
}

// podRequest returns the request for the last object that a workload's controllers send in both versions.
func podRequest(workload *request) *request {
	r := *workload
	r.Before = workload.Before.Pod
	r.After = workload.After.Pod
	if r.Again != nil {
		r.Again = r.Again.Pod
	}
	switch {
	case r.Before.Kind == r.After.Kind:
	case r.Before.Kind == "Pod":
		r.Before = passedObservation(r.After, r.Before)
	default:
		r.After = passedObservation(r.Before, r.After)
	}
	r.Title = "the " + r.Before.Kind + " of " + workload.Title
	return &r
}

// passedObservation reconstructs what one version did with an object, such as a ReplicaSet, at which the other version
// stopped. No policy denied it. The decision is that about the Pod, since the workload runs only if the Pod is admitted.
func passedObservation(stopped, pod *sides.Observation) *sides.Observation {
	passed := &sides.Observation{Kind: stopped.Kind, Decision: pod.Decision, Message: pod.Message, Validated: true}
	for _, e := range stopped.Evaluations {
		allowed := *e
		allowed.Outcomes = maps.Clone(e.Outcomes)
		maps.DeleteFunc(allowed.Outcomes, func(_ string, o sides.Outcome) bool { return o.Action == v1.Deny })
		passed.Evaluations = append(passed.Evaluations, &allowed)
	}
	return passed
}

func (c *comparison) compareRequest(r *request) {
	if r.Before.Decision == cluster.Undecided || r.After.Decision == cluster.Undecided {
		c.compareUndecided(r)
		return
	}
	explained := r.Before.Decision == r.After.Decision
	seen := map[sides.EvaluationKey]bool{}
	for _, e := range slices.Concat(r.Before.Evaluations, r.After.Evaluations) {
		s := r.scope.subjects[e.Policy]
		if s == nil {
			continue
		}
		if e.Applied && !r.typical {
			c.markReached(s)
		}
		if e.Foreign && !r.isSupplementary(s) {
			c.addFallback(s)
		}
		if !seen[e.EvaluationKey] {
			seen[e.EvaluationKey] = true
			decides := c.compareEvaluations(r, s, e.EvaluationKey)
			explained = explained || decides
		}
	}
	if !explained && !r.typical {
		c.addServerChange(r)
	}
}

// isSupplementary reports whether the request has a typical object, although the user's objects have reached the policy.
func (r *request) isSupplementary(s *subject) bool { return r.typical && s.reached }

func (c *comparison) addFallback(s *subject) {
	explanation := c.explain(&difference{subject: s, field: "spec.mutations", fallback: true})
	if !slices.Contains(fallbackCauses, explanation.Cause) {
		explanation = Explanation{Fix: "`celgate explain` shows why. Try the policy on a server"}
	}
	text := fmt.Sprintf("a mutation falls back to upstream's engine, which this command has only for %s", kubeversion.Built)
	c.addAbout(s, &Change{Change: Unknown, Field: "spec.mutations", Text: text, Explanation: explanation})
}

func (c *comparison) compareUndecided(r *request) {
	switch {
	case apiserver.CanServe(c.from, r.Kind) && !apiserver.CanServe(c.to, r.Kind):
		c.addUnserved(r.Place, r.Kind.Kind+" "+r.Name, r.Kind)
	case r.Before.Decision == cluster.Undecided:
		c.addUnknown(r.Place, r.Title, r.Before.Message, "")
	default:
		c.addUnknown(r.Place, r.Title, fmt.Sprintf("with %s: %s", c.to, r.After.Message), "")
	}
}

// addServerChange adds a decision that changes although no policy's does.
func (c *comparison) addServerChange(r *request) {
	describe := func(o *sides.Observation) string {
		if o.Decision == cluster.Denied {
			return describeOutcome(sides.Outcome{Action: v1.Deny, Text: o.Message}, false, r.scope.live && r.Kind.Kind == "Secret")
		}
		return string(o.Decision)
	}
	cause := serverCause
	if r.mutated {
		cause = mutationCause
	}
	c.add(&Change{Place: r.Place, Change: Decision, Object: r.Title, Explanation: cause},
		Example{Place: r.Place, Object: r.Title, Before: describe(r.Before), After: describe(r.After)})
}

// compareCosts reports a cost that rises by a tenth or more, to at least half of its limit.
func (c *comparison) compareCosts(r *request, s *subject, before, after *sides.Evaluation) {
	for _, cost := range []struct {
		field, name          string
		before, after, limit uint32
	}{
		{sides.WholeField, "the most expensive expression costs", before.Costs.Expression, after.Costs.Expression, celconfig.PerCallLimit},
		{sides.ConditionsField, "the match conditions cost", before.Costs.Conditions, after.Costs.Conditions, celconfig.RuntimeCELCostBudgetMatchConditions},
		{sides.WholeField, "all expressions cost", before.Costs.Others, after.Costs.Others, celconfig.RuntimeCELCostBudget},
	} {
		if cost.after < cost.limit/2 || float64(cost.after) < 1.1*float64(cost.before) {
			continue
		}
		describe := func(used uint32) string {
			return fmt.Sprintf("%s %d, or %.0f %% of the limit", cost.name, used, 100*float64(used)/float64(cost.limit))
		}
		explanation := c.explain(&difference{subject: s, field: cost.field, kind: Cost})
		c.addAbout(s, &Change{Change: Cost, Field: cost.field, Explanation: explanation},
			Example{Place: r.Place, Object: r.Title, Before: describe(cost.before), After: describe(cost.after)})
		return
	}
}

// difference is a field of a policy with different results in the two versions.
type difference struct {
	*subject
	key           sides.EvaluationKey
	field         string
	kind          Kind
	before, after sides.Outcome
	// fallback is true if a mutation fell back to upstream's engine, and afterMutation if an earlier one has differed.
	fallback      bool
	afterMutation bool
}

// compareEvaluations adds the changes of an evaluation, and reports whether one of them changes the decision.
func (c *comparison) compareEvaluations(r *request, s *subject, key sides.EvaluationKey) (decides bool) {
	before := r.Before.Find(key)
	after := r.After.Find(key)
	if before == nil || after == nil {
		return false
	}
	fields := sides.DifferingFields(before, after)
	if len(fields) == 0 && !r.isSupplementary(s) {
		c.compareCosts(r, s, before, after)
	}
	for _, field := range fields {
		d := &difference{subject: s, key: key, field: field, before: before.OutcomeOf(field), after: after.OutcomeOf(field)}
		d.kind = r.classify(d)
		d.afterMutation = r.mutated
		if r.isRandom(d) || r.isRedundant(d) {
			continue
		}
		c.addDifference(r, d)
		decides = decides || d.kind == Decision
	}
	return decides
}

// classify returns the kind of a difference between two outcomes.
func (r *request) classify(d *difference) Kind {
	denies := d.after.Action == v1.Deny
	denied := d.before.Action == v1.Deny
	switch {
	case denies != denied && r.Before.Decision != r.After.Decision && denies == (r.After.Decision == cluster.Denied):
		return Decision
	// Typical objects violate most policies. An expression that begins to fail does so for objects that comply, too.
	case r.typical && d.enforces() && (d.before.IsError != d.after.IsError || denies != denied):
		return Decision
	case d.before.Action != d.after.Action || d.before.IsError != d.after.IsError:
		return Violation
	case d.Mutating && !d.after.IsError:
		return Mutation
	case d.field == sides.ConditionsField && (d.before.Text == "") != (d.after.Text == ""):
		return Violation
	}
	return Message
}

// isRandom reports whether a text also differs between two requests to the old version.
func (r *request) isRandom(d *difference) bool {
	if r.Again == nil || d.kind != Message && d.kind != Mutation {
		return false
	}
	again := r.Again.Find(d.key)
	return again != nil && again.OutcomeOf(d.field) != d.before
}

// isRedundant reports whether a typical object adds nothing to what the compiler or the user's objects have shown.
func (r *request) isRedundant(d *difference) bool {
	if r.typical && d.after.IsError && d.stopsCompiling(d.field) {
		return true
	}
	return r.isSupplementary(d.subject) && (d.kind == Message || slices.Contains(d.shown, d.field))
}

func (c *comparison) addDifference(r *request, d *difference) {
	change := &Change{Change: d.kind, Field: d.field, Explanation: c.explain(d)}
	sameAction := d.before.Action == d.after.Action
	switch {
	case r.isSupplementary(d.subject):
		change.Change = Risk
		change.Text = "none of your objects shows this"
	case d.refused:
		change.Text = fmt.Sprintf("%s would not create this policy, so this matters only if it is stored already", c.from)
	case d.kind == Decision && sameAction:
		change.Text = "the expression fails in one version, so objects that comply are affected, too"
	case d.kind == Violation && r.Before.Decision == cluster.Denied && r.After.Decision == cluster.Denied && !sameAction:
		change.Text = "something else denies the request, too"
	}
	c.addAbout(d.subject, change, r.example(d))
	if d.kind != Message && !r.typical {
		d.shown = lists.AppendNew(d.shown, d.field)
	}
	r.mutated = r.mutated || d.kind != Message && d.Mutating
}

func (r *request) example(d *difference) Example {
	paramKind := d.Spec.ParamKind
	// Texts about the Secrets of a cluster are left out, as they may have a part of a value.
	secret := r.scope.live && (r.Kind.Kind == "Secret" || paramKind != nil && paramKind.Kind == "Secret")
	example := Example{
		Place: r.Place, Object: r.Title, Param: d.key.Param,
		Before: describeOutcome(d.before, d.Mutating, secret), After: describeOutcome(d.after, d.Mutating, secret),
	}
	if !r.typical { // typical objects have a generated binding
		example.Binding = d.key.Binding
	}
	return example
}

// describeOutcome returns an outcome for display. It leaves out text that may quote a Secret.
func describeOutcome(o sides.Outcome, mutating, secret bool) string {
	text := o.Text
	if secret {
		text = "(not shown, as it may quote a Secret)"
	}
	switch {
	case o.Action != "":
		return fmt.Sprintf("%s: %s", o.Action, text)
	case o.IsError:
		return "ignored error: " + text
	case o.Text != "":
		return text
	case mutating:
		return "changes nothing"
	}
	return "passes"
}
