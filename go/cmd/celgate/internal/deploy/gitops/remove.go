package gitops

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
)

// removal is the state of Deployer.Remove.
type removal struct {
	*Transition
	ctx    context.Context
	target deployer.Target
	gone   map[Key]*deployer.Delivery
	// remaining has the objects of the new version, also under their keys without a namespace. Implied ones are false.
	remaining map[Key]bool
	// applied has those that are not implied, and not in a release.
	applied sets.Set[Key]
	// definitions has the old CRDs by their kinds.
	definitions map[schema.GroupKind]Key
	// settled has nil for the objects that are being reported.
	settled map[Key]*Fate
	err     error
}

// Remove deletes the objects that have left the repository as their tools do, or reports them as orphans. current is nil if
// the entry point is gone.
func (d *Deployer) Remove(ctx context.Context, old, current *deployment.Deployment, gone []*deployer.Delivery, target *deployer.Target) error {
	r := &removal{
		Transition: d.newTransition(old, current), ctx: ctx, target: *target,
		gone: map[Key]*deployer.Delivery{}, remaining: map[Key]bool{}, applied: sets.New[Key](),
		definitions: map[schema.GroupKind]Key{}, settled: map[Key]*Fate{},
	}
	r.outcome = r.settle
	r.index(gone)
	for _, v := range gone {
		if v.Kind == "Namespace" { // it lasts until its objects are deleted, and policies may read it
			r.err = cmp.Or(r.err, target.Inherit(v.Part))
		}
	}
	for _, v := range gone {
		r.settle(sentKey(v), Fate{})
	}
	return r.err
}

func leftoverOf(v *deployer.Delivery) Leftover {
	return Leftover{Unstructured: v.Entry.Document.Object, Phase: v.Phase}
}

// sentKey has no namespace for a cluster-scoped object. The names of the verdict itself may be redacted.
func sentKey(v *deployer.Delivery) Key {
	key := KeyOf(v.Entry.Document.Object)
	if key.Namespace == "" || v.Namespace == "" {
		key.Namespace = v.Namespace
	}
	return key
}

func (r *removal) index(gone []*deployer.Delivery) {
	for _, v := range gone {
		if r.gone[sentKey(v)] == nil || r.FateOf(v).IsDeleted { // of several units, one is enough to delete it
			r.gone[sentKey(v)] = v
		}
	}
	for o := range r.old.all {
		if len(o.Defines) > 0 {
			r.definitions[o.Defines[0].GroupKind()] = Key{GroupKind: o.Key.GroupKind, Name: o.Key.Name}
		}
	}
	r.target.Definitions = r.target.Definitions.WithOwn(r.old.definitions(), nil)
	if r.current == nil {
		return
	}
	for o, u := range r.current.all {
		if u == nil {
			continue
		}
		for _, key := range []Key{o.Key, {GroupKind: o.Key.GroupKind, Name: o.Key.Name}} {
			r.remaining[key] = r.remaining[key] || !o.IsImplied
			if !o.IsImplied && !u.controller.IsLate {
				r.applied.Insert(key)
			}
		}
	}
}

// settle reports an object once, after those whose deletion causes its own. It returns the fallback if the object is not gone.
func (r *removal) settle(key Key, fallback Fate) Fate {
	v := r.gone[key]
	if v == nil || r.unitOf(v) == nil || r.err != nil {
		return fallback
	}
	if _, isSettled := r.settled[key]; !isSettled {
		r.settled[key] = nil // a unit may deploy itself, or its own namespace
		fate, err := r.report(v)
		r.settled[key] = &fate
		if err == nil && fate.IsDeleted {
			err = r.reportUsers(v)
		}
		r.err = cmp.Or(r.err, err)
	}
	return *cmp.Or(r.settled[key], &fallback)
}

func (r *removal) report(old *deployer.Delivery) (Fate, error) {
	u := r.unitOf(old)
	fate, actor := r.fateOf(leftoverOf(old), u)
	fate.Reason = u.parent.secrets().Hide(fate.Reason)
	_, remains := r.remaining[sentKey(old)]
	isApplied := r.applied.Has(sentKey(old))
	if r.old.prefixOf(u) != "" { // its namesake has the object in another cluster
		isApplied = false
		remains = false
	}
	switch {
	case fate == Fate{} && !remains && r.deletedContainer(sentKey(old)) != "":
		return r.reportKept(old, fate)
	case fate == Fate{}, remains && fate.IsKept(), isApplied && !u.controller.IsLate: // Helm uninstalls it anyway
		return Fate{}, nil
	case fate.IsKept():
		return r.reportKept(old, fate)
	}
	request := actor.Remover.AsUser(r.target.Request)
	target := r.target
	target.Report = func(v *deployer.Delivery) error {
		if v.Decision == cluster.Denied && !v.Excepted {
			fate = Kept("its deletion is denied")
		}
		return r.target.Report(v)
	}
	err := target.Delete(r.ctx, old, request, deployer.Removal{Effect: cmp.Or(fate.Effect, deployment.Deleted), Reason: fate.Reason})
	return fate, err
}

