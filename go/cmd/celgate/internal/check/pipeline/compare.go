package pipeline

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/check/comparison"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
)

// compare deploys the checked version over the base. It reports false if --old has objects, but no version of the repository.
func (r *run) compare(ctx context.Context) (isDone bool, err error) {
	base := r.Settings.Base
	old := &Pipeline{Settings: base.Settings, Progress: r.Progress, workers: r.workers, deployers: r.deployers, successor: r.content.Workspace}
	own := *r.Settings
	own.Old = slices.DeleteFunc(slices.Clone(own.Old), files.IsDir)
	existing, err := r.readExisting(ctx, &own)
	if err != nil {
		return false, err
	}
	existing.Locate = base.Current
	c, err := cluster.New(ctx, existing.Description)
	if err != nil {
		return false, err
	}
	defer c.Close()

	r.Progress.Say("building " + base.Name)
	oldCluster, hasSameObjects, err := r.openBaseCluster(ctx, old, existing, c)
	if err != nil {
		return false, err
	}
	defer oldCluster.Close()
	oldContent, err := old.find(ctx, deployer.Deploying)
	if err != nil {
		return false, fmt.Errorf("reading %s: %s", base.Name, base.Rename(err.Error()))
	}
	if base.IsDirectory && hasOnlyObjects(oldContent, r.content) {
		r.content.Repository.Warn(base.Name + " is taken for exported or rendered objects, and not for an old version of the repository. So no changes are listed")
		return false, nil
	}
	if kept := keptDefinitions(oldContent, r.content); len(kept) > 0 {
		existing.Shared = append(existing.Shared, kept...)
		if c, err = cluster.New(ctx, existing.Description); err != nil {
			return false, err
		}
		defer c.Close()
	}

	r.content.Plain.Entries = existing.Missing
	comparing := r.newComparison(r.side(ctx, old, oldContent, oldCluster), r.side(ctx, r.Pipeline, r.content, c))
	comparing.HasNewContext = !hasSameObjects || !base.HasSameSettings()
	r.Progress.Say("comparing with " + base.Name)
	if err := comparing.Run(ctx); err != nil {
		return false, err
	}
	r.content.noteForeignPolicies(r.content.Plain.Entries...)
	for _, m := range comparing.Mistakes() {
		if source := r.inputs.Locate(m); source != nil {
			r.summary.AddMistake(m, source)
		}
	}
	account := r.content.Repository.Account()
	// The charts that the change cannot affect are not built.
	account.Skipped = slices.DeleteFunc(account.Skipped, func(file repository.SkippedFile) bool { return file.Reason == repository.NotBuilt })
	account.Warnings = append(account.Warnings, base.Warnings...)
	r.summary.CompareWith(base.Name, comparing.Unaffected, skippedIn(oldContent, r.content), changedIn(account, r.Settings))
	r.finish(account, existing, comparing.HasNewContext)
	return true, nil
}

func (r *run) newComparison(old, current *comparison.Side) *comparison.Comparison {
	s := r.Settings
	if len(old.Workspace.Managed) > 0 {
		withoutLeftovers(current, old.Workspace)
	}
	report := func(d *deployment.Deployment, v *assessment.Verdict, server *apiserver.Server) error {
		if wasNeverDeployed(v, old.Workspace, current.Workspace) {
			return nil
		}
		return r.report(d, v, server)
	}
	c := &comparison.Comparison{
		Old: old, New: current, DeployerOf: r.deployers.of, Report: report, EndDeployment: r.summary.EndDeployment, NeedsServer: r.NeedsServer,
		IsFull: s.Full || s.Output == "yaml" || s.Base.IsDirectory,
	}
	c.HasNewServer = s.Base.Kubernetes != 0 && s.Base.Kubernetes != kubeversion.Current()
	if c.HasNewServer {
		r.content.Repository.Warn(fmt.Sprintf("the base is for Kubernetes %s, but is deployed to %s. So no finding counts as existing", s.Base.Kubernetes, kubeversion.Current()))
	}
	c.IsLoose = func(name string) bool { return isLoose(s, name) }
	excluded := old.Workspace.Repository.Excluded()
	c.WasExcluded = func(path string) bool {
		return slices.ContainsFunc(excluded, func(dir string) bool { return files.Within(s.Base.Current(dir), path) })
	}
	return c
}

