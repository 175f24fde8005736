package upgrade

import (
	"fmt"
	"maps"
	"slices"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	celconfig "k8s.io/apiserver/pkg/apis/cel"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
)

// Request is a request with what both versions do with it.
type Request struct {
	// Place is empty for a typical object.
	Place manifests.Place
	// Title describes the request in the report. Kind and Name are those of its object.
	Title, Name   string
	Kind          schema.GroupVersionKind
	Before, After *Observation
	// Again is the old version's second answer, or nil. What differs from Before comes from a UID, a time or a generated name.
	Again *Observation
	// Live is true if Secrets may come from a cluster. Texts about them are then left out, as they may have a part of a value.
	Live bool
}

// request is the state of comparing a Request.
type request struct {
	Request
	typical bool
	// mutated is true once a mutation has differed.
	mutated bool
}

// Compare compares a request for one of the user's objects. For a workload, it also compares whether it gets a Pod.
func (scope *Scope) Compare(sent Request) {
	scope.comparison.summary.Requests++
	r := &request{Request: sent}
	scope.compare(r)
	if r.Before.Pod != nil && r.After.Pod != nil {
		scope.compare(podRequest(r))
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
func passedObservation(stopped, pod *Observation) *Observation {
	passed := &Observation{Kind: stopped.Kind, Decision: pod.Decision, Message: pod.Message, Validated: true}
	for _, e := range stopped.Evaluations {
		allowed := *e
		allowed.Outcomes = maps.Clone(e.Outcomes)
		maps.DeleteFunc(allowed.Outcomes, func(_ string, o Outcome) bool { return o.Action == v1.Deny })
		passed.Evaluations = append(passed.Evaluations, &allowed)
	}
	return passed
}

func (scope *Scope) compare(r *request) {
	c := scope.comparison
	if r.Before.Decision == Undecided || r.After.Decision == Undecided {
		c.compareUndecided(r)
		return
	}
	explained := r.Before.Decision == r.After.Decision
	seen := map[EvaluationKey]bool{}
	for _, e := range slices.Concat(r.Before.Evaluations, r.After.Evaluations) {
		s := scope.subjects[e.Policy]
		if s == nil {
			continue
		}
		if e.Applied && !r.typical {
			scope.comparison.markReached(s)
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

func (c *Comparison) addFallback(s *subject) {
	change := s.change(Unknown, "spec.mutations", 0)
	change.Text = fmt.Sprintf("a mutation falls back to upstream's engine, which this command has only for %s", kubeversion.Built)
	change.Explanation = c.explain(&evidence{subject: s, field: change.Field, fallback: true})
	if !slices.Contains(fallbackCauses, change.Cause) {
		change.Explanation = Explanation{Fix: "`celgate explain` shows why. Try the policy on a server"}
	}
	c.add(change)
}

func (c *Comparison) compareUndecided(r *request) {
	switch {
	case apiserver.CanServe(c.from, r.Kind) && !apiserver.CanServe(c.to, r.Kind):
		c.addUnserved(r.Place, r.Kind.Kind+" "+r.Name, r.Kind)
	case r.Before.Decision == Undecided:
		c.AddUnknown(r.Place, r.Title, r.Before.Message, "")
	default:
		c.AddUnknown(r.Place, r.Title, fmt.Sprintf("with %s: %s", c.to, r.After.Message), "")
	}
}

// addServerChange adds a decision that changes although no policy's does.
func (c *Comparison) addServerChange(r *request) {
	describe := func(o *Observation) string {
		if o.Decision == Denied {
			return Outcome{Action: v1.Deny, Text: o.Message}.describe(false, r.Live && r.Kind.Kind == "Secret")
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
func (c *Comparison) compareCosts(r *request, s *subject, before, after *Evaluation) {
	for _, cost := range []struct {
		field, name          string
		before, after, limit uint32
	}{
		{WholeField, "the most expensive expression costs", before.Costs.Expression, after.Costs.Expression, celconfig.PerCallLimit},
		{ConditionsField, "the match conditions cost", before.Costs.Conditions, after.Costs.Conditions, celconfig.RuntimeCELCostBudgetMatchConditions},
		{WholeField, "all expressions cost", before.Costs.Others, after.Costs.Others, celconfig.RuntimeCELCostBudget},
	} {
		if cost.after < cost.limit/2 || float64(cost.after) < 1.1*float64(cost.before) {
			continue
		}
		describe := func(used uint32) string {
			return fmt.Sprintf("%s %d, or %.0f %% of the limit", cost.name, used, 100*float64(used)/float64(cost.limit))
		}
		found := s.change(Cost, cost.field, 0)
		found.Explanation = c.explain(&evidence{subject: s, field: cost.field, cost: true})
		c.add(found, Example{Place: r.Place, Object: r.Title, Before: describe(cost.before), After: describe(cost.after)})
		return
	}
}

// difference is a field of a policy with different outcomes in the two versions.
type difference struct {
	key           EvaluationKey
	field         string
	kind          Kind
	before, after Outcome
}

// compareEvaluations adds the changes of an evaluation, and reports whether one of them changes the decision.
func (c *Comparison) compareEvaluations(r *request, s *subject, key EvaluationKey) (decides bool) {
	before := r.Before.find(key)
	after := r.After.find(key)
	if before == nil || after == nil {
		return false
	}
	fields := differingFields(before, after)
	if len(fields) == 0 && !r.isSupplementary(s) {
		c.compareCosts(r, s, before, after)
	}
	for _, field := range fields {
		d := &difference{key: key, field: field, before: before.outcomeOf(field), after: after.outcomeOf(field)}
		d.kind = r.classify(s, field, d.before, d.after)
		if r.isRandom(d) || r.isRedundant(s, d) {
			continue
		}
		c.addDifference(r, s, d)
		decides = decides || d.kind == Decision
	}
	return decides
}

// overridingFields are those whose outcome replaces the outcomes of all other fields.
var overridingFields = []string{ConditionsField, WholeField}

func differingFields(before, after *Evaluation) []string {
	fields := slices.DeleteFunc(sortedFields(before, after), func(field string) bool { return before.Outcomes[field] == after.Outcomes[field] })
	for _, field := range overridingFields {
		if slices.Contains(fields, field) {
			return []string{field}
		}
	}
	return fields
}

func (e *Evaluation) outcomeOf(field string) Outcome {
	if slices.Contains(overridingFields, field) {
		return e.strongest(field)
	}
	return e.Outcomes[field]
}

// classify returns the kind of a difference between two outcomes.
func (r *request) classify(s *subject, field string, before, after Outcome) Kind {
	denies := after.Action == v1.Deny
	denied := before.Action == v1.Deny
	switch {
	case denies != denied && r.Before.Decision != r.After.Decision && denies == (r.After.Decision == Denied):
		return Decision
	// Typical objects violate most policies. An expression that begins to fail does so for objects that comply, too.
	case r.typical && s.enforces() && (before.IsError != after.IsError || denies != denied):
		return Decision
	case before.Action != after.Action || before.IsError != after.IsError:
		return Violation
	case s.policy.Mutating && !after.IsError:
		return Mutation
	case field == ConditionsField && (before.Text == "") != (after.Text == ""):
		return Violation
	}
	return Message
}

// isRandom reports whether a text also differs between two requests to the old version.
func (r *request) isRandom(d *difference) bool {
	if r.Again == nil || d.kind != Message && d.kind != Mutation {
		return false
	}
	again := r.Again.find(d.key)
	return again != nil && again.outcomeOf(d.field) != d.before
}

// isRedundant reports whether a typical object adds nothing to what the compiler or the user's objects have shown.
func (r *request) isRedundant(s *subject, d *difference) bool {
	if r.typical && d.after.IsError && s.stopsCompiling(d.field) {
		return true
	}
	return r.isSupplementary(s) && (d.kind == Message || s.shown[d.field])
}

func (c *Comparison) addDifference(r *request, s *subject, d *difference) {
	change := s.change(d.kind, d.field, 0)
	change.Explanation = c.explain(&evidence{subject: s, field: d.field, outcomes: [2]Outcome{d.before, d.after}, afterMutation: r.mutated})
	sameAction := d.before.Action == d.after.Action
	switch {
	case r.isSupplementary(s):
		change.Change = Risk
		change.Text = "none of your objects shows this"
	case s.refused:
		change.Text = fmt.Sprintf("%s would not create this policy, so this matters only if it is stored already", c.from)
	case d.kind == Decision && sameAction:
		change.Text = "the expression fails in one version, so objects that comply are affected, too"
	case d.kind == Violation && r.Before.Decision == Denied && r.After.Decision == Denied && !sameAction:
		change.Text = "something else denies the request, too"
	}
	c.add(change, r.example(s.policy, d))
	if d.kind != Message {
		s.shown[d.field] = s.shown[d.field] || !r.typical
		r.mutated = r.mutated || s.policy.Mutating
	}
}

func (r *request) example(policy *Policy, d *difference) Example {
	paramKind := policy.Spec.ParamKind
	secret := r.Live && (r.Kind.Kind == "Secret" || paramKind != nil && paramKind.Kind == "Secret")
	example := Example{
		Place: r.Place, Object: r.Title, Param: d.key.Param,
		Before: d.before.describe(policy.Mutating, secret), After: d.after.describe(policy.Mutating, secret),
	}
	if !r.typical { // typical objects have a generated binding
		example.Binding = d.key.Binding
	}
	return example
}
