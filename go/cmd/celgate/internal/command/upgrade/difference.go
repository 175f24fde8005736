package upgrade

import (
	"fmt"
	"slices"

	v1 "k8s.io/api/admissionregistration/v1"
)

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