func (r *run) side(ctx context.Context, p *Pipeline, content *Content, c *cluster.Cluster) *comparison.Side {
	target := p.targetFor(ctx, c, content, r.Observer)
	build := func() []*deployment.Deployment {
		built := slices.Collect(content.Build(ctx, c))
		for _, d := range built { // what the change cannot affect gets no verdict
			content.noteForeignPolicies(d.Entries...)
		}
		return built
	}
	return &comparison.Side{Workspace: content.Workspace, Target: target, Plain: content.Plain, Build: build}
}

// openBaseCluster returns a cluster with the existing objects of the base. If these are broken, the change may be the mend.
func (r *run) openBaseCluster(ctx context.Context, old *Pipeline, current *Existing, c *cluster.Cluster) (_ *cluster.Cluster, isSame bool, err error) {
	existing, err := old.readExisting(ctx, old.Settings)
	if err == nil {
		existing.Old = current.Old
		existing.Locate = current.Locate
		if existing.digest() == current.digest() {
			c, err = c.Clone()
			return c, true, err
		}
		var own *cluster.Cluster
		if own, err = cluster.New(ctx, existing.Description); err == nil {
			return own, false, nil
		}
	}
	r.content.Repository.Warn("the base gets the current policies and existing objects, as its own cannot be read: " + r.Settings.Base.Rename(err.Error()))
	old.openExisting = r.openCluster
	c, err = c.Clone()
	return c, false, err
}

// digest differs if the objects or the settings of the cluster do.
func (e *Existing) digest() string {
	objects := []any{e.Cluster, len(e.Missing)}
	for _, documents := range [][]*manifests.Document{e.Snapshot, e.Shared, e.Policies, e.With} {
		objects = append(objects, len(documents))
		for _, d := range documents {
			objects = append(objects, d.Object.Object)
		}
	}
	return deployment.Digest(objects...)
}

// hasOnlyObjects reports whether the directories of --old have what was exported from a cluster, or what a build has rendered.
func hasOnlyObjects(old, current *Content) bool {
	if old.HasBuilds() {
		return false
	}
	isCheckout := slices.ContainsFunc(current.Settings.Old, func(dir string) bool { return files.Exists(filepath.Join(dir, ".git")) || settings.In(dir) != "" })
	for entry := range old.Plain.All {
		if entry.Document != nil && entry.Document.Object.GetUID() != "" {
			return true
		}
	}
	return current.HasBuilds() && !isCheckout
}

// keptDefinitions returns the CRDs and Namespaces that only the plain files of --old have. These may describe a whole cluster.
func keptDefinitions(old, current *Content) (kept []*manifests.Document) {
	if !current.Base.IsDirectory {
		return nil
	}
	kinds := []string{deployment.DefinitionKind, "Namespace"}
	present := map[string]bool{}
	for _, entry := range current.Plain.OfKinds(kinds) {
		present[entry.Document.Object.GetName()] = true
	}
	for _, entry := range old.Plain.OfKinds(kinds) {
		if !present[entry.Document.Object.GetName()] {
			kept = append(kept, entry.Document)
		}
	}
	return kept
}

// skippedIn returns the checked version's names for the files that the base skips. It leaves out the helmfiles if what they deploy may differ.
func skippedIn(old, current *Content) map[string]bool {
	base := current.Base
	isSame := !slices.ContainsFunc(current.Repository.HelmfileInputs(), base.Differs)
	names := map[string]bool{}
	for _, skipped := range old.Repository.Account().Skipped {
		if skipped.Reason.Cause() != "" && (isSame || skipped.Reason != repository.Helmfile) {
			names[base.Rename(skipped.File)] = true
		}
	}
	return names
}

// changedIn returns the files that differ from those of the base, and are skipped although the user has not asked for that.
func changedIn(account repository.Account, s *settings.Settings) (names []string) {
	if s.Base.IsDirectory || s.NoIgnore { // it is not known which files differ
		return nil
	}
	for _, skipped := range account.Skipped {
		isIntended := skipped.Reason == repository.Ignored || skipped.Reason == repository.Excluded ||
			slices.Contains(settings.FileNames, filepath.Base(skipped.File))
		if !isIntended && s.Base.Differs(files.Canonical(skipped.File)) {
			names = append(names, skipped.File)
		}
	}
	return names
}
