// Package kubectl deploys plain files and kustomize overlays, as `kubectl apply -f` and `kubectl apply -k` do.
package kubectl

import (
	"context"
	"path/filepath"
	"slices"
	"sync"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kustomize"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

// Deployer takes what no other deployer has claimed.
type Deployer struct {
	// current and base have the overlays of each version by their canonical paths. A comparison keeps all their objects
	// anyway.
	current, base sync.Map
	// withCharts has the builds of the overlays with helmCharts.
	withCharts deployer.States[kustomize.Output]
}

var _ deployer.Deployer = &Deployer{}

// Name is the deployer's name.
const Name = "kubectl"

// Name implements deployer.Deployer.
func (*Deployer) Name() string { return Name }

// Find implements deployer.Deployer. Each overlay is a deployment.
func (k *Deployer) Find(ctx context.Context, w *deployer.Workspace) (plans []deployment.Plan) {
	set := w.Kustomizations()
	for _, overlay := range set.TakeOverlays() {
		build := k.builder(ctx, w, overlay.Path)
		plans = append(plans, func(ctx context.Context, _ deployment.Server) []*deployment.Deployment {
			built := build(ctx)
			d := &deployment.Deployment{
				Name: filepath.Dir(overlay.File.Name), FoundAt: overlay.Path, Keys: []string{w.Locate(overlay.Path)}, Deployer: Name,
				Entries: built.entries, Builds: []deployment.Build{{Files: built.output.Read}},
				Remainder: k.asBase(ctx, w, overlay.Path),
			}
			if built.output.HasCharts && w.Base != nil {
				k.withCharts.Set(d, built.output)
			}
			return []*deployment.Deployment{d}
		})
	}
	if !w.Existing {
		set.ClaimUnlisted(func(path string) bool { return w.EntryPoints[w.Settings.CurrentDir(path)] })
	}
	return plans
}

// PlainFiles returns the deployment of some files.
func PlainFiles(sources []manifests.Source) *deployment.Deployment {
	return &deployment.Deployment{Deployer: Name, Files: sources}
}

// Deploy implements deployer.Deployer.
func (*Deployer) Deploy(ctx context.Context, d *deployment.Deployment, target *deployer.Target) error {
	isMissing := func(entry deployment.Entry) bool { return entry.Failure != nil && len(entry.Failure.Downloads) > 0 }
	if slices.ContainsFunc(d.Entries, isMissing) {
		defer target.AllowForUnknown()() // the downloads may have the namespaces and ServiceAccounts of other objects
	}
	request := target.Request
	request.InFileOrder = true
	// Plain files may be alternatives, such as examples or one file for each environment, so none updates another.
	request.Store = target.Deploys() && !d.IsShared()
	if err := inherit(d, target); err != nil {
		return err
	}
	if err := target.Cluster.Declare(ctx, d, request); err != nil {
		return err
	}
	for entry := range d.All {
		if err := send(ctx, entry, target, deployer.ForHook(entry, request)); err != nil {
			return err
		}
	}
	return nil
}

func send(ctx context.Context, entry deployment.Entry, target *deployer.Target, request cluster.Request) error {
	id := partOf(entry, target)
	if !target.Pass.Sends(id) {
		target.Cluster.MarkSent(entry.Document)
		return nil
	}
	if target.Pass != nil && entry.Document != nil {
		defer target.Cluster.InheritObject(target.Pass.Old[deployer.PositionOf(id, entry.Document)])()
	}
	return target.DeployPart(id, func(target *deployer.Target) error { return target.Send(ctx, entry, request) })
}

// overlay is the result of a build, which must not change.
type overlay struct {
	entries []deployment.Entry
	output  *kustomize.Output
}

// builder returns a function that builds an overlay. If there is a base, an overlay is built once, and for both versions if
// its files are the same.
func (k *Deployer) builder(ctx context.Context, w *deployer.Workspace, dir string) func(context.Context) overlay {
	build := func(ctx context.Context) overlay {
		output := w.Kustomizations().Build(ctx, dir, false)
		return overlay{output.Entries(w.Settings.Variables), output}
	}
	if w.Base == nil {
		return build
	}
	builds := &k.current
	if w.IsBase() {
		builds = &k.base
	}
	once, _ := builds.LoadOrStore(dir, sync.OnceValue(func() overlay {
		if current, ok := k.unaffected(w, dir); ok {
			return current
		}
		return build(ctx)
	}))
	return func(context.Context) overlay { return once.(func() overlay)() }
}

// unaffected returns the checked version of an overlay of the base, if that has read no changed file. Programs do not tell
// what they read.
func (k *Deployer) unaffected(w *deployer.Workspace, dir string) (current overlay, ok bool) {
	if !w.IsBase() || w.Settings.Full || w.Settings.Kustomize.Plugins || w.Settings.Kustomize.Helm || !w.Base.HasSameSettings() || !w.Base.HasSameLayout() || w.VersionOf(dir) != "" {
		return current, false
	}
	once, ok := k.current.Load(w.Locate(dir))
	if !ok {
		return current, false
	}
	current = once.(func() overlay)()
	// A build that fails may have needed more files.
	return current, current.output.Failure == nil && !slices.ContainsFunc(current.output.Read, w.Base.Differs)
}

// asBase returns the checked version of an overlay of the base if another kustomization now lists it, and otherwise nil.
func (k *Deployer) asBase(ctx context.Context, w *deployer.Workspace, dir string) *deployment.Deployment {
	if !w.IsBase() || w.Goal != deployer.Deploying {
		return nil
	}
	current := w.Successor
	dir = w.Locate(dir)
	found := current.Kustomizations().At(dir)
	if _, isOverlay := k.current.Load(dir); isOverlay || found == nil || found.IsComponent || current.Managed[dir] {
		return nil
	}
	entries := k.builder(ctx, current, dir)(ctx).entries
	return &deployment.Deployment{Name: filepath.Dir(found.File.Name), Deployer: Name, Entries: entries}
}
