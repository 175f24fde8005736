package gitops

import (
	"cmp"
	"context"
	"maps"
	"reflect"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/helm"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Deployer makes a deployment of each cluster. It must come before the others, which get what no unit deploys.
type Deployer struct {
	Controllers []Controller

	// ofCurrent and ofBase are the memos of the two versions. byDeployment has the rollouts of both.
	ofCurrent, ofBase memo
	byDeployment      deployer.States[rollout]
}

var _ deployer.Deployer = &Deployer{}

// Name is the deployer's name.
const Name = "gitops"

// Name implements deployer.Deployer.
func (*Deployer) Name() string { return Name }

func (d *Deployer) controllerOf(kind schema.GroupKind) *Controller {
	for i := range d.Controllers {
		if d.Controllers[i].Kind == kind {
			return &d.Controllers[i]
		}
	}
	return nil
}

// memo lasts as long as a run, which may search a repository more than once.
type memo struct {
	builds map[input][]*build
	// texts keeps one copy of an object that several builds have.
	texts map[string]string
	// deployed and rollouts are for the goal deployer.Deploying.
	deployed []*entry
	rollouts []*rollout
}

func (m *memo) remember(key input, b *build) {
	for i, o := range b.Objects {
		b.Objects[i].JSON = cmp.Or(m.texts[o.JSON], o.JSON)
		m.texts[b.Objects[i].JSON] = b.Objects[i].JSON
	}
	m.builds[key] = append(m.builds[key], b)
}

// forgetDownloaded drops the builds that have lacked something that the store has now.
func (m *memo) forgetDownloaded(store pulled.Store) {
	verified := map[pulled.Reference]bool{} // hundreds of releases may share one large repository
	has := func(r pulled.Reference) bool {
		if _, isKnown := verified[r]; !isKnown {
			pin, isLocked := store.Lock.Find(r)
			verified[r] = isLocked && store.Cache.Has(r, pin)
		}
		return verified[r]
	}
	isMended := func(failure *deployment.Failure) bool {
		return slices.ContainsFunc(failure.Downloads, func(r pulled.Request) bool { return has(r.Reference) || has(r.Fallback) })
	}
	for key, builds := range m.builds {
		m.builds[key] = lists.Filter(builds, func(b *build) bool { return !slices.ContainsFunc(slices.Concat(b.Failures, b.Unchecked), isMended) })
	}
}

// finder is the state of Deployer.Find.
type finder struct {
	*Deployer
	*deployer.Workspace
	*memo
	base      *existing
	checkouts map[string]*checkout
	// next is empty unless the workspace has a base.
	next successor
	// checked has the canonical paths that the user has named.
	checked []string
	cache   sync.Map
	// built counts objects, to show progress.
	built int64
}

// Find implements deployer.Deployer. It builds the units, as only that tells which files they deploy.
func (d *Deployer) Find(ctx context.Context, w *deployer.Workspace) (plans []deployment.Plan) {
	if w.Existing {
		return nil
	}
	candidates := d.candidates(w)
	hasListedUsers := len(w.Settings.Clusters) > 0 && slices.ContainsFunc(w.Settings.Paths, files.IsDir)
	hasSuccessors := w.IsBase() && len(d.ofCurrent.rollouts) > 0 // the base may lack the checked paths, but not the units that use them
	if len(candidates) == 0 && !hasListedUsers && !hasSuccessors {
		d.warnAboutOuterUnits(w)
		return nil
	}
	whole := wholeRepository(w)
	if whole != w {
		candidates = d.candidates(whole)
	}
	base, err := w.OpenCluster(ctx)
	if err != nil {
		w.Repository.Warn("the objects of Flux and Argo CD are not followed: " + err.Error())
		return nil
	}
	defer base.Close()
	f := d.newFinder(w, newExisting(ctx, base))
	entries, unreached := f.findEntries(ctx, whole, candidates)
	f.claim(entries, unreached)
	f.warnAboutForks(entries)
	if w.Goal == deployer.Deploying {
		f.deployed = entries
	}
	return f.plans(entries)
}

// warnAboutOuterUnits is for checked paths without units. Those elsewhere are not followed, as they may be mere examples.
func (d *Deployer) warnAboutOuterUnits(w *deployer.Workspace) {
	if w.Settings.BaseRef == "" {
		return
	}
	if whole := wholeRepository(w); whole != w && len(d.candidates(whole)) > 0 {
		w.Repository.Warn("the objects of Flux or Argo CD outside the checked paths are not followed, so what they prune is not known. " +
			"If they deploy these paths, check the whole repository, or list its `clusters` in celgate.yaml and check directories")
	}
}

func (d *Deployer) newFinder(w *deployer.Workspace, base *existing) *finder {
	f := &finder{Deployer: d, Workspace: w, memo: &d.ofCurrent, base: base, checkouts: map[string]*checkout{}}
	if w.IsBase() {
		f.memo = &d.ofBase
	}
	if f.builds == nil {
		*f.memo = memo{builds: map[input][]*build{}, texts: map[string]string{}}
	}
	f.forgetDownloaded(w.Settings.Downloads)
	if w.IsBase() && w.Goal == deployer.Deploying {
		f.readSuccessor()
	}
	f.checked = lists.Map(w.Settings.Paths, files.Canonical)
	return f
}

// isChecked reports whether the user has asked to check a canonical path.
func (f *finder) isChecked(path string) bool {
	return slices.ContainsFunc(f.checked, func(dir string) bool { return files.Within(dir, path) })
}

// wholeRepository returns where to look for entry points. A unit depends on its parents, even if only its directory is checked.
func wholeRepository(w *deployer.Workspace) *deployer.Workspace {
	s := w.Settings
	isWholeOrOutside := func(path string) bool {
		return files.Within(path, s.Scope) || !files.Within(s.Scope, path) || s.RootOf(s.CurrentDir(path)) != s.CurrentDir(s.Root)
	}
	if slices.ContainsFunc(lists.Map(s.Paths, files.Canonical), isWholeOrOutside) {
		return w
	}
	options := repository.Options{Exclude: s.Exclude, NoIgnore: s.NoIgnore, Markers: w.Repository.ScannedMarkers()}
	scanned, err := repository.Scan(s.Files, []string{s.NameOf(s.Scope)}, options)
	if err != nil {
		w.Repository.Warn("entry points are looked for only in the checked paths: " + err.Error())
		return w
	}
	return &deployer.Workspace{Settings: s, Repository: scanned, Workers: w.Workers}
}

// claim keeps the other deployers from what the units deploy, and from the unreached candidates.
func (f *finder) claim(entries []*entry, unreached []point) {
	set := f.Kustomizations()
	taken := map[string]bool{}
	f.EntryPoints = map[string]bool{}
	for _, e := range entries {
		maps.Copy(taken, e.taken())
		for _, p := range e.points {
			f.EntryPoints[f.Settings.CurrentDir(p.path)] = true
		}
	}
	f.Managed = map[string]bool{}
	for path := range taken {
		set.Reserve(path)
		f.Managed[f.Settings.CurrentDir(path)] = true
	}
	f.claimReleases(entries, taken)
	for _, file := range f.Repository.Unclaimed() {
		if taken[file.Path] {
			f.Repository.Claim(file, repository.NotBuilt)
		}
	}
	for _, p := range unreached {
		if p.isFile() {
			f.Repository.ClaimIfManifest(f.Repository.At(p.path), repository.Undeployed)
		} else {
			set.Reserve(p.path)
			f.Repository.Claim(set.At(p.path).File, repository.Undeployed)
		}
	}
}

// claimReleases leaves the releases that the settings list.
func (f *finder) claimReleases(entries []*entry, taken map[string]bool) {
	var own []settings.Chart
	for _, e := range entries {
		for _, p := range e.points {
			if p.release != nil && f.isChecked(p.path) && !e.taken()[p.path] {
				own = append(own, *p.release)
			}
		}
	}
	others := slices.DeleteFunc(helm.Releases(f.Workspace), func(release settings.Chart) bool {
		isReplaced := func(other settings.Chart) bool {
			return reflect.DeepEqual(other, release) || release.IsDefault() && files.Same(other.Path, release.Path)
		}
		return release.IsDefault() && taken[files.Canonical(release.Path)] || slices.ContainsFunc(own, isReplaced)
	})
	f.Releases = append(others, own...)
}
