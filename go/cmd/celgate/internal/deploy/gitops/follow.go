package gitops

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/debuglog"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/parallel"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// unit is an object that has a controller, in one cluster.
type unit struct {
	*Object
	controller *Controller
	// parent is nil for an object of an entry point. home is the destination that has the object.
	parent *unit
	home   string
	// hasOldChart is true for a release of the base that is uninstalled, as its chart gets another name.
	hasOldChart bool
	// build is nil until the unit is built.
	*build
}

// destination returns the cluster that the unit deploys to.
func (u *unit) destination() string { return cmp.Or(u.Destination, u.home) }

func (o *Object) link() deployment.Unit {
	return deployment.Unit{Place: o.Origin.Place, APIVersion: o.APIVersion, Kind: o.Key.Kind, Namespace: o.Key.Namespace, Name: o.Key.Name}
}

// title names the unit in a message.
func (u *unit) title() string { return u.parent.secrets().Hide(u.Key.String()) }

func (u *unit) chain() []deployment.Unit {
	if u == nil {
		return nil
	}
	link := u.link()
	hidden := u.parent.secrets()
	link.Name = hidden.Hide(link.Name)
	link.Namespace = hidden.Hide(link.Namespace)
	return append(u.parent.chain(), link)
}

// buildsOf returns a Route.Builds.
func (e *entry) buildsOf(u *unit) (builds []deployment.Build) {
	for ; u != nil; u = u.parent {
		builds = append(builds, deployment.Build{Unit: u.link(), JSON: u.JSON, Unset: u.Origin.Unset, Files: u.Used, ConfigMaps: u.configMaps})
	}
	return append(builds, deployment.Build{Files: e.files})
}

// secretValues includes those of the parents, which may have passed them on. The unit may be nil.
func (u *unit) secretValues() []string {
	if u == nil {
		return nil
	}
	return slices.Concat(u.parent.secretValues(), u.Secrets)
}

func (u *unit) secrets() *secrets.Values { return secrets.Of(u.secretValues()) }

// build is a result, with the answers that it rests on.
type build struct {
	*Result
	answers
}

// holdsIn is false if the build or the state is nil.
func (b *build) holdsIn(s *state) bool {
	return b != nil && s != nil && !slices.ContainsFunc(b.checks, func(check func(*state) bool) bool { return !check(s) })
}

// outdated returns a copy that holds in no state.
func (b build) outdated() *build {
	b.checks = []func(*state) bool{func(*state) bool { return false }}
	return &b
}

// input is what a controller gets from an object.
type input struct {
	manifests.Place
	json, unresolved string
}

func (o *Object) input() input { return input{o.Origin.Place, o.JSON, fmt.Sprint(o.Origin.Unresolved)} }

// Limits of an entry. A Kustomization with a namePrefix may deploy ever new copies of itself.
const (
	maxUnits  = 5000
	maxRounds = 100
	maxBytes  = 1 << 30
)

// follower builds the units of an entry. As in a cluster, each is tried until nothing changes any more.
type follower struct {
	*finder
	*entry
	// latest has the builds that stand in for those that are due.
	latest map[input]*build
	// replaced stands in for a unit whose object has changed. The unit may deploy the cause of that change, such as argocd-cm.
	replaced map[homeKey]*build
	// managed has the versions that units deploy of the entry's own objects, as after `flux bootstrap`.
	managed map[*Object]*Object
}

// follow sets the units and states of an entry.
func (f *finder) follow(ctx context.Context, e *entry) {
	w := &follower{finder: f, entry: e, latest: map[input]*build{}, replaced: map[homeKey]*build{}, managed: map[*Object]*Object{}}
	e.states = newStates()
	e.limit = ""
	for range maxRounds {
		if size := w.walk(); len(e.units) > maxUnits || size > maxBytes {
			e.limit = fmt.Sprintf("it leads to more than %d deployments or %d MiB of objects, which is the limit", maxUnits, maxBytes>>20)
			return
		}
		if w.updateManaged() {
			continue
		}
		outdated := lists.Filter(e.units, func(u *unit) bool { return !u.holdsIn(e.states.byDestination[u.home]) })
		if len(outdated) == 0 {
			return
		}
		w.buildNext(ctx, outdated)
	}
	e.limit = fmt.Sprintf("its deployments still deploy or change each other after %d rounds, which is the limit", maxRounds)
}