// reportKept is for an object that its tool leaves alone. Kubernetes still deletes it with its Namespace or CRD.
func (r *removal) reportKept(old *deployer.Delivery, fate Fate) (Fate, error) {
	key := sentKey(old)
	response := cluster.Unchanged(old.Entry.Document)
	effect := cmp.Or(fate.Effect, deployment.Orphaned)
	if kind := r.deletedContainer(key); kind != "" {
		fate = Deleted("its %s is deleted", kind)
		response = cluster.Collected(old.Entry.Document)
		effect = deployment.Deleted
	} else if slices.ContainsFunc(r.old.byKey[homeKey{r.old.destination, key}], r.losesDirectory) {
		response.Warn("it stays in the cluster, and fails from now on, as its directory is gone")
	}
	return fate, r.target.DeliverRemoval(response, old, deployer.Removal{Effect: effect, Reason: fate.Reason})
}

// deletedContainer returns the kind of an object's Namespace or CRD if that is deleted, or "".
func (r *removal) deletedContainer(key Key) (kind string) {
	for _, container := range []Key{{GroupKind: schema.GroupKind{Kind: "Namespace"}, Name: key.Namespace}, r.definitions[key.GroupKind]} {
		if r.settle(container, Fate{}).IsDeleted {
			kind = container.Kind
		}
	}
	return kind
}

// losesDirectory reports whether the new version lacks the path or chart of an old unit of Flux.
func (r *removal) losesDirectory(u *unit) bool {
	if r.current == nil || !isOfFlux(u.Key.GroupKind) || len(u.Claimed) == 0 || !files.Within(r.old.root, u.Claimed[0]) {
		return false
	}
	_, err := os.Stat(filepath.Join(r.current.root, files.Relative(r.old.root, u.Claimed[0])))
	return err != nil
}

// reportUsers reports the units of the new version that require a deleted object.
func (r *removal) reportUsers(deleted *deployer.Delivery) error {
	key := sentKey(deleted)
	if r.current == nil || r.remaining[key] {
		return nil
	}
	isAboutKey := func(e deployment.Entry) bool {
		return !e.Failure.IsUnchecked && strings.Contains(e.Failure.Text, key.String()+",")
	}
	for _, u := range r.current.sorted {
		if u.home != r.old.destination || !slices.Contains(u.required, key) {
			continue
		}
		if slices.Contains(r.current.selected, u) && slices.ContainsFunc(r.current.failuresOf(u), isAboutKey) {
			continue
		}
		if provider := r.providerOf(key); provider != "" {
			r.target.Cluster.Warnf("this change deletes %s, so %s fails unless %s creates it again", deleted.Object(), u.title(), provider)
			continue
		}
		failure := &deployment.Failure{
			Place: u.Origin.Place, What: deployment.Contents, Cause: cause.BuildFailed, IsFromDeletion: true,
			Text: fmt.Sprintf("it needs %s, which this change deletes. Keep that object, or remove the reference", deleted.Object()),
		}
		v, err := r.target.Cluster.SendEntry(r.ctx, deployment.Entry{Failure: failure, Route: r.current.routeOf(u)}, r.target.Request)
		if err != nil {
			return err
		}
		if err := r.target.Deliver(v, deployer.Origin{Part: deleted.Part}); err != nil {
			return err
		}
	}
	return nil
}

// providerOf names something in the new version that may create an object in a way that celgate does not see, or returns "".
func (r *removal) providerOf(key Key) string {
	before := r.old.states.byDestination[r.old.destination].objects
	for o, owner := range r.current.all {
		isNew := before[o.Key] == nil
		isChanged := isNew || before[o.Key].JSON != o.JSON
		// Operators and hooks make Secrets and ConfigMaps, but no sources.
		isInReach := key.Group == "" && (o.Key.Namespace == key.Namespace || o.Key.Namespace == "" || strings.HasPrefix(o.Key.Kind, "Cluster"))
		mayProvide := false
		switch units := r.current.byKey[homeKey{r.old.destination, o.Key}]; {
		case len(units) > 0:
			u := units[0]
			mayProvide = !slices.Contains(u.required, key) && (isChanged && len(u.Unchecked) > 0 || isNew && isInReach && u.controller.IsLate)
		case deployment.IsUnit(o.Key.GroupKind): // it is not followed
			mayProvide = isChanged
		case isInReach && !apiserver.IsBuiltIn(o.Key.Group):
			mayProvide = (isChanged || strings.Contains(o.Key.Kind, key.Kind)) && strings.Contains(o.JSON, strconv.Quote(key.Name))
		}
		if mayProvide {
			return owner.secrets().Hide(o.Key.String())
		}
	}
	return ""
}
