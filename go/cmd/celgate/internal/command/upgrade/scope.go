package upgrade

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/command/lint"
	"github.com/celgate/celgate/go/cmd/celgate/internal/command/upgrade/sides"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kubectl"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
)

// scope has the objects that exist together: those of a cluster, a suite, the plain files, an overlay or a release.
type scope struct {
	// name is that of the overlay or release, or "".
	name string
	// live is true if Secrets may come from a cluster.
	live     bool
	policies []*policyset.Policy
	subjects map[sides.PolicyKey]*subject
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
	if !cluster.IsPolicyOrBinding(d.Object) { // kustomize may give these a namespace, which the server ignores
		key.namespace = d.Object.GetNamespace()
	}
	return key
}

func newScope(name string, isLive bool) *scope {
	return &scope{name: name, live: isLive, positions: map[documentKey]int{}, subjects: map[sides.PolicyKey]*subject{}}
}

func (s *scope) add(documents ...*manifests.Document) {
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
func (s *scope) find(key documentKey) *manifests.Document {
	if at, ok := s.positions[key]; ok {
		return s.documents[at]
	}
	return nil
}

// subjectOf returns the policy in force with the kind and name of a document, or nil.
func (s *scope) subjectOf(d *manifests.Document) *subject {
	return s.subjects[sides.PolicyKey{Kind: d.Object.GetKind(), Name: d.Object.GetName()}]
}

// hasParamKind reports whether an object has the paramKind of a policy.
func (s *scope) hasParamKind(d *manifests.Document) bool {
	return slices.ContainsFunc(s.policies, func(p *policyset.Policy) bool { return lint.HasParamKind(p, d.Object) })
}

// load gives both sides the cluster of some settings, deploys plain files into it, and makes it the current scope.
func (u *run) load(ctx context.Context, s *settings.Settings, plain *deployment.Deployment) ([]sides.Request, error) {
	existing, err := u.ReadExisting(ctx, s)
	if err != nil {
		return nil, &sides.InputError{Text: err.Error()}
	}
	existing.PoliciesOnly = u.OfCluster
	u.warn(repository.Account{Skipped: existing.Skipped}.Unread()...)
	scope := newScope("", s.IsLive())
	deployed, err := u.enter(ctx, scope, &existing.Description, plain)
	if err != nil {
		return nil, err
	}
	// A later -p deliberately overrides an earlier one. The order within a directory is accidental.
	if len(s.Policies) == 1 && !scope.live && s.Snapshot == "" {
		for _, d := range scope.replaced {
			if len(s.With)+len(s.Old) == 0 || cluster.IsPolicyOrBinding(d.Object) {
				scope.noteShadowed(d)
			}
		}
	}
	u.warnAboutInputs()
	return deployed, u.checkLiveWebhooks(ctx)
}

// enter deploys into a scope on both sides, and adds the scope to the comparison. Unless existing is nil, the sides get a new cluster.
func (u *run) enter(ctx context.Context, scope *scope, existing *cluster.Description, d *deployment.Deployment) ([]sides.Request, error) {
	inherited := len(scope.documents)
	u.current = scope
	deployed, err := u.pair.Send(ctx, &sides.Call{Cluster: existing, Deployment: d, Request: cluster.Request{Request: u.Settings.Request, Pods: true}})
	if err != nil {
		return nil, err
	}
	scope.policies = u.pair.Cluster().Server().Policies().Policies
	scope.addUnboundParams(d.Entries)
	for _, policy := range scope.policies {
		s, err := u.describePolicy(policy)
		if err != nil {
			return nil, fmt.Errorf("reading policy %s: %w", policy.Name, err)
		}
		if err := u.addSubject(scope, s); err != nil {
			return nil, err
		}
	}
	u.scopes = append(u.scopes, scope)
	return deployed, u.checkManifests(ctx, scope.documents[inherited:])
}

// addUnboundParams adds the possible params of policies without a binding, which the sides do not load.
func (s *scope) addUnboundParams(entries []deployment.Entry) {
	if !slices.ContainsFunc(s.policies, func(p *policyset.Policy) bool { return p.Spec.ParamKind != nil && len(p.Bindings) == 0 }) {
		return
	}
	for _, entry := range entries {
		if d := entry.Document; d != nil && s.hasParamKind(d) && s.find(documentKeyOf(d)) == nil {
			s.add(d)
		}
	}
}

func (u *run) describePolicy(policy *policyset.Policy) (*subject, error) {
	d := u.current.find(documentKey{kind: schema.GroupKind{Group: v1.GroupName, Kind: policy.Kind()}, name: policy.Name})
	described := &subject{Policy: policy, place: d.Place, params: lint.ParamDigests(policy, u.current.documents)}
	for _, other := range u.current.documents {
		if isCRDFor(policy, other) {
			described.crds = append(described.crds, deployment.Digest(other.Object.Object["spec"]))
		}
	}
	if d.Line == 0 || d.Rendered {
		return described, nil
	}
	if u.locators[d.File] == nil {
		locator, err := manifests.NewLocator(u.Settings.Files.WithReference(d.File), d.File)
		if err != nil {
			return nil, err
		}
		u.locators[d.File] = locator
	}
	described.lines = u.locators[d.File].Locate(d)
	return described, nil
}

// checkManifests finds the changes of existing objects that need no request.
func (u *run) checkManifests(ctx context.Context, documents []*manifests.Document) error {
	var policies []*manifests.Document
	work := &sides.Call{}
	for _, d := range documents {
		if strings.HasSuffix(d.Object.GetKind(), "WebhookConfiguration") {
			u.checkWebhooks(d)
		}
		if cluster.IsPolicyOrBinding(d.Object) && d.Line > 0 { // a server converts what it has stored
			policies = append(policies, d)
			work.Policies = append(work.Policies, d.Object)
		}
	}
	before, after, err := u.pair.Do(ctx, work)
	if err != nil {
		return fmt.Errorf("validating policies: %w", err)
	}
	for i, d := range policies {
		u.checkManifest(u.current, d, before.Refusals[i], after.Refusals[i])
	}
	return nil
}

// noteShadowed records a policy, binding or param that is not in force as it is written.
func (s *scope) noteShadowed(d *manifests.Document) {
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
func (u *run) addShadowedScopes(ctx context.Context) error {
	var names []string
	for _, outer := range slices.Clone(u.scopes) {
		for _, group := range outer.shadowedGroups() {
			if err := u.addShadowedScope(ctx, outer, group); err != nil {
				return fmt.Errorf("loading the policies of %s: %w", group.name, err)
			}
			names = append(names, group.name)
		}
	}
	if len(names) > 0 && u.hasObjects {
		u.warn("some policies, bindings or params have the same name as others that are in force, " +
			"so they are tried on typical objects, but not on yours. They are in " + display.Names(slices.Compact(names)))
	}
	return nil
}

func (u *run) addShadowedScope(ctx context.Context, outer, group *scope) error {
	merged := newScope(group.name, outer.live)
	merged.add(outer.documents...)
	merged.add(group.documents...)
	unsent := kubectl.PlainFiles(nil)
	for _, d := range merged.documents {
		unsent.Entries = append(unsent.Entries, deployment.Entry{Document: d, Excluded: true})
	}
	scope := newScope(group.name, outer.live)
	if _, err := u.enter(ctx, scope, &cluster.Description{Cluster: settings.Cluster{Complete: true}}, unsent); err != nil {
		return err
	}
	for _, d := range group.documents {
		if scope.find(documentKeyOf(d)) == nil {
			u.addUnknown(d.Place, d.Object.GetKind()+" "+d.Object.GetName(), "the server cannot load it", "`celgate check` shows why")
		}
	}
	return nil
}

// shadowedGroups groups the shadowed documents by deployment or directory. No group has a name twice.
func (s *scope) shadowedGroups() (groups []*scope) {
	for _, d := range s.shadowed {
		name := cmp.Or(s.name, filepath.Dir(d.File))
		at := slices.IndexFunc(groups, func(group *scope) bool { return group.name == name && group.find(documentKeyOf(d)) == nil })
		if at < 0 {
			at = len(groups)
			groups = append(groups, newScope(name, s.live))
		}
		groups[at].add(d)
	}
	return groups
}
