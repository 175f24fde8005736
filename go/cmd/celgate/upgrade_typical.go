package main

import (
	"context"
	"fmt"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/command/lint"
	"github.com/celgate/celgate/go/cmd/celgate/internal/command/upgrade"
	"github.com/celgate/celgate/go/cmd/celgate/internal/command/upgrade/sides"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
)

// compareTypical tries the policies of all scopes on the linter's objects, which reach what the user's may not.
func (u *upgradeRun) compareTypical(ctx context.Context) error {
	for _, scope := range u.scopes {
		if err := u.compareTypicalIn(ctx, scope); err != nil {
			return fmt.Errorf("trying policies on typical objects: %w", err)
		}
	}
	return nil
}

func (u *upgradeRun) compareTypicalIn(ctx context.Context, scope *upgradeScope) error {
	keyOf := func(d *manifests.Document) upgrade.PolicyKey {
		return upgrade.PolicyKey{Kind: d.Object.GetKind(), Name: d.Object.GetName()}
	}
	wanted := func(d *manifests.Document) bool { return scope.NeedsTypical(keyOf(d)) }
	if !slices.ContainsFunc(scope.documents, wanted) {
		return nil
	}
	u.addMissingCRDs(scope)
	if err := u.loadOnlyCRDs(ctx, scope.documents); err != nil {
		return err
	}
	return lint.EachTypical(ctx, scope.documents, wanted, func(policy *manifests.Document, all []*lint.Typical) error {
		u.Progress.Say("trying " + policy.Object.GetName())
		var trials []upgrade.Trial
		for _, typical := range all {
			requests, err := u.pair.Send(ctx, &sides.Call{Existing: typical.Existing, Admissions: typical.Requests})
			if err != nil {
				return err
			}
			for i, sent := range typical.Requests {
				operation := strings.TrimSpace(string(sent.Operation) + " " + sent.Subresource)
				requests[i].Title = operation + " of a typical " + requests[i].Kind.Kind
				requests[i].Live = scope.live
			}
			trials = append(trials, upgrade.Trial{Requests: requests, LacksParam: !typical.HasParams})
		}
		scope.CompareTypical(keyOf(policy), trials)
		return nil
	})
}

// addMissingCRDs adds the CRDs that a scope's policies refer to and that another deployment installs.
func (u *upgradeRun) addMissingCRDs(scope *upgradeScope) {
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
func (u *upgradeRun) loadOnlyCRDs(ctx context.Context, documents []*manifests.Document) error {
	empty := &cluster.Description{Cluster: settings.Cluster{Complete: true}}
	for _, d := range documents {
		if d.Object.GetKind() == "CustomResourceDefinition" {
			empty.With = append(empty.With, d)
		}
	}
	u.current = newUpgradeScope("", false)
	_, _, err := u.pair.Do(ctx, &sides.Call{Cluster: empty})
	return err
}
