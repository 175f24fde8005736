package main

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/lint"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/upgrade"
	"github.com/celgate/celgate/go/cmd/celgate/internal/upgrade/sides"
	"github.com/celgate/celgate/go/cmd/celgate/internal/verdict"
)

// upgradeScope has the objects that exist together: those of a cluster, a suite, the plain files, an overlay or a release.
type upgradeScope struct {
	*upgrade.Scope
	// name is that of the overlay or release, or "".
	name     string
	live     bool
	policies []*policyset.Policy
	// documents are the existing objects, and positions has their indexes.
	documents []*manifests.Document
	positions map[documentKey]int
	// replaced are documents that a later one with the same name has replaced.
	replaced []*manifests.Document
	// shadowed are policies, bindings and params that must be compared, although others with their names are in force.
	shadowed []*manifests.Document
}

type documentKey struct {
	kind            schema.GroupKind
	namespace, name string
}

func documentKeyOf(d *manifests.Document) documentKey {
	key := documentKey{kind: d.Object.GroupVersionKind().GroupKind(), name: d.Object.GetName()}
	if !verdict.IsPolicyOrBinding(d.Object) { // kustomize may give these a namespace, which the server ignores
		key.namespace = d.Object.GetNamespace()
	}
	return key
}

func newUpgradeScope(name string, isLive bool) *upgradeScope {
	return &upgradeScope{name: name, live: isLive, positions: map[documentKey]int{}}
}

func (s *upgradeScope) add(documents ...*manifests.Document) {
	for _, d := range documents {
		key := documentKeyOf(d)
		if at, ok := s.positions[key]; ok {
			s.replaced = append(s.replaced, s.documents[at])
			s.documents[at] = d
			continue
		}
		s.positions[key] = len(s.documents)
		s.documents = append(s.documents, d)
	}
}

// find returns an existing object, or nil.
func (s *upgradeScope) find(key documentKey) *manifests.Document {
	if at, ok := s.positions[key]; ok {
		return s.documents[at]
	}
	return nil
}

// hasParamKind reports whether an object has the paramKind of a policy.
func (s *upgradeScope) hasParamKind(d *manifests.Document) bool {
	return slices.ContainsFunc(s.policies, func(p *policyset.Policy) bool { return lint.HasParamKind(p, d.Object) })
}

// load gives both sides a cluster, and makes it the current scope. checked are the files whose objects will be sent.
func (u *upgradeRun) load(ctx context.Context, cluster *verdict.Cluster, checked []manifests.Source) error {
	work := &sides.Call{Cluster: cluster}
	for _, source := range checked {
		work.Checked = append(work.Checked, source.Name)
	}
	scope := newUpgradeScope("", cluster.IsLive())
	if err := u.enter(ctx, scope, work, manifests.All(checked)); err != nil {
		return err
	}
	// A later -p deliberately overrides an earlier one. The order within a directory is accidental.
	if len(cluster.Policies) == 1 && !scope.live && cluster.Snapshot == "" {
		for _, d := range scope.replaced {
			if len(cluster.With)+len(cluster.Old) == 0 || verdict.IsPolicyOrBinding(d.Object) {
				scope.noteShadowed(d)
			}
		}
	}
	return u.checkLiveWebhooks(ctx)
}

// enter makes a call that loads objects into a scope, and adds the scope to the comparison. entries are
// searched for further params.
func (u *upgradeRun) enter(ctx context.Context, scope *upgradeScope, work *sides.Call, entries iter.Seq2[*manifests.Document, error]) error {
	inherited := len(scope.documents)
	u.current = scope
	if _, _, err := u.pair.Do(ctx, work); err != nil {
		return err
	}
	scope.policies = u.pair.Checker().Server().Policies().Policies
	scope.addUnboundParams(entries)
	var policies []*upgrade.Policy
	for _, policy := range scope.policies {
		described, err := u.describePolicy(policy)
		if err != nil {
			return fmt.Errorf("reading policy %s: %w", policy.Name, err)
		}
		policies = append(policies, described)
	}
	var err error
	if scope.Scope, err = u.comparison.NewScope(scope.name, policies); err != nil {
		return err
	}
	u.scopes = append(u.scopes, scope)
	return u.checkManifests(ctx, scope.documents[inherited:])
}

// addUnboundParams adds the possible params of policies without a binding, which the sides do not load.
func (s *upgradeScope) addUnboundParams(entries iter.Seq2[*manifests.Document, error]) {
	if !slices.ContainsFunc(s.policies, func(p *policyset.Policy) bool { return p.Spec.ParamKind != nil && len(p.Bindings) == 0 }) {
		return
	}
	for d, err := range entries { // compareEntries reports the errors
		if err == nil && s.hasParamKind(d) && s.find(documentKeyOf(d)) == nil {
			s.add(d)
		}
	}
}

func (u *upgradeRun) describePolicy(policy *policyset.Policy) (*upgrade.Policy, error) {
	d := u.current.find(documentKey{kind: schema.GroupKind{Group: v1.GroupName, Kind: policy.Kind()}, name: policy.Name})
	described := &upgrade.Policy{Policy: policy, Place: d.Place, Params: lint.ParamDigests(policy, u.current.documents)}
	for _, call := range lint.OrCalls(policy) {
		described.OrCalls = append(described.OrCalls, upgrade.OrCall(call))
	}
	for _, other := range u.current.documents {
		if isCRDFor(policy, other) {
			described.CRDs = append(described.CRDs, lint.Digest(other.Object.Object["spec"]))
		}
	}
	if d.Line == 0 || d.Tool == manifests.Helm {
		return described, nil
	}
	if u.locators[d.File] == nil {
		sources, err := u.texts.Find([]string{d.File}, nil)
		if err != nil {
			return nil, err
		}
		if u.locators[d.File], err = manifests.NewLocator(sources[0]); err != nil {
			return nil, err
		}
	}
	described.Lines = u.locators[d.File].Locate(d)
	return described, nil
}

// checkManifests finds the changes of existing objects that need no request.
func (u *upgradeRun) checkManifests(ctx context.Context, documents []*manifests.Document) error {
	var policies []*manifests.Document
	work := &sides.Call{}
	for _, d := range documents {
		if strings.HasSuffix(d.Object.GetKind(), "WebhookConfiguration") {
			u.comparison.CheckWebhooks(d)
		}
		if verdict.IsPolicyOrBinding(d.Object) && d.Line > 0 { // a server converts what it has stored
			policies = append(policies, d)
			work.Policies = append(work.Policies, d.Object)
		}
	}
	before, after, err := u.pair.Do(ctx, work)
	if err != nil {
		return fmt.Errorf("validating policies: %w", err)
	}
	for i, d := range policies {
		u.current.CheckManifest(d, before.Refusals[i], after.Refusals[i])
	}
	return nil
}
