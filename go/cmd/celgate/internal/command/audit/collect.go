// Package audit checks the objects of a cluster against admission policies.
package audit

import (
	"fmt"
	"slices"
	"sync"
	"unique"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/live"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/objectdiff"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
	"github.com/celgate/celgate/go/internal/trace"
)

// auditor checks the objects of a cluster, and turns their traces into findings.
type auditor struct {
	cluster *live.Cluster
	server  *apiserver.Server
	result  *Result
	results map[*policyset.Policy]*Policy
}

func newAuditor(cluster *live.Cluster, server *apiserver.Server, result *Result) *auditor {
	a := &auditor{cluster: cluster, server: server, result: result, results: map[*policyset.Policy]*Policy{}}
	for _, policy := range server.Policies().Policies {
		actions := []string{} // JSON has a list even if there are no bindings
		for _, binding := range policy.Bindings {
			actions = append(actions, actionsOf(binding)...)
		}
		slices.Sort(actions)
		a.results[policy] = &Policy{Name: policy.Name, Actions: slices.Compact(actions), Findings: []*Finding{}, bound: len(policy.Bindings) > 0}
		if policy.Mutating {
			result.Mutating = append(result.Mutating, a.results[policy])
		} else {
			result.Policies = append(result.Policies, a.results[policy])
		}
	}
	return a
}

// actionsOf returns the actions of a binding, which may be nil.
func actionsOf(binding *policyset.Binding) (actions []string) {
	if binding != nil {
		for _, action := range binding.Spec.ValidationActions {
			actions = append(actions, string(action))
		}
	}
	return actions
}

// effect is the effect of policies on an object.
type effect struct {
	// violated is true if a policy would deny the object when enforced, and denied if one does deny it.
	violated, denied, changed bool
}

func (e effect) with(other effect) effect {
	return effect{e.violated || other.violated, e.denied || other.denied, e.changed || other.changed}
}

// count adds the object to the counters that it belongs to.
func (e effect) count(denied, others, changed *int) {
	if e.denied {
		*denied++
	} else if e.violated {
		*others++
	}
	if e.changed {
		*changed++
	}
}

// add adds the findings of a request. counts selects the policies that the request is meant for.
func (a *auditor) add(request *apiserver.Admission, evaluated *apiserver.Evaluated, counts func(*policyset.Policy) bool) (all effect, err error) {
	// A mutating policy may copy a Secret into the object, where any later policy can quote it.
	hidden := sync.OnceValue(evaluated.Secrets)
	effects := map[*Policy]effect{}
	for _, e := range evaluated.Trace.Evaluations {
		policy := a.server.Policies().Of(e)
		if !counts(policy) {
			continue
		}
		result := a.results[policy]
		result.Matched = result.Matched || e.State == trace.Applied
		for i := range e.Failures {
			if failure := &e.Failures[i]; len(failure.Actions) > 0 {
				result.Matched = true
				result.Findings = append(result.Findings, a.finding(request, policy, trace.Violation{Evaluation: e, Failure: failure}, hidden()))
				effects[result] = effects[result].with(effect{violated: true, denied: failure.Causes(v1.Deny)})
			}
		}
		mutation, err := a.mutation(request, evaluated, policy, e)
		if err != nil {
			return all, fmt.Errorf("listing the changes of policy %s to %s %s: %w", policy.Name, request.Kind.Kind, request.Name, err)
		}
		if mutation != nil {
			result.Mutations = append(result.Mutations, mutation)
			effects[result] = effects[result].with(effect{changed: true})
		}
	}
	for result, e := range effects {
		e.count(&result.Denied, &result.Others, &result.Changed)
		all = all.with(e)
	}
	return all, nil
}

func (a *auditor) finding(request *apiserver.Admission, policy *policyset.Policy, v trace.Violation, hidden *secrets.Values) *Finding {
	f := &Finding{Subject: subjectOf(request, v.Evaluation), Actions: actionsOf(policy.Binding(v.Binding)), Denied: v.Causes(v1.Deny)}
	if v.Index >= 0 && policy.Mutating {
		f.Expression = policyset.ExpressionOf(policy.Mutations[v.Index])
	} else if v.Index >= 0 {
		f.Expression = policy.Spec.Validations[v.Index].Expression
	}
	if !mayQuoteSecret(request, policy) {
		f.Message = intern(hidden.Hide(v.Message))
	}
	return f
}

// mutation returns what an evaluation changes, or nil.
func (a *auditor) mutation(request *apiserver.Admission, evaluated *apiserver.Evaluated, policy *policyset.Policy, e *trace.Evaluation) (*Mutation, error) {
	if len(e.Mutations) == 0 {
		return nil, nil
	}
	found, _, err := a.server.ChangesOf(evaluated, trace.Mutation{Before: e.Mutations[0].Before, After: e.Mutations[len(e.Mutations)-1].After})
	if err != nil || len(found) == 0 {
		return nil, err
	}
	m := &Mutation{Subject: subjectOf(request, e)}
	hidden := evaluated.Secrets()
	for _, change := range found {
		m.Fields = append(m.Fields, intern(hidden.Hide(objectdiff.PathText(change.Path))))
	}
	quotesSecret := func(change objectdiff.Change) bool {
		text := fmt.Sprint(change.Path, " ", change.Old, " ", change.New)
		return hidden.Hide(text) != text
	}
	if !mayQuoteSecret(request, policy) && (hidden.IsEmpty() || !slices.ContainsFunc(found, quotesSecret)) {
		m.Changes = found
	}
	return m, nil
}

func subjectOf(request *apiserver.Admission, e *trace.Evaluation) Subject {
	s := Subject{
		APIVersion: request.Kind.GroupVersion().String(), Kind: request.Kind.Kind, Namespace: request.Namespace, Name: request.Name,
		Operation: string(request.Operation), Binding: e.Binding,
	}
	if isNamespace(request.Kind) {
		s.Namespace = ""
	}
	return s
}

// mayQuoteSecret reports whether the object or the policy's param is a Secret.
func mayQuoteSecret(request *apiserver.Admission, policy *policyset.Policy) bool {
	param := policy.Spec.ParamKind
	return request.Kind.GroupKind() == schema.GroupKind{Kind: "Secret"} || param != nil && *param == v1.ParamKind{APIVersion: "v1", Kind: "Secret"}
}

func isNamespace(kind schema.GroupVersionKind) bool {
	return kind.Group == "" && kind.Kind == "Namespace"
}

// intern returns the canonical copy of a message. Thousands of objects may have the same one.
func intern(message string) string { return unique.Make(message).Value() }