// walk collects the units and objects that follow from the builds so far. It returns the size of the objects.
func (w *follower) walk() (size int) {
	type identity struct{ home, json string }
	seen := map[identity]bool{}
	w.units = nil
	addUnits := func(parent *unit, home string, objects []Object) {
		for i := range objects {
			o := cmp.Or(w.managed[&objects[i]], &objects[i])
			size += len(o.JSON)
			if c := w.controllerOf(o.Key.GroupKind); c != nil && !seen[identity{home, o.JSON}] && !w.Settings.Exclude.Match(o.Origin.File) {
				seen[identity{home, o.JSON}] = true
				w.units = append(w.units, &unit{Object: o, controller: c, parent: parent, home: home})
			}
		}
	}
	next := newStates()
	next.add(w.entry, "", w.objects)
	addUnits(nil, "", w.objects)
	for i := 0; i < len(w.units); i++ {
		u := w.units[i]
		u.build = cmp.Or(w.cached(u), w.latest[u.input()], w.replaced[homeKey{u.home, u.Key}])
		if u.build == nil {
			continue
		}
		w.latest[u.input()] = u.build
		next.found.Insert(u.found...)
		next.add(w.entry, u.destination(), u.Objects)
		addUnits(u, u.destination(), u.Objects)
	}
	for _, u := range lists.Filter(w.units, func(u *unit) bool { return u.build != nil }) {
		w.replaced[homeKey{u.home, u.Key}] = u.outdated()
	}
	w.keepSettings(next)
	w.states = next
	return size
}

// keepSettings collects the objects for Environment.InstalledSettings.
func (w *follower) keepSettings(next *states) {
	for destination, s := range next.byDestination {
		s.settings = map[Key]*Object{}
		if earlier := w.states.byDestination[destination]; earlier != nil {
			maps.Copy(s.settings, earlier.settings)
		}
		for _, objects := range []map[Key]*Object{s.nearby, s.objects} {
			for key, o := range objects {
				if slices.ContainsFunc(w.Controllers, func(c Controller) bool { return c.IsSetting != nil && c.IsSetting(o) }) {
					s.settings[key] = o
				}
			}
		}
	}
}

// cached returns a build that holds for a unit now, or nil.
func (w *follower) cached(u *unit) *build {
	return lists.Find(w.builds[u.input()], func(b *build) bool { return b.holdsIn(w.states.byDestination[u.home]) })
}

// updateManaged reports whether a unit of the entry has a new version.
func (w *follower) updateManaged() (changed bool) {
	for i := range w.objects {
		own := &w.objects[i]
		if w.controllerOf(own.Key.GroupKind) == nil {
			continue
		}
		if deployed := w.deployedVersion(own); deployed != nil && deployed.JSON != cmp.Or(w.managed[own], own).JSON {
			w.managed[own] = deployed
			changed = true
		}
	}
	return changed
}

// deployedVersion returns the object that a unit deploys in place of one of the entry, perhaps to another namespace, or nil.
func (w *follower) deployedVersion(own *Object) (moved *Object) {
	for _, u := range w.units {
		for i := 0; u.build != nil && i < len(u.Objects); i++ {
			switch o := &u.Objects[i]; {
			case o.Key == own.Key && u.destination() == "":
				return o
			case o.Key.Name == own.Key.Name && o.Key.GroupKind == own.Key.GroupKind && o.Origin.Place == own.Origin.Place:
				moved = cmp.Or(moved, o)
			}
		}
	}
	return moved
}

// rank orders builds so that few must be repeated.
func (u *unit) rank() (rank int) {
	if u.controller.IsLate {
		rank += 2
	}
	if u.build != nil {
		rank++
	}
	return rank
}

// buildNext builds the units with the lowest rank.
func (w *follower) buildNext(ctx context.Context, outdated []*unit) {
	first := slices.MinFunc(outdated, func(a, b *unit) int { return a.rank() - b.rank() }).rank()
	due := lists.Filter(outdated, func(u *unit) bool { return u.rank() == first && w.cached(u) == nil })
	run := func(ctx context.Context, u *unit) *unit {
		s := w.states.byDestination[u.home]
		u.build = w.reuse(u, s)
		if u.build == nil {
			environment := &Environment{Workspace: w.Workspace, Cache: &w.cache, state: s, answers: answers{root: s.root}}
			// The unit's name may contain a secret of its parent, which may be being built again.
			subject := u.Key.Kind + " at " + u.Origin.Place.String()
			result := u.controller.Build(debuglog.For(ctx, subject), environment, u.Document())
			u.build = &build{result, environment.answers}
		}
		return u
	}
	for u := range parallel.Map(ctx, slices.Values(due), parallel.Width(), run) {
		w.built += int64(len(u.Objects))
		w.Progress.Objects("building "+w.Neutral(w.name), w.built, 0)
		w.remember(u.input(), u.build)
		for _, refusal := range u.refusals {
			w.Repository.Warn("not all that Flux or Argo CD read is known: " + u.parent.secrets().Hide(refusal))
		}
	}
}
