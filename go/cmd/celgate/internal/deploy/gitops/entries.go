package gitops

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"reflect"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/helm"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kustomize"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// entry has the entry points of a cluster, and what follows from them.
type entry struct {
	*checkout
	// listedName is "" unless the settings list the entry.
	name, listedName string
	points           []point
	variables        manifests.Variables

	// objects are those of the points. nearby are others that are applied by hand, perhaps to this cluster.
	objects  []Object
	nearby   map[Key]*Object
	existing *existing
	// files has the canonical paths of the values and patches of the points.
	files []string

	units  []*unit
	states *states
	// limit says why the units are not followed to the end, or is "".
	limit string
}

// taken returns the canonical paths of the files, kustomizations and charts that the units deploy.
func (e *entry) taken() map[string]bool {
	paths := map[string]bool{}
	for _, u := range e.units {
		if u.build == nil {
			continue
		}
		own := u.Used
		if len(u.Failures)+len(u.Unchecked) > 0 { // otherwise, a kustomization or chart that it has not read is not deployed
			own = slices.Concat(u.Claimed, own)
		}
		for _, path := range own {
			paths[path] = true
			if name := filepath.Base(path); name == helm.ChartFile || slices.Contains(kustomize.FileNames, name) {
				paths[filepath.Dir(path)] = true
			}
		}
	}
	return paths
}

// search finds the entries of a repository: the configured ones, and the points that no other entry deploys.
type search struct {
	*finder
	// focus is the zero value if all entries are followed.
	focus
	whole    *deployer.Workspace
	mentions func() []mention
	entries  []*entry
	// takers has the entries that deploy a path.
	takers map[string][]*entry
	// inner has the directories above the files of units that Flux deploys.
	inner map[string]bool
}

func (f *finder) findEntries(ctx context.Context, whole *deployer.Workspace, candidates []point) (entries []*entry, unreached []point) {
	mentions := sync.OnceValue(func() []mention { return f.readMentions(whole) })
	newSearch := func() *search {
		return &search{finder: f, whole: whole, mentions: mentions, takers: map[string][]*entry{}, inner: map[string]bool{}}
	}
	s := newSearch()
	listed, fewer, isNarrow := s.narrow(ctx, s.listedEntries(), candidates)
	if isNarrow {
		s.run(ctx, listed, fewer)
	}
	if !isNarrow || !s.isConclusive(ctx) {
		s = newSearch()
		s.run(ctx, s.listedEntries(), candidates)
	}
	s.warnAboutUnlisted()
	return s.entries, s.unreached()
}

func (s *search) listedEntries() []*entry {
	return lists.Map(s.Settings.Clusters, func(c settings.ManagedCluster) *entry {
		e := &entry{name: c.Name, listedName: c.Name, points: configuredPoints(s.whole, c), variables: s.Settings.Variables}
		if len(c.Variables) > 0 {
			e.variables = manifests.Variables(labels.Merge(labels.Set(e.variables), c.Variables))
		}
		return e
	})
}

// run sets the entries. Those that are found are in the order of their candidates.
func (s *search) run(ctx context.Context, listed []*entry, candidates []point) {
	for _, e := range listed {
		if !s.add(ctx, e) && len(e.points) > 0 {
			s.Repository.Warn(fmt.Sprintf("the entry points of the cluster %s have no object of Flux or Argo CD that deploys anything", e.name))
		}
	}
	positions := map[*entry]int{}
	isFree := func(p point) bool { return !s.isTaken(p, nil) && !s.isEntryPoint(p) && !s.isFragment(p) }
	try := func(i int) {
		if isFree(candidates[i]) {
			e := s.entryAt(candidates[i])
			positions[e] = i + 1
			s.add(ctx, e)
		}
	}
	for i, p := range candidates {
		if !isFree(p) {
			continue
		}
		if later := slices.IndexFunc(candidates[i:], func(other point) bool { return s.bootstraps(other, p) }); later >= 0 {
			try(i + later) // the builds of p would be in vain, as they lack its variables and patches
		}
		try(i)
	}
	slices.SortStableFunc(s.entries, func(a, b *entry) int { return positions[a] - positions[b] })
	s.dropTaken(ctx)
	s.addNearby(ctx)
}

