package kubectl

import (
	"context"
	"path/filepath"
	"slices"
	"sync"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kustomize"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
)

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
