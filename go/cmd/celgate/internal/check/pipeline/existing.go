package pipeline

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/snapshot"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/live"
)

// Existing is what a cluster has before anything is deployed.
type Existing struct {
	cluster.Description
	// Skipped are the files in its paths that are not read.
	Skipped []repository.SkippedFile
	// Missing has a failure for each source of CRDs that is not downloaded.
	Missing []deployment.Entry
}

// ReadExisting reads the objects of the settings Snapshot, CRDs, Policies, With and Old, and connects to the real cluster if these
// name it. It selects the version of the snapshot or the cluster, unless the user has chosen one.
func (p *Pipeline) ReadExisting(ctx context.Context, s *settings.Settings) (*Existing, error) {
	e, err := p.readExisting(ctx, s)
	if err != nil {
		return nil, err
	}
	for _, entry := range e.Missing {
		e.warn(fmt.Sprintf("%s: %s. Use %s", entry.Failure.Place, entry.Failure.Text, entry.Failure.Needs))
	}
	if slices.ContainsFunc(slices.Concat(e.Policies, e.With), isForeignPolicy) {
		e.warn("the policies of Kyverno and Gatekeeper are not evaluated")
	}
	return e, nil
}

func (p *Pipeline) readExisting(ctx context.Context, s *settings.Settings) (e *Existing, err error) {
	if p.successor == nil {
		kubeversion.Describe(s.KubernetesText)
	}
	e = &Existing{Description: cluster.Description{
		Cluster: s.Cluster, IsLive: s.IsLive(), LivePolicies: slices.Contains(s.Policies, live.Path), PolicyPaths: s.Policies,
	}}
	if err := e.connect(ctx, s); err != nil {
		return nil, err
	}
	if err := e.readSnapshot(s); err != nil {
		return nil, err
	}
	base := e.Description
	reader := &existingReader{Pipeline: p, Existing: e, settings: *s, kinds: sync.OnceValue(func() []schema.GroupVersionKind { return servedKinds(ctx, base) })}
	if err := reader.readDefinitions(ctx); err != nil {
		return nil, err
	}
	if e.Policies, err = reader.read(ctx, s.Policies); err != nil {
		return nil, err
	}
	if e.With, err = reader.read(ctx, s.With); err != nil {
		return nil, err
	}
	if e.Old, err = reader.read(ctx, s.Old); err != nil {
		return nil, err
	}
	return e, nil
}

// openCluster returns a cluster with the existing objects that builds may read.
func (p *Pipeline) openCluster(ctx context.Context) (*cluster.Cluster, error) {
	if p.openExisting != nil {
		return p.openExisting(ctx)
	}
	s := *p.Settings
	s.Old = nil
	e, err := p.readExisting(ctx, &s)
	if err != nil {
		return nil, err
	}
	e.PoliciesOnly = true
	e.Stored = true
	return cluster.New(ctx, e.Description)
}

func (e *Existing) warn(warning string) {
	if warning != "" {
		e.Warnings = append(e.Warnings, warning)
	}
}

func (e *Existing) connect(ctx context.Context, s *settings.Settings) (err error) {
	switch {
	case !e.IsLive && s.Connection.IsSet():
		e.warn(fmt.Sprintf("no cluster is read, and the answers are those of %s. Add -p cluster or -w cluster", kubeversion.Current()))
		return nil
	case !e.IsLive:
		return nil
	case s.Snapshot != "":
		return errors.New("a snapshot replaces the cluster, so only one of them can be read")
	case files.Exists(live.Path) && !s.Connection.IsSet() && !s.NeedsCluster:
		return fmt.Errorf("%q is both a directory and the keyword for a cluster: write ./%[1]s for the directory, or pass --context", live.Path)
	case len(s.Policies) == 0:
		e.warn("the cluster's policies are not used. Add them with -p cluster")
	}
	if e.Connected, err = live.Connect(s.Connection); err != nil {
		return err
	}
	if kubeversion.IsSelected() {
		return nil
	}
	binary, emulated, err := e.Connected.Version(ctx)
	if live.IsTimeout(err) {
		return err
	}
	if err != nil {
		e.warn(fmt.Sprintf("%s. The answers are those of %s. Pass --kubernetes to select another version", err, kubeversion.Current()))
		return nil
	}
	kubeversion.Describe(e.Connected.GitVersion)
	warning, err := kubeversion.Follow(kubeversion.Minor(binary), kubeversion.Minor(emulated))
	e.warn(warning)
	return err
}

func (e *Existing) readSnapshot(s *settings.Settings) error {
	if s.Snapshot == "" {
		return nil
	}
	saved, err := snapshot.Read(s.Files, s.Snapshot)
	if err != nil {
		return err
	}
	warning, err := saved.FollowVersion()
	if err != nil {
		return fmt.Errorf("selecting the version of the snapshot: %w", err)
	}
	e.warn(warning)
	e.IsSnapshot = true
	e.Complete = e.Complete || saved.Complete
	e.Snapshot, err = manifests.Collect(saved.Sources)
	return err
}

// servedKinds returns the kinds of a snapshot or a real cluster, for charts among the existing objects.
func servedKinds(ctx context.Context, base cluster.Description) []schema.GroupVersionKind {
	base.PoliciesOnly = true
	c, err := cluster.New(ctx, base)
	if err != nil {
		return nil // the caller's cluster fails in the same way
	}
	defer c.Close()
	return c.Server().Served()
}

// existingReader reads existing objects as a repository is read, with its kustomizations and charts.
type existingReader struct {
	*Pipeline
	*Existing
	settings settings.Settings
	kinds    func() []schema.GroupVersionKind
}

func (r *existingReader) read(ctx context.Context, paths []string) (documents []*manifests.Document, err error) {
	for _, path := range paths {
		if path == live.Path {
			continue
		}
		found, err := r.readPath(ctx, path)
		if err != nil {
			return nil, err
		}
		if len(found) == 0 {
			r.warn(path + " has no Kubernetes objects")
		}
		documents = append(documents, found...)
	}
	return documents, nil
}

// buildPath scans a path into a workspace, and returns its deployments.
func (r *existingReader) buildPath(ctx context.Context, path string, w *deployer.Workspace) ([]*deployment.Deployment, error) {
	if err := r.scan(w, path); err != nil {
		return nil, err
	}
	content := r.plan(ctx, w)
	return slices.AppendSeq([]*deployment.Deployment{content.Plain}, content.build(ctx, r.DefaultNamespace(), r.kinds)), nil
}

func (r *existingReader) readPath(ctx context.Context, path string) (documents []*manifests.Document, err error) {
	w := existingWorkspace(r.settings, path, deployer.Listing)
	deployments, err := r.buildPath(ctx, path, w)
	if err != nil {
		return nil, err
	}
	for _, d := range deployments {
		for entry := range d.All {
			if entry.Failure != nil {
				return nil, entry.Failure
			}
			documents = append(documents, entry.Document)
		}
	}
	account := w.Repository.Account()
	r.Skipped = append(r.Skipped, account.Skipped...)
	r.Warnings = append(r.Warnings, account.Warnings...)
	return documents, nil
}