// bootstraps reports whether a point lies below the directory of another and names that directory, as flux-system does.
func (s *search) bootstraps(inner, outer point) bool {
	if inner.dir() == outer.dir() || !files.Within(outer.dir(), inner.path) {
		return false
	}
	isUpward := func(m mention) bool { return m.prefix == outer.dir()+separator && files.Within(inner.path, m.file) }
	isDownward := func(m mention) bool { return filepath.Dir(m.file) == outer.dir() && m.covers(inner.path) }
	return slices.ContainsFunc(s.mentions(), isUpward) && !slices.ContainsFunc(s.mentions(), isDownward)
}

// warnAboutUnlisted is for the settings of a protected checkout, in which an entry point may have another path.
func (s *search) warnAboutUnlisted() {
	unlisted := lists.Map(lists.Filter(s.entries, func(e *entry) bool { return e.listedName == "" }), func(e *entry) string { return e.name })
	hasInputs := func(c settings.ManagedCluster) bool { return len(c.Variables)+len(c.Values) > 0 }
	if len(unlisted) > 0 && slices.ContainsFunc(s.Settings.Clusters, hasInputs) && s.Settings.HasNamedConfig() && !s.Existing {
		s.Repository.Warn(fmt.Sprintf("%s does not list these entry points, so they get no cluster's variables or values: %s", s.Settings.File, display.Names(unlisted)))
	}
}

// entryAt returns the entry for a point. The plain files of a directory are for one cluster.
func (s *search) entryAt(p point) *entry {
	e := &entry{name: s.Settings.NameOf(p.dir()), points: []point{p}, variables: s.Settings.Variables}
	switch {
	case p.isUnlisted:
		e.name = s.Settings.NameOf(p.path)
	case p.isFile():
		e.points = lists.Filter(filesIn(s.whole, p.dir()), func(other point) bool { return !s.isTaken(other, nil) && !s.isEntryPoint(other) })
	case p.release != nil && len(p.release.Values) > 0:
		e.name += " with " + filepath.Base(p.release.Values[len(p.release.Values)-1])
	case filepath.Base(e.name) == "flux-system" && filepath.Dir(e.name) != ".":
		e.name = filepath.Dir(e.name)
	}
	return e
}

// add follows an entry, and reports whether it has units.
func (s *search) add(ctx context.Context, e *entry) bool {
	if len(e.points) == 0 {
		return false
	}
	root := s.Settings.Root
	if dir := e.points[0].dir(); !files.Within(root, dir) || s.Settings.HasKnownRoot(dir) { // several repositories may be checked
		root = s.Settings.RootOf(dir)
	}
	e.checkout = s.checkoutAt(root)
	e.existing = s.base
	s.readPoints(ctx, e)
	s.follow(ctx, e)
	s.tryWorkingDirectory(ctx, e)
	if len(e.units) == 0 {
		return false
	}
	s.entries = append(s.entries, e)
	for path := range e.taken() {
		s.takers[path] = append(s.takers[path], e)
	}
	for _, u := range lists.Filter(e.units, func(u *unit) bool { return u.parent != nil && isOfFlux(u.parent.Key.GroupKind) }) {
		for dir := range files.Ancestors(files.Canonical(u.Origin.File)) {
			s.inner[dir] = true
		}
	}
	return true
}

// tryWorkingDirectory takes that for the root if nothing else tells, and the units find their files only there.
func (s *search) tryWorkingDirectory(ctx context.Context, e *entry) {
	first := e.checkout
	here := files.Canonical(".")
	if len(e.taken()) > 0 || here == first.root || !files.Within(here, first.root) || s.Settings.File != "" || s.Settings.HasKnownRoot(first.root) {
		return
	}
	e.checkout = s.checkoutAt(here)
	s.follow(ctx, e)
	if len(e.taken()) == 0 {
		e.checkout = first
		s.follow(ctx, e)
	}
}

func (s *search) readPoints(ctx context.Context, e *entry) {
	e.objects = nil
	e.files = nil
	for _, p := range e.points {
		e.files = append(e.files, p.inputs(s.whole)...)
		e.objects = append(e.objects, s.read(ctx, s.whole, p, e.variables)...)
	}
}

// isTaken reports whether another entry than own deploys a point. A release that the settings list is always deployed by itself.
func (s *search) isTaken(p point, own *entry) bool {
	isOther := func(e *entry) bool { return e != own && slices.Contains(s.entries, e) }
	return (p.release == nil || p.release.IsDefault()) && slices.ContainsFunc(s.takers[p.path], isOther)
}

func (s *search) anyPoint(holds func(point) bool) bool {
	return slices.ContainsFunc(s.entries, func(e *entry) bool { return slices.ContainsFunc(e.points, holds) })
}

