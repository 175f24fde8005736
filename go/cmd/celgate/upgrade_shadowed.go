package main

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"reflect"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/command/lint"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kubectl"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
)

// noteShadowed records a policy, binding or param that is not in force as it is written.
func (s *upgradeScope) noteShadowed(d *manifests.Document) {
	existing := s.find(documentKeyOf(d))
	if existing != nil && reflect.DeepEqual(existing.Object, d.Object) {
		return
	}
	takesAsParam := func(p *policyset.Policy) bool { return len(lint.ParamDigests(p, []*manifests.Document{d})) > 0 }
	if cluster.IsPolicyOrBinding(d.Object) || existing != nil && slices.ContainsFunc(s.policies, takesAsParam) {
		s.shadowed = append(s.shadowed, d)
	}
}

// addShadowedScopes adds scopes in which the shadowed documents are in force, so that they are tried on typical objects.
func (u *upgradeRun) addShadowedScopes(ctx context.Context) error {
	var names []string
	for _, outer := range slices.Clone(u.scopes) {
		for _, group := range outer.shadowedGroups() {
			if err := u.addShadowedScope(ctx, outer, group); err != nil {
				return fmt.Errorf("loading the policies of %s: %w", group.name, err)
			}
			names = append(names, group.name)
		}
	}
	if len(names) > 0 && u.comparison.HasObjects() {
		u.comparison.Warn("some policies, bindings or params have the same name as others that are in force, " +
			"so they are tried on typical objects, but not on yours. They are in " + display.Names(slices.Compact(names)))
	}
	return nil
}

func (u *upgradeRun) addShadowedScope(ctx context.Context, outer, group *upgradeScope) error {
	merged := newUpgradeScope(group.name, outer.live)
	merged.add(outer.documents...)
	merged.add(group.documents...)
	unsent := kubectl.PlainFiles(nil)
	for _, d := range merged.documents {
		unsent.Entries = append(unsent.Entries, deployment.Entry{Document: d, Excluded: true})
	}
	scope := newUpgradeScope(group.name, outer.live)
	if _, err := u.enter(ctx, scope, &cluster.Description{Cluster: settings.Cluster{Complete: true}}, unsent); err != nil {
		return err
	}
	for _, d := range group.documents {
		if scope.find(documentKeyOf(d)) == nil {
			u.comparison.AddUnknown(d.Place, d.Object.GetKind()+" "+d.Object.GetName(), "the server cannot load it", "`celgate check` shows why")
		}
	}
	return nil
}

// shadowedGroups groups the shadowed documents by deployment or directory. No group has a name twice.
func (s *upgradeScope) shadowedGroups() (groups []*upgradeScope) {
	for _, d := range s.shadowed {
		name := cmp.Or(s.name, filepath.Dir(d.File))
		at := slices.IndexFunc(groups, func(group *upgradeScope) bool { return group.name == name && group.find(documentKeyOf(d)) == nil })
		if at < 0 {
			at = len(groups)
			groups = append(groups, newUpgradeScope(name, s.live))
		}
		groups[at].add(d)
	}
	return groups
}
