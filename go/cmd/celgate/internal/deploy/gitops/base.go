package gitops

import (
	"cmp"
	"path/filepath"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// This file is for a finder of the base, which runs after that of the checked version.

// successor is what the checked version has found.
type successor struct {
	entries  []*entry
	rollouts []*rollout
	// builds has those that do not depend on a changed file, by the input that the base has for them.
	builds map[input][]*build
}

func (f *finder) readSuccessor() {
	current := &f.ofCurrent
	f.next = successor{current.deployed, current.rollouts, map[input][]*build{}}
	if f.Successor.Settings.Full || !f.Base.HasSameSettings() {
		return
	}
	for key, builds := range current.builds {
		key.Place = manifests.Place{File: files.Canonical(key.File)}
		f.next.builds[key] = append(f.next.builds[key], lists.Filter(builds, f.isUnaffected)...)
	}
}

// isUnaffected reports whether a build of the checked version would read the same in the base. A build does not tell which
// directories it has listed, and one that fails may not tell all its files.
func (f *finder) isUnaffected(b *build) bool {
	return !b.readsCheckout || len(b.Failures)+len(b.Unchecked) == 0 && f.Base.HasSameLayout() &&
		!slices.ContainsFunc(slices.Concat(b.Claimed, b.Used), f.Base.Differs)
}

// reuse returns a build of the checked version that holds for a unit of the base, or nil.
func (f *finder) reuse(u *unit, s *state) *build {
	if len(f.next.builds) == 0 {
		return nil
	}
	key := u.input()
	key.Place = manifests.Place{File: f.Locate(key.File)}
	for _, b := range f.next.builds[key] {
		if b.root == f.Locate(s.root) && b.holdsInBase(s) {
			return f.moved(b, s.root)
		}
	}
	return nil
}

// moved returns a copy of a build with its paths below another root. Deploy still reads the original files, which are equal.
func (f *finder) moved(original *build, root string) *build {
	move := func(path string) string { return filepath.Join(root, files.Relative(original.root, path)) }
	b := *original
	b.checks = []func(*state) bool{func(s *state) bool { return s.root == root && original.holdsInBase(s) }}
	b.Result = new(*b.Result)
	b.Claimed = lists.Map(b.Claimed, move)
	b.Used = lists.Map(b.Used, move)
	b.Objects = slices.Clone(b.Objects)
	for i, o := range b.Objects {
		b.Objects[i].Origin.File = f.Settings.NameOf(move(o.path()))
	}
	return &b
}

// keys returns the values for Deployment.Keys: the name in the settings, and the entry point.
func (f *finder) keys(e *entry, destination string) []string {
	p := e.points[0]
	location := f.Locate(p.dir())
	if p.isUnlisted {
		location = f.Locate(p.path)
	}
	for _, values := range cmp.Or(p.release, &settings.Chart{}).Values {
		location += " " + f.Locate(values)
	}
	return []string{cmp.Or(e.listedName, location) + " to " + destination, location + " to " + destination}
}

// emptied returns the checked version of a rollout in case that it has no units there, or nil if its entry is gone.
func (f *finder) emptied(old *rollout) *deployment.Deployment {
	current := &finder{Deployer: f.Deployer, Workspace: f.Successor}
	keys := f.keys(old.entry, "")
	for level := range keys {
		for _, e := range f.next.entries {
			if current.keys(e, "")[level] == keys[level] {
				return current.deploymentOf(&rollout{order: newOrder(e), destination: old.destination})
			}
		}
	}
	return nil
}

// withPredecessors adds the units whose objects the checked version selects. They may have been outside the checked paths.
func (f *finder) withPredecessors(o *order, selected []*unit) []*unit {
	if len(selected) == len(o.sorted) || len(f.next.rollouts) == 0 {
		return selected
	}
	units := sets.New[Key]()
	objects := sets.New[Key]()
	for _, r := range f.next.rollouts {
		if !sets.New(f.keys(o.entry, "")...).HasAny((&finder{Workspace: f.Successor}).keys(r.entry, "")...) {
			continue
		}
		for _, u := range r.selected {
			units.Insert(u.Key)
			objects.Insert(lists.Map(u.Objects, func(o Object) Key { return o.Key })...)
		}
	}
	return lists.Filter(o.sorted, func(u *unit) bool {
		return slices.Contains(selected, u) || units.Has(u.Key) || slices.ContainsFunc(u.Objects, func(o Object) bool { return objects.Has(o.Key) })
	})
}

// relateTo sets hasOldChart and the prefixes for the units of a rollout of the base.
func (r *rollout) relateTo(current *rollout) {
	t := &Transition{old: r, current: current}
	r.prefixes = map[*unit]string{}
	for _, u := range r.selected {
		next := t.successor(u)
		u.hasOldChart = next != nil && next.ReinstallsOtherChart && u.Chart != "" && u.Chart != next.Chart
		if next != nil {
			r.prefixes[u] = t.current.prefixOf(next)
		} else if own := r.prefixOf(u); own != "" && t.current != nil {
			r.prefixes[u] = "former " + own
		}
	}
}

// warnAboutCachedCharts names the releases whose chart changes without the controller noticing.
func (f *finder) warnAboutCachedCharts(old *rollout) {
	t := &Transition{old: old, current: f.byDeployment.Of(f.emptied(old))}
	for _, u := range lists.Filter(old.selected, func(u *unit) bool { return u.ChartCacheKey != "" }) {
		if next := t.successor(u); next != nil && next.ChartCacheKey == u.ChartCacheKey && next.ChartContent != u.ChartContent {
			f.Successor.Repository.Warn("the chart of " + next.title() + " changes without a new version, so Flux keeps the old chart. " +
				"Raise the version in Chart.yaml, or set `reconcileStrategy: Revision`")
		}
	}
}