func (s *search) isEntryPoint(p point) bool {
	return s.anyPoint(func(other point) bool {
		return other.path == p.path && (p.release == nil || p.release.IsDefault() || reflect.DeepEqual(other.release, p.release))
	})
}

// isFragment reports whether a point lies among what Flux deploys, away from the entry points. Unless it is deployed, it is then
// switched off, and makes no sense without the patches and variables of a Kustomization.
func (s *search) isFragment(p point) bool {
	if p.release != nil || slices.ContainsFunc(p.controllers, func(c *Controller) bool { return !isOfFlux(c.Kind) }) {
		return false
	}
	for dir := range files.Ancestors(p.file) {
		if s.inner[dir] {
			return !s.anyPoint(func(other point) bool { return files.Within(dir, other.path) })
		}
	}
	return false
}

// unreached returns the fragments among the checked paths that nothing deploys, unless the user has named them.
func (s *search) unreached() []point {
	all := lists.Map(s.Kustomizations().Unlisted(), func(k *kustomize.Kustomization) point { return point{path: k.Path, file: k.File.Path} })
	all = append(all, lists.Map(s.Repository.Unclaimed(), filePoint)...)
	return lists.Filter(all, func(p point) bool {
		return !s.isTaken(p, nil) && !slices.Contains(s.checked, p.path) && s.isFragment(p)
	})
}

// dropTaken removes the points that later entries have turned out to deploy.
func (s *search) dropTaken(ctx context.Context) {
	for _, e := range slices.Clone(s.entries) {
		rest := lists.Filter(e.points, func(p point) bool { return !s.isTaken(p, e) })
		if e.listedName != "" || len(rest) == len(e.points) {
			continue
		}
		e.points = rest
		s.readPoints(ctx, e)
		s.follow(ctx, e)
		s.entries = lists.Filter(s.entries, func(other *entry) bool { return len(other.units) > 0 })
	}
}

// addNearby lets units refer to objects in the remaining plain files, and to those of the entries that may be for the same
// cluster. An object counts only if all these agree on it.
func (s *search) addNearby(ctx context.Context) {
	var plain []*Object
	for _, file := range s.whole.Repository.Unclaimed() {
		p := filePoint(file)
		if len(s.entries) > 0 && !s.Settings.Files.IsPipe(file.Name) && !s.isTaken(p, nil) && !s.isEntryPoint(p) && !s.isAside(p) && !s.isLeftOut(p) {
			plain = append(plain, lists.Map(s.read(ctx, s.whole, p, s.Settings.Variables), ptr.To)...)
		}
	}
	nearby := map[*entry]map[Key]*Object{}
	for _, e := range s.entries {
		objects := slices.Clone(plain)
		for _, other := range lists.Filter(s.entries, e.mayShareCluster) {
			objects = slices.AppendSeq(objects, maps.Values(other.states.byDestination[""].objects))
		}
		nearby[e] = agreed(objects)
	}
	for _, e := range s.entries {
		e.nearby = nearby[e]
		s.follow(ctx, e)
	}
}

// isAside reports whether nothing is known to deploy a file.
func (s *search) isAside(p point) bool {
	return s.whole.Kustomizations().Encloses(p.path) || s.isFragment(p)
}

// mayShareCluster reports whether another entry has none of the units of this one.
func (e *entry) mayShareCluster(other *entry) bool {
	return e.checkout == other.checkout && !slices.ContainsFunc(e.units, func(u *unit) bool { return other.states.byDestination[""].objects[u.Key] != nil })
}

func agreed(objects []*Object) map[Key]*Object {
	byKey := map[Key]*Object{}
	disputed := map[Key]bool{}
	for _, o := range objects {
		byKey[o.Key] = cmp.Or(byKey[o.Key], o)
		disputed[o.Key] = disputed[o.Key] || byKey[o.Key].JSON != o.JSON
	}
	maps.DeleteFunc(byKey, func(key Key, _ *Object) bool { return disputed[key] })
	return byKey
}

// setting returns the entry as celgate.yaml lists it.
func (e *entry) setting(s *settings.Settings) settings.ManagedCluster {
	p := e.points[0]
	c := settings.ManagedCluster{Name: e.name, EntryPoints: []string{s.NameOf(p.dir())}}
	if p.isUnlisted {
		c.EntryPoints[0] = s.NameOf(p.path)
	}
	if p.release != nil {
		c.Values = p.release.Values
	}
	return c
}
