package pipeline

import (
	"context"
	"fmt"
	"iter"
	"path/filepath"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/helm"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/kubectl"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/snapshot"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/parallel"
)

// Content is what would be deployed from some paths.
type Content struct {
	*deployer.Workspace
	// Plain has the files that no deployer has claimed.
	Plain *deployment.Deployment
	plans []deployment.Plan
}

// Find returns the content of the paths of the settings.
func (p *Pipeline) Find(ctx context.Context) (*Content, error) { return p.find(ctx, deployer.Listing) }

func (p *Pipeline) find(ctx context.Context, goal deployer.Goal) (*Content, error) {
	w := &deployer.Workspace{Settings: p.Settings, Goal: goal, Base: p.Settings.Base, Successor: p.successor}
	if p.successor != nil {
		w.Base = p.successor.Base
	}
	if err := p.scan(w, p.Settings.Paths...); err != nil {
		return nil, err
	}
	claimOwnFiles(p.Settings, w.Repository)
	return p.plan(ctx, w), nil
}

// scan gives a workspace the files of some paths, and what all workspaces of a run share.
func (p *Pipeline) scan(w *deployer.Workspace, paths ...string) (err error) {
	w.Workers = p.workers
	w.Progress = p.Progress
	w.OpenCluster = p.openCluster
	w.Followed = deployment.Followed{}
	s := w.Settings
	options := repository.Options{Exclude: s.Exclude, NoIgnore: s.NoIgnore, MayBeEmpty: w.Base != nil, Markers: markers}
	w.Repository, err = repository.Scan(s.Files, paths, options)
	return err
}

// existingWorkspace returns the workspace for a path with existing objects, which is yet to be scanned.
func existingWorkspace(s settings.Settings, path string, goal deployer.Goal) *deployer.Workspace {
	s.Exclude = nil // users exclude their policies from what is checked
	s.Files = s.Files.WithReference(path)
	return &deployer.Workspace{Settings: &s, Existing: true, Goal: goal}
}

// plan lets the deployers claim their files.
func (p *Pipeline) plan(ctx context.Context, w *deployer.Workspace) *Content {
	content := &Content{Workspace: w}
	for _, d := range p.deployers {
		content.plans = append(d.Find(ctx, w), content.plans...) // overlays come first in the output
	}
	sources := w.Repository.Sources(w.Settings.Variables)
	for i := range sources {
		if w.Settings.Files.IsPipe(sources[i].Name) {
			sources[i].Template = helm.TemplateFinder(w.Settings.Files)
		}
	}
	content.Plain = kubectl.PlainFiles(sources)
	return content
}

// claimOwnFiles claims the files of snapshots, and warns about settings that do not apply.
func claimOwnFiles(s *settings.Settings, r *repository.Repository) {
	var otherSettings []string
	// saved has the files of all snapshots. The value is true for those of the one in use.
	saved := map[string]bool{}
	for _, file := range r.Unclaimed() {
		dir, name := filepath.Split(file.Path)
		isReplaced := files.Same(dir, s.Scope) && !files.Same(s.File, settings.In(dir)) // by --config
		if slices.Contains(settings.FileNames, name) && s.UsesConfig() && !files.Same(file.Path, s.File) && !isReplaced {
			otherSettings = append(otherSettings, file.Name)
		}
		if name != snapshot.IndexFile {
			continue
		}
		if index, err := snapshot.Read(s.Files, dir); err == nil { // otherwise the files beside it are manifests
			for _, source := range index.Sources {
				saved[source.Name] = s.IsSnapshot(filepath.Clean(dir))
			}
		}
	}
	for _, file := range r.Unclaimed() {
		if _, ok := saved[file.Path]; ok {
			r.Claim(file, repository.OtherSnapshot)
		}
		if saved[file.Path] {
			r.MarkUsed(file.Path)
		}
	}
	if !files.IsDir(s.Scope) && len(s.Exclude)+len(s.Exceptions) > 0 {
		r.Warn(fmt.Sprintf("the patterns in %s are relative to the directory %s, which this repository lacks", s.File, files.Relative(s.Root, s.Scope)))
	}
	if len(otherSettings) > 0 {
		r.Warn("only the settings at or above the first path apply, so these are not used: " + display.Names(otherSettings))
	}
}

// HasBuilds reports whether anything is built or rendered.
func (c *Content) HasBuilds() bool { return len(c.plans) > 0 }

// Build returns the deployments other than Plain, for a cluster as it is now. It builds ahead, on all cores.
func (c *Content) Build(ctx context.Context, target *cluster.Cluster) iter.Seq[*deployment.Deployment] {
	return c.build(ctx, target.Namespace(), target.Server().ServedNow())
}

func serverFor(namespace string, kinds func() []schema.GroupVersionKind) deployment.Server {
	return deployment.Server{Version: kubeversion.Info().GitVersion, Namespace: namespace, Kinds: kinds}
}

func (c *Content) build(ctx context.Context, namespace string, kinds func() []schema.GroupVersionKind) iter.Seq[*deployment.Deployment] {
	server := serverFor(namespace, kinds)
	build := func(ctx context.Context, plan deployment.Plan) []*deployment.Deployment { return plan(ctx, server) }
	return func(yield func(*deployment.Deployment) bool) {
		for built := range parallel.Map(ctx, slices.Values(c.plans), parallel.Width(), build) {
			for _, d := range built {
				if !yield(d) {
					return
				}
			}
		}
	}
}

func isForeignPolicy(d *manifests.Document) bool {
	return d != nil && policyset.IsForeign(d.Object.GroupVersionKind().GroupKind())
}

// noteForeignPolicies keeps the policies of other engines among some entries for the summary.
func (c *Content) noteForeignPolicies(entries ...deployment.Entry) {
	for _, entry := range entries {
		if !entry.Excluded && isForeignPolicy(entry.Document) {
			c.ForeignPolicies = append(c.ForeignPolicies, entry.Document)
		}
	}
}
