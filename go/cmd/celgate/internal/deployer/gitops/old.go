package gitops

import (
	"context"
	"path/filepath"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/settings"
)

// This file is for --old. The clusters of a repository have objects with equal names, so each needs its own old versions.

// findOld follows a directory of --old that is another version of the checked repository. It leaves other directories alone.
func (d Deployer) findOld(ctx context.Context, w *deployer.Workspace) []deployment.Plan {
	current, _ := w.Memo[Name].(*memo)
	at := slices.IndexFunc(w.Settings.Old, func(path string) bool { return w.Repository.IsNamed(files.Canonical(path)) })
	if at < 0 || current == nil || len(current.deployed) == 0 {
		return nil
	}
	s := oldSettings(w.Settings, w.Settings.Old[at])
	d.candidates(w) // the copy must share the charts and kustomizations
	own := *w
	own.Settings = s
	own.Goal = deployer.Deploying
	own.Memo = map[string]any{}
	base, err := w.OpenCluster(ctx)
	if err != nil {
		return nil // the caller's cluster fails in the same way
	}
	defer base.Close()
	f := d.newFinder(&own, newExisting(ctx, base))
	f.oldCheckout = new(*current.deployed[0].checkout)
	f.oldCheckout.root = s.Root
	whole := f.wholeRepository()
	entries, unreached := f.findEntries(ctx, whole, d.candidates(whole))
	if !pair(current.deployed, entries) {
		return nil
	}
	f.claim(entries, unreached)
	w.Releases = own.Releases
	if w.Upgraded != nil {
		w.Upgraded[s.Root] = true
	}
	plans := f.plans(entries)
	if w.Goal == deployer.Deploying { // `celgate pull` asks for the failures
		return plans
	}
	return nil
}

// oldSettings returns the settings with their paths moved to the repository of a directory.
func oldSettings(current *settings.Settings, dir string) *settings.Settings {
	s := *current
	s.Paths = []string{dir}
	s.Root = files.Canonical(dir)
	if root := files.GitRoot(dir); root != "" && root != files.GitRoot(current.Root) {
		s.Root = files.Canonical(root)
	}
	move := func(names []string) (moved []string) {
		for _, name := range names {
			moved = append(moved, filepath.Join(s.Root, files.Relative(current.Root, files.Canonical(name))))
		}
		return moved
	}
	s.Scope = move([]string{current.Scope})[0]
	s.Clusters = slices.Clone(current.Clusters)
	for i, c := range s.Clusters {
		s.Clusters[i].EntryPoints = move(c.EntryPoints)
		s.Clusters[i].Values = move(c.Values)
	}
	return &s
}

// pair gives entries their old versions, and reports whether any has one.
func pair(current, old []*entry) (found bool) {
	for _, e := range current {
		for _, other := range old {
			if other.id() == e.id() && other.limit == "" {
				e.old = newOrder(other)
				found = true
			}
		}
	}
	return found
}

// id is the same in each version of a repository.
func (e *entry) id() string {
	switch p := e.points[0]; {
	case e.isConfigured || p.release != nil && !p.release.IsDefault():
		return e.name
	case p.isUnlisted:
		return files.Relative(e.root, p.path)
	default:
		return files.Relative(e.root, p.dir())
	}
}

// addOldVersions is for the objects that are applied. They may have moved from one unit to another.
func (r *rollout) addOldVersions(target *deployer.Target) {
	if r.old == nil {
		return
	}
	for o, u := range (&rollout{order: r.old, destination: r.destination}).all {
		current := r.states.byDestination[r.destination].objects[o.Key]
		if u == nil || u.controller.IsLate || o.IsImplied || current == nil || len(r.old.byKey[homeKey{u.home, u.Key}]) > 1 {
			continue
		}
		document := o.Document()
		target.Borrow(document.Object.GroupVersionKind(), current.Origin.File)
		target.Cluster.SetOldVersion(document)
	}
}

// deployOld installs the old version of a release, and warns if that of any unit is not known.
func (r *rollout) deployOld(ctx context.Context, u *unit, target deployer.Target) error {
	if r.old == nil {
		return nil
	}
	warn := func(reason string) {
		reason, _, _ = strings.Cut(reason, "\n")
		target.Cluster.Warnf("objects of %s may be checked as new, as its version in --old is not fully known: %s", u.Key, reason)
	}
	versions := filter(r.old.byKey[homeKey{u.home, u.Key}], func(old *unit) bool { return old.destination() == r.destination })
	if len(versions) > 1 {
		warn("it is defined more than once")
	}
	if len(versions) != 1 {
		return nil
	}
	old := versions[0]
	target.Request.Inherited.AddAll(old.secrets()) // a denied update may quote the old object
	if problems := slices.Concat(old.Failures, old.Unchecked); len(problems) > 0 && len(u.Failures)+len(u.Unchecked) == 0 {
		warn(old.secrets().Hide(problems[0].Text))
	}
	if !old.controller.IsLate || old.Deploy == nil {
		return nil
	}
	target.IsOld = true
	target.Report = func(v *cluster.Verdict) error {
		warn(v.Secrets.Hide(v.Message))
		return nil
	}
	return old.Deploy(ctx, &target)
}
