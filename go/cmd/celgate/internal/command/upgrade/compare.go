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
