package pipeline

import (
	"cmp"
	"context"
	"iter"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/check/findings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/repository"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/parallel"
)

// run is the state of Pipeline.Check.
type run struct {
	*Pipeline
	Observer
	content *Content
	summary *findings.Summary
}

// check deploys the content into a cluster with the existing objects.
func (r *run) check(ctx context.Context) error {
	existing, err := r.readExisting(ctx, r.Settings)
	if err != nil {
		return err
	}
	c, err := cluster.New(ctx, existing.Description)
	if err != nil {
		return err
	}
	defer c.Close()
	target := r.targetFor(ctx, c, r.content, r.Observer)
	r.content.Plain.Entries = existing.Missing
	if err := r.deploy(ctx, target, r.content.Plain); err != nil {
		return err
	}
	c.ReturnAll()
	if err := r.deployEach(ctx, target, r.content.Build(ctx, c)); err != nil {
		return err
	}
	r.finish(r.content.Repository.Account(), existing, false)
	return nil
}

func (r *run) finish(account repository.Account, existing *Existing, hasNewContext bool) {
	r.Progress.End()
	r.summary.Routes = r.content.Routes
	r.summary.Assume(r.content.Assumptions)
	r.summary.AddForeignPolicies(lists.Filter(slices.Concat(existing.Policies, existing.With, r.content.ForeignPolicies), isForeignPolicy), hasNewContext)
	r.summary.Finish(account, existing.Skipped)
}

// targetFor returns the target for a content of the pipeline. It has no Report yet.
func (p *Pipeline) targetFor(ctx context.Context, c *cluster.Cluster, content *Content, o Observer) deployer.Target {
	request := cluster.Request{Request: p.Settings.Request, Pods: !o.SkipPods, Exceptions: p.Settings.Exceptions}
	target := deployer.Target{Cluster: c, Request: request, Followed: content.Followed}
	if content.HasBuilds() {
		target.Definitions = p.ownDefinitions(ctx, c)
	}
	return target
}

func (r *run) report(d *deployment.Deployment, v *assessment.Verdict, server *apiserver.Server) error {
	r.summary.Add(v)
	if v.Operation != settings.Delete && !v.HasEffect(deployment.Deleted, deployment.Orphaned) {
		r.content.noteForeignPolicies(v.Entry)
	}
	if err := r.Verdict(v, d, server); err != nil {
		return err
	}
	r.Progress.Objects("checking "+cmp.Or(d.Name, "files"), int64(r.summary.Total()), 0)
	return nil
}

// deploy reports the verdicts on a deployment as they come. Its objects stay in the cluster.
func (r *run) deploy(ctx context.Context, target deployer.Target, d *deployment.Deployment) error {
	c := target.Cluster
	target.Report = func(sent *deployer.Delivery) error { return r.report(d, assessment.Of(sent), c.Server()) }
	if err := r.deployers.of(d).Deploy(ctx, d, &target); err != nil {
		return err
	}
	r.summary.EndDeployment(d.Name, c.Server().Policies(), c.Warnings())
	return nil
}

// deployEach deploys each deployment into the cluster as it is now.
func (r *run) deployEach(ctx context.Context, target deployer.Target, deployments iter.Seq[*deployment.Deployment]) error {
	if !r.NeedsServer && target.Cluster.Live() == nil { // the connection to a real cluster is not for concurrent use
		return r.deployConcurrently(ctx, target, deployments)
	}
	for d := range deployments {
		rollback := target.Cluster.Checkpoint()
		err := r.deploy(ctx, target, d)
		rollback()
		if err != nil {
			return err
		}
	}
	return nil
}

func (r *run) deployConcurrently(ctx context.Context, original deployer.Target, deployments iter.Seq[*deployment.Deployment]) error {
	pool := &cluster.Pool{Original: original.Cluster}
	defer pool.Close()
	type result struct {
		*deployment.Deployment
		*deployer.Outcome
	}
	deploy := func(ctx context.Context, d *deployment.Deployment) result {
		send := func(target *deployer.Target) error { return r.deployers.of(d).Deploy(ctx, d, target) }
		return result{d, original.OnCopy(ctx, pool, send)}
	}
	for done := range parallel.Map(ctx, deployments, parallel.Width(), deploy) {
		report := func(sent *deployer.Delivery) error { return r.report(done.Deployment, assessment.Of(sent), nil) }
		if err := done.Replay(report); err != nil {
			return err
		}
		r.summary.EndDeployment(done.Name, done.Policies, done.Warnings)
	}
	return nil
}
