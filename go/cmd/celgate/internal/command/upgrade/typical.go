package upgrade

import (
	"context"
	"fmt"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/command/lint"
	"github.com/celgate/celgate/go/cmd/celgate/internal/command/upgrade/sides"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// compareTypical tries the policies of all scopes on the linter's objects, which reach what the user's may not.
func (u *run) compareTypical(ctx context.Context) error {
	for _, scope := range u.scopes {
		if err := u.compareTypicalIn(ctx, scope); err != nil {
			return fmt.Errorf("trying policies on typical objects: %w", err)
		}
	}
	return nil
}

func (u *run) compareTypicalIn(ctx context.Context, scope *scope) error {
	wanted := func(d *manifests.Document) bool { return u.needsTypical(scope.subjectOf(d)) }
	if !slices.ContainsFunc(scope.documents, wanted) {
		return nil
	}
	u.addMissingCRDs(scope)
	if err := u.loadOnlyCRDs(ctx, scope.documents); err != nil {
		return err
	}
	return lint.EachTypical(ctx, scope.documents, wanted, func(policy *manifests.Document, all []*lint.Typical) error {
		u.Progress.Say("trying " + policy.Object.GetName())
		var trials []sides.Request
		for _, typical := range all {
			requests, err := u.pair.Send(ctx, &sides.Call{Existing: typical.Existing, Admissions: typical.Requests})
			if err != nil {
				return err
			}
			for i, sent := range typical.Requests {
				operation := strings.TrimSpace(string(sent.Operation) + " " + sent.Subresource)
				requests[i].Title = operation + " of a typical " + requests[i].Kind.Kind
			}
			trials = append(trials, requests...)
		}
		lacksParam := slices.ContainsFunc(all, func(t *lint.Typical) bool { return !t.HasParams })
		u.compareTrials(scope, scope.subjectOf(policy), trials, lacksParam)
		return nil
	})
}

// needsTypical reports whether a policy, which may be nil, has yet to be tried on typical objects.
func (c *comparison) needsTypical(s *subject) bool {
	return s != nil && !s.tried && !c.isCompletedElsewhere(s)
}

// compareTrials compares all typical objects for a policy. It must follow the user's objects, whose results take precedence.
func (c *comparison) compareTrials(scope *scope, s *subject, trials []sides.Request, lacksParam bool) {
	var evaluations []*sides.Evaluation
	for _, r := range trials {
		evaluations = append(evaluations, slices.Concat(r.Before.Evaluations, r.After.Evaluations)...)
		c.compareRequest(&request{Request: r, scope: scope, typical: true})
	}
	s.tried = true
	s.gap = gapOf(s, lists.Filter(evaluations, func(e *sides.Evaluation) bool { return e.Applied }), lacksParam)
}

// addMissingCRDs adds the CRDs that a scope's policies refer to and that another deployment installs.
func (u *run) addMissingCRDs(scope *scope) {
	for _, other := range u.scopes {
		for _, d := range other.documents {
			if scope.find(documentKeyOf(d)) == nil && slices.ContainsFunc(scope.policies, func(p *policyset.Policy) bool { return isCRDFor(p, d) }) {
				scope.add(d)
			}
		}
	}
}

// isCRDFor reports whether a document is a CRD in an API group that a policy matches or takes params from.
func isCRDFor(policy *policyset.Policy, d *manifests.Document) bool {
	if d.Object.GetKind() != "CustomResourceDefinition" || policy.Spec.MatchConstraints == nil {
		return false
	}
	group := schema.ParseGroupResource(d.Object.GetName()).Group
	if kind := policy.Spec.ParamKind; kind != nil && strings.HasPrefix(kind.APIVersion, group+"/") {
		return true
	}
	return slices.ContainsFunc(policy.Spec.MatchConstraints.ResourceRules, func(rule v1.NamedRuleWithOperations) bool {
		return slices.Contains(rule.APIGroups, group) || slices.Contains(rule.APIGroups, "*")
	})
}

// loadOnlyCRDs gives the sides a cluster that has nothing but the CRDs among documents.
func (u *run) loadOnlyCRDs(ctx context.Context, documents []*manifests.Document) error {
	empty := &cluster.Description{Cluster: settings.Cluster{Complete: true}}
	isDefinition := func(d *manifests.Document) bool { return d.Object.GetKind() == deployment.DefinitionKind }
	empty.With = append(empty.With, lists.Filter(documents, isDefinition)...)
	u.current = newScope("", false)
	_, _, err := u.pair.Do(ctx, &sides.Call{Cluster: empty})
	return err
}

// gap is why typical objects say little about a policy.
type gap struct{ reason, fix string }

var (
	noObject = gap{"no typical object matches", "pass objects that match, with --operation or --subresource if needed, or the CRDs of their kinds"}
	noParams = gap{"the params are not known", "pass them with --with"}
)

func gapOf(s *subject, applied []*sides.Evaluation, lacksParam bool) gap {
	switch {
	case len(applied) == 0:
		return noObject
	case lacksParam:
		return noParams
	case s.Spec.ParamKind == nil || len(s.Bindings) > 0:
		return gap{}
	}
	// Without a binding, the params are a guess. The guess is wrong if an expression that reads them fails every time.
	for field := range applied[0].Outcomes {
		if s.readsParams(field) && !slices.ContainsFunc(applied, func(e *sides.Evaluation) bool { return !e.Outcomes[field].IsError }) {
			return noParams
		}
	}
	return gap{}
}

// reportGaps reports the policies that were not compared. If the user has supplied objects, it only warns.
func (c *comparison) reportGaps(subjects []*subject) {
	for _, g := range []gap{noObject, noParams} {
		var policies []string
		for _, s := range subjects {
			if s.gap != g || s.reached {
				continue
			}
			if c.hasObjects {
				policies = lists.AppendNew(policies, s.Name)
			} else {
				c.addAbout(s, &Change{Change: Unknown, Text: g.reason, Explanation: Explanation{Fix: g.fix}})
			}
		}
		if len(policies) > 0 {
			c.summary.Uncompared += len(policies)
			c.warn(fmt.Sprintf("none of the objects reaches these policies, and %s: %s", g.reason, display.Names(policies)))
		}
	}
}
